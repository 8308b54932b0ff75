// The part of Machines that concerns nodes which miss a change, or have missed one.
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/deploy/plan.hpp>
#include <twinsite/operations/machines.hpp>
#include <twinsite/site/domain_edit.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

void Machines::limit_to(site::NodeNames nodes) {
    nodes.insert(env_.node);
    only_ = std::move(nodes);
}

site::NodeNames Machines::left_out(const site::Lun& lun) const {
    const auto outdated = outdated_replicas_.find(lun.name);
    site::NodeNames nodes =
        outdated == outdated_replicas_.end() ? site::NodeNames() : outdated->second;
    std::ranges::copy_if(absent_, std::inserter(nodes, nodes.end()),
                         [&](const std::string& node) { return lun.has_member(node); });
    return nodes;
}

/// Their disks do not match the topology until they have caught up. An empty node that is being
/// set up has nothing to catch up with.
void Machines::leave_out_outdated_replicas() {
    outdated_replicas_.clear();
    for (const auto& [node, backlog] : read_backlogs(env_)) {
        for (const std::string& name : backlog.luns) {
            const site::Lun* lun = topology_.lun(name);
            if (lun == nullptr || !reports_.contains(node) ||
                (env_.awaited.contains(node) &&
                 deploy::copy_on(reports_, *lun, node) == deploy::Copy::none)) {
                continue;
            }
            omit_replica(*lun, node);
        }
    }
    for (const auto& [lun, node] : failed_replicas_) {
        if (reports_.contains(node)) {
            omit_replica(*topology_.lun(lun), node);
        }
    }
}

void Machines::leave_out(const std::string& lun, const std::string& node) {
    if (topology_.lun(lun) != nullptr && reports_.contains(node)) {
        failed_replicas_.emplace(lun, node);
        omit_replica(*topology_.lun(lun), node);
    }
}

void Machines::omit_replica(const site::Lun& lun, const std::string& node) {
    outdated_replicas_[lun.name].insert(node);
    deploy::NodeReport& report = reports_.at(node);
    std::erase_if(report.mirrors, [&](const auto& each) { return each.name == lun.name; });
    for (const site::Volume& volume : lun.volumes) {
        std::erase_if(report.disks, [&](const deploy::DiskReport& disk) {
            return std::ranges::count(volume.replicas, site::Replica{node, disk.device}) > 0;
        });
    }
}

Status Machines::record_absence(const std::set<std::string>& changed) {
    std::set<std::string> paths = edited_;
    const site::Backlogs outdated = absent_.empty() ? site::Backlogs() : read_backlogs(env_);
    for (const auto& [node, report] : reports_) {
        if (!outdated.contains(node) && !env_.awaited.contains(node)) { // those lack old changes
            paths.insert(report.differing.begin(), report.differing.end());
        }
    }
    if (absent_.empty() || (paths.empty() && changed.empty())) {
        return {};
    }
    site::Backlog missed{.luns = changed};
    for (const site::Vm& vm : topology_.vms) {
        if (paths.contains(vm.config) || paths.contains(site::seed_image_path(vm.name))) {
            missed.vms.insert(vm.name);
        }
    }
    for (const site::Lun& lun : topology_.luns) {
        if (paths.contains(fmt::format("/etc/drbd.d/{}.res", lun.name)) ||
            paths.contains(lun.target.chap_secret_file)) {
            missed.luns.insert(lun.name);
        }
    }
    return record_missed(env_, topology_, missed);
}

Result<std::map<std::pair<std::string, std::string>, std::string>>
Machines::keep_conflicting_files() {
    auto conflicts = TRY(deploy::plan_succession(env_.node, files_, reports_)).conflicting;
    for (const auto& conflict : conflicts) {
        const auto& [node, path] = conflict.first;
        std::erase_if(files_.at(node), [&, &kept = path](const deploy::NodeFile& each) {
            return each.path == kept;
        });
        std::erase(reports_.at(node).differing, path);
    }
    return conflicts;
}

} // namespace twinsite::operations
