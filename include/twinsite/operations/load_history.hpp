// Each node's load: a ring of one file per hour for a week, and of one per minute for an hour.
#pragma once

#include <twinsite/operations/environment.hpp>
#include <twinsite/site/load.hpp>

namespace twinsite::operations {

/// Records this node's load since the last call.
Status sample_load(Environment& env, const site::Topology& topology);

/// This node's week, as collect_load() reads it.
Result<std::string> local_load_history(const Environment& env);
/// The same for one VM, with the hour since 1970 as each metric's detail.
Result<std::string> local_load_history(Environment& env, const std::string& vm);
/// The same for the minutes of the last hour.
Result<std::string> local_load_minutes(Environment& env, const std::string& vm);
/// A VM's means for those minutes, from all hosts.
Result<Json> vm_load_minutes(Environment& env, const std::string& name);

/// The load of all nodes. Fails if one is unreachable, because its VMs would look idle.
Result<site::Load> collect_load(Environment& env, const site::Topology& topology);

} // namespace twinsite::operations
