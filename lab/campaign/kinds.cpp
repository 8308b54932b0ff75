#include "lab/campaign/kinds.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace twinsite::lab {

namespace {

using Names = std::vector<std::string>;
using Steps = std::vector<Step>;

constexpr const char* limit_migrations = "/lab/source/limit-migrations";

/// "rz1-a:storage" is the node and the rest.
std::string first_of(const std::string& target) {
    return target.substr(0, target.find(':'));
}
std::string rest_of(const std::string& target) {
    const auto colon = target.find(':');
    return colon == std::string::npos ? std::string() : target.substr(colon + 1);
}
std::string with_spaces(std::string target) {
    std::replace(target.begin(), target.end(), ':', ' ');
    return target;
}

Steps in_lab(std::string command) {
    return {{0, {}, std::move(command)}};
}
Steps on_target(const Fault& fault, std::string command) {
    return {{0, first_of(fault.target), std::move(command)}};
}
/// twinsite's commands first wait for pending migrations, which may be slow.
Steps planned_work(const Fault& fault, std::string command) {
    return {{0, first_of(fault.target), std::move(command), std::chrono::seconds(200)}};
}
Steps nothing(const Fault& /*fault*/) {
    return {};
}

// Whom a kind can strike.

Names every_node(const SitePlan& plan) {
    return plan.node_names;
}
Names each_with(const Names& names, const Names& details) {
    Names all;
    for (const std::string& name : names) {
        for (const std::string& detail : details) {
            all.push_back(fmt::format("{}:{}", name, detail));
        }
    }
    return all;
}
Names every_site(const SitePlan& plan) {
    Names sites;
    for (const std::string& node : plan.node_names) {
        if (std::find(sites.begin(), sites.end(), plan.site_of(node)) == sites.end()) {
            sites.push_back(plan.site_of(node));
        }
    }
    return sites;
}
Names no_target(const SitePlan& /*plan*/) {
    return {"-"};
}
Names every_wire(const SitePlan& plan) {
    return each_with(plan.node_names, {"cluster", "storage"});
}
Names links(const SitePlan& /*plan*/) {
    return {"sites", "sites", "sites:cluster", "sites:storage"};
}
Names wires_and_links(const SitePlan& plan) {
    Names all = every_wire(plan);
    const Names between = links(plan);
    all.insert(all.end(), between.begin(), between.end());
    return all;
}
Names every_copy(const SitePlan& plan) {
    Names copies;
    for (const auto& [name, lun] : plan.luns) {
        for (const std::string& node : lun.replicas) {
            copies.push_back(fmt::format("{}:{}", node, name));
        }
    }
    return copies;
}
Names moves(const SitePlan& plan) {
    Names all;
    for (const auto& [name, lun] : plan.luns) {
        for (const std::string& site : every_site(plan)) {
            if (site != lun.home) {
                all.push_back(
                    fmt::format("{}:{}:{}:{}", plan.home_replica(name), name, site, lun.home));
            }
        }
    }
    return all;
}
Names resolutions(const SitePlan& plan) {
    return each_with(every_copy(plan), every_site(plan));
}
Names every_guest(const SitePlan& plan) {
    return plan.guest_names();
}
Names every_pdu(const SitePlan& plan) {
    return plan.pdus;
}
Names the_witness(const SitePlan& plan) {
    if (!plan.witness) {
        return {};
    }
    Names wires = each_with({"witness"}, every_site(plan));
    wires.emplace_back("witness");
    return wires;
}
Names nodes_with_witness(const SitePlan& plan) {
    return plan.witness ? plan.node_names : Names{};
}
Names protocols(const SitePlan& plan) {
    Names groups = every_site(plan);
    groups.insert(groups.end(), plan.node_names.begin(), plan.node_names.end());
    return each_with({"corosync", "drbd"}, groups);
}
Names guests_from_any_node(const SitePlan& plan) {
    return each_with(plan.node_names, plan.guest_names());
}
/// Without grants, nothing protects a disk from an administrator's mistakes.
Names guests_on_any_node(const SitePlan& plan) {
    return plan.grants ? guests_from_any_node(plan) : Names{};
}
/// "NODE:ADMIN:PDU:PDU". A false confirmation for a storage node would promote both copies.
Names false_confirmations(const SitePlan& plan) {
    Names all;
    for (const auto& [name, node] : plan.nodes) {
        for (const auto& [admin, other] : plan.nodes) {
            if (plan.grants && !node.storage && other.storage) {
                all.push_back(fmt::format("{}:{}:{}", name, admin, fmt::join(plan.pdus, ":")));
            }
        }
    }
    return all;
}
Names every_arbiter(const SitePlan& plan) {
    return plan.arbitrated ? each_with(plan.node_names, {"twinsite-arbiter"}) : Names{};
}
Names every_node_daemon(const SitePlan& plan) {
    return each_with(plan.node_names, {"twinsited"});
}
Names the_etcd(const SitePlan& plan) {
    return plan.arbitrated ? Names{"witness:etcd"} : Names{};
}
Names wire_of_the_etcd(const SitePlan& plan) {
    return plan.arbitrated ? Names{"witness:cluster"} : Names{};
}
Names multipath_hosts(const SitePlan& plan) {
    const bool used =
        std::ranges::any_of(plan.luns, [](const auto& lun) { return lun.second.multipath; });
    return used ? plan.node_names : Names{};
}
Names fabric_ports(const SitePlan& plan) {
    return each_with(multipath_hosts(plan), {"fabric-a", "fabric-b"});
}
Names fabric_links(const SitePlan& plan) {
    Names ends = multipath_hosts(plan);
    if (!ends.empty()) {
        ends.emplace_back("sites");
    }
    return each_with(ends, {"fabric-a", "fabric-b", "fabric-a/fabric-b"});
}
Names path_daemons(const SitePlan& plan) {
    return each_with(multipath_hosts(plan), {"iscsid", "multipathd"});
}
Names wrong_clocks(const SitePlan& plan) {
    return each_with(plan.node_names, {"-7200", "-45", "45", "7200", "260000"});
}
Names killed_daemons(const SitePlan& plan) {
    return each_with(plan.node_names,
                     {"corosync", "pacemakerd", "pacemaker-based", "pacemaker-controld",
                      "pacemaker-execd", "pacemaker-attrd", "pacemaker-fenced", "libvirtd"});
}
Names stopped_daemons(const SitePlan& plan) {
    return each_with(plan.node_names, {"corosync", "pacemaker-based", "pacemaker-controld",
                                       "pacemaker-execd", "pacemaker-attrd", "libvirtd"});
}

// What is done, and undone. Brackets keep a pattern from matching its own command line.

Steps plug(const Fault& fault, const char* action) {
    const std::string whom = fault.target == "-" ? "all" : fault.target;
    return in_lab(fmt::format("power {} {}", whom, action));
}

/// Down and up every second and a half, as a bad transceiver does.
Steps flap(const Fault& fault) {
    constexpr double half_period = 1.5;
    Steps steps;
    for (int cuts = 0; cuts * 2 * half_period < fault.lasts; ++cuts) {
        const double after = cuts * 2 * half_period;
        steps.push_back({after, {}, "cut " + with_spaces(fault.target)});
        steps.push_back({after + half_period, {}, "join " + with_spaces(fault.target)});
    }
    return steps;
}

Steps disturb(const Fault& fault, const char* how) {
    return on_target(fault,
                     fmt::format("modprobe sch_netem; tc qdisc replace dev {}0 root netem {}",
                                 rest_of(fault.target), how));
}
Steps calm(const Fault& fault) {
    // netem has replaced the limit of a campaign with slow migrations.
    const char* restore = first_of(fault.target) == "witness" ? "true" : limit_migrations;
    return on_target(fault, fmt::format("tc qdisc delete dev {}0 root 2>/dev/null; {}",
                                        rest_of(fault.target), restore));
}

/// Everything but what is kept for root; then the last pages, too.
Steps fill(const Fault& fault, const char* folder) {
    return on_target(fault, fmt::format("fallocate -l $(($(df -Pk {0} | awk 'END {{print $4}}') - "
                                        "64))k {0}/lab-filler; "
                                        "cat /dev/zero >>{0}/lab-filler 2>/dev/null; true",
                                        folder));
}
Steps empty(const Fault& fault, const char* folder) {
    return on_target(fault, fmt::format("rm -f {}/lab-filler", folder));
}

Steps signal_daemon(const Fault& fault, const char* signal) {
    // The kernel cuts a process's name to 15 characters.
    return on_target(
        fault, fmt::format("pkill -{} -x {}; true", signal, rest_of(fault.target).substr(0, 15)));
}

/// One agent each second, whatever it is doing.
Steps kill_agents(const Fault& fault) {
    return on_target(fault, fmt::format("setsid timeout {:.0f} sh -c 'while :; do pkill -9 -n -f "
                                        "\"[o]cf/resource.d/twinsite/\"; sleep 1; done' "
                                        "</dev/null >/dev/null 2>&1 &",
                                        fault.lasts));
}

/// By its events: to dstate and cstate, a copy with neither disk nor peer is "Unconfigured" (8.4).
Steps reconnect_mirror(const Fault& fault) {
    return on_target(
        fault,
        fmt::format("drbdsetup events2 --now {0} | grep -q ' connection:StandAlone' || exit 0; "
                    "drbdadm connect {0}",
                    rest_of(fault.target)));
}

/// One volume at a time, because drbdadm gives up at the first one that fails or is attached.
Steps attach_disks(const Fault& fault) {
    return on_target(
        fault,
        fmt::format(
            "for try in 1 2 3 4 5; do "
            "volumes=$(drbdsetup events2 --now {0} | sed -n 's/^exists device .* "
            "volume:\\([0-9]*\\) .* disk:Diskless.*/\\1/p'); "
            "[ -n \"$volumes\" ] || exit 0; "
            "for volume in $volumes; do drbdadm attach {0}/$volume; done; sleep 2; done; exit 1",
            rest_of(fault.target)));
}

Steps move_lun(const Fault& fault, bool home) {
    const std::string what = rest_of(fault.target);
    const std::string sites = rest_of(what);
    return planned_work(fault, fmt::format("twinsite move lun {} --to {} --yes", first_of(what),
                                           home ? rest_of(sites) : first_of(sites)));
}

/// A boot-sector guest ignores the request, so the command fails and leaves it running.
Steps stop_slowly(const Fault& fault) {
    return planned_work(fault, fmt::format("twinsite vm stop {} --timeout {:.0f} --yes; true",
                                           rest_of(fault.target), fault.lasts));
}

Steps shut_down(const Fault& fault) {
    return {{0, fault.target, "systemctl disable --now corosync pacemaker; sync",
             std::chrono::seconds(200)},
            plug(fault, "off").front()};
}

Steps block(const std::string& target, const char* state) {
    return {
        {0, every_living_node, fmt::format("/lab/source/block {} {}", state, with_spaces(target))}};
}

/// The node keeps its storage connection, and cannot be fenced.
Steps hide_node(const Fault& fault, bool hidden) {
    Steps steps;
    for (const std::string& pdu : split(with_spaces(rest_of(rest_of(fault.target))))) {
        steps.push_back({0, {}, fmt::format("power {} {}", pdu, hidden ? "hang" : "resume")});
    }
    steps.push_back(block("corosync:" + first_of(fault.target), hidden ? "on" : "off").front());
    return steps;
}

Steps confirm_falsely(const Fault& fault) {
    Steps steps = hide_node(fault, true);
    steps.push_back(
        {9, first_of(rest_of(fault.target)), "stonith_admin --confirm " + first_of(fault.target)});
    // Pacemaker does not rejoin from a node that it believes to be fenced.
    steps.push_back({fault.lasts, {}, fmt::format("power {} reset", first_of(fault.target))});
    return steps;
}

const std::vector<FaultKind> kinds{
    {"power-cut", 10, 1, 15, every_node, [](const Fault& f) { return plug(f, "off"); },
     [](const Fault& f) { return plug(f, "on"); }},
    {"reset", 4, 0, 0, every_node, [](const Fault& f) { return plug(f, "reset"); }, nothing},
    {"site-power-cut", 4, 1, 15, every_site, [](const Fault& f) { return plug(f, "off"); },
     [](const Fault& f) { return plug(f, "on"); }},
    {"black-out", 2, 1, 5, no_target, [](const Fault& f) { return plug(f, "off"); },
     [](const Fault& f) { return plug(f, "on"); }},
    {"freeze", 6, 1, 20, every_node, [](const Fault& f) { return plug(f, "hang"); },
     [](const Fault& f) { return plug(f, "resume"); }},
    {"isolation", 10, 2, 20, every_node, [](const Fault& f) { return in_lab("cut " + f.target); },
     [](const Fault& f) { return in_lab("join " + f.target); }},
    {"wire-cut", 8, 1, 20, every_wire,
     [](const Fault& f) { return in_lab("cut " + with_spaces(f.target)); },
     [](const Fault& f) { return in_lab("join " + with_spaces(f.target)); }},
    {"link-cut", 10, 1, 25, links,
     [](const Fault& f) { return in_lab("cut " + with_spaces(f.target)); },
     [](const Fault& f) { return in_lab("join " + with_spaces(f.target)); }},
    {"flapping", 6, 3, 15, wires_and_links, flap,
     [](const Fault& f) { return in_lab("join " + with_spaces(f.target)); }},
    {"lossy-wire", 5, 3, 20, every_wire, [](const Fault& f) { return disturb(f, "loss 15%"); },
     calm},
    {"slow-wire", 4, 3, 20, every_wire,
     [](const Fault& f) { return disturb(f, "delay 150ms 100ms"); }, calm},
    {"daemon-killed", 8, 0, 0, killed_daemons,
     [](const Fault& f) { return signal_daemon(f, "KILL"); }, nothing},
    {"daemon-stopped", 5, 2, 20, stopped_daemons,
     [](const Fault& f) { return signal_daemon(f, "STOP"); },
     [](const Fault& f) { return signal_daemon(f, "CONT"); }},
    {"guest-killed", 5, 0, 0, every_guest,
     [](const Fault& f) {
         return Steps{
             {0, every_living_node, fmt::format("pkill -9 -f '[g]uest={},'; true", f.target)}};
     },
     nothing},
    {"agents-killed", 5, 3, 10, every_node, kill_agents, nothing},
    {"disk-lost", 6, 2, 20, every_copy,
     [](const Fault& f) { return on_target(f, "drbdadm detach " + rest_of(f.target)); },
     [](const Fault& f) { return attach_disks(f); }},
    {"mirror-disconnected", 5, 1, 15, every_copy,
     [](const Fault& f) { return on_target(f, "drbdadm disconnect " + rest_of(f.target)); },
     [](const Fault& f) { return reconnect_mirror(f); }},
    {"run-full", 5, 3, 15, every_node, [](const Fault& f) { return fill(f, "/run"); },
     [](const Fault& f) { return empty(f, "/run"); }},
    {"var-full", 4, 3, 15, every_node, [](const Fault& f) { return fill(f, "/var"); },
     [](const Fault& f) { return empty(f, "/var"); }},
    {"pdu-silent", 6, 5, 25, every_pdu, [](const Fault& f) { return plug(f, "hang"); },
     [](const Fault& f) { return plug(f, "resume"); }},
    {"witness-cut", 8, 2, 25, the_witness,
     [](const Fault& f) { return in_lab("cut " + with_spaces(f.target)); },
     [](const Fault& f) { return in_lab("join " + with_spaces(f.target)); }},
    {"clock", 5, 3, 15, wrong_clocks,
     [](const Fault& f) {
         return in_lab("clock " + first_of(f.target) + " -- " + rest_of(f.target));
     },
     [](const Fault& f) { return in_lab("clock " + first_of(f.target)); }},
    {"drain", 5, 2, 20, every_node,
     [](const Fault& f) { return planned_work(f, "twinsite drain node " + f.target + " --yes"); },
     [](const Fault& f) {
         return planned_work(f, "twinsite undrain node " + f.target + " --yes");
     }},
    {"standby", 4, 2, 40, every_node,
     [](const Fault& f) { return on_target(f, "crm_standby --update on --node " + f.target); },
     [](const Fault& f) { return on_target(f, "crm_standby --delete --node " + f.target); }},
    {"slow-migration", 10, 20, 60, no_target,
     [](const Fault&) {
         return Steps{
             {0, every_living_node, fmt::format("{} {}", limit_migrations, slow_migration_kbit)}};
     },
     [](const Fault&) {
         return Steps{{0, every_living_node, limit_migrations}};
     },
     true},
    {"unfit-host", 8, 15, 45, every_node,
     [](const Fault& f) { return planned_work(f, "/lab/source/unfit on port"); },
     [](const Fault& f) { return planned_work(f, "/lab/source/unfit off port"); }, true},
    {"slow-shutdown", 8, 15, 45, guests_from_any_node, stop_slowly,
     [](const Fault& f) {
         return planned_work(f, fmt::format("twinsite vm start {} --yes", rest_of(f.target)));
     }},
    {"move", 4, 2, 20, moves, [](const Fault& f) { return move_lun(f, false); },
     [](const Fault& f) { return move_lun(f, true); }},
    {"resolve", 3, 0, 0, resolutions,
     [](const Fault& f) {
         const std::string what = rest_of(f.target);
         return on_target(
             f, fmt::format("twinsite resolve {} --keep {} --yes", first_of(what), rest_of(what)));
     },
     nothing},
    {"twinsited-killed", 6, 0, 0, every_node_daemon,
     [](const Fault& f) { return signal_daemon(f, "KILL"); }, nothing},
    {"twinsited-stopped", 6, 2, 20, every_node_daemon,
     [](const Fault& f) { return signal_daemon(f, "STOP"); },
     [](const Fault& f) { return signal_daemon(f, "CONT"); }},
    {"arbiter-killed", 5, 0, 0, every_arbiter,
     [](const Fault& f) { return signal_daemon(f, "KILL"); }, nothing},
    {"arbiter-stopped", 5, 2, 20, every_arbiter,
     [](const Fault& f) { return signal_daemon(f, "STOP"); },
     [](const Fault& f) { return signal_daemon(f, "CONT"); }},
    {"etcd-killed", 4, 0, 0, the_etcd, [](const Fault& f) { return signal_daemon(f, "KILL"); },
     nothing},
    {"etcd-stopped", 3, 2, 20, the_etcd, [](const Fault& f) { return signal_daemon(f, "STOP"); },
     [](const Fault& f) { return signal_daemon(f, "CONT"); }},
    {"etcd-slow", 3, 3, 20, wire_of_the_etcd,
     [](const Fault& f) { return disturb(f, "delay 400ms 300ms"); }, calm},
    {"shutdown", 10, 20, 70, every_node, shut_down, [](const Fault& f) { return plug(f, "on"); }},
    {"protocol-blocked", 12, 2, 40, protocols, [](const Fault& f) { return block(f.target, "on"); },
     [](const Fault& f) { return block(f.target, "off"); }},
    {"witness-unreachable", 8, 2, 40, nodes_with_witness,
     [](const Fault& f) { return on_target(f, "ip route replace blackhole 10.77.1.9"); },
     [](const Fault& f) { return on_target(f, "ip route flush type blackhole"); }},
    {"virsh-create", 5, 0, 0, guests_on_any_node,
     [](const Fault& f) {
         return on_target(f,
                          fmt::format("virsh create /etc/twinsite/vm/{}.xml", rest_of(f.target)));
     },
     nothing},
    {"virsh-migrate", 5, 0, 0, guests_on_any_node,
     [](const Fault& f) {
         return Steps{{0, every_living_node,
                       fmt::format("virsh migrate --live {} qemu+tcp://{}/system",
                                   rest_of(f.target), first_of(f.target))}};
     },
     nothing},
    {"false-confirm", 5, 25, 40, false_confirmations, confirm_falsely,
     [](const Fault& f) { return hide_node(f, false); }},
    {"fabric-cut", 30, 1, 40, fabric_links,
     [](const Fault& f) { return in_lab("cut " + with_spaces(f.target)); },
     [](const Fault& f) { return in_lab("join " + with_spaces(f.target)); }},
    {"fabric-flapping", 8, 3, 15, fabric_links, flap,
     [](const Fault& f) { return in_lab("join " + with_spaces(f.target)); }},
    {"fabric-lossy", 8, 3, 20, fabric_ports, [](const Fault& f) { return disturb(f, "loss 15%"); },
     calm},
    {"path-daemon-killed", 8, 2, 20, path_daemons,
     [](const Fault& f) { return signal_daemon(f, "KILL"); },
     [](const Fault& f) { return on_target(f, "sh /lab/source/services/15-multipath"); }},
    {"path-daemon-stopped", 8, 2, 20, path_daemons,
     [](const Fault& f) { return signal_daemon(f, "STOP"); },
     [](const Fault& f) { return signal_daemon(f, "CONT"); }},
};

} // namespace

const std::vector<FaultKind>& fault_kinds() {
    return kinds;
}

const FaultKind* find_kind(std::string_view name) {
    const auto found = std::find_if(kinds.begin(), kinds.end(),
                                    [&](const FaultKind& kind) { return kind.name == name; });
    return found == kinds.end() ? nullptr : &*found;
}

} // namespace twinsite::lab
