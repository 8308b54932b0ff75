#include "lib/operations/grants/resources.hpp"

#include <twinsite/base/handle.hpp>
#include <twinsite/base/reservation_reset.hpp>
#include <twinsite/operations/reservations.hpp>

#include <fmt/format.h>

namespace twinsite::operations {

namespace {

constexpr Milliseconds reset_start_timeout{120000};

bool target_is_serving(const site::ClusterState& state, const std::string& resource) {
    const site::ResourceState* target = state.resource(resource);
    return target != nullptr && !target->running.empty() && !target->failed &&
           target->pending.empty();
}

Status start_with_reset(Environment& env, const GrantingTarget& target,
                        const std::vector<std::string>& nodes) {
    const std::string file = reservation_reset_file(target.endpoint.iqn);
    const auto discard_output = [](const std::string&) {};
    const ScopeExit withdraw([&] { // if this fails, the permission expires
        for (const std::string& node : nodes) {
            static_cast<void>(env.remote.run(node, {{"rm", "-f", "--", file}, {}}));
        }
    });
    for (const std::string& node : nodes) {
        TRY(env.remote.run_ok(node, {{"touch", "--", file}, {}}).map(discard_output));
    }
    const process::Command cleanup{
        {"crm_resource", "--cleanup", "--resource", target.resource}, {}, {}};
    TRY(env.commands.run_ok(cleanup, env.deadline(grant_change_timeout)).map(discard_output));
    const bool started =
        poll_until(env.clock, env.deadline(reset_start_timeout), Milliseconds(1000), [&] {
            const auto live = read_cluster(env);
            return live && target_is_serving(live->state, target.resource);
        });
    return started ? Status()
                   : fail(ErrorKind::timeout,
                          target.resource + R"( has not started; see "twinsite status")");
}

} // namespace

/// Another operation may be waiting for this target.
Result<Locks> locks(Environment& /*env*/, const ResetReservationsRequest& /*request*/) {
    return Locks{.cluster = Locks::Mode::none};
}

Result<Plan> plan(Environment& env, const ResetReservationsRequest& request) {
    if (request.lun.empty()) {
        return bad_request("the name of a LUN is required");
    }
    const Live live = TRY(read_cluster(env));
    const GrantingTarget target = TRY(granting_targets(env, live, request.lun)).front();
    Plan steps;
    if (target_is_serving(live.state, target.resource)) {
        env.reporter.note(target.resource + " is running; its reservations are unchanged.");
        return steps;
    }
    std::vector<std::string> nodes;
    std::vector<std::string> details;
    if (const site::ResourceState* state = live.state.resource(target.resource)) {
        for (const site::FailedAction& failure : state->failures) {
            const site::NodeState* node = live.state.node(failure.node);
            if (failure.reason.starts_with(damaged_reservations_prefix) && node != nullptr &&
                node->online) {
                nodes.push_back(failure.node);
                details.push_back(fmt::format("{}: {}", failure.node, failure.reason));
            }
        }
    }
    if (nodes.empty()) {
        return fail(
            ErrorKind::conflict,
            fmt::format(R"({} has not reported damaged reservations; see "twinsite status")",
                        target.resource));
    }
    env.reporter.warning("Every client of an affected volume will be able to write to it, even "
                         "one that was preempted. Stop all members of the guest cluster first.");
    steps.add({.name = "discard the damaged reservations and start " + target.resource,
               .effect = Effect::destructive,
               .details = details,
               .run = [&env, target, nodes] { return start_with_reset(env, target, nodes); }});
    return steps;
}

} // namespace twinsite::operations
