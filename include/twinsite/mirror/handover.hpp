// Gives the promoted role to a peer that can no longer be reached over the replication link.
//
// DRBD suspends I/O when it loses the peer, so the peer has every acknowledged write for as long as
// the fence handler does not answer. The handler therefore offers the role and waits. The stop or
// demotion that follows takes the offer, and drops the suspended writes.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/mirror/observation.hpp>
#include <twinsite/mirror/run_state.hpp>
#include <twinsite/process/command.hpp>

#include <filesystem>
#include <string>
#include <string_view>

namespace twinsite::mirror {

/// An offer is either withdrawn or taken, never both.
class Handover {
public:
    enum class State { none, offered, taken };

    Handover(const std::filesystem::path& run, std::string_view resource)
        : offer_(RunState(run, resource).handover())
        , taken_(RunState(run, resource).abandoned()) {}

    /// An offer that has expired counts as none.
    [[nodiscard]] State state(TimePoint now) const;
    [[nodiscard]] Status offer(const Deadline& until) const;
    /// False if it has been taken: then I/O must not resume.
    [[nodiscard]] bool withdraw() const;
    /// False if there is nothing to take, unless FORCED. True if it was taken earlier.
    [[nodiscard]] bool take(TimePoint now, bool forced = false) const;
    /// The mirror has been demoted.
    void forget() const;

private:
    std::filesystem::path offer_;
    std::filesystem::path taken_;
};

/// The private node attribute in which a replica says what it could do for its peer: no_carrier,
/// takes_over, or nothing.
std::string offer_attribute(std::string_view resource);
inline constexpr const char* takes_over = "takes-over";

/// Detaches the disks of the promoted RESOURCE and ends its suspension. The disks are left as by a
/// power failure. DRBD completes some of these writes as successful, so nothing may be able to
/// acknowledge them.
Status drop_suspended_writes(const std::string& resource, process::CommandRunner& runner,
                             const TimeLimit& limit);

} // namespace twinsite::mirror
