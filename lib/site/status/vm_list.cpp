#include <twinsite/base/markup.hpp>
#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/domain/source.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/vm_list.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <numeric>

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
    if (!vm.degraded.empty()) {
        state += fmt::format(" (degraded: {})", vm.degraded);
    }
    return vm.fault.empty() ? state : fmt::format("{} ({})", state, vm.fault);
}

std::vector<ListedDisk> disks_of(const Topology& topology, const Vm& vm, const Xml* domain) {
    std::vector<ListedDisk> disks;
    for (const Lun& lun : topology.luns) {
        for (const Volume& volume : lun.volumes) {
            if (vm.uses(lun, volume)) {
                disks.push_back({volume_name(lun, volume), volume.size_mib,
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
        const Xml* mac = card.child("mac");
        std::string name = domain::uplink_of(card).name();
        if (name.empty()) {
            name = card.get("type");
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

/// "" for a number that is not known.
std::string number(std::int64_t known) {
    return known == 0 ? std::string() : std::to_string(known);
}

std::string time(const std::optional<std::int64_t>& since) {
    return since
               ? fmt::format("{:%Y-%m-%d %H:%M}", fmt::localtime(static_cast<std::time_t>(*since)))
               : std::string();
}

/// "red 64 MiB (vda), blue/data"
std::string disks(const ListedVm& vm) {
    std::vector<std::string> all;
    for (const ListedDisk& disk : vm.disks) {
        all.push_back(fmt::format(
            "{}{}{}", disk.volume, disk.size_mib == 0 ? "" : fmt::format(" {} MiB", disk.size_mib),
            disk.devices.empty() ? "" : fmt::format(" ({})", join(disk.devices, ", "))));
    }
    return join(all, ", ");
}

std::string networks(const ListedVm& vm, bool with_macs) {
    std::vector<std::string> all;
    for (const ListedNetwork& each : vm.networks.value_or(std::vector<ListedNetwork>{})) {
        all.push_back(with_macs && !each.mac.empty() ? fmt::format("{} {}", each.name, each.mac)
                                                     : each.name);
    }
    return join(all, ", ");
}

using Words = std::vector<std::string>;

/// The columns of the load are there only when some VM has one.
Words with_load(const std::vector<ListedVm>& vms, Words columns, const Words& of_load) {
    if (std::ranges::any_of(vms, [](const ListedVm& vm) { return vm.load.has_value(); })) {
        columns.insert(columns.end(), of_load.begin(), of_load.end());
    }
    return columns;
}

Words rates(const ListedVm& vm) {
    const auto mean = [](const Series& series) {
        return series.seconds > 0 ? fmt::format("{:.2f}", series.mean()) : "";
    };
    const VmLoad load = vm.load.value_or(VmLoad());
    return {mean(load.cpus), mean(load.disk_mib), mean(load.network_mib)};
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

// The list of VMs as columns, and for a spreadsheet.

std::string to_text(const std::vector<ListedVm>& vms, bool colour) {
    std::vector<Row> rows{{{"VM"},
                           {"home"},
                           {"runs on"},
                           {"state"},
                           {"memory"},
                           {"CPUs"},
                           {"there since"},
                           {"networks"},
                           {"disks"}}};
    const auto add_load = [&](const Words& columns) {
        for (const std::string& column : with_load(vms, {}, columns)) {
            rows.back().insert(rows.back().end() - 1, {column});
        }
    };
    add_load({"CPUs used", "disk MiB/s", "net MiB/s"});
    for (const ListedVm& vm : vms) {
        const bool away = !vm.site.empty() && vm.site != vm.home;
        rows.push_back({{vm.name},
                        {vm.home},
                        {vm.node, away ? Tone::warning : Tone::plain},
                        {vm.state, vm.state == "running" ? Tone::good : Tone::bad},
                        {vm.memory_mib == 0 ? "" : fmt::format("{} MiB", vm.memory_mib)},
                        {number(vm.cpus)},
                        {time(vm.since)},
                        {vm.networks ? networks(vm, false) : "?"},
                        {disks(vm)}});
        add_load(rates(vm));
    }
    std::string text;
    for (const std::string& line : table_lines(rows, colour)) {
        text += line + "\n";
    }
    return text;
}

std::string to_csv(const std::vector<ListedVm>& vms) {
    std::string text =
        csv_line(with_load(vms,
                           {"vm", "home", "site", "node", "state", "memory_mib", "cpus",
                            "on_node_since", "networks", "disks", "disks_mib"},
                           {"cpus_used", "disk_mib_s", "network_mib_s"}));
    for (const ListedVm& vm : vms) {
        const std::int64_t size = std::accumulate(
            vm.disks.begin(), vm.disks.end(), std::int64_t{0},
            [](std::int64_t sum, const ListedDisk& disk) { return sum + disk.size_mib; });
        text += csv_line(with_load(vms,
                                   {vm.name, vm.home, vm.site, vm.node, vm.state,
                                    number(vm.memory_mib), number(vm.cpus), time(vm.since),
                                    networks(vm, true), disks(vm), number(size)},
                                   rates(vm)));
    }
    return text;
}

} // namespace twinsite::site
