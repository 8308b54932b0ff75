// Which faults do not prevent an addition or a node's replacement, because it does not depend on
// what is broken. Pure.
#pragma once

#include <twinsite/deploy/preflight.hpp>

namespace twinsite::deploy {

/// What the operation works on.
struct WorkScope {
    std::set<std::string> nodes;        ///< those that are added or replaced
    std::set<std::string> changed_luns; ///< their definition is new or differs
};

/// No node reports a replica of LUN that has data.
bool is_new_lun(const site::Lun& lun, const Reports& reports);

/// Whether NODE already runs the cluster, and is not being set up.
bool is_bystander(const std::string& node, const Reports& reports, const WorkScope& scope);

/// Turns the errors of CHECKS that are outside SCOPE into warnings. TOPOLOGY has no new VM.
void tolerate_unrelated_faults(std::vector<Check>& checks, const site::Topology& topology,
                               const Reports& reports, const WorkScope& scope);

struct FailedReplica {
    std::string lun;
    Check warning; ///< names the node
};
/// The unreadable replicas outside SCOPE whose LUN has an intact one.
std::vector<FailedReplica> unrelated_failed_replicas(const site::Topology& topology,
                                                     const Reports& reports,
                                                     const WorkScope& scope);

} // namespace twinsite::deploy
