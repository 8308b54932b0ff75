// Messages from this process to itself, which come back only while Corosync has a working ring.
#pragma once

#include <twinsite/base/deadline.hpp>

#include <memory>

namespace twinsite::quorum {

class Heartbeat {
public:
    /// Sends a message, and returns the NOW of the last one that has been delivered; the epoch if
    /// there is none. Reconnects when necessary, and blocks while Corosync hangs.
    TimePoint beat(TimePoint now);

private:
    class Group;
    std::shared_ptr<Group> group_;
    TimePoint delivered_{};
};

} // namespace twinsite::quorum
