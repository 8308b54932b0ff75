#include <twinsite/base/text.hpp>
#include <twinsite/mirror/node_attribute.hpp>

#include <fmt/format.h>
#include <sys/utsname.h>

#include <cstdlib>
#include <utility>
#include <vector>

namespace twinsite::mirror {

namespace {

/// As Pacemaker calls it.
std::string local_node() {
    const char* told = std::getenv("OCF_RESKEY_CRM_meta_on_node");
    utsname system{};
    return told != nullptr ? told : ::uname(&system) == 0 ? system.nodename : "";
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

} // namespace twinsite::mirror
