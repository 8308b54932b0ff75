// Conditions of resources and infrastructure that need attention, but are not outages.
#include "lib/site/check/assessment_parts.hpp"
#include "lib/site/model/fence_devices.hpp"
#include "lib/site/model/ours.hpp"
#include "lib/site/status/site_map_parts.hpp"

#include <twinsite/base/readiness.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// "" unless NODE is a member and has the attribute.
std::string member_attribute(const ClusterState& state, std::string_view node,
                             const std::string& name) {
    if (!is_member(state, node)) {
        return {};
    }
    const auto& attributes = state.node(node)->attributes;
    const auto found = attributes.find(name);
    return found == attributes.end() ? "" : found->second;
}

void check_degraded(const ResourceState& resource, const FailedAction& report,
                    std::vector<Finding>& findings) {
    const std::string& reason = report.reason;
    const bool has_own_finding = reports_blocked_io(report) || reason.starts_with("SPLIT BRAIN") ||
                                 (reason.starts_with("the replication link is flapping") &&
                                  reason.find(';') == std::string::npos);
    if (has_own_finding) {
        return;
    }
    if (reason.starts_with("paused by an administrator") ||
        reason.starts_with("paused for a save")) {
        findings.push_back({"vm-paused", Severity::notice, resource.id,
                            fmt::format("on {}: {}", report.node, reason), ""});
        return;
    }
    const bool locks_out = reason.starts_with("grant service: ") ||
                           reason.find("twinsite grant recover") != std::string::npos;
    findings.push_back({"resource-degraded", locks_out ? Severity::error : Severity::warning,
                        resource.id, fmt::format("degraded on {}: {}", report.node, reason),
                        fmt::format("See the system log on {}.", report.node)});
}

/// EXPLAINED: another finding already quotes the resource's failures.
void check_results(const ResourceState& resource, bool explained, std::vector<Finding>& findings) {
    std::vector<std::string> past{failure_summary(resource)};
    for (const FailedAction& each : resource.failures) {
        if (each.degraded && each.current) {
            check_degraded(resource, each, findings);
        } else if (each.degraded) {
            past.push_back(fmt::format("was degraded on {} ({})", each.node, each.reason));
        }
    }
    std::erase(past, "");
    if (!past.empty() && !explained) {
        const bool unrecovered = resource.failed;
        findings.push_back(
            {"failed-action", unrecovered ? Severity::warning : Severity::notice, resource.id,
             join(past, "; "),
             fmt::format("To clear the record, run \"crm_resource --cleanup -r {}\".",
                         resource.id)});
    }
}

void check_managed(const ResourceState& resource, const ClusterState& state,
                   std::vector<Finding>& findings) {
    const auto node_in_maintenance = [&](const Instance& instance) {
        const NodeState* node = state.node(instance.node);
        return node != nullptr && node->maintenance;
    };
    if (!resource.managed && !resource.blocked && state.quorate &&
        !property_is_true(state, "maintenance-mode") &&
        std::ranges::none_of(resource.running, node_in_maintenance)) {
        findings.push_back({"maintenance-mode", Severity::warning, resource.id,
                            "it is unmanaged or in maintenance mode, and would not be recovered",
                            "When the work is done, remove its meta attribute is-managed or "
                            "maintenance."});
    }
}

void check_fence_device(const ResourceState* device, const std::string& node,
                        std::vector<Finding>& findings,
                        const char* remedy = "Check the device, its network and its password.") {
    if (device == nullptr) {
        return;
    }
    const std::string failures = failure_summary(*device);
    const bool works = !device->running.empty() && !device->failed && device->pending != "Starting";
    if (device->disabled || (!works && !failures.empty())) {
        findings.push_back({"fence-device-down", Severity::warning, device->id,
                            fmt::format("it cannot fence {}: {}", node,
                                        device->disabled ? "it is disabled" : failures),
                            device->disabled
                                ? fmt::format("Run \"pcs stonith enable {}\".", device->id)
                                : remedy});
    }
}

/// The devices that are in the fencing levels of all nodes.
void check_shared_fence_devices(const Topology& topology, const ClusterState& state,
                                std::vector<Finding>& findings) {
    for (const auto& [id, resource] : state.resources) {
        if (topology.policy.isolation == Isolation::arbitrated && id.starts_with("arbiter-")) {
            check_fence_device(&resource, "any node", findings,
                               "Check twinsite-arbiter on the nodes where it failed.");
        } else if (topology.policy.isolation == Isolation::majority && id == watchdog_id) {
            check_fence_device(&resource, "any node", findings,
                               "Check sbd on the nodes where it failed.");
        }
    }
}

