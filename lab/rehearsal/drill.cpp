#include "lab/rehearsal/drill.hpp"

#include "lab/campaign/disks.hpp"
#include "lab/campaign/round.hpp"
#include "lab/scenario/script.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::lab {

namespace {

using std::chrono::seconds;
using Match = Comparison::Match;

constexpr seconds to_answer{8};
/// From the cluster's knowing of a failure to what it does about it being seen.
constexpr seconds to_react{10};
/// What is as predicted has to stay so.
constexpr seconds steady{5};
/// What is not as predicted, and has not changed for so long, is the outcome.
constexpr seconds final_after{60};
constexpr seconds to_settle{900};
/// Pacemaker forgets a failed start after 600 s.
constexpr seconds to_come_home{660};

void record_guests(Stage& stage, TimePoint began, PlayedEvent& event) {
    const TimePoint ended = stage.now();
    event.seconds = seconds_between(began, ended);
    for (const std::string& name : stage.plan().guest_names()) {
        const GuestHistory history = stage.history(name);
        event.guests[name] = {judge(history, began, ended), timeline(history, began, ended)};
    }
}

class Drill {
public:
    Drill(Stage& stage, const site::Topology& topology, const Incident& incident,
          Milliseconds to_boot)
        : stage_(stage)
        , script_(stage)
        , topology_(topology)
        , incident_(incident)
        , to_boot_(to_boot)
        , event_{incident.name, incident.title()} {}

    PlayedEvent run() {
        await_settled(script_, topology_.nodes.front().name);
        const site::Outcome predicted = predict(incident_.failure);
        event_.remarks = predicted.remarks;
        began_ = stage_.now();
        strike();
        event_.by_itself = await_outcome(predicted);
        judge_pause_in_cut();
        if (predicted.needs_go_live && incident_.failure.sites.size() == 1) {
            go_live();
        }
        event_.repaired_at = elapsed();
        repair();
        come_home();
        record_guests(stage_, began_, event_);
        event_.findings = script_.done().failures;
        for (const auto& [name, guest] : event_.guests) {
            std::ranges::move(harm_done(name, guest.report), std::back_inserter(event_.findings));
        }
        return std::move(event_);
    }

private:
    [[nodiscard]] double elapsed() const { return seconds_between(began_, stage_.now()); }

    /// From where the VMs were: after an earlier event one may be on another host of its site.
    site::Outcome predict(const site::Failure& failure) {
        if (!placed_) {
            placed_ = topology_;
            const auto usual = site::what_if(topology_, {}).vms;
            if (std::ranges::any_of(usual, [&](const site::VmOutcome& vm) {
                    return vm.from != stage_.heard_on(vm.vm);
                })) {
                for (site::Vm& vm : placed_->vms) {
                    vm.host = stage_.heard_on(vm.name);
                }
            }
        }
        return site::what_if(*placed_, failure);
    }

    /// In one order, or the last of them would outlive the first.
    void switch_hosts(const std::string& action) {
        const std::vector<std::string> nodes(incident_.nodes.begin(), incident_.nodes.end());
        if (!nodes.empty()) {
            script_.must(stage_.lab().power(join(nodes, ","), action), "the lab's power");
        }
    }

    void switch_others(bool work) {
        LabControl& lab = stage_.lab();
        for (const std::string& pdu : incident_.pdus) {
            script_.must(lab.power(pdu, work ? "resume" : "hang"), "the lab's PDU");
        }
        if (incident_.witness) {
            script_.must(lab.order({work ? "join" : "cut", "witness"}), "the lab's wires");
        }
        if (incident_.failure.link) {
            script_.must(work ? lab.join() : lab.cut(), "the lab's wires");
        }
    }

    void strike() {
        for (const std::string& node : incident_.failure.storage) {
            script_.run(node, "drbdadm detach all");
        }
        switch_others(false);
        switch_hosts("off");
    }

    void repair() {
        switch_others(true);
        switch_hosts("on");
        for (const std::string& node : incident_.failure.storage) {
            // A node that was restarted meanwhile has its disks again; home is the proof.
            static_cast<void>(stage_.lab().on(
                node, "for lun in $(drbdadm sh-resources); do drbdadm dstate $lun | "
                      "grep -q ^Diskless && drbdadm attach $lun; done"));
        }
    }

    Observation observe() {
        Observation seen;
        std::set<std::string> to_ask;
        for (const auto& [name, lun] : stage_.plan().luns) {
            to_ask.insert(lun.replicas.begin(), lun.replicas.end());
        }
        for (const site::Vm& vm : topology_.vms) {
            Observation::Guest& guest = seen.guests[vm.name];
            guest.report = judge(stage_.history(vm.name), began_, stage_.now());
            guest.writes = stage_.missing_counts({vm.name}).empty();
            if (!guest.writes) {
                to_ask.insert(guest.report.node);
            }
        }
        std::erase_if(to_ask, [&](const auto& node) { return incident_.nodes.contains(node); });
        for (const std::string& node : to_ask) {
            const auto said =
                stage_.lab().on(node, "cat /proc/drbd; echo /run/libvirt/qemu/*.pid", to_answer);
            if (!said) {
                if (stage_.lab().power_state(node).value_or("") != "off") {
                    seen.silent.insert(node);
                }
                continue;
            }
            seen.mirrors[node] = parse_proc_drbd(*said);
            for (auto& [name, guest] : seen.guests) {
                guest.has_process |= guest.report.node == node &&
                                     said->find("/" + name + ".pid") != std::string::npos;
            }
        }
        return seen;
    }

