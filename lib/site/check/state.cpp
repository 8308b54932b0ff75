#include "lib/site/check/readiness.hpp"
#include "lib/site/model/policy.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/marks.hpp>
#include <twinsite/site/placement_rules.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <ctime>
#include <map>

namespace twinsite::site {

namespace {

void check_nodes(const Topology& topology, const ClusterState& state,
                 std::vector<Finding>& findings) {
    for (const Node& node : topology.nodes) {
        const NodeState* live = state.node(node.name);
        if (live == nullptr) {
            continue;
        }
        if (live->attributes.contains(shutdown_attribute)) {
            findings.push_back({"node-shut-down", Severity::warning, node.name,
                                fmt::format("{} was shut down by twinsite, and does not start the "
                                            "cluster services at boot",
                                            node.name),
                                "Power it on and run \"twinsite startup all --yes\"."});
        }
        const auto site = live->attributes.find(std::string(site_attribute));
        if (site == live->attributes.end() || site->second != node.site) {
            findings.push_back(
                {"node-without-site-attribute", Severity::error, node.name,
                 site == live->attributes.end()
                     ? fmt::format("{} has no attribute \"site\": nodes without it count as one "
                                   "site",
                                   node.name)
                     : fmt::format("{} has site={}, but the topology specifies {}", node.name,
                                   site->second, node.site),
                 "Run \"twinsite apply\"."});
        }
    }
    for (const NodeState& live : state.nodes) {
        if (topology.node(live.name) == nullptr &&
            !live.attributes.contains(std::string(site_attribute))) {
            findings.push_back({"node-without-site-attribute", Severity::warning, live.name,
                                fmt::format("{} is in the cluster, but not in the topology, and "
                                            "belongs to no site",
                                            live.name),
                                "Add the node to the topology."});
        }
    }
}

void check_health(const ClusterState& state, std::vector<Finding>& findings) {
    for (const NodeState& live : state.nodes) {
        const auto level = live.attributes.find(std::string(health_attribute));
        const auto reason = live.attributes.find(std::string(health_reason_attribute));
        if (live.online && level != live.attributes.end() && !level->second.empty()) {
            findings.push_back(
                {"node-unhealthy", Severity::warning, live.name,
                 fmt::format("its health is {}: {}", printable(level->second),
                             reason == live.attributes.end() ? "no reason is given"
                                                             : printable(reason->second, 200)),
                 fmt::format("Run \"twinsited status\" on {} for details. After the repair, run "
                             "\"systemctl reload twinsited\".",
                             live.name)});
        }
    }
}

/// Pacemaker's own number for what it can do; each node tells it when it joins.
void check_versions(const ClusterState& state, std::vector<Finding>& findings) {
    std::map<std::string, std::vector<std::string>> nodes_by_version;
    for (const NodeState& live : state.nodes) {
        const auto told = live.attributes.find("#feature-set");
        if (live.online && told != live.attributes.end()) {
            nodes_by_version[told->second].push_back(live.name);
        }
    }
    if (nodes_by_version.size() < 2) {
        return;
    }
    std::vector<std::string> groups;
    groups.reserve(nodes_by_version.size());
    for (const auto& [version, nodes] : nodes_by_version) {
        groups.push_back(fmt::format("{} on {}", printable(version), join(nodes, ", ")));
    }
    findings.push_back(
        {"mixed-versions", Severity::warning, "/nodes",
         fmt::format("the nodes run different versions of Pacemaker (feature set {})",
                     join(groups, "; ")),
         "Finish the rolling upgrade before making other changes: an older node may be unable to "
         "rejoin."});
}

/// "Primary@1700000000,Secondary@1700000100": "Primary since 2023-11-14 22:13:20, Secondary ...".
std::string role_story(std::string_view changes) {
    std::vector<std::string> story;
    for (const std::string& change : split(changes, ",")) {
        const auto words = split(change, "@");
        const auto at = words.size() == 2 ? parse_integer(words[1], 0, UINT32_MAX)
                                          : fail(ErrorKind::protocol, "no time");
        if (at) {
            story.push_back(fmt::format("{} since {:%Y-%m-%d %H:%M:%S}", printable(words[0]),
                                        fmt::localtime(static_cast<std::time_t>(*at))));
        }
    }
    return join(story, ", ");
}

std::string split_story(const std::string& node, const std::string& marker) {
    const auto said = parse_split_marker(marker);
    if (!said) {
        return node + " has not reported what it wrote";
    }
    std::vector<std::string> more;
    if (!said->ancestor.empty()) {
        more.push_back("last common generation " + said->ancestor);
    }
    if (const auto roles = role_story(said->roles); !roles.empty()) {
        more.push_back(roles);
    }
    return fmt::format("{} was {} and wrote {} KiB since{}", node, said->role, said->written_kib,
                       more.empty() ? "" : fmt::format(" ({})", join(more, "; ")));
}

void check_mirror(const LunEntry& lun, const ClusterState& state, std::vector<Finding>& findings) {
    const std::string name = lun.lun->name;
    std::vector<std::string> split_sides;
    for (const CopyEntry& copy : lun.copies) {
        const NodeState* node = state.node(copy.node);
        const auto marker = node == nullptr ? std::map<std::string, std::string>::const_iterator{}
                                            : node->attributes.find(split_marker_name(name));
        if (node != nullptr && marker != node->attributes.end() && marker->second != "0") {
            split_sides.push_back(split_story(copy.node, marker->second));
        }
    }
    if (!split_sides.empty()) {
        findings.push_back({"mirror-split-brain", Severity::error, mirror_id(name),
                            fmt::format("the copies of {} were both written and have diverged: {}",
                                        name, join(split_sides, "; ")),
                            fmt::format("Run \"twinsite resolve {}\": it shows which copy survives "
                                        "and what would be lost.",
                                        name)});
        return;
    }
    if (lun.tiebreaker_missing) {
        findings.push_back(
            {"tiebreaker-missing", Severity::warning, mirror_id(name),
             fmt::format("the tiebreaker of {} is not running on {}: if the promoted copy fails "
                         "now, the other one waits for \"twinsite go-live\"",
                         name, lun.lun->mirror.tiebreaker),
             "Bring that node back; \"crm_mon -1\" shows whether its start failed."});
    }
    for (const CopyEntry& copy : lun.copies) {
        const bool good = copy.state == CopyState::good && copy.running;
        if (good) {
            continue;
        }
        findings.push_back(
            {"mirror-degraded", Severity::warning, mirror_id(name),
             fmt::format("the copy of {} on {}: {}{}", name, copy.node, to_string(copy.state),
                         copy.running ? "" : "; the mirror is not running there"),
             fmt::format(
                 "Check \"drbdadm status {}\" on {}, and keep the site with the other copy online.",
                 name, copy.node)});
        break;
    }
}

} // namespace

std::vector<Finding> check_state(const Topology& topology, const ClusterState& state) {
    std::vector<Finding> findings;
    check_nodes(topology, state, findings);
    check_health(state, findings);
    const AwaitedHosts awaited = awaited_hosts(topology, state);
    check_readiness(state, awaited, findings);
    check_versions(state, findings);
    const SiteMap map = map_sites(topology, state);
    for (const LunEntry& lun : map.luns) {
        if (lun.place != Place::home) {
            findings.push_back(
                {"lun-away-from-home", Severity::warning, lun_group_id(lun.lun->name),
                 lun.promoted_on.empty()
                     ? fmt::format("{} is not promoted on any node; its home is {}", lun.lun->name,
                                   lun.lun->home)
                     : fmt::format("{} is promoted on {} ({}); its home is {}", lun.lun->name,
                                   lun.promoted_on,
                                   lun.place == Place::unknown ? "unclean" : lun.site,
                                   lun.lun->home),
                 how_it_returns(topology, lun)});
        }
        check_mirror(lun, state, findings);
    }
    for (const VmEntry& vm : map.vms) {
        if (vm.place != Place::home) {
            findings.push_back(
                {"vm-away-from-home", Severity::warning, vm_id(vm.vm->name),
                 vm.node.empty()
                     ? fmt::format("{} is not running; its home is {}", vm.vm->name, vm.vm->home)
                     : fmt::format("{} {} on {}; its home is {}", vm.vm->name,
                                   vm.place == Place::unknown ? "was last seen" : "runs", vm.node,
                                   vm.vm->home),
                 awaited.contains(vm.vm->name)
                     ? fmt::format("Its preferred host {} is not ready yet, which can delay its "
                                   "failback; see the finding for that host.",
                                   awaited.at(vm.vm->name))
                     : how_it_returns(topology, map, vm)});
        }
        if (vm.apart) {
            findings.push_back(
                {"vm-and-lun-apart", Severity::warning, vm_id(vm.vm->name),
                 fmt::format("{} runs in {}, but its LUN is in the other site: a network partition "
                             "would suspend its I/O",
                             vm.vm->name, vm.site),
                 "Check the hosts in the LUN's site for capacity, failures and standby."});
        }
    }
    std::ranges::move(check_placement_rules(topology, state), std::back_inserter(findings));
    return findings;
}

std::vector<Finding> check_drbd_version(const Topology& topology, const std::string& node,
                                        int major) {
    const std::string_view loaded = major >= 9 ? "9" : "8.4";
    std::vector<Finding> findings;
    for (const Lun& lun : topology.luns) {
        if (lun.has_member(node) && lun.mirror.drbd != loaded) {
            findings.push_back(
                {"drbd-version-mismatch", Severity::error, mirror_id(lun.name),
                 fmt::format("{} runs DRBD {}, and the topology's file for {} is written for {}",
                             node, loaded, lun.name, lun.mirror.drbd),
                 fmt::format("Set \"drbd\": \"{}\" in the LUN's \"mirror\" once both nodes run it; "
                             "during an upgrade, each node needs the file for its own version.",
                             loaded)});
        }
    }
    return findings;
}

std::vector<Finding> check_mirror_options(const Topology& topology, const MirrorFencing& fencing) {
    std::vector<Finding> findings;
    for (const Lun& lun : topology.luns) {
        const auto live = fencing.find(lun.name);
        if (live != fencing.end() && live->second != drbd_fencing(lun)) {
            findings.push_back(
                {"drbd-policy-mismatch", Severity::error, mirror_id(lun.name),
                 fmt::format(
                     "DRBD runs {} with fencing {}: a disconnected Primary continues writing "
                     "before a takeover is ruled out, and those writes can be lost. It needs {}",
                     lun.name, live->second, drbd_fencing(lun)),
                 fmt::format("Write /etc/drbd.d/{}.res with \"twinsite render --format drbd\" and "
                             "run \"drbdadm adjust {}\" on both nodes.",
                             lun.name, lun.name)});
        }
    }
    return findings;
}

} // namespace twinsite::site
