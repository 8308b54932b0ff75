// Which VMs and LUNs are out of service, and why.
#include "lib/site/check/assessment_parts.hpp"
#include "lib/site/model/ours.hpp"
#include "lib/site/model/placement.hpp"
#include "lib/site/model/scores.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

namespace twinsite::site {

namespace {

struct OutageCause {
    std::string text;
    std::string remedy;
};
using MaybeCause = std::optional<OutageCause>;

constexpr const char* see_cluster_waits = "See the finding cluster-waits.";

std::string first_names(std::vector<std::string> names) {
    constexpr std::size_t most = 5;
    const std::size_t count = names.size();
    names.resize(std::min(count, most));
    return join(names, ", ") + (count > most ? fmt::format(" and {} more", count - most) : "");
}

MaybeCause failed_cause(const ResourceState& resource) {
    std::string summary = failure_summary(resource);
    if (summary.empty()) {
        return {};
    }
    return OutageCause{
        std::move(summary),
        fmt::format("Fix the cause, then run \"crm_resource --cleanup -r {}\".", resource.id)};
}

/// Why RESOURCE gives no service although Pacemaker lists it as active on NODE.
MaybeCause interrupted_cause(const ResourceState& resource, const std::string& node) {
    const bool single = resource.running.size() == 1;
    const bool failed_there = std::ranges::any_of(resource.failures, [&](const FailedAction& each) {
        return each.current && !each.degraded && each.node == node;
    });
    if (resource.failed && (single || failed_there)) {
        return failed_cause(resource).value_or(
            OutageCause{"it has failed on " + node, "See \"crm_mon -1\"."});
    }
    if (single && !resource.migrating &&
        (resource.pending == "Starting" || resource.pending == "Stopping")) {
        const std::string earlier = failure_summary(resource);
        return OutageCause{fmt::format("{} is {} on {}{}", resource.id, to_lower(resource.pending),
                                       node, earlier.empty() ? "" : "; " + earlier),
                           fmt::format("If this does not finish, see the system log on {}.", node)};
    }
    return {};
}

const FailedAction* blocked_io_report(const ResourceState& resource) {
    const auto found = std::ranges::find_if(resource.failures, [](const FailedAction& each) {
        return each.current && reports_blocked_io(each);
    });
    return found == resource.failures.end() ? nullptr : &*found;
}

MaybeCause full_pool_cause(const LunEntry& lun) {
    std::vector<std::string> nodes;
    for (const CopyEntry& copy : lun.copies) {
        if (copy.pool_percent >= 100) {
            nodes.push_back(copy.node);
        }
    }
    if (nodes.empty()) {
        return {};
    }
    return OutageCause{"its thin pool is full on " + join(nodes, " and "),
                       fmt::format("Extend the pool with lvextend, then run \"crm_resource "
                                   "--cleanup -r {}\".",
                                   mirror_id(lun.lun->name))};
}

class OutageCheck {
public:
    OutageCheck(const Topology& topology, const ClusterState& state, SiteMap& map)
        : topology_(topology)
        , state_(state)
        , map_(map)
        , reach_(topology) {
        for (const VmEntry& vm : map.vms) {
            for (const std::string& lun : vm.vm->luns) {
                if (!vm.disabled) {
                    users_[lun].push_back(vm.vm->name);
                }
            }
        }
    }

    std::vector<Finding> run() && {
        for (LunEntry& lun : map_.luns) {
            luns_.emplace(lun.lun->name, &lun);
            check_lun(lun);
        }
        for (VmEntry& vm : map_.vms) {
            check_vm(vm);
        }
        return std::move(findings_);
    }

private:
    /// What prevents every start and promotion.
    [[nodiscard]] MaybeCause cluster_cause(const ResourceState& resource) const {
        if (!state_.quorate) {
            return OutageCause{"this partition has no quorum", see_cluster_waits};
        }
        if (state_.dc.empty() && std::ranges::none_of(state_.nodes, &NodeState::online)) {
            return OutageCause{"the cluster is starting", see_cluster_waits};
        }
        for (const NodeState& node : state_.nodes) {
            if (node.unclean) {
                return OutageCause{fmt::format("recovery waits until {} is fenced", node.name),
                                   see_cluster_waits};
            }
        }
        if (!resource.managed) {
            return OutageCause{"it is unmanaged or in maintenance mode",
                               "End the maintenance, or disable the resource."};
        }
        return {};
    }

