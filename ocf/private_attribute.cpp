#include "ocf/private_attribute.hpp"

#include <twinsite/base/text.hpp>

namespace twinsite::ocf {

namespace {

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

Result<PrivateAttribute::Values> PrivateAttribute::values(const Deadline& deadline) const {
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

} // namespace twinsite::ocf
