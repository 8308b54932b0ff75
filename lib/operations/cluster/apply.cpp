// Changing the CIB: the steps that apply, drain, move and all topology edits share.
#include "lib/operations/cluster/automatic_entries.hpp"
#include "lib/operations/cluster/partial_change.hpp"
#include "lib/operations/cluster/reviewed_change.hpp"
#include "lib/operations/vms/interrupted_guests.hpp"
#include "lib/operations/vms/migration_states.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/cluster_requests.hpp>
#include <twinsite/operations/effects.hpp>
#include <twinsite/operations/grants.hpp>
#include <twinsite/operations/input_checks.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/prediction.hpp>
#include <twinsite/operations/provision.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/preserved.hpp>
#include <twinsite/site/site_map.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

Error would_interrupt(std::size_t count) {
    return conflict(
        ErrorCode::restarts_not_allowed,
        fmt::format(
            "{} running resource(s) would be stopped or restarted, or nodes fenced "
            "(INTERRUPTED in the plan); nothing was changed. Add --allow-restarts to proceed.",
            count));
}

/// VMs have migrated since PREDICTION was made, so the change may interrupt others now.
Status check_still_harmless(Environment& env, const Prediction& prediction, site::Xml now) {
    site::Xml after = with_automatic_changes(prediction.before, prediction.after, now);
    const auto again = TRY(predict_change(env, std::move(now), std::move(after)));
    return again.interruptions.empty() ? Status{}
                                       : fail(would_interrupt(again.interruptions.size()));
}

std::string removed_resources(const site::Removal& removal) {
    constexpr std::size_t most = 5;
    const auto count = removal.primitives.size();
    const std::vector<std::string> first(removal.primitives.begin(),
                                         removal.primitives.begin() +
                                             static_cast<std::ptrdiff_t>(std::min(count, most)));
    return join(first, ", ") + (count > most ? fmt::format(" and {} more", count - most) : "");
}

Result<site::Xml> wait_until_stopped(Environment& env, const site::Removal& removal,
                                     Milliseconds timeout) {
    const auto deadline = env.deadline(timeout);
    for (std::string reported;; env.clock.pause(std::chrono::seconds(1))) {
        auto live = TRY(read_cluster(env));
        const std::string running = site::still_running(removal, live.state);
        if (running.empty()) {
            return std::move(live.cib);
        }
        if (deadline.passed(env.clock)) {
            return fail({.kind = ErrorKind::timeout,
                         .message = fmt::format(
                             "{} has not stopped within {} s; it has target-role=Stopped and is "
                             "still configured. Run \"crm_mon -1\" to find the cause, then run the "
                             "same command again.",
                             running, timeout.count() / 1000),
                         .source = ErrorSource::cluster});
        }
        if (std::exchange(reported, running) != running) {
            env.reporter.note(fmt::format("waiting: {} stops", running));
        }
    }
}

/// An agent may change the attributes of its own resource when it stops.
site::Xml remaining_configuration(const site::Xml& cib, const site::Removal& removal,
                                  const HeldGuests& held) {
    site::Xml configuration = without_automatic_entries(cib);
    held.erase_traces(configuration);
    std::erase_if(configuration.ensure("resources").children, [&](const site::Xml& resource) {
        return std::ranges::count(removal.resources, resource.get("id")) > 0;
    });
    return configuration;
}

/// The running resources that must stop before the change removes them.
Result<site::Removal> resources_to_stop(Environment& env, const Prediction& prediction,
                                        const ChangeOptions& options) {
    const site::Xml& before = prediction.before;
    if (!env.cluster.acts()) {
        return site::Removal();
    }
    auto removal =
        site::removed_while_running(before, prediction.after, TRY(env.cluster.state_in(before)));
    if (removal.empty() || !site::after_maintenance(before)) {
        return removal;
    }
    if (options.allow_restarts) {
        return site::Removal();
    }
    return fail(
        ErrorKind::conflict,
        removed_resources(removal) +
            " would be removed while running, because nothing is stopped in maintenance mode; "
            "nothing was changed. Add --allow-restarts to leave it running unmanaged, and run "
            "\"crm_resource --refresh\" before maintenance mode ends.");
}