    [[nodiscard]] OutageCause unscheduled_cause(const std::string& id) const {
        if (state_.dc.empty()) {
            return {"the cluster has not elected a DC", "Check Pacemaker's log on this node."};
        }
        return {fmt::format("a constraint or an unfinished action holds back {}", id),
                fmt::format("See \"crm_resource --why -r {}\" and \"crm_simulate -Ls\".", id)};
    }

    [[nodiscard]] std::string copy_condition(const CopyEntry& copy,
                                             const ResourceState& mirror) const {
        for (const NodeEntry& node : map_.nodes) {
            if (node.node->name == copy.node && !copy.running && node.state != "online") {
                return node.state;
            }
        }
        for (const FailedAction& each : mirror.failures) {
            if (each.node == copy.node && (each.current || !copy.running)) {
                return each.reason;
            }
        }
        return copy.running ? std::string(to_string(copy.state)) : "the mirror is stopped";
    }

    [[nodiscard]] OutageCause unpromoted_cause(const LunEntry& lun,
                                               const ResourceState& mirror) const {
        for (const MaybeCause& cause : {cluster_cause(mirror), full_pool_cause(lun)}) {
            if (cause) {
                return *cause;
            }
        }
        std::vector<std::string> copies;
        copies.reserve(lun.copies.size());
        for (const CopyEntry& copy : lun.copies) {
            copies.push_back(fmt::format("{}: {}", copy.node, copy_condition(copy, mirror)));
        }
        const std::string conditions = join(copies, "; ");
        return {
            fmt::format("no copy is promoted ({})", conditions),
            conditions.find("the backing disk ") != std::string::npos
                ? fmt::format("Stop what holds the disk, then run \"crm_resource --cleanup -r "
                              "{}\".",
                              mirror.id)
                : fmt::format("Restore a node with current data; see \"drbdadm status {}\" there. "
                              "After a failure, run \"crm_resource --cleanup -r {}\".",
                              lun.lun->name, mirror.id)};
    }

    /// Closed portals also count against a promotion.
    [[nodiscard]] MaybeCause closed_portals_cause(const LunEntry& lun) const {
        const ResourceState* portals = state_.resource(portals_id(lun.lun->name));
        const bool closed = lun.promoted_on.empty()
                                ? lun.presented_on.empty()
                                : std::ranges::count(lun.presented_on, lun.promoted_on) == 0;
        if (!capabilities_of(*lun.lun).several_paths || portals == nullptr || !closed) {
            return {};
        }
        if (portals->disabled) {
            return OutageCause{
                "its portals are disabled",
                fmt::format("Run \"pcs resource enable {}\".", portals_clone_id(lun.lun->name))};
        }
        MaybeCause cause = failed_cause(*portals);
        if (cause) {
            cause->text = fmt::format("{} {}", portals->id, cause->text);
        }
        return cause;
    }

    [[nodiscard]] MaybeCause lun_cause(const LunEntry& lun) const {
        const ResourceState& mirror = *state_.resource(mirror_id(lun.lun->name));
        if (auto cause = closed_portals_cause(lun)) {
            return cause;
        }
        if (lun.promoted_on.empty()) {
            return unpromoted_cause(lun, mirror);
        }
        if (const FailedAction* report = blocked_io_report(mirror)) {
            return OutageCause{fmt::format("{} reports {}", report->node, report->reason),
                               "Restore the replication link, the peer or the witness. If the peer "
                               "is powered off, see \"twinsite go-live\"."};
        }
        for (const std::string& id : essential_resources(*lun.lun)) {
            const ResourceState& part = *state_.resource(id);
            if (const auto cause = interrupted_cause(part, lun.promoted_on)) {
                return full_pool_cause(lun).value_or(*cause);
            }
        }
        return lun.served_on.empty() ? unserved_cause(lun) : MaybeCause();
    }

    /// The part that has failed may have stopped the others.
    [[nodiscard]] OutageCause unserved_cause(const LunEntry& lun) const {
        const ResourceState& target = *state_.resource(target_id(lun.lun->name));
        std::vector<std::string> ids = service_resources(*lun.lun);
        std::ranges::reverse(ids);
        for (const std::string& id : ids) {
            const ResourceState* part = state_.resource(id);
            if (auto cause = failed_cause(*part); cause && part->running.empty()) {
                return {fmt::format("{} {}", part->id, cause->text), cause->remedy};
            }
        }
        return cluster_cause(target).value_or(unscheduled_cause(lun_group_id(lun.lun->name)));
    }

