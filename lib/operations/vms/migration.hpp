// The live migration of one VM within its site.
#pragma once

#include "lib/operations/vms/resource.hpp"

namespace twinsite::operations {

/// The hosts that could take VM now, the one with the most free memory first.
std::vector<std::string> migration_targets(const site::Topology& topology,
                                           const site::ClusterState& state,
                                           const site::SiteMap& map, const site::VmEntry& vm);

/// Has Pacemaker migrate RESOURCE. ON_ARRIVAL runs while a constraint still holds it on TARGET.
Status migrate_resource(Environment& env, const std::string& resource, const std::string& target,
                        const std::function<Status()>& on_arrival);

} // namespace twinsite::operations
