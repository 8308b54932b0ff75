#include "lab/campaign/round.hpp"

#include "lab/campaign/disks.hpp"
#include "lab/campaign/host_watch.hpp"
#include "lab/campaign/player.hpp"
#include "lab/campaign/restarts.hpp"
#include "lab/campaign/status_watch.hpp"
#include "lab/scenario/instance_watch.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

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

void judge_restarts(Stage& stage, TimePoint began, const std::vector<HostLoss>& losses,
                    RoundResult& result) {
    for (const std::string& guest : stage.plan().guest_names()) {
        for (const Restart& restart : restarts_of(guest, stage.history(guest), began)) {
            const std::string text =
                fmt::format("{} ended on {} at {:.0f} s and booted at {:.0f} s", guest,
                            restart.host, restart.silent, restart.booted);
            if (const auto cause = cause_of(restart, stage.plan(), result.faults, losses)) {
                result.notes.push_back(fmt::format("{}: {}", text, *cause));
            } else {
                result.findings.push_back({Finding::Kind::restart, text});
            }
        }
    }
}

/// Each failure that a node's twinsited has told Pacemaker of since the lab came up.
std::multiset<std::string> told_failures(const SitePlan& plan) {
    std::multiset<std::string> told;
    for (const std::string& node : plan.node_names) {
        const std::string log =
            read_file(LabControl::state_folder() / "node" / node / "twinsited.log").value_or("");
        for (const std::string_view line : lines(log)) {
            if (line.find(" has failed: ") != std::string_view::npos) {
                told.insert(fmt::format("{}: {}", node, line));
            }
        }
    }
    return told;
}

/// Then its guests exist twice, and only their writes are judged.
bool is_falsely_confirmed(const std::string& node, const RoundResult& result) {
    return std::ranges::any_of(result.faults, [&](const Fault& fault) {
        return fault.kind == "false-confirm" && fault.target.starts_with(node + ":");
    });
}

void judge_watches(InstanceWatch& instances, std::optional<StatusWatch>& status,
                   RoundResult& result) {
    for (const auto& [node, text] : instances.finish()) {
        if (is_falsely_confirmed(node, result)) {
            result.notes.push_back(text);
        } else {
            result.findings.push_back({Finding::Kind::twice, text});
        }
    }
    const auto outages = status ? status->finish() : StatusWatch::Outages{};
    result.notes.insert(result.notes.end(), outages.explained.begin(), outages.explained.end());
    for (const std::string& outage : outages.unexplained) {
        result.findings.push_back({Finding::Kind::status, outage});
    }
}

/// No fault but one ends a guest on a host that lives on. An address is given up by its guard when
/// another host has it by now.
void judge_daemons(const SitePlan& plan, const std::multiset<std::string>& before,
                   RoundResult& result) {
    std::vector<std::string> told;
    std::ranges::set_difference(told_failures(plan), before, std::back_inserter(told));
    for (const std::string& line : told) {
        const auto says = [&](const std::string& words) {
            return line.find(words) != std::string::npos;
        };
        const bool deserved =
            says("while this node was frozen") ||
            std::ranges::any_of(result.faults,
                                [&](const Fault& fault) {
                                    return fault.kind == "guest-killed" &&
                                           says(fmt::format(" vm_{} ", fault.target));
                                }) ||
            is_falsely_confirmed(line.substr(0, line.find(':')), result);
        if (deserved) {
            result.notes.push_back(line);
        } else {
            result.findings.push_back({Finding::Kind::false_failure, line});
        }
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
    case Finding::Kind::false_failure:
        return "false failures";
    case Finding::Kind::restart:
        return "needless restarts";
    case Finding::Kind::hand:
        return "a hand needed";
    case Finding::Kind::status:
        return "wrong status";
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

RoundResult play_round(Stage& stage, const std::vector<Fault>& faults, Milliseconds timeout,
                       bool strict) {
    const TimePoint began = stage.now();
    RoundResult result;
    result.faults = faults;
    const auto told_before = told_failures(stage.plan());
    InstanceWatch instances(stage);
    HostWatch hosts(stage, began);
    std::optional<StatusWatch> status;
    if (strict) {
        status.emplace(stage);
    }
    Player player(stage);
    player.strike(faults);
    const TimePoint repaired = stage.now();
    Status home = player.repair_the_rest(faults, timeout);
    if (home) {
        home = stage.wait(timeout, [&] {
            const std::string missing = stage.missing_at_home(stage.observer({}));
            return missing.empty() ? unfinished_migrations(stage) : missing;
        });
    }
    result.home_after = seconds_between(repaired, stage.now());
    if (!home) {
        result.findings.push_back({Finding::Kind::hand, home.error().message});
    } else {
        for (std::string& missing : missing_on_disks(stage)) {
            result.findings.push_back({Finding::Kind::disk, std::move(missing)});
        }
        if (const auto single = stage.lab().order({"instances"}, timeout); !single) {
            result.findings.push_back({Finding::Kind::twice, single.error().message});
        }
        const auto findings = [&] { return strict ? remaining_findings(stage) : ""; };
        if (const auto clean = stage.wait(std::chrono::seconds(120), findings); !clean) {
            result.findings.push_back({Finding::Kind::status, clean.error().message});
        }
    }
    judge_guests(stage, began, result);
    result.notes = player.notes();
    judge_watches(instances, status, result);
    judge_daemons(stage.plan(), told_before, result);
    if (strict) {
        judge_restarts(stage, began, hosts.finish(), result);
    }
    result.seconds = seconds_between(began, stage.now());
    return result;
}

} // namespace twinsite::lab
