// When both copies are compared with each other. Pure.
#pragma once

#include "agents/mirror/link_history.hpp"

#include <twinsite/base/result.hpp>
#include <twinsite/mirror/decision.hpp>
#include <twinsite/mirror/memory.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace twinsite::mirror {

/// Minutes of the day, local time; BEGIN == END: all day. A window may span midnight.
struct DayWindow {
    int begin = 0;
    int end = 0;

    [[nodiscard]] bool holds(int minute) const;
    friend bool operator==(const DayWindow&, const DayWindow&) = default;
};

/// "22:00-05:00", "" for all day. Error: invalid_config.
Result<DayWindow> parse_window(std::string_view text);

struct VerifyPlan {
    int every_days = 0; ///< 0: never
    DayWindow window{};
};

enum class VerifyStep {
    none,
    begin,     ///< start a run now, for next_slice()
    ended,     ///< the run that was begun has come to its end
    reported,  ///< it has, and DRBD's handler has noted what it found
    abandoned, ///< the run that was begun was cut off, or may have been: nothing is known
};

struct VerifyMoment {
    const Observation& seen;
    const Assessment& now;
    std::string link; ///< what tells this unbroken connection from every other, "": not known
    UnixTime time = 0;
    int minute_of_day = 0;
};

/// DRBD does not say whether a comparison ran to its end. It did when nothing broke it off: the
/// connection is the one it was begun on, and this side is still promoted and whole.
VerifyStep next_verify_step(const VerifyPlan& plan, const Memory& memory,
                            const VerifyMoment& moment);

/// A run compares at most this much, so that an interruption loses little, the time window holds,
/// and a resize need not wait for long.
inline constexpr std::uint64_t verify_slice_kib = std::uint64_t{4} << 20U;

struct VerifySlice {
    int volume = 0;
    int minor = 0;
    std::uint64_t begin_kib = 0;
    std::uint64_t end_kib = 0;
    bool last = false; ///< of the last volume
};

/// The slice at the position in MEMORY, or the next one that exists. None if that is the end.
std::optional<VerifySlice> next_slice(const Memory& memory, const Observation& seen);

/// Notes that the run has compared its slice. Returns whether that completes the verification.
bool finish_slice(Memory& memory, const Observation& seen, UnixTime now);

/// What of a verify's finding still holds on DRBD 9 when COPIES came to an end and OUT_OF_SYNC_KIB
/// are marked. 9 begins a new generation with the first write after a disconnect, not with the
/// disconnect: sides that wrote nothing connect without a resync, and forget the marks.
void update_finding(Memory& memory, LinkHistory::Copies copies, std::uint64_t out_of_sync_kib);

} // namespace twinsite::mirror
