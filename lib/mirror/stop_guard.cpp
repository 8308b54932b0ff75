#include <twinsite/base/text.hpp>
#include <twinsite/block/holders.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/drbd.hpp>
#include <twinsite/mirror/stop_guard.hpp>

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <set>
#include <utility>

namespace twinsite::mirror {

namespace {

constexpr Milliseconds guard_interval{500};
/// A snapshot or a resize suspends I/O for less than this.
constexpr Milliseconds manual_suspension_wait{10'000};
/// For dropping the writes, and for the rest of the stop.
constexpr Milliseconds stop_reserve{20'000};
constexpr Milliseconds relief_timeout{15'000};

/// One stop, from the first time that it is found waiting.
class WaitingStop {
public:
    WaitingStop(std::set<int> minors, const StopGuard::Silence& silence, const Deadline& deadline)
        : minors_(std::move(minors))
        , silence_(silence)
        , deadline_(deadline) {}

    void look() {
        const TimeLimit limit{clock_, deadline_.within(clock_, relief_timeout)};
        if (resources_.empty() && !minors_.empty()) {
            find_resources(limit.deadline);
        }
        for (const std::string& resource : resources_) {
            if (const Status done = relieve(resource, limit); !done) {
                note(fmt::format("{}: the stop waits for I/O: {}", resource, done.error().message));
            }
        }
    }

    std::vector<std::string> take_messages() { return std::move(messages_); }

private:
    void note(std::string message) {
        if (std::ranges::find(messages_, message) == messages_.end()) {
            messages_.push_back(std::move(message));
        }
    }

    void find_resources(const Deadline& deadline) {
        const std::string events =
            runner_.run_ok({{"drbdsetup", "events2", "--now", "all"}, {}, {}}, deadline)
                .value_or("");
        for (const std::string_view line : lines(events)) {
            // "exists device name:red volume:0 minor:7 ..."
            const auto words = split(line, " :");
            const auto label = std::ranges::find(words, "minor");
            if (words.end() - label >= 2 && words.size() > 3 && words[1] == "device" &&
                minors_.contains(
                    static_cast<int>(parse_integer(label[1], 0, INT32_MAX).value_or(-1)))) {
                resources_.insert(words[3]);
            }
        }
    }

    /// The writes of all volumes are dropped together, and only this stop's clients are silenced.
    [[nodiscard]] Status check_other_users(const Observation& seen) const {
        for (const Volume& volume : seen.volumes) {
            const auto others = minors_.contains(volume.minor)
                                    ? std::vector<std::string>()
                                    : block::holders(drbd_major, volume.minor);
            if (!others.empty()) {
                return fail(ErrorKind::conflict, fmt::format("drbd{} is in use by {}", volume.minor,
                                                             join(others, ", ")));
            }
        }
        return {};
    }

    Status relieve(const std::string& resource, const TimeLimit& limit) {
        Drbd drbd(resource, runner_);
        const Observation seen = TRY(drbd.observe(limit.deadline));
        const Handover handover(run_folder, resource);
        const auto state = handover.state(clock_.now());
        const auto waited = std::chrono::duration_cast<Milliseconds>(clock_.now() - begun_);
        const Relief relief = relief_for(seen, state, waited, deadline_.left(clock_));
        if (relief == Relief::resume) {
            note(fmt::format("{}: resuming manually suspended I/O in order to stop", resource));
            return drbd.resume_io(seen, limit.deadline);
        }
        if (relief == Relief::none) {
            return {};
        }
        TRY(check_other_users(seen));
        TRY(silence_(runner_, limit));
        if (!handover.take(clock_.now(), state == Handover::State::none)) {
            return {}; // the fence handler has withdrawn its offer, and I/O resumes
        }
        note(fmt::format("{}: dropping suspended writes, none of which was acknowledged, in order "
                         "to stop",
                         resource));
        return drop_suspended_writes(resource, runner_, limit);
    }

    std::set<int> minors_;
    const StopGuard::Silence& silence_;
    Deadline deadline_;
    SystemClock clock_;
    TimePoint begun_ = clock_.now();
    process::SystemCommandRunner runner_;
    std::set<std::string> resources_;
    std::vector<std::string> messages_;
};

} // namespace

std::set<int> drbd_minors(const std::vector<std::string>& devices) {
    std::set<int> minors;
    for (const std::string& device : devices) {
        struct stat info {};
        if (device.starts_with("/dev/") && ::stat(device.c_str(), &info) == 0 &&
            S_ISBLK(info.st_mode) && std::cmp_equal(major(info.st_rdev), drbd_major)) {
            minors.insert(static_cast<int>(minor(info.st_rdev)));
        }
    }
    return minors;
}

Relief relief_for(const Observation& seen, Handover::State handover, Milliseconds waited,
                  Milliseconds left) {
    if (seen.role != Role::primary || seen.suspended.empty()) {
        return Relief::none;
    }
    if (handover != Handover::State::none) {
        return Relief::drop;
    }
    if (seen.suspended == "user") {
        return waited >= std::min(manual_suspension_wait, left) ? Relief::resume : Relief::none;
    }
    // Afterwards, this replica cannot be promoted until it has met its peer: the last resort.
    return left <= std::min(stop_reserve, waited) ? Relief::drop : Relief::none;
}

StopGuard::StopGuard(std::vector<std::string> devices, Silence silence, const Deadline& deadline)
    : messages_(std::async(std::launch::async, [stopped = stopped_.get_future(),
                                                devices = std::move(devices),
                                                silence = std::move(silence), deadline] {
        WaitingStop stop(drbd_minors(devices), silence, deadline);
        while (stopped.wait_for(guard_interval) != std::future_status::ready) {
            stop.look();
        }
        return stop.take_messages();
    })) {}

StopGuard::~StopGuard() {
    try {
        stopped_.set_value();
        for (const std::string& message : messages_.get()) {
            log::warning("{}", message);
        }
    } catch (const std::exception& error) {
        log::write(log::Level::error, error.what());
    }
}

} // namespace twinsite::mirror
