#include "agents/mirror/verify_plan.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <vector>

namespace twinsite::mirror {

namespace {

constexpr UnixTime day = 86400;

bool any_volume(const Observation& seen, Replication state) {
    return std::any_of(seen.peers.begin(), seen.peers.end(), [&](const Peer& peer) {
        return std::any_of(peer.volumes.begin(), peer.volumes.end(),
                           [&](const PeerVolume& volume) { return volume.replication == state; });
    });
}

} // namespace

bool DayWindow::holds(int minute) const {
    if (begin == end) {
        return true;
    }
    return begin < end ? minute >= begin && minute < end : minute >= begin || minute < end;
}

Result<DayWindow> parse_window(std::string_view text) {
    if (text.empty()) {
        return DayWindow{};
    }
    const auto window = value_rules::time_window(text);
    if (!window) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("verify_window must be a range such as 22:00-05:00, not \"{}\"",
                                printable(text)));
    }
    return DayWindow{window->begin, window->end};
}

void update_finding(Memory& memory, LinkHistory::Copies copies, std::uint64_t out_of_sync_kib) {
    if (memory.differing_kib == 0 || out_of_sync_kib > 0) {
        return;
    }
    const bool repaired = copies == LinkHistory::Copies::resynced && !memory.marks_lost;
    // A run of the agent's own compares only one slice.
    if (repaired || (copies == LinkHistory::Copies::compared && memory.verify_begun == 0)) {
        memory.differing_kib = 0;
        memory.marks_lost = false;
    } else if (copies == LinkHistory::Copies::joined) {
        memory.marks_lost = true;
        memory.verify_volume = 0;
        memory.verify_offset_kib = 0;
    }
}

std::optional<VerifySlice> next_slice(const Memory& memory, const Observation& seen) {
    std::vector<Volume> volumes = seen.volumes;
    std::ranges::sort(volumes, {}, &Volume::volume);
    for (const Volume& volume : volumes) {
        const std::uint64_t begin =
            volume.volume == memory.verify_volume ? memory.verify_offset_kib : 0;
        if (volume.volume >= memory.verify_volume && (begin == 0 || begin < volume.size_kib)) {
            const std::uint64_t end = begin + verify_slice_kib;
            return VerifySlice{volume.volume, volume.minor, begin, end,
                               end >= volume.size_kib && &volume == &volumes.back()};
        }
    }
    return std::nullopt;
}

bool finish_slice(Memory& memory, const Observation& seen, UnixTime now) {
    const auto slice = next_slice(memory, seen);
    const bool complete = !slice || slice->last;
    memory.verify_begun = 0;
    memory.verify_volume = complete ? 0 : slice->volume;
    memory.verify_offset_kib = complete ? 0 : slice->end_kib;
    memory.differing_kib = std::max(complete ? 0 : memory.differing_kib, out_of_sync_kib(seen));
    if (complete) {
        memory.verified = now;
        memory.marks_lost = false;
    }
    return complete;
}

VerifyStep next_verify_step(const VerifyPlan& plan, const Memory& memory,
                            const VerifyMoment& moment) {
    if (any_volume(moment.seen, Replication::verify)) {
        return VerifyStep::none;
    }
    // One side drives it, the one that has the load: Pacemaker knows which that is.
    const bool ours = moment.now.state == State::promoted && !moment.now.degraded;
    if (memory.verify_begun != 0) {
        if (memory.verified >= memory.verify_begun) {
            return VerifyStep::reported;
        }
        const bool unbroken = !moment.link.empty() && moment.link == memory.verify_link;
        return ours && unbroken ? VerifyStep::ended : VerifyStep::abandoned;
    }
    const bool under_way = memory.verify_volume != 0 || memory.verify_offset_kib != 0;
    const bool due = plan.every_days > 0 &&
                     (under_way || moment.time - memory.verified >= plan.every_days * day);
    return due && ours && !moment.link.empty() && plan.window.holds(moment.minute_of_day)
               ? VerifyStep::begin
               : VerifyStep::none;
}

} // namespace twinsite::mirror
