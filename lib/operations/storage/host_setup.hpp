// What the kinds of storage need of the hosts. A deployment plans each once all nodes have
// reported.
#pragma once

#include <twinsite/operations/machines.hpp>

namespace twinsite::operations {

struct HostSetup {
    std::vector<deploy::Check> checks{}; ///< part of the preflight
    std::vector<deploy::Step> steps{};   ///< only what is missing; run before the CIB changes

    void append(const HostSetup& other) {
        checks.insert(checks.end(), other.checks.begin(), other.checks.end());
        steps.insert(steps.end(), other.steps.begin(), other.steps.end());
    }
};

/// For all kinds of storage in the topology.
Result<HostSetup> plan_storage_hosts(Machines& machines);

Result<HostSetup> plan_datastore_hosts(Machines& machines);
Result<HostSetup> plan_multipath_hosts(Machines& machines);

} // namespace twinsite::operations
