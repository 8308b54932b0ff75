#include "lib/deploy/disks.hpp"

#include <twinsite/deploy/plan.hpp>
#include <twinsite/deploy/requirements.hpp>
#include <twinsite/deploy/unrelated_faults.hpp>

#include <algorithm>

namespace twinsite::deploy {

namespace {

/// The addresses that NODE needs for new LUNs, apart from those for the cluster itself.
std::vector<std::string> addresses_for_new_luns(site::Topology topology, const Reports& reports,
                                                const site::Node& node) {
    std::erase_if(topology.luns, [&](const site::Lun& lun) { return !is_new_lun(lun, reports); });
    auto addresses = required_addresses(topology, node);
    topology.luns.clear();
    for (const std::string& address : required_addresses(topology, node)) {
        std::erase(addresses, address);
    }
    return addresses;
}

/// A node that is being set up must reach what the others reach, and be reached by one of them.
bool is_unrelated_network_fault(const Check& check, const site::Topology& topology,
                                const Reports& reports, const WorkScope& scope) {
    const auto is_about = [&](const std::string& address) {
        return check.text.starts_with(address + ": ");
    };
    bool reached = false;
    bool missed_by_bystander = false;
    for (const auto& [name, report] : reports) {
        for (const ReachReport& each : report.reach) {
            if (is_about(each.address)) {
                reached |= each.error.empty();
                missed_by_bystander |= !each.error.empty() && is_bystander(name, reports, scope);
            }
        }
    }
    const site::Node& node = *topology.node(check.node);
    site::Topology others = topology;
    std::erase_if(others.nodes, [&](const auto& each) { return scope.nodes.contains(each.name); });
    return missed_by_bystander &&
           (reached || std::ranges::any_of(required_addresses(others, node), is_about)) &&
           std::ranges::none_of(addresses_for_new_luns(topology, reports, node), is_about);
}

bool is_unrelated_fault(const Check& check, const site::Topology& topology, const Reports& reports,
                        const WorkScope& scope) {
    if (check.subject == "network") {
        return is_unrelated_network_fault(check, topology, reports, scope);
    }
    const auto is_its_vm = [&](const site::Vm& vm) { return check.subject == "VM " + vm.name; };
    const auto is_its_lun = [&](const site::Lun& lun) {
        return check.subject == "LUN " + lun.name && !is_new_lun(lun, reports);
    };
    return is_bystander(check.node, reports, scope) &&
           (check.subject == "memory" || check.subject == "watchdog" ||
            std::ranges::any_of(topology.vms, is_its_vm) ||
            std::ranges::any_of(topology.luns, is_its_lun));
}

/// The first disk of LUN on NODE that can be neither read nor created, or null.
const DiskReport* unreadable_disk(const site::Topology& topology, const site::Lun& lun,
                                  const std::string& node, const Reports& reports) {
    for (const site::Volume& volume : lun.volumes) {
        for (const site::Replica& at : volume.replicas) {
            const DiskReport* disk = at.node == node ? find_disk(reports, at) : nullptr;
            if (disk != nullptr && !disk->error.empty() &&
                !(disk->missing && can_create(topology, volume, at))) {
                return disk;
            }
        }
    }
    return nullptr;
}

} // namespace

bool is_new_lun(const site::Lun& lun, const Reports& reports) {
    return std::ranges::all_of(lun.replicas(), [&](const site::Replica& replica) {
        return copy_on(reports, lun, replica.node) != Copy::data;
    });
}

bool is_bystander(const std::string& node, const Reports& reports, const WorkScope& scope) {
    const auto report = reports.find(node);
    return !scope.nodes.contains(node) && report != reports.end() &&
           (report->second.cluster_runs || report->second.connected);
}

void tolerate_unrelated_faults(std::vector<Check>& checks, const site::Topology& topology,
                               const Reports& reports, const WorkScope& scope) {
    for (Check& check : checks) {
        if (check.verdict == Verdict::error &&
            is_unrelated_fault(check, topology, reports, scope)) {
            check.verdict = Verdict::warning;
        }
    }
}

std::vector<FailedReplica> unrelated_failed_replicas(const site::Topology& topology,
                                                     const Reports& reports,
                                                     const WorkScope& scope) {
    std::vector<FailedReplica> failed;
    for (const site::Lun& lun : topology.luns) {
        const auto is_intact = [&](const site::Replica& replica) {
            return copy_on(reports, lun, replica.node) == Copy::data &&
                   unreadable_disk(topology, lun, replica.node, reports) == nullptr;
        };
        const auto is_member = [&](const std::string& node) { return lun.has_member(node); };
        if (scope.changed_luns.contains(lun.name) || std::ranges::any_of(scope.nodes, is_member) ||
            std::ranges::none_of(lun.replicas(), is_intact)) {
            continue;
        }
        for (const site::Replica& replica : lun.replicas()) {
            const DiskReport* disk = unreadable_disk(topology, lun, replica.node, reports);
            if (disk != nullptr && is_bystander(replica.node, reports, scope)) {
                failed.push_back(
                    {lun.name, {replica.node, "disk " + lun.name, Verdict::warning, disk->error}});
            }
        }
    }
    return failed;
}

} // namespace twinsite::deploy