/// Stops the resources of REMOVAL. Returns the CIB to change afterwards.
Result<site::Xml> stop_removed_resources(Environment& env, const Prediction& prediction,
                                         const site::Removal& removal, const HeldGuests& held,
                                         const ChangeOptions& options) {
    const auto check_unchanged = [&](const site::Xml& earlier, const site::Xml& later) -> Status {
        if (remaining_configuration(earlier, removal, held) ==
            remaining_configuration(later, removal, held)) {
            return {};
        }
        return fail(
            ErrorKind::conflict,
            fmt::format("another client changed the configuration while {} was stopping; "
                        "nothing else was changed. Run the same command again.",
                        removal.empty() ? join(held.resources, ", ") : removed_resources(removal)));
    };
    site::Xml now = prediction.before;
    if (!held.resources.empty()) {
        now = TRY(env.cluster.read());
        TRY(check_unchanged(prediction.before, now));
    }
    if (!removal.empty()) {
        const site::Xml stopped = site::stopped_first(now, removal);
        TRY(write_change(env, prediction, now, stopped));
        now =
            TRY(wait_until_stopped(env, removal, options.wait.value_or(std::chrono::minutes(10))));
        TRY(check_unchanged(stopped, now));
    }
    return now;
}

Status make_cib_change(Environment& env, const Prediction& prediction,
                       const ChangeOptions& options) {
    env.step_had_no_effect = true;
    auto waited = TRY(wait_for_migrations(env));
    TRY(check_cib_is_shared(env, prediction.before));
    if (waited && !options.allow_restarts) {
        TRY(check_still_harmless(env, prediction, *std::move(waited)));
    }
    const site::Removal removal = TRY(resources_to_stop(env, prediction, options));
    auto interrupted = moved_resources(prediction.interruptions);
    interrupted.insert(interrupted.end(), removal.primitives.begin(), removal.primitives.end());
    if (!interrupted.empty() && env.cluster.acts()) {
        TRY(check_still_current(env, prediction)); // or guests would shut down in vain
    }
    return with_guests_shut_down(env, interrupted, [&](const HeldGuests& held) -> Status {
        const site::Xml before =
            TRY(stop_removed_resources(env, prediction, removal, held, options));
        site::Xml after = with_automatic_changes(prediction.before, prediction.after, before);
        held.release(after);
        return write_change(env, prediction, before, after);
    });
}

/// A cluster also settles when it has given up on a VM.
Status check_vms_started(const Prediction& prediction, const site::ClusterState& state) {
    for (const site::Movement& movement : prediction.movements) {
        const auto found = state.resources.find(movement.resource);
        if (movement.kind != site::MovementKind::start || !movement.resource.starts_with("vm_") ||
            (found != state.resources.end() && !found->second.running.empty() &&
             !found->second.failed)) {
            continue;
        }
        for (const site::NodeState& node : state.nodes) {
            if (node.attributes.contains(fmt::format("fail-count-{}#start_0", movement.resource))) {
                return fail(ErrorKind::conflict,
                            fmt::format("the configuration was changed, but {} failed to start on "
                                        "{}. Run \"crm_mon -1\" to find the cause.",
                                        movement.resource, node.name));
            }
        }
    }
    return {};
}

/// A cluster also settles when a guest has stayed where it was.
Status wait_for_predicted_migrations(Environment& env, const Prediction& prediction,
                                     const Deadline& deadline) {
    const auto vms = site::migrating_vms(prediction.movements);
    const auto is_predicted = [&](const site::ResourceState& resource) {
        return std::ranges::count(vms, resource.id, &site::Movement::resource) > 0;
    };
    return vms.empty() ? Status() : wait_for_held_vms(env, deadline.left(env.clock), is_predicted);
}

Status wait_for_cib_change(Environment& env, const Prediction& prediction, Milliseconds timeout) {
    if (!env.cluster.acts() || std::ranges::count(prediction.movements, site::MovementKind::start,
                                                  &site::Movement::kind) == 0) {
        return wait_until_settled(env, timeout);
    }
    const auto before = TRY(env.cluster.state_in(prediction.before));
    TRY(wait_until_settled(env, timeout, before));
    return check_vms_started(prediction, TRY(read_cluster(env)).state);
}

std::string_view access_name(bool multipath, bool datastore) {
    return multipath ? "multipath" : datastore ? "NFS" : "a single path";
}

bool has_alua_role(const site::Xml& element) {
    return element.get("name") == "alua_role" ||
           std::ranges::any_of(element.children, has_alua_role);
}

