// Reading the running cluster, and waiting for it.
#pragma once

#include <twinsite/operations/environment.hpp>

namespace twinsite::operations {

struct Live {
    site::Xml cib;
    site::ClusterState state;
};

Result<Live> read_cluster(Environment& env);

/// Pacemaker 2.1 restarts a VM whose placement changes between the two steps of its migration, so
/// no change is made during one. Returns the CIB after the wait, or nothing if none was needed.
Result<std::optional<site::Xml>> wait_for_migrations(Environment& env);

/// Until Pacemaker has nothing left to do and, with BEFORE, every mirror that has started since is
/// promoted. Error timeout names a pending action.
Status wait_until_settled(Environment& env, Milliseconds timeout,
                          const std::optional<site::ClusterState>& before = std::nullopt);

/// Until PENDING returns "" for a settled cluster. Does not wait for a CIB file.
Status wait_for_state(Environment& env, Milliseconds timeout,
                      const std::function<std::string(const site::ClusterState&)>& pending);

} // namespace twinsite::operations
