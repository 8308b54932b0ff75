#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/lvm.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/listings.hpp>
#include <twinsite/operations/several_vms.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/paths.hpp>
#include <twinsite/site/storage.hpp>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

using NodeOutputs = std::map<std::string, Result<std::string>>;

Json if_stated(std::int64_t number) {
    return number > 0 ? Json(number) : Json();
}

/// Whether a resource at PLACE could be running on a node that this one cannot see.
bool is_place_uncertain(const site::SiteMap& map, site::Place place, bool disabled) {
    if (place != site::Place::stopped) {
        return place == site::Place::unknown || place == site::Place::beyond;
    }
    return !map.quorate ||
           (!disabled && std::ranges::count(map.nodes, "UNCLEAN", &site::NodeEntry::state) > 0);
}

std::string listed_vm_state(const site::SiteMap& map, const site::VmEntry& vm) {
    if (vm.fault == "not configured") {
        return "unconfigured";
    }
    if (is_place_uncertain(map, vm.place, vm.disabled)) {
        return "unknown";
    }
    if (vm.fault.empty() || vm.fault == "Monitoring") {
        return vm.node.empty() ? "stopped" : "running";
    }
    return vm.fault.ends_with("ing") || vm.fault == "unmanaged" ? to_lower(vm.fault) : "failed";
}

std::string listed_lun_state(const site::SiteMap& map, const site::LunEntry& lun) {
    if (lun.fault == "not configured") {
        return "unconfigured";
    }
    if (is_place_uncertain(map, lun.place, lun.disabled)) {
        return "unknown";
    }
    if (lun.served_on.empty()) {
        return "stopped";
    }
    const bool redundant = std::ranges::all_of(lun.copies, [&](const site::CopyEntry& copy) {
        return copy.running && copy.state == site::CopyState::good &&
               site::why_unreachable(lun, copy.node).empty();
    });
    return redundant && lun.fault.find("FAILED") == std::string::npos ? "running" : "degraded";
}

template <typename Entries>
Result<Json> map_listing(Environment& env, const site::Topology& topology, const char* key,
                         Entries site::SiteMap::*entries) {
    const site::Xml cib = TRY(env.cluster.read());
    const auto state = TRY(quick_state(env, cib));
    const site::SiteMap map = quick_map(env, topology, state);
    Json document{{key, Json::array()}};
    for (const auto& entry : map.*entries) {
        document[key].push_back(listed_json(map, entry));
    }
    if (document.contains("vms")) {
        add_tags(document["vms"], cib);
    }
    return document;
}

NodeOutputs query_storage_nodes(Environment& env, const site::Topology& topology,
                                const std::vector<std::string>& argv) {
    std::map<std::string, deploy::Errand> requests;
    for (const site::Node& node : topology.nodes) {
        if (node.storage) {
            requests[node.name].run = {.argv = argv, .input = {}};
        }
    }
    NodeOutputs outputs;
    for (const auto& [node, answer] : ask_each_briefly(env, requests, std::chrono::seconds(40))) {
        outputs[node] = answer.and_then([](const deploy::Answer& each) {
            return each.output.ok() ? Result<std::string>(each.output.out)
                                    : fail(ErrorKind::protocol, each.output.error_text());
        });
    }
    return outputs;
}

