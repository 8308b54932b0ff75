#include <twinsite/arbiter/self_fencing.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

namespace twinsite::arbiter {

namespace {

constexpr std::int64_t latest = INT64_MAX / 1'000'000;

std::int64_t boot_time_ms(TimePoint time) {
    return std::chrono::duration_cast<Milliseconds>(time.time_since_epoch()).count();
}

} // namespace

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
    // Pacemaker starts resources even on a stale quorum.
    if (health.quorate && (last_quorum_ ? !health.stale : health.executor_runs)) {
        last_quorum_ = now;
        return true;
    }
    return !last_quorum_;
}

std::string text_of(const LeaseNote& note) {
    return fmt::format("{} {}\n", boot_time_ms(note.until), note.reconfiguration.count());
}

std::optional<LeaseNote> read_lease_note(const std::filesystem::path& file) {
    const std::string text = read_file(file).value_or("");
    auto fields = split(text, " \n");
    fields.resize(2);
    const auto until = parse_integer(fields[0], 0, latest);
    const auto reconfiguration = parse_integer(fields[1], 0, latest);
    if (!until || !reconfiguration || !text.ends_with('\n')) {
        return {};
    }
    return LeaseNote{TimePoint(Milliseconds(*until)), Milliseconds(*reconfiguration)};
}

bool is_stale(const LeaseNote& lease, TimePoint delivered, bool needs_vote, TimePoint now) {
    // Within the 2 s that the times until a host is presumed dead allow for noticing.
    constexpr Milliseconds round_trip{1'500};
    return now >= lease.until &&
           now - delivered > (needs_vote ? round_trip : lease.reconfiguration);
}

bool is_armed(const WatchdogState& state, TimePoint now, bool idle, bool releasing) {
    // Without its daemon, an armed device resets the host. Surviving that proves it wrong.
    const bool fed = now - state.updated < 2 * quorum_grace;
    return fed && state.fault.empty() && (idle || (state.last_quorum && !releasing));
}

// Two times in milliseconds since boot (0 for none), the device or "sbd", and its fault if any: one
// line each.
std::string text_of(const WatchdogState& state) {
    return fmt::format("{}\n{}\n{}\n{}{}", boot_time_ms(state.updated),
                       boot_time_ms(state.last_quorum.value_or(TimePoint())),
                       state.device.empty() ? "sbd" : state.device, one_line(state.fault),
                       state.fault.empty() ? "" : "\n");
}

Result<WatchdogState> read_watchdog_state(const std::filesystem::path& file) {
    const std::string text = TRY(read_file(file));
    auto fields = split(TRY(skip_version_line(text, file.string())), "\n");
    fields.resize(4);
    const auto updated = parse_integer(fields[0], 0, latest);
    const auto last_quorum = parse_integer(fields[1], 0, latest);
    if (!updated || !last_quorum || fields[2].empty()) {
        return fail(ErrorKind::protocol, file.string() + " is damaged");
    }
    WatchdogState state{.updated = TimePoint(Milliseconds(*updated)),
                        .device = fields[2] == "sbd" ? "" : fields[2],
                        .fault = fields[3]};
    if (*last_quorum != 0) {
        state.last_quorum = TimePoint(Milliseconds(*last_quorum));
    }
    return state;
}

} // namespace twinsite::arbiter
