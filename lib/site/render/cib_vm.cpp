#include "lib/site/model/placement.hpp"
#include "lib/site/render/cib_parts.hpp"
#include "lib/site/render/cib_rules.hpp"
#include "lib/site/storage/cib/resources.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/migration_timeout.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>

namespace twinsite::site::cib {

namespace {

/// "" for 0, which is every agent's own default.
std::string number(std::int64_t value) {
    return value == 0 ? "" : std::to_string(value);
}

/// Also those that the VM does not use: it may be restarted right after a disk has moved to one.
std::string grant_targets(const Topology& topology) {
    std::vector<std::string> names;
    for (const Lun& lun : topology.luns) {
        if (lun.has_grants()) {
            const std::string port = custom_grant_port(lun);
            names.push_back(lun.target.iqn + (port.empty() ? "" : "=" + port));
        }
    }
    std::ranges::sort(names);
    return join(names, " ");
}

Xml vm_resource(const Topology& topology, const Vm& vm, const Scores& scores) {
    const std::string id = vm_id(vm.name);
    Xml xml = primitive(id, "ocf", "twinsite", "vm");
    add_pairs(xml, "instance_attributes", fmt::format("{}-instance_attributes", id),
              {{"config", vm.config},
               {"hypervisor", topology.xen() ? topology.libvirt_uri() : ""},
               {"migration_transport", topology.migration.transport},
               {"migration_user", topology.migration.user},
               {"migration_network_suffix", topology.migration.network_suffix},
               {"migration_speed", number(topology.migration.speed_mib)},
               {"migration_downtime", number(topology.migration.downtime_ms)},
               {"migration_max_downtime", number(topology.migration.max_downtime_ms)},
               {"migration_auto_converge", topology.migration.auto_converge ? "true" : ""},
               {"migration_tls", topology.migration.encrypt ? "true" : ""},
               {"monitor_scripts", join(vm.monitor_scripts, " ")},
               {"guest_check", join(vm.guest_check, " ")},
               {"storage_loss_timeout", topology.policy.leave_without_storage ? "" : "0"},
               {"shutdown_timeout", number(vm.shutdown_timeout)},
               {"restart_on_failure", vm.restart_on_failure ? "" : "false"},
               {"restart_on_shutdown", vm.restart_on_shutdown ? "" : "false"},
               {"grant_targets", grant_targets(topology)}});
    add_operations(xml, vm_operations(topology.migration, vm));
    add_pairs(xml, "meta_attributes", fmt::format("{}-meta_attributes", id),
              {{"allow-migrate", "true"},
               {"resource-stickiness", std::to_string(scores.vm_stickiness)},
               {"migration-threshold", "3"},
               // Counted from an operation's beginning, unless there is a fail count. The agent
               // sets one for a migration, which may take longer.
               {"failure-timeout", "600s"},
               {"priority", number(vm.priority)},
               {"site", vm.home}});
    if (vm.memory_mib > 0) {
        add_pairs(xml, "utilization", fmt::format("{}-utilization", id),
                  {{"hv_memory", std::to_string(vm.memory_mib)}});
    }
    return xml;
}

/// The host it is spread to, and where it goes while that one is gone.
void add_hosts(const Vm& vm, const std::string& host, const Refuge& refuge, const Scores& scores,
               Section& constraints) {
    const auto prefer = [&](std::string_view name, const std::string& node, int score) {
        if (!node.empty()) {
            constraints.add(
                location(fmt::format("{}{}-{}", constraint_prefix, name, vm_id(vm.name)),
                         vm_id(vm.name), node, std::to_string(score)));
        }
    };
    prefer("host", host, scores.vm_host);
    prefer("refuge", refuge.at_home, scores.vm_refuge);
    prefer("refuge-away", refuge.away, scores.vm_refuge);
}

/// The VM opens the device of its own host: it runs only where the mirror is promoted, and it has
/// stopped before the mirror is demoted.
void bind_to_device(const Vm& vm, const std::string& lun, Section& constraints) {
    const std::string clone = mirror_clone_id(lun);
    const std::string pair = fmt::format("{}-{}", vm_id(vm.name), clone);
    constraints.add({"rsc_colocation",
                     {{"id", fmt::format("{}colocate-{}", constraint_prefix, pair)},
                      {"rsc", vm_id(vm.name)},
                      {"with-rsc", clone},
                      {"with-rsc-role", "Promoted"},
                      {"score", "INFINITY"}},
                     {}});
    constraints.add({"rsc_order",
                     {{"id", fmt::format("{}order-{}", constraint_prefix, pair)},
                      {"first", clone},
                      {"first-action", "promote"},
                      {"then", vm_id(vm.name)},
                      {"then-action", "start"},
                      {"kind", "Mandatory"}},
                     {}});
}

/// By LUN. Through the group, Pacemaker 2.1.5 would rank the running VMs of a site whose storage
/// host is down no higher than stopped ones (decision 0010).
using FirstMembers = std::unordered_map<std::string_view, std::string>;

FirstMembers first_members(const Topology& topology, const Scores& scores) {
    FirstMembers members;
    for (const Lun& lun : topology.luns) {
        if (!scores.vm_with_lun_infinite && capabilities_of(lun).fails_over) {
            members.emplace(
                lun.name,
                resources_of(lun).group(topology, lun, scores).children.front().get("id"));
        }
    }
    return members;
}

void add_lun_bonds(const Topology& topology, const Vm& vm, const Scores& scores,
                   const FirstMembers& members, Section& constraints) {
    const std::string score =
        scores.vm_with_lun_infinite ? "INFINITY" : std::to_string(scores.vm_with_lun);
    for (const std::string& lun : vm.luns) {
        const Lun* storage = topology.lun(lun);
        if (storage != nullptr && !capabilities_of(*storage).fails_over) {
            bind_to_device(vm, lun, constraints);
            continue;
        }
        // Optional, so that a restart of that clone restarts no VM.
        const auto host_clone_id =
            storage == nullptr ? nullptr : resources_of(*storage).host_clone_id;
        if (host_clone_id != nullptr && std::ranges::any_of(topology.nodes, &Node::compute)) {
            constraints.add(path_order(host_clone_id(lun), vm_id(vm.name), "Optional"));
        }
        const std::string pair = fmt::format("{}-{}", vm_id(vm.name), lun_group_id(lun));
        const auto member = members.find(lun);
        constraints.add(
            {"rsc_colocation",
             {{"id", fmt::format("{}colocate-{}", constraint_prefix, pair)},
              {"rsc", vm_id(vm.name)},
              {"with-rsc", member == members.end() ? lun_group_id(lun) : member->second},
              {"node-attribute", std::string(site_attribute)},
              {"score", score},
              // One VM's failures must not drag the LUN and all its VMs away.
              {"influence", "false"}},
             {}});
        // Two orders. A VM starts only when its LUN is there, or its start would wait for a LUN
        // that Pacemaker brings up only after that start has ended; not symmetrical, so that a
        // LUN that moves or restarts leaves a running VM alone.
        constraints.add({"rsc_order",
                         {{"id", fmt::format("{}start-{}", constraint_prefix, pair)},
                          {"first", lun_group_id(lun)},
                          {"then", vm_id(vm.name)},
                          {"kind", "Mandatory"},
                          {"symmetrical", "false"}},
                         {}});
        // And when both stop, the VM goes first: its guest still has to write.
        constraints.add({"rsc_order",
                         {{"id", fmt::format("{}stop-{}", constraint_prefix, pair)},
                          {"first", vm_id(vm.name)},
                          {"first-action", "stop"},
                          {"then", lun_group_id(lun)},
                          {"then-action", "stop"},
                          {"kind", "Optional"},
                          {"symmetrical", "false"}},
                         {}});
    }
}

void add_sequence(const Vm& vm, Section& constraints) {
    for (const std::string& first : vm.after) {
        constraints.add(
            {"rsc_order",
             {{"id", fmt::format("{}after-{}-{}", constraint_prefix, vm_id(vm.name), vm_id(first))},
              {"first", vm_id(first)},
              {"then", vm_id(vm.name)},
              {"kind", "Optional"}},
             {}});
    }
}

/// Keeps the VMs off NODE. They are named one by one: a pattern would be about other people's, too.
Xml no_vms_on(const Node& node, const Topology& topology) {
    const std::string id = fmt::format("{}no-vms-{}", constraint_prefix, node.name);
    Xml constraint{"rsc_location", {{"id", id}, {"node", node.name}, {"score", "-INFINITY"}}, {}};
    Xml& set = constraint.add({"resource_set", {{"id", fmt::format("{}-set", id)}}, {}});
    for (const Vm& vm : topology.vms) {
        set.add({"resource_ref", {{"id", vm_id(vm.name)}}, {}});
    }
    return constraint;
}

} // namespace

std::vector<Operation> vm_operations(const Migration& migration, const Vm& vm) {
    std::vector<Operation> operations{
        {.name = "start", .timeout = fmt::format("{}s", vm.start_timeout)},
        {.name = "stop", .timeout = fmt::format("{}s", vm.stop_timeout)},
        {.name = "monitor", .interval = "10s", .timeout = "30s"},
        {.name = "migrate_to", .timeout = fmt::format("{}s", migration_timeout_s(migration, vm))},
        {.name = "migrate_from", .timeout = "120s"}};
    if (!vm.guest_check.empty()) {
        operations.push_back({.name = "monitor",
                              .interval = "60s",
                              .timeout = "60s",
                              .id = fmt::format("{}check-{}", constraint_prefix, vm_id(vm.name)),
                              .check_level = "20"});
    }
    return operations;
}

void add_vms(const Topology& topology, const Scores& scores, Section& resources,
             Section& constraints) {
    const auto hosts = preferred_hosts(topology);
    const auto refuges_of_vms = refuges(topology);
    const FirstMembers members = first_members(topology, scores);
    std::unordered_map<std::string_view, const Vm*> last_of_group;
    for (std::size_t i = 0; i < topology.vms.size(); ++i) {
        const Vm& vm = topology.vms[i];
        resources.add(vm_resource(topology, vm, scores));
        constraints.add(at_home({vm_id(vm.name), "", vm.home, scores.vm_home}));
        if (topology.policy.failback == Failback::window && !topology.policy.vm_follows_lun) {
            // Its LUN does not draw it home, and its stickiness is more than home is worth.
            constraints.add(home_in_window({vm_id(vm.name), "", vm.home, scores.home_in_window},
                                           topology.policy.window));
        }
        add_hosts(vm, hosts[i], refuges_of_vms[i], scores, constraints);
        add_lun_bonds(topology, vm, scores, members, constraints);
        add_sequence(vm, constraints);
        if (!vm.group.empty()) {
            const Vm*& last = last_of_group[vm.group];
            if (last != nullptr) {
                const std::string pair = fmt::format("{}-{}", vm_id(vm.name), vm_id(last->name));
                constraints.add({"rsc_colocation",
                                 {{"id", fmt::format("{}group-{}", constraint_prefix, pair)},
                                  {"rsc", vm_id(vm.name)},
                                  {"with-rsc", vm_id(last->name)},
                                  {"node-attribute", std::string(site_attribute)},
                                  {"score", std::to_string(scores.vm_group)},
                                  {"influence", "false"}},
                                 {}});
            }
            last = &vm;
        }
    }
    for (const Node& node : topology.nodes) {
        if (!node.compute && !topology.vms.empty()) {
            constraints.add(no_vms_on(node, topology));
        }
    }
    add_placement_rules(topology, hosts, scores, constraints);
}

} // namespace twinsite::site::cib