/// twinsited publishes words of the form STATE:RESOURCE.
void check_instances(const ClusterState& state, const std::string& node,
                     std::vector<Finding>& findings) {
    for (const std::string& word : split(member_attribute(state, node, "twinsite-instances"))) {
        const std::string id = printable(word.substr(word.find(':') + 1), 200);
        if (word.starts_with("stray:")) {
            findings.push_back(
                {"vm-stray-instance", Severity::error, id,
                 fmt::format("an instance runs on {}, where Pacemaker does not expect it", node),
                 "Determine which instance is in use, and stop the other with \"virsh destroy\"."});
        } else if (word.starts_with("revoked:")) {
            findings.push_back(
                {"vm-grant-lost", Severity::error, id,
                 fmt::format("an instance on {} has lost its disks, but is still running", node),
                 fmt::format("Stop it with \"virsh destroy\" on {}.", node)});
        } else if (word.starts_with("missing:")) {
            findings.push_back(
                {"vm-grant-lost", Severity::error, id,
                 fmt::format("the instance on {} is locked out: the target has no grant for it",
                             node),
                 "Run \"twinsite grant recover LUN --yes\" for its LUN."});
        } else if (word.starts_with("ended:")) {
            findings.push_back(
                {"vm-instance-ended", Severity::warning, id,
                 fmt::format("twinsited killed an instance on {} that had lost its disks", node),
                 fmt::format("Find out what started it: see the system log on {}.", node)});
        } else if (word.starts_with("override:")) {
            findings.push_back({"libvirt-hook-overridden", Severity::warning, node,
                                "libvirt may start managed VMs without the cluster",
                                fmt::format("Remove /run/twinsite-override on {}.", node)});
        }
    }
}

void check_node_state(const NodeEntry& entry, const ClusterState& state,
                      std::vector<Finding>& findings) {
    const std::string& name = entry.node->name;
    const NodeState* live = state.node(name);
    if (live != nullptr && live->unclean) {
        return; // cluster-waits
    }
    const bool online = live != nullptr && live->online && !live->pending;
    if (live != nullptr && live->maintenance && !property_is_true(state, "maintenance-mode")) {
        findings.push_back(
            {"maintenance-mode", Severity::warning, name,
             "the node is in maintenance mode: its resources would not be recovered",
             fmt::format("When the work is done, run \"pcs node unmaintenance {}\".", name)});
    } else if (live != nullptr && (live->standby || live->attributes.contains(drained_attribute))) {
        findings.push_back(
            {"node-standby", Severity::notice, name,
             fmt::format("{} is drained or in standby{}", name, online ? "" : ", and offline"),
             fmt::format("To use it again, run \"twinsite undrain node {0}\" or \"pcs node "
                         "unstandby {0}\".",
                         name)});
    } else if (!online) {
        findings.push_back({"node-offline", Severity::warning, name,
                            fmt::format("{} is {}", name, to_lower(entry.state)),
                            "Start the node and its cluster services. Drain a node before a "
                            "planned shutdown."});
    }
}

void check_bonds(const ClusterState& state, const std::string& node,
                 std::vector<Finding>& findings) {
    for (const std::string& word :
         split(member_attribute(state, node, readiness::links_attribute))) {
        if (word.starts_with(readiness::degraded_bond)) {
            const std::string bond = printable(word.substr(word.find(':') + 1));
            findings.push_back(
                {"bond-degraded", Severity::warning, node,
                 fmt::format("a port of {} on {} is down", bond, node),
                 fmt::format("Check the cable and the switch port; see /proc/net/bonding/{}.",
                             bond)});
        }
    }
}

void check_cluster_links(const SiteMap& map, std::vector<Finding>& findings) {
    for (const Peer& peer : peers_of(map)) {
        // Without any link, the node itself is reported.
        const bool reachable = std::ranges::any_of(peer.links, &Link::connected);
        for (const Link& link : peer.links) {
            if (reachable && !link.connected) {
                findings.push_back(
                    {"cluster-link-down", Severity::warning, peer.name,
                     fmt::format("Corosync link {} does not reach {}", link.number, peer.name),
                     "Repair that network; see \"corosync-cfgtool -s\"."});
            }
        }
    }
    // Remote nodes have neither Corosync nor an arbiter.
    if (map.quorum && map.arbiter && !(map.arbiter->answers && map.arbiter->witness)) {
        findings.push_back(
            {"witness-unreachable", Severity::error, "witness",
             fmt::format("this node cannot use {}: {}",
                         map.arbiter->answers ? "the witness" : "its arbiter", map.arbiter->reason),
             "Check twinsite-arbiter on this node and etcd on the witness."});
    }
}

