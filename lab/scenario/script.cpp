#include "lab/scenario/script.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <ctime>

namespace twinsite::lab {

using std::chrono::seconds;

Script::Script(Stage& stage)
    : stage_(stage)
    , began_(stage.now())
    , began_at_(fmt::format("{:%Y-%m-%d %H:%M:%SZ}", fmt::gmtime(std::time(nullptr)))) {}

void Script::must(const Status& status, std::string_view what) {
    if (!status) {
        result_.failures.push_back(fmt::format("{}: {}", what, status.error().message));
    }
}

void Script::must(bool holds, std::string what) {
    if (!holds) {
        result_.failures.push_back(std::move(what));
    }
}

void Script::await(Milliseconds timeout, std::string_view what, const Expectation& expectation) {
    const auto status = stage_.wait(timeout, expectation);
    must(status, what);
    if (status) {
        const std::chrono::duration<double> after = stage_.now() - began_;
        tell(fmt::format("{} after {:.1f} s", what, after.count()));
    }
}

std::string Script::run(const std::string& node, const std::string& command, Milliseconds timeout) {
    auto printed = lab().on(node, command, timeout);
    must(printed.has_value(),
         fmt::format("{}: {}: {}", node, command, printed ? "" : printed.error().message));
    return printed ? *std::move(printed) : std::string();
}

GuestReport Script::so_far(const std::string& guest) const {
    return judge(stage_.history(guest), began_, stage_.now());
}

void Script::must_not_restart(const std::vector<std::string>& except) {
    for (const std::string& guest : stage_.plan().guest_names()) {
        const bool may = std::find(except.begin(), except.end(), guest) != except.end();
        must(may || so_far(guest).restarts == 0, guest + " was restarted");
    }
}

std::vector<std::string> guests_on(Script& script, const std::string& node) {
    const auto view = script.lab().cluster(node);
    script.must(view.has_value(), "crm_mon answers on " + node);
    std::vector<std::string> names;
    for (const std::string& guest : script.stage().plan().guest_names()) {
        if (view && view->where("vm_" + guest) == node) {
            names.push_back(guest);
        }
    }
    script.must(!names.empty(), "no guest runs on " + node);
    return names;
}

std::string node_of_first_site(const SitePlan& plan, bool storage) {
    const std::string& site = plan.nodes.at(plan.node_names.front()).site;
    for (const std::string& name : plan.node_names) {
        if (plan.site_of(name) == site && plan.nodes.at(name).storage == storage) {
            return name;
        }
    }
    return {};
}

std::map<std::string, std::string> boots(Stage& stage) {
    std::map<std::string, std::string> ids;
    for (const std::string& node : stage.plan().node_names) {
        ids[node] = stage.boot_id(node).value_or("no answer");
    }
    return ids;
}

void must_not_be_fenced(Script& script, const std::map<std::string, std::string>& before,
                        const std::vector<std::string>& except) {
    for (const auto& [node, boot] : boots(script.stage())) {
        const bool may = std::find(except.begin(), except.end(), node) != except.end();
        script.must(may || before.at(node) == boot, node + " was fenced");
    }
}

std::string missing_solitude(Stage& stage) {
    for (const auto& [name, lun] : stage.plan().luns) {
        const std::string node = stage.plan().home_replica(name);
        const auto mirrors = stage.lab().mirrors(node);
        for (const unsigned minor : lun.minors) {
            if (!mirrors || !mirrors->contains(minor)) {
                return fmt::format("no DRBD state of {} from {}", name, node);
            }
            if (mirrors->at(minor).connection == "Connected") {
                return fmt::format("{} on {} is still connected", name, node);
            }
        }
    }
    return {};
}

void await_solitude(Script& script) {
    script.await(seconds(40), "the mirrors are disconnected",
                 [&] { return missing_solitude(script.stage()); });
}

namespace {

/// Allows twice the predicted pause, because the lab's nodes share the machine's processors.
void must_pause_as_predicted(Script& script, TimePoint from, TimePoint until) {
    Stage& stage = script.stage();
    const std::string milliseconds =
        script.run(stage.observer({}),
                   "twinsite --output json whatif --fail link | jq -e .times.pause_at_a_cut_ms");
    const double predicted = std::strtod(milliseconds.c_str(), nullptr) / 1000;
    for (const std::string& guest : stage.plan().guest_names()) {
        const double paused = judge(stage.history(guest), from, until).longest_pause;
        script.must(paused <= 2 * predicted,
                    fmt::format("the writes of {} paused for {:.1f} s; whatif predicts {:.1f} s",
                                guest, paused, predicted));
    }
}

} // namespace

void await_writes_in_cut(Script& script) {
    Stage& stage = script.stage();
    const TimePoint partitioned = stage.now();
    await_solitude(script);
    const TimePoint alone = stage.now();
    script.await(seconds(60), "all guests write again", [&]() -> std::string {
        for (const std::string& guest : stage.plan().guest_names()) {
            if (stage.latest(guest).acknowledged <= alone) {
                return guest + " has written nothing since";
            }
        }
        return "";
    });
    must_pause_as_predicted(script, partitioned, stage.now());
}

void await_home(Script& script, Milliseconds timeout) {
    Stage& stage = script.stage();
    script.await(timeout, "all resources in their home site and in sync",
                 [&] { return stage.missing_at_home(stage.observer({})); });
    // A guest counts at its new place before Pacemaker has finished its migration; a fault in
    // between makes Pacemaker 2.1.5 take it for active twice, and restart it.
    await_settled(script, stage.observer({}));
}

/// Pacemaker 3.0.0 shows a monitor as pending for ever whose first result was "degraded", and waits
/// for it; its controller is idle.
constexpr const char* is_idle =
    "crm_resource --wait --timeout=5s || crmadmin --status=$(crmadmin --dc_lookup | sed 's/.*is: "
    "*//; s/ .*//') | grep -q S_IDLE";

void await_settled(Script& script, const std::string& observer) {
    script.must(
        script.stage().wait(seconds(120),
                            [&]() -> std::string {
                                const auto idle = script.lab().on(observer, is_idle, seconds(30));
                                return idle ? "" : "it is still busy: " + idle.error().message;
                            }),
        "the cluster becomes idle");
}

void await_fenced(Script& script, const std::string& victim, const std::string& observer) {
    // Pacemaker 2.1.5 can lose the confirmation of a monitor that it cancelled while it ran, and
    // then waits for that action's timeout and a minute before it goes on (docs/admin/runbook.md).
    script.await(seconds(180), victim + " fenced", [&]() -> std::string {
        const auto view = script.lab().cluster(observer);
        if (!view) {
            return view.error().message;
        }
        const auto node = view->nodes.find(victim);
        if (node == view->nodes.end() || node->second.unclean) {
            return victim + " is not known to be dead";
        }
        const auto fenced = view->fenced.find(victim);
        return fenced != view->fenced.end() && fenced->second >= script.began_at()
                   ? ""
                   : "no fencing of " + victim + " is confirmed";
    });
}

} // namespace twinsite::lab
