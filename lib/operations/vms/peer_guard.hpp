// A lease's own guard dies with the command's node, which may also be the host of its VM.
#pragma once

#include "lib/operations/vms/lease.hpp"

#include <optional>

namespace twinsite::operations {

/// Makes another node end a lease as soon as the command falls silent, or when this is destroyed.
/// Without a reachable node, the lease only expires.
class PeerGuard {
public:
    PeerGuard(Environment& env, const site::ClusterState& state, const Lease& lease);

    /// Call it at least every 20 s.
    void keep_alive();
    /// The lease has ended.
    void dismiss();

private:
    Environment& env_;
    std::optional<deploy::Session> session_;
    Deadline next_sign_;
};

} // namespace twinsite::operations
