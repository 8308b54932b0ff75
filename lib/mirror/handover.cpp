#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/mirror/drbd.hpp>
#include <twinsite/mirror/handover.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <system_error>

namespace twinsite::mirror {

namespace {

std::int64_t milliseconds_of(TimePoint time) {
    return std::chrono::duration_cast<Milliseconds>(time.time_since_epoch()).count();
}

/// True unless it is known not to exist.
bool may_exist(const std::filesystem::path& file) {
    std::error_code unknown;
    return std::filesystem::exists(file, unknown) || unknown;
}

} // namespace

Handover::State Handover::state(TimePoint now) const {
    // In this order, a rename in between is not missed.
    const std::string until = read_file(offer_, 64).value_or("");
    if (may_exist(taken_)) {
        return State::taken;
    }
    return parse_integer(until, milliseconds_of(now), INT64_MAX) ? State::offered : State::none;
}

Status Handover::offer(const Deadline& until) const {
    return write_note(offer_, std::to_string(milliseconds_of(until.at())));
}

bool Handover::withdraw() const {
    remove_file(offer_);
    return !may_exist(taken_);
}

bool Handover::take(TimePoint now, bool forced) const {
    std::error_code withdrawn;
    if (state(now) == State::offered) {
        std::filesystem::rename(offer_, taken_, withdrawn);
    }
    if (forced && make_state_folder(taken_.parent_path())) {
        static_cast<void>(write_note(taken_, ""));
    }
    return may_exist(taken_);
}

void Handover::forget() const {
    remove_file(offer_);
    remove_file(taken_);
}

std::string offer_attribute(std::string_view resource) {
    return fmt::format("mirror-offer-{}", resource);
}

Status drop_suspended_writes(const std::string& resource, process::CommandRunner& runner,
                             const TimeLimit& limit) {
    Drbd drbd(resource, runner);
    const auto has_disk = [](const Volume& volume) { return volume.disk != Disk::diskless; };
    auto seen = drbd.observe(limit.deadline);
    for (const Volume& volume : seen.value_or(Observation{}).volumes) {
        if (has_disk(volume)) {
            TRY(runner.run_ok(
                {{"drbdsetup", "detach", std::to_string(volume.minor), "--force"}, {}, {}},
                limit.deadline));
        }
    }
    // With a disk, even a failed one, resuming would begin a data generation: a split brain.
    if (!poll_until(limit.clock, limit.deadline, Milliseconds(50), [&] {
            seen = drbd.observe(limit.deadline);
            return seen && std::ranges::none_of(seen->volumes, has_disk);
        })) {
        return fail(ErrorKind::timeout, fmt::format("the disks of {} do not detach", resource));
    }
    return drbd.resume_io(*seen, limit.deadline);
}

} // namespace twinsite::mirror
