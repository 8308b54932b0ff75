#include "agents/vm/disk_outage.hpp"

#include "agents/vm/context.hpp"
#include "agents/vm/storage_watch.hpp"

#include <fmt/format.h>

namespace twinsite::vm {

namespace {

constexpr Milliseconds interval{5000};
constexpr Milliseconds timeout{2000};

} // namespace

DiskOutage::DiskOutage(const Context& context, const Definition& definition,
                       const Observation& seen)
    : context_(context)
    , running_(running_definition(context, definition.identity,
                                  context.request.deadline.within(context.clock, timeout))
                   .value_or(definition))
    , asked_(context.clock.now()) {
    std::erase_if(running_.disks, [](const hypervisor::Disk& disk) { return disk.removable; });
    if (seen.process == Answer::present) {
        guest_ = seen.guest_process.pid;
    }
}

bool DiskOutage::look() {
    const TimePoint now = context_.clock.now();
    if (!found_ && now - asked_ >= interval) {
        asked_ = now;
        away_since_ = are_away() ? std::optional(away_since_.value_or(now)) : std::nullopt;
        found_ = away_since_ && now - *away_since_ >= longest_lun_move;
    }
    return found_;
}

std::string DiskOutage::sentence() {
    return fmt::format("its disks did not answer for {} s", longest_lun_move.count() / 1000);
}

/// A login alone may be slow on a busy target that serves the guest well.
bool DiskOutage::are_away() const {
    if (!guest_) {
        return false;
    }
    const auto silence = context_.storage.silence(running_, *guest_);
    const bool silent = silence && (!*silence || **silence >= suspicious_silence);
    return silent && !probe_disks(context_, running_, context_.request.deadline, timeout);
}

} // namespace twinsite::vm