    std::vector<Comparison> await_outcome(const site::Outcome& predicted) {
        const site::Times times = site::times(topology_);
        const Milliseconds known(std::max(times.noticed_ms(), times.ended_ms()));
        std::vector<Comparison> rows;
        TimePoint changed = stage_.now();
        const Status settled = stage_.wait(to_settle + known + to_boot_, [&]() -> std::string {
            auto now = compare(topology_, predicted, observe());
            if (!std::ranges::equal(now, rows, {}, &Comparison::happened, &Comparison::happened)) {
                changed = stage_.now();
            }
            rows = std::move(now);
            const bool agrees = incident_.predictable &&
                                std::ranges::count(rows, Match::different, &Comparison::match) == 0;
            const TimePoint due =
                std::max(began_ + known + to_react,
                         changed + (agrees ? steady : known + final_after + to_boot_));
            return stage_.now() >= due ? "" : "it keeps changing";
        });
        script_.must(settled, "the cluster does not settle");
        for (Comparison& row : rows) {
            if (!incident_.predictable) {
                row.predicted = "no prediction";
                row.match = Match::same;
            }
            script_.must(
                row.match == Match::same,
                fmt::format("{}: {}; whatif said: {}", row.subject, row.happened, row.predicted));
        }
        return rows;
    }

    /// The only time that whatif promises. The lab's nodes share a few CPUs, hence the margin.
    void judge_pause_in_cut() {
        if (incident_.name != "link") {
            return;
        }
        double longest = 0;
        for (const site::VmOutcome& vm : predict(incident_.failure).vms) {
            if (vm.fate == site::VmFate::stays) {
                longest = std::max(longest, script_.so_far(vm.vm).longest_pause);
            }
        }
        const double promised = static_cast<double>(site::times(topology_).pause_ms()) / 1000;
        const std::string sentence = fmt::format(
            "Writes paused for up to {:.1f} s; whatif said {:.1f} s.", longest, promised);
        if (longest > 0) {
            event_.remarks.push_back(sentence);
            script_.must(longest <= 2 * promised, sentence);
        }
    }

    void go_live() {
        const auto living = std::ranges::find_if(topology_.nodes, [&](const site::Node& node) {
            return !incident_.nodes.contains(node.name);
        });
        if (living == topology_.nodes.end()) {
            return;
        }
        const std::string command = fmt::format("twinsite go-live {} --yes", living->site);
        event_.interventions.push_back({elapsed(), command});
        script_.run(living->name, command, seconds(300));
        site::Failure confirmed = incident_.failure;
        confirmed.confirmed_dead = confirmed.sites;
        event_.after_go_live = await_outcome(predict(confirmed));
    }

    /// With a failback by hand or at night, the next event would not begin at home.
    void set_failback(bool automatic) {
        if (topology_.policy.failback == site::Failback::automatic) {
            return;
        }
        const std::string command =
            automatic ? "jq '.policy.failback = \"automatic\"' /etc/twinsite/topology.json "
                        ">/tmp/home.json && twinsite --topology /tmp/home.json apply --yes"
                      : "twinsite apply --yes";
        const std::string& node = topology_.nodes.front().name;
        script_.must(stage_.wait(to_come_home,
                                 [&] {
                                     const auto view = stage_.lab().cluster(node);
                                     return view && view->all_online() ? "" : "some are missing";
                                 }),
                     "the nodes do not rejoin");
        script_.run(node, command, to_come_home);
        if (automatic) {
            event_.remarks.emplace_back("Failback is not automatic in this topology, so the "
                                        "rehearsal triggered it after the repair.");
        }
    }

    void come_home() {
        set_failback(true);
        const std::string& node = topology_.nodes.front().name;
        const seconds delay(topology_.policy.failback_delay);
        const Status home = stage_.wait(to_come_home + to_boot_ + delay,
                                        [&] { return stage_.missing_at_home(node); });
        script_.must(home, "no failback after the repair");
        event_.home_again = home.has_value();
        if (!home) {
            return;
        }
        await_settled(script_, node);
        for (std::string& missing : missing_on_disks(stage_)) {
            script_.must(false, std::move(missing));
        }
        set_failback(false);
    }

    Stage& stage_;
    Script script_;
    const site::Topology& topology_;
    const Incident& incident_;
    Milliseconds to_boot_;
    std::optional<site::Topology> placed_;
    TimePoint began_;
    PlayedEvent event_;
};

} // namespace

PlayedEvent drill(Stage& stage, const site::Topology& topology, const Incident& incident,
                  Milliseconds to_boot) {
    return Drill(stage, topology, incident, to_boot).run();
}

PlayedEvent drill(Stage& stage, const std::vector<Fault>& faults) {
    const TimePoint began = stage.now();
    const RoundResult round = play_round(stage, faults, to_come_home);
    PlayedEvent event{to_text(faults), to_text(faults), round.seconds - round.home_after};
    event.remarks = round.notes;
    event.home_again = !round.has(Finding::Kind::hand);
    std::ranges::transform(round.findings, std::back_inserter(event.findings), &Finding::text);
    record_guests(stage, began, event);
    return event;
}

} // namespace twinsite::lab
