#include <twinsite/site/present.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// `go-live` lowers the expected votes until the confirmed nodes return.
void confirm_discounted_nodes(const Topology& topology, const ClusterState& state,
                              const std::optional<Quorum>& quorum, Failure& failure) {
    const std::vector<Node> members = topology.members();
    std::vector<std::string> missing;
    for (const Node& node : members) {
        if (!is_member(state, node.name)) {
            missing.push_back(node.name);
        }
    }
    const std::size_t all = members.size() + (topology.witness.empty() ? 0 : 1);
    const bool was_lowered = state.quorate && 2 * (all - missing.size()) <= all;
    const std::size_t discounted = quorum ? all - std::min<std::size_t>(all, quorum->expected_votes)
                                          : (was_lowered ? missing.size() : 0);
    missing.resize(std::min(missing.size(), discounted));
    failure.confirmed_nodes.insert(missing.begin(), missing.end());
}

} // namespace

Failure with_present_failures(const Topology& topology, const ClusterState& state,
                              const std::optional<Quorum>& quorum, Failure failure) {
    for (const Node& node : topology.nodes) {
        if (!is_member(state, node.name)) {
            failure.nodes.insert(node.name);
        }
    }
    confirm_discounted_nodes(topology, state, quorum, failure);
    failure.witness_vote = topology.witness.empty() || !quorum || quorum->witness;
    return failure;
}

CapacityReport present_capacity(const Topology& topology, const SiteMap& map) {
    Topology present = topology;
    for (const NodeEntry& entry : map.nodes) {
        std::ranges::find(present.nodes, entry.node->name, &Node::name)->compute =
            is_available(entry);
    }
    if (std::ranges::none_of(present.nodes, &Node::compute)) {
        return {};
    }
    for (Lun& lun : present.luns) {
        lun.home = present_home(map, lun.home);
    }
    for (Vm& vm : present.vms) {
        vm.home = present_home(map, vm.home);
        if (const Node* host = present.node(vm.host); host != nullptr && !host->compute) {
            vm.host.clear();
        }
    }
    CapacityReport report = capacity(present);
    for (LossReport& loss : report.losses) {
        if (const std::string lun = lun_lost_with(map, loss.name); !lun.empty()) {
            loss.verdict = LossVerdict::does_not_fit;
            loss.packing = Packing::impossible;
            loss.reason = fmt::format("{} has no other usable replica", lun);
        } else if (!loss.is_site && loss.reason.empty() && !map.arbiter && map.quorum &&
                   map.quorum->total_votes <= map.quorum->needed_votes &&
                   !topology.node(loss.name)->remote) {
            loss.reason = "only after \"twinsite go-live\", because no quorum would remain";
        }
    }
    return report;
}

} // namespace twinsite::site
