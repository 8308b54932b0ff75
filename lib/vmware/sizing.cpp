// Gives the VMs of an RVTools export a site and a LUN.
#include <twinsite/base/text.hpp>
#include <twinsite/vmware/rvtools.hpp>

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <set>

namespace twinsite::vmware {

namespace {

struct SiteMapping {
    std::string pattern;
    std::string site;

    [[nodiscard]] bool matches(const InventoryVm& vm) const {
        const auto fits = [this](const std::string& name) {
            return name == pattern || ::fnmatch(pattern.c_str(), name.c_str(), FNM_CASEFOLD) == 0;
        };
        return fits(vm.name) || std::ranges::any_of(vm.locations, fits);
    }
};

Result<std::vector<SiteMapping>> site_mappings(const site::Topology& topology,
                                               const std::vector<InventoryVm>& vms,
                                               const SizingOptions& options) {
    std::vector<SiteMapping> mappings;
    for (const std::string& text : options.sites) {
        const std::size_t equals = text.rfind('=');
        if (equals == std::string::npos || equals == 0) {
            return fail(
                ErrorKind::invalid_config,
                fmt::format("--rvtools-site takes PATTERN=SITE, not \"{}\"", one_line(text)));
        }
        const SiteMapping mapping{text.substr(0, equals), text.substr(equals + 1)};
        if (std::ranges::count(topology.sites, mapping.site) == 0) {
            return fail(ErrorKind::invalid_config, no_such("site", mapping.site, topology.sites));
        }
        if (std::ranges::none_of(vms, [&](const InventoryVm& vm) { return mapping.matches(vm); })) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("--rvtools-site: \"{}\" matches no VM, host, cluster or data "
                                    "center",
                                    one_line(mapping.pattern)));
        }
        mappings.push_back(mapping);
    }
    for (const std::string& name : topology.sites) {
        mappings.push_back({name, name});
    }
    return mappings;
}

/// "" if VM counts. EXISTING: the names in the topology, in lower case.
Result<std::string> reason_to_skip(const InventoryVm& vm, const SizingOptions& options,
                                   const std::set<std::string>& existing) {
    if (existing.contains(to_lower(vm.name))) {
        return "already in the topology";
    }
    if (vm.name.starts_with("vCLS-") || vm.name.starts_with("vCLS (")) {
        return "vSphere agent";
    }
    if (vm.running) {
        return "";
    }
    if (!options.powered_off) {
        return "not powered on";
    }
    const bool is_template = TRY(vm.is_template);
    return is_template || vm.memory_mib == 0 ? "template or placeholder" : "";
}

const site::Lun* first_lun_of(const site::Topology& topology, const std::string& home) {
    const auto lun = std::ranges::find(topology.luns, home, &site::Lun::home);
    return lun == topology.luns.end() ? nullptr : &*lun;
}

/// Puts each VM without a home, the largest first, into the site with the most free memory.
std::int64_t distribute_vms(site::Topology& topology) {
    std::map<std::string, std::int64_t> free_mib;
    for (const site::Node& node : topology.nodes) {
        free_mib[node.site] += node.compute ? node.usable_mib() : 0;
    }
    std::vector<site::Vm*> unplaced;
    for (site::Vm& vm : topology.vms) {
        free_mib[vm.home] -= vm.memory_mib;
        if (vm.home.empty()) {
            unplaced.push_back(&vm);
        }
    }
    std::ranges::stable_sort(unplaced, std::greater(), &site::Vm::memory_mib);
    for (site::Vm* vm : unplaced) {
        vm->home = *std::ranges::max_element(topology.sites, {}, [&](const std::string& name) {
            return std::pair(first_lun_of(topology, name) != nullptr, free_mib[name]);
        });
        free_mib[vm->home] -= vm->memory_mib;
    }
    return std::ssize(unplaced);
}

} // namespace

Result<Sizing> add_inventory(site::Topology& topology, const std::vector<InventoryVm>& vms,
                             const SizingOptions& options) {
    const auto mappings = TRY(site_mappings(topology, vms, options));
    std::set<std::string> existing;
    for (const site::Vm& vm : topology.vms) {
        existing.insert(to_lower(vm.name));
    }
    Sizing sizing;
    std::set<std::string> names;
    std::map<std::size_t, std::int64_t> disk_mib; // by index in the topology
    for (const InventoryVm& listed : vms) {
        const std::string reason = TRY(reason_to_skip(listed, options, existing));
        if (!reason.empty()) {
            sizing.skipped[reason].push_back(listed.name);
            continue;
        }
        disk_mib[topology.vms.size()] = listed.disk_mib;
        site::Vm& vm = topology.vms.emplace_back();
        vm.name = listed.name; // in vCenter, it is unique only within a folder
        for (int copy = 2; !names.insert(vm.name).second; ++copy) {
            vm.name = fmt::format("{} ({})", listed.name, copy);
        }
        vm.memory_mib = listed.memory_mib;
        vm.cpus = listed.cpus;
        const auto mapping =
            std::ranges::find_if(mappings, [&](const auto& each) { return each.matches(listed); });
        vm.home = mapping == mappings.end() ? "" : mapping->site;
    }
    sizing.distributed = distribute_vms(topology);
    for (const auto& [index, mib] : disk_mib) {
        site::Vm& vm = topology.vms[index];
        const site::Lun* lun = first_lun_of(topology, vm.home);
        if (lun == nullptr) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("{} needs a LUN with the home site {}; add one to the topology",
                                    vm.name, vm.home));
        }
        vm.luns = {lun->name};
        Sizing::Totals& totals = sizing.sites[vm.home];
        ++totals.vms;
        totals.cpus += vm.cpus;
        totals.memory_mib += vm.memory_mib;
        totals.disk_mib += mib;
    }
    return sizing;
}

std::string to_text(const Sizing& sizing) {
    const auto counted = [](std::int64_t count, std::string_view noun) {
        return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
    };
    std::string text;
    for (const auto& [name, totals] : sizing.sites) {
        const std::int64_t gib = (totals.disk_mib + 1023) / 1024;
        text +=
            fmt::format("rvtools: {}: {}, {}, {} MiB of memory{}\n", name,
                        counted(totals.vms, "VM"), counted(totals.cpus, "vCPU"), totals.memory_mib,
                        gib == 0 ? "" : fmt::format(", {} GiB of storage", gib));
    }
    if (sizing.distributed > 0) {
        text += fmt::format("rvtools: {} assigned to a site by free memory; see --rvtools-site\n",
                            counted(sizing.distributed, "VM"));
    }
    for (const auto& [reason, names] : sizing.skipped) {
        text += fmt::format("rvtools: {} skipped: {}\n", counted(std::ssize(names), "VM"), reason);
    }
    return text;
}

} // namespace twinsite::vmware
