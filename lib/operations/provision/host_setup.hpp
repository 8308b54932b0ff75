// What optional features need of the hosts. A deployment plans each once all nodes have reported.
#pragma once

#include <twinsite/operations/machines.hpp>

namespace twinsite::operations {

struct HostSetup {
    std::vector<deploy::Check> checks{}; ///< part of the preflight
    std::vector<deploy::Step> steps{};   ///< only what is missing; run before the CIB changes
};

Result<HostSetup> plan_multipath_hosts(Machines& machines);

} // namespace twinsite::operations
