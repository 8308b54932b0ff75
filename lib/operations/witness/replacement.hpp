// The part of `go-live` that replaces a lost etcd while hosts are down.
#pragma once

#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

struct WitnessReplacement {
    Plan install;    ///< needs no quorum, and ends when the survivors use the new witness
    Step distribute; ///< needs quorum
};

/// DEAD are the nodes that the operator has confirmed as powered off. Error conflict: another node
/// is missing too, or the present witness responds.
Result<WitnessReplacement> plan_witness_replacement(Environment& env,
                                                    const site::Topology& topology,
                                                    const site::ClusterState& state,
                                                    const std::vector<std::string>& dead,
                                                    const std::string& host);

} // namespace twinsite::operations
