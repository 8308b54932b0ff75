// Pacemaker brings no LUN back before every action under way has ended, and neither a migration
// nor a shutdown ends without the guest's disks: each would wait for the other until its timeout.
#pragma once

#include "agents/vm/context.hpp"

namespace twinsite::vm {

/// Watches the iSCSI disks of a running guest during one long action.
class DiskOutage {
public:
    /// SEEN has the guest's process; without one no outage is ever found.
    DiskOutage(const Context& context, const Definition& definition, const Observation& seen);

    /// Whether the guest has heard nothing of its disks, and they have not answered this host, for
    /// longer than a LUN takes to move. Asks them when that is due.
    bool look();

    [[nodiscard]] bool found() const { return found_; }
    /// Part of a reason.
    [[nodiscard]] static std::string sentence();

private:
    [[nodiscard]] bool are_away() const;

    const Context& context_;
    Definition running_;
    std::optional<pid_t> guest_;
    TimePoint asked_;
    std::optional<TimePoint> away_since_;
    bool found_ = false;
};

} // namespace twinsite::vm
