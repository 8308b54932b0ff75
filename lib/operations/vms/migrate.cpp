// `vm migrate`: chooses the host, and verifies that the VM can go there and will stay.
#include "lib/operations/vms/lease.hpp"
#include "lib/operations/vms/migration.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/readiness.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/edited_topology.hpp>
#include <twinsite/operations/prediction.hpp>
#include <twinsite/operations/provision.hpp>
#include <twinsite/operations/vm_control.hpp>
#include <twinsite/site/manual_moves.hpp>
#include <twinsite/site/placement_rules.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

std::int64_t unused_host_mib(const site::NodeEntry& host) {
    return host.node->usable_mib() - host.used_mib;
}

/// The cause and the remedy, or "".
std::string migration_obstacle(const site::Topology& topology, const site::ClusterState& state,
                               const site::VmEntry& vm, const site::NodeEntry& host) {
    const site::Node& node = *host.node;
    if (!node.compute) {
        return node.name + " is not a compute node";
    }
    if (node.site != vm.site) {
        return fmt::format("{} is in the other site: use \"twinsite move vm {} --to {}\"",
                           node.name, vm.vm->name, node.site);
    }
    if (host.state != "online") {
        return fmt::format("{} is not available ({}): return it to service first", node.name,
                           host.state);
    }
    if (auto attributes = state.node(node.name)->attributes;
        attributes[readiness::attribute] == readiness::unready) {
        return fmt::format("{} is not ready: {}", node.name,
                           printable(attributes[readiness::reason_attribute], 300));
    }
    if (node.memory_mib > 0 && unused_host_mib(host) < vm.vm->memory_mib) {
        return fmt::format("{} has {} MiB free, and {} needs {}: stop or migrate another VM first",
                           node.name, unused_host_mib(host), vm.vm->name, vm.vm->memory_mib);
    }
    return site::rule_against(topology, state, *vm.vm, node.name);
}

/// The hosts to try. Error: there is none.
Result<std::vector<std::string>> candidate_hosts(const ControlledVm& subject,
                                                 const std::string& wanted) {
    const site::SiteMap map = site::map_sites(subject.topology, subject.live.state);
    const site::VmEntry& vm = *std::ranges::find_if(
        map.vms, [&](const site::VmEntry& each) { return each.vm->name == subject.vm.name; });
    auto hosts = migration_targets(subject.topology, subject.live.state, map, vm);
    std::erase_if(hosts, [&](const auto& host) { return !wanted.empty() && host != wanted; });
    if (!hosts.empty()) {
        return hosts;
    }
    std::vector<std::string> names;
    std::vector<std::string> causes;
    for (const site::NodeEntry& host : map.nodes) {
        const site::Node& node = *host.node;
        names.push_back(node.name);
        if (wanted.empty() ? node.compute && node.site == vm.site && node.name != vm.node
                           : node.name == wanted) {
            causes.push_back(migration_obstacle(subject.topology, subject.live.state, vm, host));
        }
    }
    if (causes.empty() && !wanted.empty()) {
        return bad_request(unknown_object("host", wanted, names));
    }
    return fail(ErrorKind::conflict,
                fmt::format("cannot migrate {}: {}", subject.vm.name,
                            causes.empty() ? "its site has no other host; see \"twinsite move vm\""
                                           : join(causes, "; ")));
}

/// With its stickiness counted for TARGET, the VM moves there only if it would also stay there.
Result<site::Xml> as_if_on(site::Xml cib, const std::string& resource, const std::string& target) {
    site::Xml& primitive = *TRY(vm_primitive(cib, resource));
    std::string stickiness = "0";
    for (const site::Xml& set : primitive.children) {
        for (const site::Xml& pair : set.children) {
            if (pair.get("name") == "resource-stickiness") {
                stickiness = pair.get("value");
            }
        }
    }
    set_vm_meta(primitive, "resource-stickiness", "0");
    cib.ensure("configuration")
        .ensure("constraints")
        .add(
            {"rsc_location",
             {{"id", "twinsite.trial"}, {"rsc", resource}, {"node", target}, {"score", stickiness}},
             {}});
    return site::yielding_host(cib, resource).empty()
               ? cib
               : site::with_moved_mark(std::move(cib), resource);
}

bool changes_preferred_host(const ControlledVm& subject, const std::string& target) {
    return !subject.vm.host.empty() && subject.vm.host != target &&
           subject.topology.node(target)->site == subject.vm.home;
}

Result<EditedTopology> with_preferred_host(const Environment& env, const std::string& vm,
                                           const std::string& host) {
    return edit_topology(env, setting({"vms", vm, "host"}, Json(host).dump()));
}

