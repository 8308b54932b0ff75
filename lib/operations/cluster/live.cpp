#include "lib/operations/vms/migration_states.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/path_states.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

constexpr auto cluster_poll_interval = std::chrono::seconds(1);
constexpr auto longest_migration = std::chrono::minutes(10);
/// A change can cost a migration its progress, so the short ones may finish.
constexpr auto short_migration = std::chrono::seconds(15);

using PendingCheck = std::function<std::string(const site::ClusterState&)>;

/// The scheduler does not list an action again once it has begun. Monitors do not count:
/// Pacemaker 3.0.0 shows a degraded one as pending indefinitely.
std::string action_in_progress(const site::ClusterState& state) {
    for (const auto& [id, resource] : state.resources) {
        for (const char* action : {"Starting", "Stopping", "Migrating", "Promoting", "Demoting"}) {
            if (resource.pending == action) {
                return fmt::format("{}: {}", id, action);
            }
        }
    }
    return {};
}

/// Only agents that publish their progress keep a guest running when Pacemaker's plan changes.
Result<bool> migrations_survive_changes(Environment& env, const site::Xml& cib) {
    const auto running = running_migrations(env, TRY(env.cluster.state_in(cib)));
    return !running.empty() &&
           std::ranges::all_of(running, [](const auto& each) { return each.second.has_value(); });
}

Result<std::string> next_pending_action(Environment& env, const PendingCheck& pending,
                                        ProgressNotes& notes) {
    const site::Xml cib = TRY(env.cluster.read());
    const auto movements = TRY(env.cluster.simulate(cib));
    if (!movements.empty() && site::migrating_vms(movements).empty()) {
        return site::to_text(movements.front());
    }
    const auto state = TRY(env.cluster.state_in(cib));
    notes.take(state);
    if (!movements.empty()) {
        return site::to_text(movements.front());
    }
    const std::string action = action_in_progress(state);
    return action.empty() ? pending(state) : action;
}

} // namespace

Result<Live> read_cluster(Environment& env) {
    auto cib = TRY(env.cluster.read());
    auto state = TRY(env.cluster.state_in(cib));
    return Live{std::move(cib), std::move(state)};
}

Status read_path_states(Environment& env, const site::Topology& topology,
                        site::ClusterState& state) {
    for (const site::Lun& lun : topology.luns) {
        if (!site::capabilities_of(lun).several_paths || !env.cluster.acts()) {
            continue;
        }
        const std::string name = site::paths_attribute(lun.name);
        auto reports = TRY(attrd::values_of(name, env.commands, env.deadline(Milliseconds(5000))));
        for (site::NodeState& node : state.nodes) {
            node.attributes[name] = reports[node.name];
        }
    }
    return {};
}

Result<std::optional<site::Xml>> wait_for_migrations(Environment& env) {
    const auto deadline = env.deadline(longest_migration);
    const auto patience = env.deadline(short_migration);
    for (std::string reported; env.cluster.acts(); env.clock.pause(cluster_poll_interval)) {
        auto cib = TRY(env.cluster.read());
        const auto migrating = site::migrating_vms(TRY(env.cluster.simulate(cib)));
        if (migrating.empty() ||
            (patience.passed(env.clock) && TRY(migrations_survive_changes(env, cib)))) {
            return reported.empty() ? std::optional<site::Xml>{} : std::move(cib);
        }
        const std::string migration = site::to_text(migrating.front());
        if (deadline.passed(env.clock)) {
            return fail(ErrorKind::conflict, migration + " has not finished; nothing was changed. "
                                                         "Run \"crm_mon -1\" to find the cause.");
        }
        if (std::exchange(reported, migration) != migration) {
            env.reporter.note("waiting: " + migration);
        }
    }
    return std::nullopt;
}

Status wait_for_state(Environment& env, Milliseconds timeout, const PendingCheck& pending) {
    Result<std::string> next;
    ProgressNotes notes(env);
    const bool ended = !env.cluster.acts() ||
                       poll_until(env.clock, env.deadline(timeout), cluster_poll_interval, [&] {
                           next = next_pending_action(env, pending, notes);
                           return !next || next->empty();
                       });
    if (!next) {
        return fail(next.error().kind, "the configuration was changed, but it is unknown whether "
                                       "the cluster has completed the change: " +
                                           next.error().message);
    }
    return ended ? Status()
                 : fail(ErrorKind::timeout, fmt::format("the configuration was changed, but after "
                                                        "{} s these actions are still pending: {}",
                                                        timeout.count() / 1000, *next));
}

Status wait_until_settled(Environment& env, Milliseconds timeout,
                          const std::optional<site::ClusterState>& before) {
    return wait_for_state(env, timeout, [&](const site::ClusterState& now) {
        const std::string mirror = before ? site::new_unpromoted_mirror(*before, now) : "";
        return mirror.empty() ? mirror : mirror + ": promote; \"twinsite status\" shows its copies";
    });
}

} // namespace twinsite::operations
