// What `vm show`, `vm load` and `vm console` need to know about one VM.
#include "lib/operations/guest/commands.hpp"
#include "lib/operations/status/backup_times.hpp"
#include "lib/operations/vms/migration.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/guest_load.hpp>
#include <twinsite/operations/inspection.hpp>
#include <twinsite/operations/listings.hpp>
#include <twinsite/operations/several_vms.hpp>
#include <twinsite/operations/vm_console.hpp>
#include <twinsite/site/hardware.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/xen_load.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

const site::Xml* console_device(const site::Xml& domain, std::string_view element,
                                std::string_view type) {
    if (const site::Xml* devices = domain.child("devices")) {
        for (const site::Xml& device : devices->children) {
            if (device.name == element && device.get("type") == type) {
                return &device;
            }
        }
    }
    return nullptr;
}

Result<site::Xml> dump_guest(Environment& env, const std::string& host, const site::Xml& domain) {
    return env.remote.run_ok(host, {DomainCommands(domain).dump_xml(), {}})
        .and_then(cluster::parse_xml);
}

/// One that is likely to have the domain XML of a stopped VM.
std::string first_online_host(const site::SiteMap& map) {
    const auto found = std::ranges::find_if(map.nodes, [](const site::NodeEntry& each) {
        return each.node->compute && each.state == "online";
    });
    return found == map.nodes.end() ? "" : found->node->name;
}

Json vm_settings_json(const site::Topology& topology, const site::Vm& vm) {
    Json rules = Json::array();
    for (const site::AntiAffinity& rule : topology.anti_affinity) {
        if (std::ranges::count(rule.vms, vm.name) > 0) {
            rules.push_back(rule.name);
        }
    }
    return {{"config", vm.config},
            {"host", vm.host},
            {"allowed_hosts", vm.allowed_hosts},
            {"anti_affinity", std::move(rules)},
            {"on_failure", vm.restart_on_failure ? "restart" : "stop"},
            {"on_shutdown", vm.restart_on_shutdown ? "restart" : "stop"}};
}

Status add_vm_hardware(Environment& env, const site::Topology& topology, const site::VmEntry& vm,
                       const site::Xml& domain, Json& details) {
    details["consoles"] = consoles_of(domain);
    for (const site::HardwareItem& item : site::hardware_of(topology, domain)) {
        details["hardware"].push_back(
            {{"kind", item.kind}, {"device", item.device}, {"value", item.value}});
        if (item.kind == "cdrom") {
            details["cdroms"].push_back(
                {{"device", item.device}, {"file", item.value == "empty" ? "" : item.value}});
        }
    }
    if (details["state"] == "unknown" || (!vm.node.empty() && !env.cluster.acts())) {
        return {};
    }
    const site::Xml live = vm.node.empty() ? domain : TRY(dump_guest(env, vm.node, domain));
    const auto changes = site::hardware_changes(topology, live, domain);
    details["restart_pending"] = !changes.empty();
    for (const site::HardwareChange& each : changes) {
        details["pending"].push_back(
            {{"kind", each.kind}, {"device", each.device}, {"from", each.from}, {"to", each.to}});
    }
    return {};
}

/// Null if the guest's agent does not respond.
Json reported_addresses(Environment& env, const std::string& host, const site::Xml& domain) {
    const auto text = env.remote.run_ok(
        host, {DomainCommands(domain).agent_addresses(), {}, std::chrono::seconds(3)});
    site::Reading reading;
    site::read_addresses(reading, "", text.value_or(""));
    return text ? Json(addresses_in(reading, "")) : Json();
}

Json vm_failures_json(const site::ResourceState* resource) {
    Json failures = Json::array();
    if (resource != nullptr) {
        for (const site::FailedAction& each : resource->failures) {
            failures.push_back(
                {{"node", each.node}, {"action", each.action}, {"reason", each.reason}});
        }
    }
    return failures;
}

} // namespace

