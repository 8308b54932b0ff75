#include "lab/campaign/round.hpp"

#include "lab/campaign/disks.hpp"
#include "lab/campaign/player.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::lab {

namespace {

void judge_guests(Stage& stage, TimePoint began, RoundResult& result) {
    using Kind = Finding::Kind;
    for (const std::string& guest : stage.plan().guest_names()) {
        const GuestReport report = judge(stage.history(guest), began, stage.now());
        if (report.lost_writes != 0) {
            result.findings.push_back({Kind::lost, fmt::format("{} lost {} acknowledged writes",
                                                               guest, report.lost_writes)});
        }
        if (report.run_twice > 0) {
            result.findings.push_back(
                {Kind::twice, fmt::format("{} ran twice for {:.1f} s", guest, report.run_twice)});
        }
        if (report.io_errors != 0) {
            result.findings.push_back(
                {Kind::io_error, fmt::format("{} saw {} I/O errors", guest, report.io_errors)});
        }
        result.guests[guest] = report;
    }
}

} // namespace

std::string_view name_of(Finding::Kind kind) {
    switch (kind) {
    case Finding::Kind::lost:
        return "lost writes";
    case Finding::Kind::twice:
        return "run twice";
    case Finding::Kind::io_error:
        return "I/O errors";
    case Finding::Kind::disk:
        return "missing on disk";
    case Finding::Kind::hand:
        return "a hand needed";
    }
    return "?";
}

bool RoundResult::has(Finding::Kind kind) const {
    return std::any_of(findings.begin(), findings.end(),
                       [&](const Finding& finding) { return finding.kind == kind; });
}

double RoundResult::longest_pause() const {
    double pause = 0;
    for (const auto& [guest, report] : guests) {
        pause = std::max(pause, report.longest_pause);
    }
    return pause;
}

RoundResult play_round(Stage& stage, const std::vector<Fault>& faults, Milliseconds timeout) {
    const TimePoint began = stage.now();
    RoundResult result;
    result.faults = faults;
    Player player(stage);
    player.strike(faults);
    const TimePoint repaired = stage.now();
    Status home = player.repair_the_rest(faults, timeout);
    if (home) {
        home = stage.wait(timeout, [&] { return stage.missing_at_home(stage.observer({})); });
    }
    result.home_after = seconds_between(repaired, stage.now());
    if (!home) {
        result.findings.push_back({Finding::Kind::hand, home.error().message});
    } else {
        for (std::string& missing : missing_on_disks(stage)) {
            result.findings.push_back({Finding::Kind::disk, std::move(missing)});
        }
    }
    judge_guests(stage, began, result);
    result.notes = player.notes();
    result.seconds = seconds_between(began, stage.now());
    return result;
}

} // namespace twinsite::lab