/// LISTING has a line "GROUP SIZE FREE [VOLUME SIZE [PERCENT]]" for each volume or empty group.
Result<Json> pool_use_in(const std::string& listing, const std::string& pool) {
    const auto number = [](const std::string& text) { return parse_integer(text, 0, INT64_MAX); };
    for (const std::string_view line : lines(listing)) {
        auto fields = split(line);
        fields.resize(6);
        if (pool == fields[0]) {
            const std::int64_t size = TRY(number(fields[1])) >> 20;
            const std::int64_t unused = TRY(number(fields[2])) >> 20;
            return Json{{"pool_size_mib", size}, {"pool_free_mib", unused}};
        }
        if (pool == fields[0] + "/" + fields[3] && !fields[5].empty()) {
            const std::int64_t size = TRY(number(fields[4])) >> 20;
            const std::int64_t hundredths =
                TRY(parse_integer(join(split(fields[5], ".,"), ""), 0, 10'000));
            return Json{{"pool_size_mib", size},
                        {"pool_free_mib", size * (10'000 - hundredths) / 10'000}};
        }
    }
    return fail(ErrorKind::not_found, pool + " does not exist or is not active");
}

Json listed_volume(const site::Topology& topology, const site::Lun& lun,
                   const site::Volume& volume) {
    Json users = Json::array();
    for (const site::Vm& vm : topology.vms) {
        if (vm.uses(lun, volume)) {
            users.push_back(vm.name);
        }
    }
    Json clients = Json::array();
    for (const site::Client& client : lun.target.clients) {
        if (std::ranges::count(client.volumes, volume.name) > 0) {
            clients.push_back(client.initiator);
        }
    }
    const bool external =
        !clients.empty() || std::ranges::count(lun.target.external_volumes, volume.name) > 0;
    const char* role = site::capabilities_of(lun).image_files ? "datastore"
                       : external                             ? "external"
                                                              : "data";
    return {{"name", site::volume_name(lun, volume)},
            {"lun", lun.name},
            {"number", volume.number},
            {"size_mib", if_stated(volume.size_mib)},
            {"device", volume.device},
            {"role", lun.is_grant_volume(volume) ? "grants" : role},
            {"clients", std::move(clients)},
            {"vms", std::move(users)}};
}

/// Of the largest replica.
Json volume_allocation(const site::Volume& volume, std::map<std::string, deploy::Lvm>& nodes) {
    std::int64_t bytes = -1;
    for (const site::Replica& replica : volume.replicas) {
        if (const deploy::LogicalVolume* found = nodes[replica.node].find(replica.disk)) {
            bytes = std::max(bytes, found->allocated_bytes());
        }
    }
    return bytes < 0 ? Json() : Json(bytes >> 20);
}

} // namespace

Json listed_json(const site::SiteMap& map, const site::VmEntry& vm) {
    const std::string state = listed_vm_state(map, vm);
    std::string problem = state == "failed" ? vm.fault : vm.degraded;
    if (state == "stopped" && !vm.disabled) {
        problem = "should be running";
    }
    return {{"name", vm.vm->name},
            {"state", state},
            {"node", vm.node},
            {"site", vm.site},
            {"home", vm.vm->home},
            {"memory_mib", if_stated(vm.vm->memory_mib)},
            {"cpus", if_stated(vm.vm->cpus)},
            {"volumes", vm.vm->disks()},
            {"disabled", vm.disabled},
            {"problem", vm.outage.empty() ? problem : vm.outage}};
}

Json listed_json(const site::SiteMap& map, const site::LunEntry& lun) {
    std::int64_t size_mib = 0;
    bool stated = true;
    for (const site::Volume& volume : lun.lun->volumes) {
        size_mib += volume.size_mib;
        stated = stated && volume.size_mib > 0;
    }
    Json copies = Json::array();
    for (const site::CopyEntry& copy : lun.copies) {
        copies.push_back({{"node", copy.node}, {"state", site::to_string(copy.state)}});
    }
    const std::string_view kind = site::capabilities_of(*lun.lun).kind;
    const bool faulty = !lun.fault.empty() && !lun.fault.ends_with("Monitoring");
    return {{"name", lun.lun->name},
            {"state", listed_lun_state(map, lun)},
            {"node", lun.served_on},
            {"home", lun.lun->home},
            {"address", lun.lun->address.ip},
            {"converged", kind == "converged"},
            {"multipath", kind == "multipath"},
            {"datastore", kind == "datastore"},
            {"addresses", lun.lun->service_ips()},
            {"volumes", lun.lun->volumes.size()},
            {"size_mib", if_stated(stated ? size_mib : 0)},
            {"copies", std::move(copies)},
            {"problem", faulty ? lun.fault : lun.degraded}};
}

Json listed_json(const site::SiteMap& map, const site::NodeEntry& node) {
    const site::Node& host = *node.node;
    Json roles = Json::array();
    for (const auto& [role, has] :
         {std::pair("compute", host.compute), {"storage", host.storage}, {"remote", host.remote}}) {
        if (has) {
            roles.push_back(role);
        }
    }
    std::vector<std::string> pdus;
    for (const site::Outlet& outlet : host.power) {
        if (std::ranges::count(pdus, outlet.pdu) == 0) {
            pdus.push_back(outlet.pdu);
        }
    }
    return {{"name", host.name},
            {"id", host.id},
            {"site", host.site},
            {"state", node.state},
            {"roles", std::move(roles)},
            {"vms", std::ranges::count(map.vms, host.name, &site::VmEntry::node)},
            {"used_mib", node.used_mib},
            {"usable_mib", if_stated(host.usable_mib())},
            {"cpus", if_stated(host.cpus)},
            {"pdus", pdus},
            {"pool", host.pool}};
}

Result<Json> vm_listing(Environment& env) {
    return map_listing(env, TRY(load_topology(env)), "vms", &site::SiteMap::vms);
}

Result<Json> lun_listing(Environment& env) {
    return map_listing(env, TRY(load_topology(env)), "luns", &site::SiteMap::luns);
}

Result<Json> node_listing(Environment& env, bool pools) {
    const auto topology = TRY(load_topology(env));
    Json document = TRY(map_listing(env, topology, "nodes", &site::SiteMap::nodes));
    if (!pools) {
        return document;
    }
    const NodeOutputs listings =
        query_storage_nodes(env, topology,
                            {"vgs", "--noheadings", "--units", "b", "--nosuffix", "--options",
                             "vg_name,vg_size,vg_free,lv_name,lv_size,data_percent"});
    for (Json& entry : document["nodes"]) {
        const site::Node& node = *topology.node(entry["name"].get<std::string>());
        if (node.storage && !node.pool.empty()) {
            const auto use = listings.at(node.name).and_then(
                [&](const std::string& listing) { return pool_use_in(listing, node.pool); });
            entry.update(use ? *use : Json{{"pool_error", use.error().message}});
        }
    }
    return document;
}

Result<Json> volume_listing(Environment& env, bool usage) {
    const auto topology = TRY(load_topology(env));
    Json document{{"volumes", Json::array()}};
    std::map<std::string, deploy::Lvm> nodes;
    if (usage) {
        document["unreachable"] = Json::array();
        for (const auto& [node, listing] :
             query_storage_nodes(env, topology, deploy::Lvm::list_command())) {
            nodes[node] = deploy::Lvm(listing.value_or(""));
            if (!listing && listing.error().kind != ErrorKind::not_installed) {
                document["unreachable"].push_back(node);
            }
        }
    }
    for (const site::Lun& lun : topology.luns) {
        for (const site::Volume& volume : lun.volumes) {
            Json& entry = document["volumes"].emplace_back(listed_volume(topology, lun, volume));
            if (usage) {
                entry["allocated_mib"] = volume_allocation(volume, nodes);
            }
        }
    }
    return document;
}

} // namespace twinsite::operations