Result<Json> vm_details(Environment& env, const std::string& name) {
    const auto topology = TRY(load_topology(env));
    const site::Vm* vm = TRY(find_vm(topology, name));
    site::ClusterSnapshot snapshot{.cib = TRY(env.cluster.read()),
                                   .now = env.unix_time_ms() / 1000};
    snapshot.state = TRY(quick_state(env, snapshot.cib));
    snapshot.arbiter = quick_map(env, topology, snapshot.state).arbiter;
    site::SiteMap map = site::assess(topology, snapshot).map;
    std::erase_if(map.vms, [&](const site::VmEntry& each) { return each.vm != vm; });
    const site::VmEntry& entry = map.vms.front();
    const std::string host = entry.node.empty() ? first_online_host(map) : entry.node;
    const auto domain = configured_domain(env, *vm, env.cluster.acts() ? host : "");
    std::map<std::string, site::Xml> domains;
    if (domain) {
        domains.emplace(name, *domain);
    }
    Json details = listed_json(map, entry);
    Json inventory = to_json(site::list_vms(topology, map, snapshot.cib, domains))["vms"][0];
    inventory.erase("state");
    details.update(inventory);
    details.update(vm_settings_json(topology, *vm));
    details["migration_targets"] = migration_targets(topology, snapshot.state, map, entry);
    details["failures"] = vm_failures_json(snapshot.state.resource(site::vm_id(name)));
    add_backup_times(details, entry);
    Json tagged = Json::array({{{"name", name}}});
    add_tags(tagged, snapshot.cib);
    details["tags"] = tagged[0]["tags"];
    details["addresses"] = nullptr;
    for (const char* key : {"consoles", "hardware", "cdroms", "pending"}) {
        details[key] = Json::array();
    }
    details["restart_pending"] = nullptr;
    const Status compared = domain.and_then(
        [&](const site::Xml& xml) { return add_vm_hardware(env, topology, entry, xml, details); });
    if (!compared) {
        details["hardware_error"] = compared.error().message;
    } else if (details["state"] == "running" && env.cluster.acts()) {
        details["addresses"] = reported_addresses(env, entry.node, *domain);
    }
    return details;
}

Result<std::string> guest_host(Environment& env, const std::string& vm) {
    const auto topology = TRY(load_topology(env));
    const site::Vm* found = TRY(find_vm(topology, vm));
    const auto state = TRY(quick_state(env));
    const site::SiteMap map = quick_map(env, topology, state);
    const site::VmEntry& entry = *std::ranges::find(map.vms, found, &site::VmEntry::vm);
    if (!is_node_online(state, entry.node)) {
        return fail(ErrorKind::conflict,
                    fmt::format("the state of {0} is \"{1}\": see \"twinsite vm show {0}\"", vm,
                                listed_json(map, entry)["state"].get<std::string>()));
    }
    if (!env.cluster.acts()) {
        return fail(ErrorKind::conflict, "this needs a running cluster, not a CIB file");
    }
    return entry.node;
}

Result<site::Xml> local_guest_domain(Environment& env, const std::string& vm) {
    const auto topology = TRY(load_topology(env));
    const site::Vm* found = TRY(find_vm(topology, vm));
    const site::Xml domain = TRY(read_domain(*found));
    auto live = TRY(dump_guest(env, env.node, domain));
    if (!live.has("id") || live.child("name") == nullptr) {
        return fail(ErrorKind::conflict, fmt::format("{} is not running on {}", vm, env.node));
    }
    return live;
}

std::vector<std::string> consoles_of(const site::Xml& domain) {
    std::vector<std::string> kinds;
    if (console_device(domain, "console", "pty") != nullptr ||
        console_device(domain, "serial", "pty") != nullptr) {
        kinds.emplace_back("serial");
    }
    if (console_device(domain, "graphics", "vnc") != nullptr) {
        kinds.emplace_back("vnc");
    }
    return kinds;
}

Result<VncEndpoint> vnc_endpoint(const site::Xml& domain) {
    const site::Xml* graphics = console_device(domain, "graphics", "vnc");
    const site::Xml* listen = graphics == nullptr ? nullptr : graphics->child("listen");
    if (listen != nullptr && listen->has("socket")) {
        return VncEndpoint{std::string(listen->get("socket"))};
    }
    if (listen == nullptr || !parse_integer(graphics->get("port"), 1, UINT16_MAX)) {
        return fail(ErrorKind::not_found,
                    "the VM has no VNC display: add <graphics type='vnc'><listen "
                    "type='socket'/></graphics> to its domain XML, and restart it");
    }
    std::string address(listen->get("address"));
    if (address.empty() || address == "0.0.0.0" || address == "localhost" || address == "::") {
        address = address == "::" ? "::1" : "127.0.0.1";
    }
    return VncEndpoint{address, std::string(graphics->get("port"))};
}

Result<Json> vm_load_counters(Environment& env, const std::string& name) {
    const std::string host = TRY(guest_host(env, name));
    const auto topology = TRY(load_topology(env));
    const site::Vm* vm = TRY(find_vm(topology, name));
    const auto domain = TRY(configured_domain(env, *vm, host));
    const auto domstats = DomainCommands(domain).counters();
    const std::string text =
        TRY(env.remote.run_ok(host, {topology.xen() ? site::xentop_command() : domstats, {}}));
    const site::Reading reading =
        topology.xen() ? site::read_xentop(text) : site::read_domstats(text);
    Json counters{{"vm", name}, {"node", host}, {"time_ms", env.unix_time_ms()}};
    for (const auto& [kind, key] : {std::pair("cpu", "cpu_seconds"),
                                    {"memory", "memory_mib"},
                                    {"disk", "disk_mib"},
                                    {"network", "network_mib"}}) {
        const auto found = reading.find({kind, domain.child("name")->text});
        counters[key] = found == reading.end() ? Json() : Json(found->second.total);
    }
    return counters;
}

} // namespace twinsite::operations
