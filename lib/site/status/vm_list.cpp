#include <twinsite/base/text.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/vm_list.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

std::string state_of(const VmEntry& vm) {
    std::string state;
    switch (vm.place) {
    case Place::home:
    case Place::away:
        state = "running";
        break;
    case Place::stopped:
    case Place::unknown:
        state = to_string(vm.place);
        break;
    case Place::beyond:
        state = "beyond the cut";
        break;
    }
    return vm.fault.empty() ? state : fmt::format("{} ({})", state, vm.fault);
}

std::vector<ListedDisk> disks_of(const Topology& topology, const Vm& vm, const Xml* domain) {
    std::vector<ListedDisk> disks;
    for (const Lun& lun : topology.luns) {
        for (const Volume& volume : lun.volumes) {
            if (vm.uses(lun, volume)) {
                disks.push_back({lun.has_named_volumes()
                                     ? fmt::format("{}/{}", lun.name, volume.name)
                                     : lun.name,
                                 volume.size_mib,
                                 domain == nullptr ? std::vector<std::string>{}
                                                   : whole_disks_on(lun, volume, *domain)});
            }
        }
    }
    return disks;
}

std::vector<ListedNetwork> networks_of(const Xml& domain) {
    std::vector<ListedNetwork> networks;
    const Xml* devices = domain.child("devices");
    for (const Xml& card : devices == nullptr ? std::vector<Xml>{} : devices->children) {
        if (card.name != "interface") {
            continue;
        }
        const Xml* source = card.child("source");
        const Xml* mac = card.child("mac");
        std::string name(card.get("type"));
        for (const char* place : {"dev", "bridge", "network"}) {
            if (source != nullptr && source->has(place)) {
                name = source->get(place);
            }
        }
        networks.push_back({name, std::string(mac == nullptr ? "" : mac->get("address"))});
    }
    return networks;
}

/// The operations of the primitive ID that NODE remembers in CIB.
const Xml* history(const Xml& cib, std::string_view node, const std::string& id) {
    const Xml* status = cib.child("status");
    if (status == nullptr) {
        return nullptr;
    }
    for (const Xml& state : status->children) {
        const Xml* lrm = state.get("uname") == node ? state.child("lrm") : nullptr;
        const Xml* resources = lrm == nullptr ? nullptr : lrm->child("lrm_resources");
        if (resources != nullptr) {
            return resources->child_with_id(id);
        }
    }
    return nullptr;
}

std::optional<std::int64_t> running_since(const Xml& cib, const VmEntry& vm) {
    const Xml* operations = vm.node.empty() ? nullptr : history(cib, vm.node, vm_id(vm.vm->name));
    std::optional<std::int64_t> since;
    for (const Xml& op : operations == nullptr ? std::vector<Xml>{} : operations->children) {
        const std::string_view name = op.get("operation");
        const auto at = parse_integer(op.get("last-rc-change"), 1, UINT32_MAX);
        if ((name == "start" || name == "migrate_from") && op.get("rc-code") == "0" && at) {
            since = std::max(since.value_or(0), *at);
        }
    }
    return since;
}

} // namespace

std::vector<ListedVm> list_vms(const Topology& topology, const SiteMap& map, const Xml& cib,
                               const std::map<std::string, Xml>& domains) {
    std::vector<ListedVm> all;
    for (const VmEntry& entry : map.vms) {
        const Vm& vm = *entry.vm;
        const auto found = domains.find(vm.name);
        const Xml* domain = found == domains.end() ? nullptr : &found->second;
        ListedVm listed{.name = vm.name,
                        .home = vm.home,
                        .site = entry.site,
                        .node = entry.node,
                        .state = state_of(entry),
                        .memory_mib = vm.memory_mib,
                        .cpus = vm.cpus,
                        .disks = disks_of(topology, vm, domain)};
        if (domain != nullptr) {
            listed.memory_mib = vm.memory_mib > 0 ? vm.memory_mib : most_memory_mib(*domain);
            listed.cpus = vm.cpus > 0 ? vm.cpus : cpus_of(*domain);
            listed.networks = networks_of(*domain);
        }
        listed.since = running_since(cib, entry);
        all.push_back(std::move(listed));
    }
    return all;
}

} // namespace twinsite::site
