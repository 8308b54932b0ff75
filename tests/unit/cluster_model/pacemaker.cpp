// The fencing levels and the placement that twinsite configures.
#include "fencing/arbiter/steps.hpp"
#include "tests/unit/cluster_model/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::cluster_model {

using arbiter::Proof;

/// Pacemaker's tools, as the fence agent calls them.
class Cluster::Tools final : public process::CommandRunner {
public:
    Tools(Cluster& cluster, Id dc)
        : cluster_(cluster)
        , cib_(cluster.host(dc).run) {}

    Result<process::Output> run(const process::Command& command,
                                const Deadline& /*deadline*/) override {
        const std::string& tool = command.argv.at(0);
        return process::Output{.exit_code = 0,
                               .out = tool == "crm_mon"         ? status()
                                      : tool == "cibadmin"      ? constraints(command)
                                      : tool == "crm_attribute" ? "-INFINITY"
                                                                : "",
                               .err = ""};
    }

private:
    [[nodiscard]] std::string status() const {
        std::string nodes;
        std::string resources;
        for (Id id = 0; id < cluster_.size(); ++id) {
            const Host& node = cluster_.host(id);
            nodes +=
                fmt::format(R"(<node name="{}" online="{}"/>)", node.name, cib_.members.test(id));
            const auto add = [&](const std::string& resource, bool promoted) {
                resources +=
                    fmt::format(R"(<resource id="{}" role="{}"><node name="{}"/></resource>)",
                                resource, promoted ? "Promoted" : "Started", node.name);
            };
            for (Id each = 0; each < cluster_.size() && !cib_.down[id]; ++each) {
                if (cib_.vms_on.at(id)[each]) {
                    add("vm_" + cluster_.vm_name(each), false);
                }
                if (each < 2 && node.name.ends_with("-a")) {
                    add("mirror_" + cluster_.state().luns.at(each).name, cib_.luns_on.at(id)[each]);
                }
            }
        }
        return fmt::format("<r><nodes>{}</nodes><resources>{}</resources></r>", nodes, resources);
    }

    std::string constraints(const process::Command& command) {
        std::string all;
        for (Id vm = 0; vm < cluster_.size(); ++vm) {
            const bool named = command.input.find(cluster_.vm_name(vm)) != std::string::npos;
            for (Id id = 0; named && id < cluster_.size(); ++id) {
                if (cib_.members[id]) {
                    cluster_.host(id).run.holds.at(vm) =
                        command.argv.at(1) == "--delete" ? "" : command.input;
                }
            }
            all += cib_.holds.at(vm);
        }
        return "<constraints>" + all + "</constraints>";
    }

    Cluster& cluster_;
    Runtime& cib_;
};

/// The fencer tries a device on one member after the other.
Id Cluster::executor(Id dc) const {
    for (Id id = 0; id < size(); ++id) {
        if (host(dc).run.members[id] && has_witness(id) && host(id).run.arbiter_hangs_until == 0) {
            return id;
        }
    }
    return dc;
}

/// One poll of the fence agent, or its monitor if there is no TARGET.
Proof Cluster::fence_step(Id dc, const char* step, Id target) {
    testing::FakeClock clock;
    bool waits = false;
    clock.on_pause = [&] { waits = true; };
    const auto asker = [&](const std::vector<std::string>& words) {
        return waits ? Result<arbiter::Reply>(fail(ErrorKind::timeout, ""))
                     : ask(executor(dc), words);
    };
    Tools tools(*this, dc);
    fencing::Steps steps(asker, tools, clock, Deadline::after(clock, Milliseconds(tick)));
    const Status done = target == nobody ? steps.release_vms(ask(dc, {"state"}))
                                         : steps.prove(step, host(target).name);
    return done ? Proof::given : waits ? Proof::not_yet : Proof::refused;
}

void Cluster::mark_down(const Set& members, Id target) {
    for (Id id = 0; id < size(); ++id) {
        if (members[id] && host(id).power) {
            host(id).run.down.set(target);
        }
    }
}

