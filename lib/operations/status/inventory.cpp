#include <twinsite/base/file.hpp>
#include <twinsite/operations/inspection.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/load_history.hpp>

#include <map>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

/// Those that are on this host, as on every compute node.
std::map<std::string, site::Xml> domains_here(const site::Topology& topology) {
    std::map<std::string, site::Xml> domains;
    for (const site::Vm& vm : topology.vms) {
        const auto text = read_file(vm.config);
        auto domain = text ? cluster::parse_xml(*text) : fail(text.error());
        if (domain && domain->name == "domain") {
            domains.emplace(vm.name, *std::move(domain));
        }
    }
    return domains;
}

Json number_or_null(std::int64_t number) {
    return number == 0 ? Json() : Json(number);
}

Json listed_vm_json(const site::ListedVm& vm) {
    Json disks = Json::array();
    for (const site::ListedDisk& disk : vm.disks) {
        disks.push_back({{"volume", disk.volume},
                         {"size_mib", number_or_null(disk.size_mib)},
                         {"devices", disk.devices}});
    }
    Json networks;
    if (vm.networks) {
        networks = Json::array();
        for (const site::ListedNetwork& network : *vm.networks) {
            networks.push_back({{"name", network.name}, {"mac", network.mac}});
        }
    }
    Json json{{"name", vm.name},
              {"home", vm.home},
              {"site", vm.site},
              {"node", vm.node},
              {"state", vm.state},
              {"memory_mib", number_or_null(vm.memory_mib)},
              {"cpus", number_or_null(vm.cpus)},
              {"on_node_since", number_or_null(vm.since.value_or(0))},
              {"networks", std::move(networks)},
              {"disks", std::move(disks)}};
    if (vm.load) {
        json["cpus_used"] = vm.load->cpus.mean();
        json["disk_mib_s"] = vm.load->disk_mib.mean();
        json["network_mib_s"] = vm.load->network_mib.mean();
    }
    return json;
}

} // namespace

Result<std::vector<site::ListedVm>> read_inventory(Environment& env, bool rates) {
    const auto topology = TRY(load_topology(env));
    const auto live = TRY(read_cluster(env));
    auto vms = site::list_vms(topology, site::map_sites(topology, live.state), live.cib,
                              domains_here(topology));
    auto used = rates ? collect_load(env, topology) : site::Load();
    if (!used) {
        used.error().source = ErrorSource::cluster;
        return fail(used.error());
    }
    for (site::ListedVm& vm : vms) {
        if (used->vms.contains(vm.name)) {
            vm.load = used->vms.at(vm.name);
        }
    }
    return vms;
}

Json to_json(const std::vector<site::ListedVm>& vms) {
    Json all = Json::array();
    for (const site::ListedVm& vm : vms) {
        all.push_back(listed_vm_json(vm));
    }
    return {{"vms", std::move(all)}};
}

} // namespace twinsite::operations
