#include "lib/site/check/assessment_parts.hpp"
#include "lib/site/check/datastores.hpp"

#include <twinsite/site/absence.hpp>
#include <twinsite/site/backup_schedule.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/paths.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>

namespace twinsite::site {

namespace {

/// While the DC hangs or is being elected, the CIB still shows lost nodes as online.
ClusterState state_with_membership(const ClusterSnapshot& snapshot) {
    ClusterState state = snapshot.state;
    if (!snapshot.quorum) {
        return state;
    }
    state.quorate = snapshot.quorum->quorate;
    std::set<std::string, std::less<>> members;
    for (const Voter& voter : snapshot.quorum->voters) {
        members.insert(std::to_string(voter.node_id));
    }
    const Xml* status = snapshot.cib.child("status");
    if (status == nullptr || members.empty()) {
        return state;
    }
    for (const Xml& entry : status->children) {
        const auto node = std::ranges::find(state.nodes, entry.get("uname"), &NodeState::name);
        if (node != state.nodes.end() && node->online && entry.get("remote_node") != "true" &&
            !members.contains(entry.get("id"))) {
            node->unclean = true;
        }
    }
    return state;
}

/// Code and location of the warnings that a drain, a standby or a disabled LUN fully explains.
std::set<std::pair<std::string, std::string>> planned_effects(const SiteMap& map) {
    std::set<std::string_view> nodes;
    std::set<std::string_view> reduced_sites;
    std::set<std::string_view> failing_sites;
    for (const NodeEntry& node : map.nodes) {
        if (node.planned) {
            nodes.insert(node.node->name);
            reduced_sites.insert(node.node->site);
        } else if (node.state != "online") {
            failing_sites.insert(node.node->site);
        }
    }
    std::set<std::pair<std::string, std::string>> effects;
    for (const LunEntry& lun : map.luns) {
        const std::string& name = lun.lun->name;
        const auto is_expected = [&](const CopyEntry& copy) {
            return copy.running ? copy.state == CopyState::good
                                : lun.disabled || nodes.contains(copy.node);
        };
        const auto is_drained_home = [&](const NodeEntry& node) {
            return node.planned && node.node->site == lun.lun->home &&
                   lun.lun->has_replica_on(node.node->name);
        };
        if (std::ranges::all_of(lun.copies, is_expected)) {
            effects.emplace("mirror-degraded", mirror_id(name));
        }
        if (lun.disabled || nodes.contains(lun.lun->mirror.tiebreaker)) {
            effects.emplace("tiebreaker-missing", mirror_id(name));
        }
        if (std::ranges::any_of(map.nodes, is_drained_home)) {
            effects.emplace("lun-away-from-home", lun_group_id(name));
        }
    }
    for (const VmEntry& vm : map.vms) {
        if (reduced_sites.contains(vm.vm->home) && !failing_sites.contains(vm.vm->home)) {
            effects.emplace("vm-away-from-home", vm_id(vm.vm->name));
            effects.emplace("vm-and-lun-apart", vm_id(vm.vm->name));
            effects.emplace("placement-rule-violated", vm_id(vm.vm->name));
        }
    }
    return effects;
}

void demote_planned_effects(const SiteMap& map, std::vector<Finding>& findings) {
    const auto effects = planned_effects(map);
    for (Finding& finding : findings) {
        if (effects.contains({finding.code, finding.where})) {
            finding.severity = Severity::notice;
        }
    }
}

/// What is out of service or disabled is not merely away from home or short of one copy.
void drop_superseded(const SiteMap& map, const std::vector<Finding>& outages,
                     std::vector<Finding>& findings) {
    std::set<std::pair<std::string, std::string>> superseded;
    for (const Finding& outage : outages) {
        superseded.emplace("vm-away-from-home", outage.where);
        superseded.emplace("lun-away-from-home", outage.where);
    }
    for (const LunEntry& lun : map.luns) {
        if (lun.disabled) {
            superseded.emplace("cluster-waits", mirror_id(lun.lun->name));
        } else if (lun.promoted_on.empty()) {
            superseded.emplace("mirror-degraded", mirror_id(lun.lun->name));
        }
    }
    std::erase_if(findings, [&](const Finding& finding) {
        return superseded.contains({finding.code, finding.where});
    });
}

/// Also sets the times of backups in MAP's entries.
std::vector<Finding> check_backup_ages(const Topology& topology, const Xml& cib, SiteMap& map) {
    std::vector<Finding> findings;
    const auto backups = last_backups(cib);
    const auto shown = [facts = backup_facts(cib)](const std::string& fact, bool expected) {
        const std::int64_t time = time_in(facts, fact);
        return expected || time > 0 ? std::optional(time) : std::nullopt;
    };
    for (VmEntry& vm : map.vms) {
        vm.restore_proven =
            shown(proven_restore_fact(vm.vm->name), is_test_scheduled(topology, *vm.vm));
        vm.copied_offsite = shown(offsite_fact(vm.vm->name), is_copied_offsite(topology, *vm.vm));
        const auto found = backups.find(vm.vm->name);
        const std::int64_t last = found == backups.end() ? 0 : found->second;
        const bool scheduled = is_scheduled(topology, *vm.vm);
        if (scheduled || last > 0) {
            vm.backed_up = last;
        }
        if (scheduled && map.now - last > backup_age_limit(topology)) {
            findings.push_back({"vm-backup-overdue", Severity::warning, vm_id(vm.vm->name),
                                last == 0
                                    ? fmt::format("{} has no backup yet", vm.vm->name)
                                    : fmt::format("the last good backup of {} is {} hours old",
                                                  vm.vm->name, (map.now - last) / 3600),
                                std::string(finding_kind("vm-backup-overdue")->remedy)});
        }
    }
    return findings;
}

} // namespace

ClusterAssessment assess(const Topology& topology, const ClusterSnapshot& snapshot) {
    const ClusterState state = state_with_membership(snapshot);
    SiteMap map = map_sites(topology, state);
    map.quorum = snapshot.quorum;
    map.arbiter = snapshot.arbiter;
    map.now = snapshot.now;

    std::vector<Finding> findings = check_waiting(topology, state, snapshot.quorum);
    const auto append = [&](std::vector<Finding> more) {
        std::ranges::move(more, std::back_inserter(findings));
    };
    append(check_cluster(topology, snapshot.cib, state));
    if (snapshot.quorum) {
        append(check_quorum(topology, *snapshot.quorum));
    }
    see_beyond_cut(map, findings);

    std::vector<Finding> outages = check_outages(topology, state, map);
    drop_superseded(map, outages, findings);
    demote_planned_effects(map, findings);
    append(std::move(outages));
    append(check_infrastructure(state, map));
    append(check_resources(topology, state, map));
    append(check_paths(state, map));
    append(check_backlogs(snapshot.cib, state));
    check_datastore_state(topology, state, findings);
    append(check_backup_ages(topology, snapshot.cib, map));
    append(check_backup_schedule(topology, snapshot.cib));
    append(check_backup_safeguards(topology, snapshot.cib, snapshot.now));
    sort_findings(findings);
    return {std::move(map), std::move(findings)};
}

} // namespace twinsite::site