    bool is_configured(const std::string& id, const std::string& where) {
        if (state_.resource(id) != nullptr) {
            return true;
        }
        findings_.push_back({"resource-not-configured", Severity::warning, where,
                             fmt::format("{} is in the topology, but not in the cluster", id),
                             "Run \"twinsite apply\"."});
        return false;
    }

    void report_disabled(const std::string& name, const std::string& where, const std::string& id,
                         const Vm* vm = nullptr) {
        const bool has_policy =
            vm != nullptr && !(vm->restart_on_failure && vm->restart_on_shutdown);
        findings_.push_back(
            {"resource-disabled", Severity::notice, where,
             fmt::format("{} was disabled by an administrator{}", name,
                         has_policy ? " or by its restart policy" : ""),
             property_is_true(state_, "stop-all-resources")
                 ? "To start it, run \"pcs property set stop-all-resources=false\"."
             : vm != nullptr ? fmt::format("To start it, run \"twinsite vm start {} --yes\".", name)
                             : fmt::format("To start it, run \"pcs resource enable {}\".", id)});
    }

    std::string report_unknown(const std::string& name, const std::string& where,
                               const std::string& node) {
        findings_.push_back(
            {"resource-state-unknown", Severity::error, where,
             fmt::format("{} may be down: it was last seen on {}, which is "
                         "unclean and not yet fenced{}",
                         name, node, state_.quorate ? "" : "; this partition has no quorum"),
             see_cluster_waits});
        return findings_.back().problem;
    }

    void check_lun(LunEntry& lun) {
        const std::string& name = lun.lun->name;
        const std::string where = lun_group_id(name);
        const auto configured = [&](const std::string& id) { return is_configured(id, where); };
        if (lun.place == Place::beyond ||
            !std::ranges::all_of(essential_resources(*lun.lun), configured)) {
            return;
        }
        if (lun.disabled) {
            const bool mirror = state_.resource(mirror_id(name))->disabled;
            report_disabled("LUN " + name, where, mirror ? mirror_clone_id(name) : where);
        } else if (lun.place == Place::unknown) {
            lun.outage = report_unknown("LUN " + name, where, lun.promoted_on);
        } else if (const auto cause = lun_cause(lun)) {
            lun.outage = fmt::format("LUN {} is unavailable: {}", name, cause->text);
            const std::string users = first_names(users_[name]);
            findings_.push_back({"lun-unavailable", Severity::error, where,
                                 lun.outage + (users.empty() ? "" : ". Affected VMs: " + users),
                                 cause->remedy});
        }
    }

    [[nodiscard]] const LunEntry* unavailable_lun(const Vm& vm) const {
        for (const std::string& name : vm.luns) {
            const auto found = luns_.find(name);
            const LunEntry* lun = found == luns_.end() ? nullptr : found->second;
            if (lun != nullptr &&
                (!lun->outage.empty() || (lun->served_on.empty() && lun->place != Place::beyond))) {
                return lun;
            }
        }
        return nullptr;
    }

    static OutageCause storage_cause(const LunEntry& lun) {
        const std::string& name = lun.lun->name;
        return {lun.outage.empty() ? fmt::format("LUN {} is {}", name,
                                                 lun.disabled ? "disabled" : "not configured")
                                   : lun.outage,
                fmt::format("See the finding for {}.", lun_group_id(name))};
    }

    [[nodiscard]] MaybeCause capacity_cause(const Vm& vm) const {
        const auto lun = vm.luns.empty() ? luns_.end() : luns_.find(vm.luns.front());
        const bool bound =
            keeps_to_lun(topology_.policy) && !reach_.is_local(vm) && lun != luns_.end();
        const std::string site = bound ? lun->second->site : "";
        bool has_host = false;
        Separation separation(topology_);
        if (separation.has_strict_partner(vm)) {
            for (const VmEntry& other : map_.vms) {
                separation.assign(other.node, *other.vm);
            }
        }
        for (const NodeEntry& host : map_.nodes) {
            const Node& node = *host.node;
            if (!node.compute || host.state != "online" || (bound && node.site != site) ||
                !reach_.reaches(node.name, vm) || separation.forbids(node.name, vm)) {
                continue;
            }
            if (node.memory_mib == 0 || node.usable_mib() - host.used_mib >= vm.memory_mib) {
                return {};
            }
            has_host = true;
        }
        return OutageCause{
            fmt::format("no host {}{}{}", bound ? fmt::format("in {}, its LUN's site, ", site) : "",
                        reach_.is_restricted(vm) || separation.has_strict_partner(vm)
                            ? "that its placement rules allow "
                            : "",
                        has_host ? fmt::format("has {} MiB free", vm.memory_mib) : "is available"),
            "Bring a host online, or stop a less important VM."};
    }

