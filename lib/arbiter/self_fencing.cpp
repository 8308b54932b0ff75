#include <twinsite/arbiter/self_fencing.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

namespace twinsite::arbiter {

bool SelfFencing::observe(const NodeHealth& health, TimePoint now) {
    constexpr Milliseconds shutdown_overlap{2'000};
    if (health.corosync_responds) {
        last_response_ = now;
    }
    // Without Corosync, Pacemaker exits without having stopped its resources.
    if (health.stopped_cleanly && !health.executor_runs &&
        now - last_response_ <= shutdown_overlap) {
        last_quorum_.reset();
    }
    if (is_due(now)) {
        return false;
    }
    if (health.quorate && (health.executor_runs || last_quorum_)) {
        last_quorum_ = now;
    }
    return health.quorate || !last_quorum_;
}

// Three lines: two times in milliseconds since boot (0 for none), then the device or "sbd".
std::string text_of(const WatchdogState& state) {
    const auto number = [](TimePoint time) {
        return std::chrono::duration_cast<Milliseconds>(time.time_since_epoch()).count();
    };
    return fmt::format("{}\n{}\n{}\n", number(state.updated),
                       number(state.last_quorum.value_or(TimePoint())),
                       state.device.empty() ? "sbd" : state.device);
}

Result<WatchdogState> read_watchdog_state(const std::filesystem::path& file) {
    constexpr std::int64_t latest = INT64_MAX / 1'000'000;
    const std::string text = TRY(read_file(file));
    auto fields = split(TRY(skip_version_line(text, file.string())), "\n");
    fields.resize(3);
    const auto updated = parse_integer(fields[0], 0, latest);
    const auto last_quorum = parse_integer(fields[1], 0, latest);
    if (!updated || !last_quorum || fields[2].empty()) {
        return fail(ErrorKind::protocol, file.string() + " is damaged");
    }
    WatchdogState state{.updated = TimePoint(Milliseconds(*updated)),
                        .device = fields[2] == "sbd" ? "" : fields[2]};
    if (*last_quorum != 0) {
        state.last_quorum = TimePoint(Milliseconds(*last_quorum));
    }
    return state;
}

} // namespace twinsite::arbiter
