#include "cli/commands.hpp"
#include "cli/live.hpp"
#include "cli/load_history.hpp"
#include "cli/output.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/site/vm_list.hpp>

#include <fmt/format.h>

#include <map>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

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

Json known(std::int64_t number) {
    return number == 0 ? Json() : Json(number);
}

Json to_json(const site::ListedVm& vm) {
    Json disks = Json::array();
    for (const site::ListedDisk& disk : vm.disks) {
        disks.push_back({{"volume", disk.volume},
                         {"size_mib", known(disk.size_mib)},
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
              {"memory_mib", known(vm.memory_mib)},
              {"cpus", known(vm.cpus)},
              {"on_node_since", known(vm.since.value_or(0))},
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

Exit run_inventory(const Options& options, bool csv, bool rates) {
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    const auto live = look_at_cluster();
    if (!live) {
        return report(options, live.error(), Exit::cluster);
    }
    const site::Topology& topology = *loaded.topology;
    auto vms = site::list_vms(topology, site::map_sites(topology, live->state), live->cib,
                              domains_here(topology));
    const auto used = rates ? collect_load(topology) : site::Load();
    if (!used) {
        return report(options, used.error(), Exit::cluster);
    }
    for (site::ListedVm& vm : vms) {
        if (used->vms.contains(vm.name)) {
            vm.load = used->vms.at(vm.name);
        }
    }
    if (options.json) {
        Json all = Json::array();
        for (const site::ListedVm& vm : vms) {
            all.push_back(to_json(vm));
        }
        print_json({{"vms", std::move(all)}});
    } else {
        fmt::print("{}", csv ? site::to_csv(vms) : site::to_text(vms, options.colour));
    }
    return Exit::fine;
}

} // namespace twinsite::cli
