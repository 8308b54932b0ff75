#include "lab/campaign/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>

namespace twinsite::lab {

namespace {

constexpr Finding::Kind finding_kinds[] = {Finding::Kind::lost,          Finding::Kind::twice,
                                           Finding::Kind::io_error,      Finding::Kind::disk,
                                           Finding::Kind::false_failure, Finding::Kind::restart,
                                           Finding::Kind::hand,          Finding::Kind::status};

/// One guest over all rounds.
std::map<std::string, GuestReport> totals(const Campaign& campaign) {
    std::map<std::string, GuestReport> sums;
    for (const PlayedRound& round : campaign.rounds) {
        for (const auto& [guest, report] : round.result.guests) {
            GuestReport& sum = sums[guest];
            sum.longest_pause = std::max(sum.longest_pause, report.longest_pause);
            sum.without_service += report.without_service;
            sum.restarts += report.restarts;
            sum.migrations += report.migrations;
            sum.lost_writes += report.lost_writes;
            sum.run_twice += report.run_twice;
            sum.io_errors += report.io_errors;
            sum.writes += report.writes;
        }
    }
    return sums;
}

struct KindCount {
    unsigned played = 0;
    unsigned in_failing_rounds = 0;
};

std::map<std::string, KindCount> counts_by_kind(const Campaign& campaign) {
    std::map<std::string, KindCount> counts;
    for (const PlayedRound& round : campaign.rounds) {
        for (const Fault& fault : round.result.faults) {
            counts[fault.kind].played += 1;
            counts[fault.kind].in_failing_rounds += round.result.findings.empty() ? 0 : 1;
        }
    }
    return counts;
}

double seconds_of(const Campaign& campaign) {
    double seconds = 0;
    for (const PlayedRound& round : campaign.rounds) {
        seconds += round.result.seconds;
    }
    return seconds;
}

nlohmann::ordered_json json_of(const PlayedRound& round) {
    nlohmann::ordered_json one{{"round", round.number},
                               {"faults", to_text(round.result.faults)},
                               {"seconds", round.result.seconds},
                               {"home_after", round.result.home_after},
                               {"longest_pause", round.result.longest_pause()},
                               {"findings", nlohmann::ordered_json::array()}};
    for (const Finding& finding : round.result.findings) {
        one["findings"].push_back({{"kind", name_of(finding.kind)}, {"text", finding.text}});
    }
    if (!round.fewest.empty()) {
        one["fewest_faults"] = to_text(round.fewest);
    }
    if (!round.logs.empty()) {
        one["logs"] = round.logs;
    }
    return one;
}

} // namespace

std::size_t Campaign::faults() const {
    std::size_t count = 0;
    for (const PlayedRound& round : rounds) {
        count += round.result.faults.size();
    }
    return count;
}

unsigned Campaign::rounds_with(Finding::Kind kind) const {
    return static_cast<unsigned>(
        std::count_if(rounds.begin(), rounds.end(),
                      [&](const PlayedRound& round) { return round.result.has(kind); }));
}

bool Campaign::passed() const {
    return ended.empty() && std::all_of(rounds.begin(), rounds.end(), [](const PlayedRound& round) {
               return round.result.findings.empty();
           });
}

std::string table(const Campaign& campaign) {
    std::string text;
    auto out = std::back_inserter(text);
    fmt::format_to(out, "{:<22}{:>8}{:>18}\n", "fault", "played", "in failing rounds");
    for (const auto& [kind, count] : counts_by_kind(campaign)) {
        fmt::format_to(out, "{:<22}{:>8}{:>18}\n", kind, count.played, count.in_failing_rounds);
    }
    fmt::format_to(out, "\n{:<8}{:>10}{:>13}{:>11}{:>12}{:>20}{:>21}\n", "VM", "writes",
                   "lost writes", "twice (s)", "I/O errors", "longest pause (s)",
                   "without service (s)");
    for (const auto& [guest, sum] : totals(campaign)) {
        fmt::format_to(out, "{:<8}{:>10}{:>13}{:>11.1f}{:>12}{:>20.1f}{:>21.0f}\n", guest,
                       sum.writes, sum.lost_writes, sum.run_twice, sum.io_errors, sum.longest_pause,
                       sum.without_service);
    }
    fmt::format_to(out, "\nseed {}, policy {}: {} faults in {} rounds and {:.0f} s; rounds with ",
                   campaign.seed, campaign.policy, campaign.faults(), campaign.rounds.size(),
                   seconds_of(campaign));
    for (const Finding::Kind kind : finding_kinds) {
        fmt::format_to(out, "{}{}: {}", kind == Finding::Kind::lost ? "" : ", ", name_of(kind),
                       campaign.rounds_with(kind));
    }
    text += '\n';
    if (!campaign.ended.empty()) {
        fmt::format_to(out, "It ended early: {}\n", campaign.ended);
    }
    return text;
}

std::string json(const Campaign& campaign) {
    nlohmann::ordered_json document{{"passed", campaign.passed()},
                                    {"seed", campaign.seed},
                                    {"policy", campaign.policy},
                                    {"faults", campaign.faults()},
                                    {"seconds", seconds_of(campaign)}};
    if (!campaign.ended.empty()) {
        document["ended_early"] = campaign.ended;
    }
    for (const Finding::Kind kind : finding_kinds) {
        document["rounds_with"][std::string(name_of(kind))] = campaign.rounds_with(kind);
    }
    for (const auto& [guest, sum] : totals(campaign)) {
        document["vms"][guest] = {{"writes", sum.writes},
                                  {"lost_writes", sum.lost_writes},
                                  {"seconds_run_twice", sum.run_twice},
                                  {"io_errors", sum.io_errors},
                                  {"restarts", sum.restarts},
                                  {"migrations", sum.migrations},
                                  {"longest_pause", sum.longest_pause},
                                  {"seconds_without_service", sum.without_service}};
    }
    for (const auto& [kind, count] : counts_by_kind(campaign)) {
        document["kinds"][kind] = {{"played", count.played},
                                   {"in_failing_rounds", count.in_failing_rounds}};
    }
    document["rounds"] = nlohmann::ordered_json::array();
    for (const PlayedRound& round : campaign.rounds) {
        document["rounds"].push_back(json_of(round));
    }
    return document.dump(2) + "\n";
}

} // namespace twinsite::lab
