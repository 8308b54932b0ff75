#include "lib/site/model/policy.hpp"

#include "lib/site/model/pacemaker_syntax.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

namespace twinsite::site {

namespace {

/// A time as Pacemaker reads it: seconds without a unit ("Time Intervals" of its documentation).
std::optional<std::int64_t> milliseconds_of(std::string_view time) {
    constexpr std::array<std::pair<std::string_view, std::int64_t>, 9> units{{{"", 1'000},
                                                                              {"ms", 1},
                                                                              {"msec", 1},
                                                                              {"s", 1'000},
                                                                              {"sec", 1'000},
                                                                              {"m", 60'000},
                                                                              {"min", 60'000},
                                                                              {"h", 3'600'000},
                                                                              {"hr", 3'600'000}}};
    const std::size_t digits = std::min(time.find_first_not_of("0123456789"), time.size());
    const auto count = parse_integer(time.substr(0, digits), 0, 1'000'000'000);
    for (const auto& [unit, factor] : units) {
        if (count && trim(time.substr(digits)) == unit) {
            return *count * factor;
        }
    }
    return std::nullopt;
}

Finding mismatch(std::string object, std::string message) {
    return {"cluster-policy-mismatch", Severity::error, std::move(object), std::move(message),
            "Run \"twinsite apply\"."};
}

constexpr int day = 24;

int number(std::string_view text) {
    return static_cast<int>(parse_integer(text, 0, 59).value_or(0));
}

std::string range(int from, int to) {
    return from == to ? std::to_string(from) : fmt::format("{}-{}", from, to);
}

/// Whole hours from FROM up to, without, TO; both 0..23, TO may be smaller (past midnight).
void add_hours(int from, int to, std::vector<DateSpec>& specs) {
    if (from == to) {
        return;
    }
    if (from < to) {
        specs.push_back({range(from, to - 1), ""});
        return;
    }
    specs.push_back({range(from, day - 1), ""});
    if (to > 0) {
        specs.push_back({range(0, to - 1), ""});
    }
}

} // namespace

void check_isolation(const Topology& topology, const IsolationOptions& live,
                     std::vector<Finding>& findings) {
    const bool keep_home = topology.policy.isolation == Isolation::keep_home;
    const std::string wanted =
        topology.policy.isolation == Isolation::majority ? "suicide" : "freeze";
    // Earlier releases set suicide under arbitrated, too. It is safe, and apply replaces it.
    const bool self_fences =
        !keep_home && same_word("no-quorum-policy", live.no_quorum_policy, "suicide");
    if (!self_fences && !same_word("no-quorum-policy", live.no_quorum_policy, wanted)) {
        findings.push_back(
            mismatch("no-quorum-policy",
                     fmt::format("no-quorum-policy is {}, the isolation policy {} needs {}",
                                 live.no_quorum_policy.empty() ? "stop (the default)"
                                                               : live.no_quorum_policy,
                                 to_string(topology.policy.isolation), wanted)));
    }
    const std::string& watchdog = live.stonith_watchdog_timeout;
    const auto waited = watchdog.empty() ? 0 : milliseconds_of(watchdog);
    if (topology.policy.isolation != Isolation::majority) {
        if (waited != 0) {
            findings.push_back(mismatch(
                "stonith-watchdog-timeout",
                keep_home
                    ? "nodes self-fence without quorum, but keep-home requires them to keep running"
                    : "Pacemaker assumes that a node has self-fenced after this timeout, but under "
                      "arbitrated it may still be running in another partition"));
        }
        return;
    }
    const std::int64_t needed = times(topology).watchdog_timeout_seconds();
    if (waited == 0) {
        findings.push_back(
            mismatch("stonith-watchdog-timeout",
                     "nodes do not self-fence without quorum, but majority relies on it"));
    } else if (!waited || *waited < needed * 1'000) {
        findings.push_back(
            mismatch("stonith-watchdog-timeout",
                     fmt::format("the partition with quorum waits {} for the other to self-fence, "
                                 "which can take {} s: VMs could run on both sides",
                                 watchdog, needed)));
    }
}

std::string_view drbd_fencing(const Lun& lun) {
    return lun.mirror.protocol == "A" ? "resource-only" : "resource-and-stonith";
}

std::vector<DateSpec> date_specs(std::string_view window) {
    std::vector<DateSpec> specs;
    constexpr std::size_t length = 11; // HH:MM-HH:MM
    if (window.size() != length) {
        return specs;
    }
    const int from_hour = number(window.substr(0, 2));
    const int from_minute = number(window.substr(3, 2));
    const int to_hour = number(window.substr(6, 2));
    const int to_minute = number(window.substr(9, 2));
    if (from_hour == to_hour && from_minute < to_minute) {
        return {{std::to_string(from_hour), range(from_minute, to_minute - 1)}};
    }
    int first_whole = from_hour;
    if (from_minute > 0) {
        specs.push_back({std::to_string(from_hour), range(from_minute, 59)});
        first_whole = (from_hour + 1) % day;
    }
    add_hours(first_whole, to_hour, specs);
    if (to_minute > 0) {
        specs.push_back({std::to_string(to_hour), range(0, to_minute - 1)});
    }
    return specs;
}

} // namespace twinsite::site