    [[nodiscard]] OutageCause stopped_cause(const Vm& vm, const ResourceState& resource) const {
        if (const LunEntry* lun = unavailable_lun(vm)) {
            return storage_cause(*lun);
        }
        for (const MaybeCause& cause :
             {cluster_cause(resource), capacity_cause(vm), failed_cause(resource)}) {
            if (cause) {
                return *cause;
            }
        }
        return unscheduled_cause(resource.id);
    }

    void check_vm_io(VmEntry& vm, const ResourceState& resource) {
        MaybeCause cause;
        if (const LunEntry* lun = unavailable_lun(*vm.vm)) {
            vm.outage = lun->outage; // reported once, with the LUN
            cause = vm.outage.empty() ? storage_cause(*lun) : MaybeCause();
        } else if (const FailedAction* report = blocked_io_report(resource)) {
            cause = {report->reason,
                     fmt::format("Check the storage network of {} and the free space of its LUNs.",
                                 report->node)};
        }
        if (cause) {
            vm.outage =
                fmt::format("{} on {} cannot use its disks: {}", vm.vm->name, vm.node, cause->text);
            findings_.push_back(
                {"vm-io-blocked", Severity::error, resource.id, vm.outage, cause->remedy});
        }
    }

    void check_vm(VmEntry& vm) {
        const std::string& name = vm.vm->name;
        const std::string id = vm_id(name);
        if (vm.place == Place::beyond || !is_configured(id, id)) {
            return;
        }
        const ResourceState& resource = *state_.resource(id);
        if (vm.place == Place::unknown) {
            vm.outage = report_unknown(name, id, vm.node);
        } else if (vm.disabled && !resource.failed) {
            report_disabled(name, id, id, vm.vm);
        } else if (const auto cause = vm.node.empty() ? stopped_cause(*vm.vm, resource)
                                                      : interrupted_cause(resource, vm.node)) {
            vm.outage = fmt::format("{} is down: {}", name, cause->text);
            findings_.push_back({"vm-down", Severity::error, id, vm.outage, cause->remedy});
        } else {
            check_vm_io(vm, resource);
        }
    }

    const Topology& topology_;
    const ClusterState& state_;
    SiteMap& map_;
    Reach reach_;
    std::map<std::string_view, const LunEntry*> luns_;
    std::map<std::string_view, std::vector<std::string>> users_; ///< enabled VMs by LUN
    std::vector<Finding> findings_;
};

} // namespace

bool reports_blocked_io(const FailedAction& action) {
    // Pacemaker stores only the text, and nodes may run an older release.
    constexpr auto phrases = std::to_array<std::string_view>(
        {"I/O SUSPENDED", "paused by an I/O error", "paused because there is no space",
         "storage has been unreachable", "the guest has been disconnected from a disk",
         // Release 0.1.0:
         "I/O STANDS STILL", "paused, because there is no space", "have not answered this host",
         "no connection to one of its disks"});
    return action.degraded && std::ranges::any_of(phrases, [&](std::string_view phrase) {
               return action.reason.find(phrase) != std::string::npos;
           });
}

std::vector<std::string> essential_resources(const Lun& lun) {
    std::vector<std::string> ids = service_resources(lun);
    ids.insert(ids.begin(), mirror_id(lun.name));
    return ids;
}

std::string failure_summary(const ResourceState& resource) {
    std::map<std::pair<std::string, std::string>, std::vector<std::string>> nodes;
    for (const FailedAction& each : resource.failures) {
        if (!each.degraded) {
            nodes[{each.action, each.reason}].push_back(each.node);
        }
    }
    std::vector<std::string> parts;
    parts.reserve(nodes.size());
    for (const auto& [what, where] : nodes) {
        parts.push_back(
            fmt::format("{} failed on {} ({})", what.first, first_names(where), what.second));
    }
    return first_names(std::move(parts));
}

std::vector<Finding> check_outages(const Topology& topology, const ClusterState& state,
                                   SiteMap& map) {
    return OutageCheck(topology, state, map).run();
}

} // namespace twinsite::site