void check_copy_conditions(const LunEntry& lun, const ClusterState& state, std::int64_t now,
                           std::vector<Finding>& findings) {
    const std::string& name = lun.lun->name;
    bool flapping = false;
    for (const CopyEntry& copy : lun.copies) {
        flapping =
            flapping ||
            (copy.running &&
             member_attribute(state, copy.node, "mirror-link-" + name).starts_with("flapping"));
        if (const std::string fault = member_attribute(state, copy.node, "mirror-unfit-" + name);
            !fault.empty() && copy.running) {
            const bool link = fault == "no-carrier";
            findings.push_back(
                {"replica-cannot-serve", Severity::warning, mirror_id(name),
                 fmt::format("{} cannot serve {}: {}", copy.node, name,
                             link ? "its storage interface has no carrier"
                                  : "its grant service does not work"),
                 link ? "Check the cable and the switch port."
                      : fmt::format("See the system log and the grant key on {}.", copy.node)});
        }
        if (const std::int64_t percent = copy.pool_percent.value_or(0); percent > 90) {
            const bool full = percent >= 100;
            findings.push_back(
                {"thin-pool-full", full ? Severity::error : Severity::warning, mirror_id(name),
                 fmt::format("the thin pool of {} on {} is {}% full", name, copy.node, percent),
                 "Extend it with lvextend, remove snapshots, or trim the guests' disks."});
        }
    }
    if (flapping) {
        findings.push_back({"mirror-link-flapping", Severity::warning, mirror_id(name),
                            fmt::format("the replication link of {} is flapping", name),
                            "Check the storage network. This clears within ten minutes of the "
                            "last interruption."});
    }
    if (const std::int64_t days = (now - lun.verified.value_or(now)) / 86'400; days >= 60) {
        findings.push_back(
            {"mirror-not-verified", Severity::notice, mirror_id(name),
             fmt::format("the copies of {} were last verified {} days ago", name, days),
             "See \"verify_days\" in the topology."});
    }
}

} // namespace

std::vector<Finding> check_resources(const Topology& topology, const ClusterState& state,
                                     const SiteMap& map) {
    std::vector<Finding> findings;
    const auto inspect = [&](const std::string& id, bool explained) {
        const ResourceState* resource = state.resource(id);
        if (resource != nullptr) {
            check_results(*resource, explained, findings);
            check_managed(*resource, state, findings);
        }
        return resource;
    };
    for (const LunEntry& lun : map.luns) {
        for (const std::string& id : essential_resources(*lun.lun)) {
            inspect(id, !lun.outage.empty());
        }
        for (const std::string& id : cloned_resources(*lun.lun)) {
            inspect(id, false);
        }
        const ResourceState* second = inspect(second_address_id(lun.lun->name), false);
        if (second != nullptr && second->running.empty() && !second->disabled &&
            !lun.served_on.empty()) {
            findings.push_back({"resource-degraded", Severity::warning, second->id,
                                fmt::format("the second address of {} is stopped", lun.lun->name),
                                fmt::format("Check its network on {}.", lun.served_on)});
        }
    }
    for (const VmEntry& vm : map.vms) {
        const ResourceState* resource = inspect(vm_id(vm.vm->name), !vm.outage.empty());
        if (resource != nullptr && resource->running.size() > 1 && !resource->migrating &&
            vm.outage.empty() && (resource->pending.empty() || resource->pending == "Monitoring")) {
            findings.push_back(
                {"vm-stray-instance", Severity::error, resource->id,
                 fmt::format("Pacemaker found it active on both {} and {}",
                             resource->running[0].node, resource->running[1].node),
                 "Determine which instance is in use, and stop the other with \"virsh destroy\"."});
        }
    }
    check_shared_fence_devices(topology, state, findings);
    for (const Node& node : topology.nodes) {
        check_instances(state, node.name, findings);
        if (!is_beyond_cut(map, node.name)) {
            check_fence_device(state.resource(bmc_fence_id(node.name)), node.name, findings);
            for (const FenceDevice& device : fence_devices(topology, node)) {
                check_fence_device(state.resource(device.id), node.name, findings);
            }
        }
    }
    return findings;
}

void check_other_resource(const ResourceState& resource, bool is_fence_device,
                          const ClusterState& state, std::vector<Finding>& findings) {
    if (is_fence_device) {
        return check_fence_device(&resource, "its nodes", findings);
    }
    const bool down = resource.running.empty() && !resource.disabled;
    if (down) {
        const std::string failures = failure_summary(resource);
        findings.push_back({"resource-not-running", Severity::error, resource.id,
                            "it is not running" + (failures.empty() ? "" : ": " + failures),
                            fmt::format("See \"crm_resource --why -r {}\".", resource.id)});
    }
    check_results(resource, down, findings);
    check_managed(resource, state, findings);
}

std::vector<Finding> check_infrastructure(const ClusterState& state, const SiteMap& map) {
    std::vector<Finding> findings;
    if (property_is_true(state, "maintenance-mode")) {
        findings.push_back(
            {"maintenance-mode", Severity::warning, map.cluster,
             "the cluster is in maintenance mode: nothing is monitored or recovered",
             "When the work is done, run \"pcs property set maintenance-mode=false\"."});
    }
    for (const NodeEntry& node : map.nodes) {
        if (!is_beyond_cut(map, node.node->name)) {
            check_node_state(node, state, findings);
            check_bonds(state, node.node->name, findings);
        }
    }
    check_cluster_links(map, findings);
    for (const LunEntry& lun : map.luns) {
        check_copy_conditions(lun, state, map.now, findings);
    }
    return findings;
}

bool property_is_true(const ClusterState& state, std::string_view name) {
    const auto found = state.properties.find(name);
    return found != state.properties.end() && parse_boolean(found->second).value_or(false);
}

} // namespace twinsite::site