void Cluster::fence(Id dc, Id target) {
    struct Step {
        const char* name;
        Time timeout;
        Level on_failure;
    };
    constexpr std::array<Step, 5> steps{{{"contained", 8'000, Level::allowed},
                                         {"allowed", 8'000, Level::dead},
                                         {"power", 10'000, Level::dead},
                                         {"noted", 5'000, Level::dead},
                                         {"dead", 45'000, Level::contained}}};
    Fencing& fencing = host(dc).run.fencing.at(target);
    const Step& step = steps.at(static_cast<Id>(fencing.level));
    const bool pdu_responds = !state_->pdu_down.at(host(target).site) && !host(dc).isolated &&
                              (host(dc).site == host(target).site || !state_->storage_partition);
    const Proof proof = fencing.level != Level::power ? fence_step(dc, step.name, target)
                        : pdu_responds                ? Proof::given
                                                      : Proof::not_yet;
    if (proof != Proof::given) {
        if (proof == Proof::refused || now() - fencing.since >= step.timeout) {
            fencing = {step.on_failure, now()};
        }
    } else if (fencing.level == Level::allowed) {
        fencing = {Level::power, now()};
    } else if (fencing.level == Level::power) {
        if (host(target).power || host(target).boots_at != 0) {
            reset(target, "is power-cycled");
        }
        fencing = {Level::noted, now()};
    } else {
        note(fmt::format("{} fences {}: {}", host(dc).name, host(target).name, step.name));
        mark_down(host(dc).run.members, target);
    }
}

bool Cluster::obeys(Id dc, Id id) const {
    return host(dc).run.members[id] && host(id).power &&
           now() >= host(id).run.controller_hangs_until;
}

void Cluster::place_lun(Id dc, Lun& lun) {
    for (const Id site : {lun.preferred, 1 - lun.preferred}) {
        Replica& replica = lun.replicas.at(site);
        Replica& peer = lun.replicas.at(1 - site);
        if (!obeys(dc, replica.host) || host(replica.host).run.leaving) {
            continue;
        }
        if (peer.promoted && host(dc).run.members[peer.host]) {
            if (!lun.in_sync() || !obeys(dc, peer.host)) {
                return;
            }
            peer.promoted = false;
            end_solo(lun, peer);
        }
        if (replica.promoted || promote(lun, site)) {
            return;
        }
    }
}

void Cluster::place_vm(Id dc, Id vm) {
    const Runtime& cib = host(dc).run;
    const auto is_suitable = [&](Id id) {
        const Replica& replica = state_->luns.at(host(vm).site).replicas.at(host(id).site);
        return cib.members[id] && !host(id).run.leaving && replica.promoted &&
               cib.members[replica.host] && !host(replica.host).run.leaving &&
               (cib.holds.at(vm).empty() ||
                cib.holds.at(vm).find("value=\"" + host(id).name) != std::string::npos);
    };
    const auto rank = [&](Id id) {
        return std::pair(host(id).run.start_failed_at.at(vm),
                         host(id).name.back() != host(vm).name.back());
    };
    Id best = nobody;
    for (Id id = 0; id < size(); ++id) {
        if (obeys(dc, id) && is_suitable(id) && (best == nobody || rank(id) < rank(best))) {
            best = id;
        }
    }
    bool active = false;
    for (Instance& instance : state_->instances) {
        if (instance.vm != vm || !instance.managed ||
            !(cib.members[instance.host] ||
              (instance.destination != nobody && cib.members[instance.destination]))) {
            continue;
        }
        active = true;
        if (instance.phase == Phase::running && obeys(dc, instance.host) &&
            (!is_suitable(instance.host) || (best == vm && instance.host != vm))) {
            instance.phase = best == nobody ? Phase::stopping : Phase::migrating;
            instance.destination = best;
            instance.since = now();
        }
    }
    if (!active && best != nobody) {
        state_->instances.push_back({.vm = vm, .host = best, .since = now()});
    }
}

void Cluster::pacemaker(Id dc) {
    Runtime& cib = host(dc).run;
    if (!obeys(dc, dc) || cib.broken_at != 0) {
        return;
    }
    bool elected = now() - cib.ring_at >= 1'000;
    for (Id id = 0; id < size(); ++id) {
        if (cib.members[id]) {
            cib.vms_on.at(id) = vms_on(id);
            cib.luns_on.at(id) = luns_on(id);
            elected = elected && (id >= dc || !obeys(dc, id));
        }
    }
    if (!elected || !cib.quorate || now() % 1'000 != 0) {
        return;
    }
    for (Id id = 0; id < size(); ++id) {
        if (!cib.members[id] && !cib.down[id]) {
            fence(dc, id);
        }
    }
    if ((cib.members | cib.down).count() < size()) {
        return;
    }
    if (now() % 60'000 == 0 && !std::ranges::max(cib.holds).empty()) {
        fence_step(dc, "monitor", nobody);
    }
    for (Lun& lun : state_->luns) {
        place_lun(dc, lun);
    }
    for (Id vm = 0; vm < size(); ++vm) {
        place_vm(dc, vm);
    }
}

void Cluster::finish_shutdown(Id id) {
    Host& node = host(id);
    const auto needs_host = [&](const Instance& each) {
        return each.managed && (each.host == id ||
                                (node.run.members[each.host] && luns_on(id)[host(each.vm).site]));
    };
    if (!node.run.leaving || !obeys(id, id) || node.run.broken_at != 0 ||
        std::ranges::any_of(state_->instances, needs_host)) {
        return;
    }
    for (Lun& lun : state_->luns) {
        Replica& replica = lun.replicas.at(node.site);
        Replica& peer = lun.replicas.at(1 - node.site);
        if (replica.host == id) {
            replica.promoted = false;
            peer.peer_outdated = peer.peer_outdated || (lun.connected && peer.promoted);
            peer.looks_in_sync = peer.looks_in_sync && !lun.connected;
        }
    }
    note(node.name + " has shut down");
    node.announced_shutdown = has_witness(id) && node.run.arbiter_hangs_until == 0;
    if (node.announced_shutdown) {
        stop_arbiter(id);
    }
    mark_down(node.run.members, id);
    power_off(id);
}

} // namespace twinsite::cluster_model
