#include "agents/vm/context.hpp"

#include <algorithm>

namespace twinsite::vm {

namespace {

constexpr Milliseconds daemon_timeout{5000};
constexpr Milliseconds side_timeout{10000};

} // namespace

Deadline briefly(const Context& context) {
    const Deadline& deadline = context.request.deadline;
    return deadline.within(context.clock, std::min(side_timeout, deadline.left(context.clock) / 4));
}

Deadline soon(const Context& context, const Deadline& deadline) {
    return deadline.within(context.clock,
                           std::min(daemon_timeout, deadline.left(context.clock) / 2));
}

std::string tool(const Context& context, const char* name) {
    const auto folder = context.request.environment.find("HA_SBIN_DIR");
    return folder == context.request.environment.end() ? name : folder->second + "/" + name;
}

Status change_resource(const Context& context, std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), {tool(context, "crm_resource"), "--resource",
                                         std::string(context.request.resource())});
    return context.commands
        .run_ok({.argv = std::move(arguments), .input = {}, .environment = {}}, briefly(context))
        .map([](const std::string&) {});
}

} // namespace twinsite::vm
