#include "lib/site/check/readiness.hpp"

#include "lib/site/model/placement.hpp"

#include <twinsite/base/readiness.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/manual_moves.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// "" for a node that is offline or reports none.
std::string_view readiness_of(const NodeState& node) {
    const auto found = node.attributes.find(readiness::attribute);
    return node.online && found != node.attributes.end() ? found->second : std::string_view();
}

bool delays_failback(const NodeState& node) {
    const std::string_view state = readiness_of(node);
    return (state == readiness::settling || state == readiness::unready) && !node.standby &&
           !node.attributes.contains(drained_attribute);
}

/// "" if no VM waits for HOST.
std::string vms_awaiting(const AwaitedHosts& awaited, const std::string& host) {
    std::vector<std::string> names;
    for (const auto& [vm, preferred] : awaited) {
        if (preferred == host) {
            names.push_back(vm);
        }
    }
    return printable(join(names, ", "), 200);
}

} // namespace

AwaitedHosts awaited_hosts(const Topology& topology, const ClusterState& state) {
    AwaitedHosts awaited;
    if (topology.policy.failback != Failback::automatic ||
        std::ranges::none_of(state.nodes, delays_failback)) {
        return awaited;
    }
    const auto preferred = preferred_hosts(topology);
    const auto moved = manually_moved(topology, state);
    for (std::size_t i = 0; i < preferred.size(); ++i) {
        const std::string& name = topology.vms[i].name;
        const NodeState* host = state.node(preferred[i]);
        const ResourceState* resource = state.resource(vm_id(name));
        if (host != nullptr && delays_failback(*host) && resource != nullptr &&
            resource->running.size() == 1 && resource->running.front().node != host->name &&
            !moved.contains(name)) {
            awaited.emplace(name, host->name);
        }
    }
    return awaited;
}

void check_readiness(const ClusterState& state, const AwaitedHosts& awaited,
                     std::vector<Finding>& findings) {
    for (const NodeState& node : state.nodes) {
        const std::string waiting = vms_awaiting(awaited, node.name);
        if (readiness_of(node) == readiness::unready) {
            const auto reason = node.attributes.find(readiness::reason_attribute);
            findings.push_back(
                {"node-unready", Severity::warning, node.name,
                 reason == node.attributes.end() ? "it cannot take VMs, and reports no reason"
                                                 : printable(reason->second, 400),
                 fmt::format("No VM migrates to {} until this is fixed{}.", node.name,
                             waiting.empty() ? "" : "; waiting to fail back: " + waiting)});
        } else if (!waiting.empty()) {
            findings.push_back(
                {"node-settling", Severity::notice, node.name,
                 fmt::format("it has not been stable for long enough; waiting to fail back: {}",
                             waiting),
                 "Nothing to do: the wait ends after the policy's \"failback_delay\"."});
        }
    }
}

} // namespace twinsite::site
