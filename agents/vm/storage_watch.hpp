// Whether the guest's disks answer this host, and whether they answer others.
#pragma once

#include "agents/vm/context.hpp"

namespace twinsite::vm {

using hypervisor::suspicious_silence;
/// A LUN that is being moved is back by then.
inline constexpr Milliseconds longest_lun_move{30000};

/// WITH_MEDIA: as a start needs them. A running guest may have others in its drives by now.
[[nodiscard]] Status probe_disks(const Context& context, const Definition& definition,
                                 const Deadline& deadline, Milliseconds timeout_per_disk,
                                 bool with_media = false);

/// Resume a guest that an I/O error paused, when its disks answer again.
Judgement resume_if_disks_answer(const Context& context, const Definition& definition,
                                 const Judgement& judgement, const Deadline& deadline);

/// What a monitor saw, in the light of whether the guest's disks answer it.
Judgement watch_storage(const Context& context, const Definition& definition,
                        const Observation& seen, const Judgement& judgement,
                        const Deadline& deadline);

/// Whether a monitor gave the guest up here, and nothing has changed since.
bool is_given_up(const Context& context, const Definition& definition, const Deadline& deadline);

// Pacemaker brings no LUN back before every action under way has ended, and neither a migration
// nor a shutdown ends without the guest's disks: each would wait for the other until its timeout.

/// Watches the disks of a running guest during one long action.
class DiskOutage {
public:
    /// SEEN has the guest's process; without one, qemu's own connections are not watched.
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