Status check_migration_to(Environment& env, const ControlledVm& subject,
                          const std::string& target) {
    const std::string& id = subject.resource.id;
    site::Xml cib = subject.live.cib;
    if (changes_preferred_host(subject, target)) {
        if (!TRY(changes_by(env, subject.topology)).empty()) {
            return fail(
                ErrorKind::conflict,
                "the VM's \"host\" has to change, but the topology has changes that are not "
                "applied: run \"twinsite apply\" first");
        }
        TRY(check_configuration_current(env, subject.topology));
        const auto edited = TRY(with_preferred_host(env, subject.vm.name, target));
        cib = TRY(predict(env, edited.topology)).after;
    }
    const site::Xml after = TRY(as_if_on(std::move(cib), id, target));
    const auto movements = TRY(env.cluster.simulate(after));
    const auto own = std::ranges::find(movements, id, &site::Movement::resource);
    if (own == movements.end() || own->to != target) {
        return fail(ErrorKind::conflict,
                    fmt::format("Pacemaker would not keep {} on {}, because of a constraint, an "
                                "earlier failure or the host's health: see \"twinsite status\" and "
                                "\"twinsite plan\"",
                                subject.vm.name, target));
    }
    if (own->kind != site::MovementKind::migrate) {
        return fail(ErrorKind::conflict,
                    fmt::format("Pacemaker would restart {} instead of migrating it: check its "
                                "allow-migrate attribute and \"twinsite status\"",
                                subject.vm.name));
    }
    return check_side_effects(env, subject, after, movements);
}

Result<std::string> choose_migration_target(Environment& env, const ControlledVm& subject,
                                            const std::string& wanted) {
    const auto hosts = TRY(candidate_hosts(subject, wanted));
    Error refusal;
    for (const std::string& host : hosts) {
        const Status possible = check_migration_to(env, subject, host);
        if (possible) {
            return host;
        }
        refusal = possible.error();
    }
    return fail(refusal);
}

Status check_no_move_constraint(const Environment& env, site::Xml& cib, const std::string& id) {
    const site::Xml* found =
        cib.ensure("configuration").ensure("constraints").child_with_id(move_constraint_id(id));
    const auto lease = found == nullptr ? std::nullopt : lease_of(*found);
    if (found == nullptr || (lease && lease->expiry <= env.unix_time_ms() / 1000)) {
        return {};
    }
    return fail(ErrorKind::conflict,
                fmt::format("the constraint {} of an earlier move is still in effect: remove it "
                            "with \"crm_resource --clear -r {}\"",
                            move_constraint_id(id), id));
}

Status store_preferred_host(Environment& env, const std::string& vm, const std::string& host) {
    const auto edited = TRY(with_preferred_host(env, vm, host));
    TRY(apply_topology(env, edited.topology, {env.options.allow_restarts}));
    TRY(write_topology(env, edited.text));
    if (const Status copied = distribute_topology(env); !copied) {
        env.reporter.warning(fmt::format(
            "Not every node has the new topology ({}); run \"twinsite sync --yes\" later.",
            copied.error().message));
    }
    return {};
}

} // namespace

std::vector<std::string> migration_targets(const site::Topology& topology,
                                           const site::ClusterState& state,
                                           const site::SiteMap& map, const site::VmEntry& vm) {
    std::vector<site::NodeEntry> hosts = map.nodes;
    std::ranges::stable_sort(hosts, std::greater<>(), unused_host_mib);
    std::vector<std::string> names;
    for (const site::NodeEntry& host : hosts) {
        if (host.node->name != vm.node && migration_obstacle(topology, state, vm, host).empty()) {
            names.push_back(host.node->name);
        }
    }
    return names;
}

Result<Plan> plan(Environment& env, const MigrateVmRequest& request) {
    ControlledVm subject = TRY(read_controlled_vm(env, request.name));
    const std::string source = steady_node(subject.resource);
    env.reporter.result("vm", request.name);
    env.reporter.result("node", source);
    if (source.empty()) {
        return fail(ErrorKind::conflict,
                    fmt::format("{0} is {1}: see \"twinsite vm show {0}\"", request.name,
                                subject.resource.running.empty() ? "not running"
                                                                 : "failed or in transition"));
    }
    if (source == request.to) {
        env.reporter.note(fmt::format("{} is already running on {}.", request.name, source));
        return Plan();
    }
    TRY(check_unmarked(subject.live.cib, request.name));
    TRY(check_no_move_constraint(env, subject.live.cib, subject.resource.id));
    const std::string target = TRY(choose_migration_target(env, subject, request.to));
    env.reporter.result("target", target);
    const bool edits = changes_preferred_host(subject, target);
    const auto on_arrival = [&env, vm = request.name, target, edits] {
        env.reporter.result("node", target);
        return edits ? store_preferred_host(env, vm, target) : Status();
    };
    Plan result{{{.node = source,
                  .name = fmt::format("migrate {} to {}{}", request.name, target,
                                      edits ? " and update its \"host\" in the topology" : ""),
                  .run = [&env, id = subject.resource.id, target,
                          on_arrival] { return migrate_resource(env, id, target, on_arrival); }}},
                fmt::format("{} is running on {}.", request.name, target)};
    if (env.options.yes && !env.cluster.acts()) {
        result.refusal = {ErrorKind::conflict,
                          "a migration needs a running cluster, not a CIB file"};
    }
    return result;
}

Result<Locks> locks(Environment& env, const MigrateVmRequest& request) {
    const auto topology = TRY(load_topology(env));
    Locks result{Locks::Mode::shared, {"vm:" + request.name}};
    if (!TRY(find_vm(topology, request.name))->host.empty()) {
        result.objects.emplace_back("topology");
    }
    return result;
}

} // namespace twinsite::operations
