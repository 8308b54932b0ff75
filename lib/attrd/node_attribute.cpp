#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <sys/utsname.h>

#include <algorithm>
#include <cstdlib>
#include <utility>
#include <vector>

namespace twinsite::attrd {

namespace {

/// As Pacemaker calls it.
std::string local_node() {
    const char* told = std::getenv("OCF_RESKEY_CRM_meta_on_node");
    utsname system{};
    return told != nullptr ? told : ::uname(&system) == 0 ? system.nodename : "";
}

process::Command attrd_updater(std::vector<std::string> argv) {
    // With that variable, attrd_updater 2.1.5 answers for this node alone, whatever it is asked.
    argv.insert(argv.begin(), {"env", "--unset=OCF_RESKEY_CRM_meta_on_node", "attrd_updater"});
    return {std::move(argv), {}, {}};
}

Status change(const PrivateAttribute& attribute, const std::string& node, std::string how,
              const Deadline& deadline) {
    TRY(attribute.runner.run_ok(
        attrd_updater({"--private", "--name=" + attribute.name, "--node=" + node, std::move(how)}),
        deadline));
    return {};
}

} // namespace

Result<std::string> NodeAttribute::ask(std::string what, const Deadline& deadline) {
    std::vector<std::string> argv{"attrd_updater", "--quiet"};
    if (!node_.empty()) {
        argv.push_back("--node=" + node_);
    }
    argv.insert(argv.end(), {"--name=" + name_, std::move(what)});
    return runner_.run_ok({std::move(argv), {}, {}}, deadline);
}

Status NodeAttribute::set(std::string_view value, const Deadline& deadline) {
    TRY(ask(fmt::format("--update={}", value), deadline));
    return {};
}

Status NodeAttribute::remove(const Deadline& deadline) {
    TRY(ask("--delete", deadline));
    return {};
}

Result<std::string> NodeAttribute::get(const Deadline& deadline) {
    const std::string answer =
        TRY(runner_.run_ok({{"attrd_updater", "--query", "--name=" + name_}, {}, {}}, deadline));
    // An agent that is run by hand hears of all nodes, in any order (Pacemaker 2.1.5).
    const std::string node = to_lower(node_.empty() ? local_node() : node_);
    for (const std::string_view line : lines(answer)) {
        const std::string host = to_lower(quoted_value(line, "host"));
        if (line.find("value=\"") != std::string_view::npos && (host.empty() || host == node)) {
            return quoted_value(line, "value");
        }
    }
    return fail(ErrorKind::not_found, fmt::format("{} has no value", name_));
}

Result<bool> NodeAttribute::is_set_on_another_node(const Deadline& deadline) {
    const Values values = TRY(values_of(name_, runner_, deadline));
    const std::string node = to_lower(node_.empty() ? local_node() : node_);
    return std::ranges::any_of(values,
                               [&](const auto& each) { return to_lower(each.first) != node; });
}

Result<Values> values_of(const std::string& name, process::CommandRunner& runner,
                         const Deadline& deadline) {
    const auto said =
        TRY(runner.run(attrd_updater({"--query", "--all", "--name=" + name}), deadline));
    // Only these words tell it from a failure (tools/attrd_updater.c, 2.1.5 to 3.0.2).
    if (!said.ok() && said.err.find("attribute does not exist") == std::string::npos) {
        return fail(ErrorKind::unreachable, said.error_text());
    }
    Values found;
    for (const std::string_view line : lines(said.out)) {
        const std::string node = quoted_value(line, "host");
        const std::string value = quoted_value(line, "value");
        if (!node.empty() && !value.empty()) {
            found[node] = value;
        }
    }
    return found;
}

Status PrivateAttribute::set(const std::string& node, const std::string& value,
                             const Deadline& deadline) const {
    return change(*this, node, "--update=" + value, deadline);
}

Status PrivateAttribute::remove(const std::string& node, const Deadline& deadline) const {
    return change(*this, node, "--delete", deadline);
}

} // namespace twinsite::attrd
