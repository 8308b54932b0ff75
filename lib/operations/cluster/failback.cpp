#include "lib/operations/cluster/failback.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/failback.hpp>
#include <twinsite/base/readiness.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

bool has_readiness(const site::NodeState* node, std::string_view state) {
    return node != nullptr && node->attributes.contains(readiness::attribute) &&
           node->attributes.at(readiness::attribute) == state;
}

bool delays_failback(const site::Topology& topology, const site::LunEntry& lun,
                     const site::CopyEntry& copy) {
    return lun.place == site::Place::away && !copy.failback_wait.empty() &&
           topology.node(copy.node)->site == lun.lun->home;
}

std::string pending_failback(const site::Topology& topology, const site::ClusterState& state,
                             const std::vector<std::string>& nodes) {
    if (topology.policy.failback != site::Failback::automatic) {
        return {};
    }
    for (const std::string& name : nodes) {
        if (has_readiness(state.node(name), readiness::settling)) {
            return name + ": settle";
        }
    }
    for (const site::LunEntry& lun : site::map_sites(topology, state).luns) {
        for (const site::CopyEntry& copy : lun.copies) {
            if (delays_failback(topology, lun, copy) && copy.readiness != readiness::unready &&
                std::ranges::count(nodes, copy.node) > 0) {
                return fmt::format("{}: fail back to {}", lun.lun->name, copy.node);
            }
        }
    }
    return {};
}

} // namespace

std::string unready_message(const site::NodeState& node) {
    if (!has_readiness(&node, readiness::unready)) {
        return {};
    }
    const auto reason = node.attributes.find(readiness::reason_attribute);
    return fmt::format("{} is not ready: {}", node.name,
                       reason == node.attributes.end() ? "see \"twinsited status\" there"
                                                       : reason->second);
}

Status wait_for_failback(Environment& env, const site::Topology& topology,
                         const std::vector<std::string>& nodes, Milliseconds timeout) {
    const std::chrono::seconds delay(topology.policy.failback_delay);
    if (!env.cluster.acts()) {
        return {};
    }
    site::ClusterState last = TRY(read_cluster(env)).state;
    if (!pending_failback(topology, last, nodes).empty()) {
        env.reporter.note("Waiting for the failback.");
        TRY(wait_for_state(env, timeout + delay, [&](const site::ClusterState& state) {
            last = state;
            return pending_failback(topology, state, nodes);
        }));
    }
    for (const site::NodeState& node : last.nodes) {
        const std::string message = unready_message(node);
        if (!message.empty() && std::ranges::count(nodes, node.name) > 0) {
            env.reporter.warning(message + ". No VM migrates to it until then.");
            env.findings_remain = true;
        }
    }
    return {};
}

Result<Plan> plan_immediate_failback(Environment& env, const site::Topology& topology,
                                     const std::vector<std::string>& luns) {
    Plan result;
    if (topology.policy.failback_delay == 0 || !env.cluster.acts()) {
        return result;
    }
    for (const site::LunEntry& lun : site::map_sites(topology, TRY(read_cluster(env)).state).luns) {
        for (const site::CopyEntry& copy : lun.copies) {
            if (!delays_failback(topology, lun, copy) ||
                std::ranges::count(luns, lun.lun->name) == 0) {
                continue;
            }
            result.add({.node = copy.node,
                        .name = "end the failback delay of " + lun.lun->name,
                        .run = [&env, node = copy.node, name = failback::attribute(lun.lun->name)] {
                            return attrd::NodeAttribute(name, env.commands, node)
                                .remove(env.deadline(std::chrono::seconds(20)));
                        }});
        }
    }
    return result;
}

} // namespace twinsite::operations
