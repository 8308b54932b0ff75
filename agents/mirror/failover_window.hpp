// After a node failure, every changed attribute restarts Pacemaker's scheduler. The mirrors
// therefore postpone updates that matter only once the peer has returned.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/mirror/contact.hpp>
#include <twinsite/mirror/observation.hpp>

namespace twinsite::mirror {

inline constexpr Milliseconds failover_window{120'000};

/// The only peer was lost within that time, a node has left since, and none has joined. Unless the
/// cluster is ARBITRATED, this partition must have kept the majority, so that it fences that node.
bool in_failover_window(const Observation& seen, const PeerRecord& record, bool arbitrated,
                        TimePoint now);

/// DRBD detects a failed node a second or two before Corosync. In between, a monitor cannot tell
/// it from a failed link, and would report a score or suspended I/O that the next one retracts.
bool membership_is_pending(const Observation& seen, const PeerRecord& record, TimePoint now);

} // namespace twinsite::mirror
