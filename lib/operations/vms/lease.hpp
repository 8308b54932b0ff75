// CIB entries that must not outlive a command. A separate process removes them if the command is
// killed, and a date rule disables them if its node fails.
#pragma once

#include <twinsite/deploy/session.hpp>
#include <twinsite/operations/environment.hpp>
#include <twinsite/site/lease.hpp>

namespace twinsite::operations {

using site::Lease;
using site::lease_of;
using site::move_constraint_id;
using site::remove_leased;

struct GuardedLease {
    Lease lease;
    deploy::Session guard; ///< runs end_lease() when it closes, unless it was committed
};
/// For work that takes at most DURATION.
Result<GuardedLease> begin_lease(Environment& env, Milliseconds duration);

} // namespace twinsite::operations
