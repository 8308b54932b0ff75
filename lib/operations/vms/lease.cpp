#include "lib/operations/vms/lease.hpp"

#include <twinsite/deploy/node_files.hpp>
#include <twinsite/operations/disks/guests.hpp>

namespace twinsite::operations {

namespace {

/// For slow nodes, and for the difference between this node's clock and the DC's.
constexpr std::chrono::minutes lease_margin{3};

} // namespace

Result<GuardedLease> begin_lease(Environment& env, Milliseconds duration) {
    const Milliseconds lifetime = duration + lease_margin;
    Lease lease{deploy::random_hex(12), (env.unix_time_ms() + lifetime.count()) / 1000};
    auto guard = TRY(env.remote.open_session(env.node));
    TRY(guard.defer({own_program(), "end-lease", lease.token}, lifetime));
    return GuardedLease{std::move(lease), std::move(guard)};
}

} // namespace twinsite::operations