/// Pacemaker would leave such VMs running, with disks that never return.
Status check_access_unchanged(Environment& env, const site::Topology& topology, site::Xml& cib) {
    const site::Xml& resources = cib.ensure("configuration").ensure("resources");
    for (const site::Lun& lun : topology.luns) {
        const site::Xml* group = resources.child_with_id(site::lun_group_id(lun.name));
        const site::Xml* server =
            group == nullptr ? nullptr : group->child_with_id(site::target_id(lun.name));
        if (server == nullptr) {
            continue;
        }
        const auto before =
            access_name(has_alua_role(*server), server->get("type") == "nfs-server");
        const auto after = site::capabilities_of(lun).access;
        if (before == after) {
            continue;
        }
        const auto state = TRY(env.cluster.state_in(cib));
        for (const site::Vm& vm : topology.vms) {
            const site::ResourceState* guest = state.resource(site::vm_id(vm.name));
            if (std::ranges::count(vm.luns, lun.name) > 0 && guest != nullptr &&
                !guest->running.empty()) {
                return fail(
                    ErrorKind::conflict,
                    fmt::format("{} cannot change from {} to {} while {} is running on it; the "
                                "cluster was not changed. Add a LUN and use \"twinsite move "
                                "disk\", or stop its VMs and edit the disks in their domain XML.",
                                lun.name, before, after, vm.name));
            }
        }
    }
    return {};
}

} // namespace

ChangeOptions change_options(const Environment& env) {
    return {env.options.allow_restarts, env.options.wait};
}

Plan plan_change(Environment& env, Prediction prediction, const ChangeOptions& options) {
    report_prediction(env, prediction);
    const auto shared = std::make_shared<const Prediction>(std::move(prediction));
    const auto change = [&env, shared, options]() -> Status {
        TRY(make_cib_change(env, *shared, options));
        if (!shared->changes.empty()) {
            report_effects(env.reporter, {}, {"applied"});
        }
        return {};
    };
    const auto interrupted = shared->interruptions.size() + shared->starved.size();
    Plan result;
    if (!shared->changes.empty()) {
        result.add({.name = "change the cluster configuration",
                    .effect = interrupted > 0 ? Effect::destructive : Effect::change,
                    .run = change,
                    .quiet = true});
        if (interrupted > 0 && !options.allow_restarts) {
            result.refusal = would_interrupt(interrupted);
        }
    } else if (site::records_more_pairs(shared->before, shared->after)) {
        // No setting changes, but a later apply needs to know which of them are the topology's.
        result.add({.name = "record which settings twinsite manages",
                    .effect = Effect::none,
                    .run = [&env, change] { return env.options.yes ? change() : Status(); },
                    .quiet = true});
    }
    if (options.wait) { // even without a change: an interrupted run may have made it
        result.add({.name = "wait for Pacemaker",
                    .effect = Effect::none,
                    .run =
                        [&env, shared, timeout = *options.wait] {
                            const Deadline deadline = env.deadline(timeout);
                            return wait_for_cib_change(env, *shared, timeout).and_then([&] {
                                return wait_for_predicted_migrations(env, *shared, deadline);
                            });
                        },
                    .quiet = true});
    }
    return result;
}

Status make_partial_change(Environment& env, site::Xml before, site::Xml after,
                           const ChangeOptions& options) {
    const auto prediction = TRY(predict_change(env, std::move(before), std::move(after)));
    const auto interrupted = prediction.interruptions.size() + prediction.starved.size();
    if (interrupted > 0 && !options.allow_restarts) {
        return fail(would_interrupt(interrupted));
    }
    return make_cib_change(env, prediction, options);
}

Result<Plan> plan_apply(Environment& env, const site::Topology& topology,
                        const ChangeOptions& options) {
    const auto findings = site::check(topology);
    if (std::ranges::count(findings, site::Severity::error, &site::Finding::severity) > 0) {
        env.reporter.findings(findings);
        return fail(ErrorKind::invalid_config, "the topology has errors; nothing was applied");
    }
    Prediction prediction = TRY(predict(env, topology));
    TRY(check_access_unchanged(env, topology, prediction.before));
    Status ready;
    if (!prediction.changes.empty() && std::ranges::any_of(topology.luns, &site::Lun::has_grants)) {
        auto state = TRY(env.cluster.state_in(prediction.before));
        ready = check_ready_for_grants(env, topology, {prediction.before, std::move(state)});
    }
    Plan result = plan_change(env, std::move(prediction), options);
    if (!ready) {
        result.refusal = ready.error();
    }
    return result;
}

Status apply_topology(Environment& env, const site::Topology& topology,
                      const ChangeOptions& options) {
    return run_steps(env, TRY(plan_apply(env, topology, options)));
}

Result<Plan> plan(Environment& env, const ApplyRequest& /*request*/) {
    const auto topology = TRY(load_topology(env));
    TRY(env.cluster.acts() ? check_configuration_current(env, topology) : Status());
    TRY(env.cluster.acts() ? check_devices_and_secrets(env, topology) : Status());
    return plan_apply(env, topology, change_options(env));
}

/// The CIB's epoch detects concurrent changes to it.
Result<Locks> locks(Environment& /*env*/, const ApplyRequest& /*request*/) {
    return Locks{Locks::Mode::shared};
}

} // namespace twinsite::operations
