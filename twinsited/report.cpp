#include "twinsited/report.hpp"

#include <fmt/format.h>

namespace twinsite::daemon {

namespace {

constexpr Milliseconds action_timeout{20'000};
/// The daemon does nothing else meanwhile.
constexpr Milliseconds tool_timeout{5000};

} // namespace

std::string reason_of(const Failure& failure) {
    if (!failure.reason.empty()) {
        return failure.reason;
    }
    const auto topics = topics_of(failure.monitor);
    return topics.size() == 1 ? fmt::format("{} is gone", topics.front()) : "it is gone";
}

Status report(const Failure& failure, cluster::Executor& executor, process::CommandRunner& runner,
              const Clock& clock) {
    const std::string& resource = failure.monitor.resource;
    const auto node = failure.monitor.parameters.find("CRM_meta_on_node");
    if (node == failure.monitor.parameters.end()) {
        return fail(ErrorKind::conflict, "its monitor did not say which node this is");
    }
    if (!may_use_executor(failure.monitor)) { // and "crm_resource --fail" is ignored there
        return fail(ErrorKind::conflict, "a remote node cannot tell Pacemaker");
    }
    if (!TRY(executor.is_managed(resource, node->second))) {
        return fail(ErrorKind::conflict, "it is unmanaged or in maintenance");
    }
    // Last, so that the controller has no time to begin a stop in between.
    if (!TRY(executor.is_monitored(resource))) {
        return fail(ErrorKind::conflict, "Pacemaker does not monitor it now");
    }
    // The controller reads its own version from among the monitor's parameters.
    cluster::Action action{resource, failure_action, failure.monitor.parameters, action_timeout,
                           true};
    action.parameters.erase("CRM_meta_interval");
    action.parameters[exit_code_parameter] = std::to_string(failure.exit_code);
    action.parameters[reason_parameter] = reason_of(failure);
    const auto begun = executor.begin(action);
    if (begun || begun.error().kind == ErrorKind::timeout) {
        return begun.map([](int) {});
    }
    // Its reason is always "Simulated failure".
    TRY(runner.run_ok(
        {{"crm_resource", "--fail", "--resource=" + resource, "--node=" + node->second}, {}, {}},
        Deadline::after(clock, tool_timeout)));
    return {};
}

} // namespace twinsite::daemon
