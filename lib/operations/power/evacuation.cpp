#include "lib/operations/power/evacuation.hpp"

#include "lib/operations/vms/interrupted_guests.hpp"
#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/prediction.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/power.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations::powering {

namespace {

Result<site::Xml> evacuated_cib(site::Xml cib, const site::Topology& topology, const Names& nodes,
                                const std::string& owner) {
    const auto drained = site::nodes_in_standby(cib);
    Names in_service;
    for (const std::string& node : nodes) {
        if (!drained.contains(node)) {
            in_service.push_back(node);
        }
        if (!drained.contains(node) ||
            site::power_attribute(cib, node, site::drained_by_attribute) == "ups") {
            site::set_power_attribute(cib, node, site::drained_by_attribute, owner);
        }
    }
    return TRY(site::with_mirrors_only(std::move(cib), topology, in_service)).cib;
}

Names movement_lines(const std::vector<site::Movement>& movements) {
    Names text;
    std::ranges::transform(movements, std::back_inserter(text),
                           [](const site::Movement& movement) { return site::to_text(movement); });
    return text;
}

Result<Names> permitted_movements(Environment& env, const site::Xml& before, const site::Xml& after,
                                  bool allow_restarts) {
    const Prediction prediction = TRY(predict_change(env, before, after));
    if (!prediction.interruptions.empty() && !allow_restarts) {
        return fail(ErrorKind::conflict,
                    fmt::format("these resources cannot migrate and would be interrupted: {}. Stop "
                                "them first, or add --allow-restarts",
                                join(movement_lines(prediction.interruptions), "; ")));
    }
    return movement_lines(prediction.movements);
}

/// Pacemaker 2.1 holds an election after the nodes section was replaced, and its status is
/// incomplete until all nodes have joined again. After a minute, the next step has to cope.
void wait_for_election(Environment& env) {
    env.clock.pause(poll_interval);
    poll_until(env.clock, env.deadline(std::chrono::minutes(1)), poll_interval, [&] {
        const auto live = read_cluster(env);
        if (!live || live->state.dc.empty()) {
            return false;
        }
        const std::string state = env.commands
                                      .run_ok({{"crmadmin", "--status", live->state.dc}, {}, {}},
                                              env.deadline(std::chrono::seconds(10)))
                                      .value_or("");
        return state.find("S_IDLE") != std::string::npos ||
               state.find("S_TRANSITION_ENGINE") != std::string::npos;
    });
}

/// First shuts down the guests that EDIT interrupts.
Status edit_with_restarts(Environment& env, bool allow_restarts,
                          const std::function<Status(site::Xml&)>& edit) {
    std::vector<std::string> interrupted;
    if (allow_restarts && env.cluster.acts()) {
        TRY(wait_for_migrations(env));
        const site::Xml before = TRY(env.cluster.read());
        site::Xml after = before;
        TRY(edit(after));
        interrupted = moved_resources(TRY(predict_change(env, before, after)).interruptions);
    }
    return with_guests_shut_down(env, interrupted, [&](const HeldGuests& held) {
        return edit_between_migrations(env, [&](site::Xml& cib) {
            held.release(cib);
            return edit(cib);
        });
    });
}

} // namespace

Status edit_between_migrations(Environment& env, const std::function<Status(site::Xml&)>& edit) {
    TRY(wait_for_migrations(env));
    bool nodes_changed = false;
    TRY(edit_cib(env, [&](site::Xml& cib) {
        const site::Xml nodes = cib.ensure("configuration").ensure("nodes");
        return edit(cib).map(
            [&] { nodes_changed = cib.ensure("configuration").ensure("nodes") != nodes; });
    }));
    if (nodes_changed && env.cluster.acts()) {
        wait_for_election(env);
    }
    return {};
}

Status check_writable(Environment& env, const site::Topology& topology, const Live& live) {
    if (!live.state.quorate) {
        return fail(ErrorKind::conflict,
                    "this partition has no quorum: \"twinsite status\" shows the missing nodes");
    }
    if (env.cluster.acts() && topology.policy.isolation == site::Isolation::arbitrated) {
        if (const auto why = site::change_may_be_lost(env.cluster.arbiter(), live.state)) {
            return fail(ErrorKind::conflict, *why);
        }
    }
    return {};
}

Status check_replicas(site::Topology topology, const site::ClusterState& state,
                      const Names& nodes) {
    topology.vms.clear();
    std::erase_if(topology.luns, [&](const site::Lun& lun) {
        const site::ResourceState* mirror = state.resource(site::mirror_id(lun.name));
        return mirror == nullptr ||
               std::ranges::none_of(mirror->running, [&](const site::Instance& instance) {
                   return is_among(nodes, instance.node);
               });
    });
    const std::string why = site::last_copy_on(topology, state, nodes);
    return why.empty() ? Status() : fail(ErrorKind::conflict, why);
}

Result<Names> preview_evacuation(Environment& env, const site::Topology& topology, const Live& live,
                                 const Names& nodes, bool allow_restarts) {
    TRY(check_replicas(topology, live.state, nodes));
    const site::Xml after = TRY(evacuated_cib(live.cib, topology, nodes, ""));
    return permitted_movements(env, live.cib, after, allow_restarts);
}

Status evacuate(Environment& env, const site::Topology& topology, const Names& nodes,
                const std::string& owner, bool allow_restarts) {
    return edit_with_restarts(env, allow_restarts, [&](site::Xml& cib) -> Status {
        const Live live{cib, TRY(env.cluster.state_in(cib))};
        TRY(preview_evacuation(env, topology, live, nodes, allow_restarts));
        cib = TRY(evacuated_cib(live.cib, topology, nodes, owner));
        return {};
    });
}

Status end_evacuation(Environment& env, const Names& nodes, const Names& owners) {
    return edit_with_restarts(env, env.options.allow_restarts, [&](site::Xml& cib) -> Status {
        site::Xml after = cib;
        for (const std::string& node : nodes) {
            if (is_among(owners, site::power_attribute(cib, node, site::drained_by_attribute))) {
                site::set_power_attribute(after, node, site::drained_by_attribute, "");
                after = TRY(site::with_standby(after, {node}, false)).cib;
            }
        }
        TRY(permitted_movements(env, cib, after, env.options.allow_restarts));
        cib = std::move(after);
        return {};
    });
}

} // namespace twinsite::operations::powering
