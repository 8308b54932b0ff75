#include "lib/site/change/load_model.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/move.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::site {

namespace {

template <typename Items>
auto* find_named(const Items& items, const std::string& name) {
    const auto found = std::find_if(items.begin(), items.end(),
                                    [&](const auto& item) { return item.name == name; });
    return found == items.end() ? nullptr : &*found;
}

template <typename Items>
std::vector<std::string> names_of(const Items& items) {
    std::vector<std::string> names;
    names.reserve(items.size());
    for (const auto& item : items) {
        names.push_back(item.name);
    }
    return names;
}

Status check_site(const Topology& topology, const std::string& site) {
    if (std::find(topology.sites.begin(), topology.sites.end(), site) != topology.sites.end()) {
        return {};
    }
    return fail(unknown_object("site", site, topology.sites));
}

/// LUNS with their VMs, the other LUNs of those, and the other VMs of their groups.
HomeChange closure(const Topology& topology, std::set<std::string> luns, const std::string& to) {
    std::set<std::string> vms;
    const auto named = [&](std::size_t lun) { return luns.contains(topology.luns[lun].name); };
    for (const StorageGroup& group : storage_groups(topology)) {
        if (std::ranges::none_of(group.luns, named)) {
            continue;
        }
        for (const std::size_t lun : group.luns) {
            luns.insert(topology.luns[lun].name);
        }
        for (const std::size_t vm : group.vms) {
            vms.insert(topology.vms[vm].name);
        }
    }
    return {{luns.begin(), luns.end()}, {vms.begin(), vms.end()}, to};
}

double cpus_used(const Load& load, const Vm& vm) {
    const auto found = load.vms.find(vm.name);
    return found == load.vms.end() ? 0 : found->second.cpus.mean();
}

} // namespace

Result<HomeChange> move_vm(const Topology& topology, const std::string& vm, const std::string& to,
                           bool with_lun) {
    TRY(check_site(topology, to));
    const Vm* found = find_named(topology.vms, vm);
    if (found == nullptr) {
        return fail(unknown_object("VM", vm, names_of(topology.vms)));
    }
    if (with_lun && !found->luns.empty()) {
        return closure(topology, {found->luns.begin(), found->luns.end()}, to);
    }
    for (const std::string& name : found->luns) {
        const Lun* lun = find_named(topology.luns, name);
        if (lun != nullptr && lun->home != to) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} is stored on {}, whose home site is {}: moving only the VM "
                                    "would put its data at risk in a network partition. Add "
                                    "--with-lun to move the LUN and all its VMs.",
                                    vm, name, lun->home));
        }
    }
    return HomeChange{{}, {vm}, to};
}

Result<HomeChange> move_lun(const Topology& topology, const std::string& lun,
                            const std::string& to) {
    TRY(check_site(topology, to));
    if (find_named(topology.luns, lun) == nullptr) {
        return fail(unknown_object("LUN", lun, names_of(topology.luns)));
    }
    return closure(topology, {lun}, to);
}

Topology with_homes(Topology topology, const HomeChange& change) {
    const auto named = [](const std::vector<std::string>& names, const std::string& name) {
        return std::find(names.begin(), names.end(), name) != names.end();
    };
    for (Lun& lun : topology.luns) {
        if (named(change.luns, lun.name)) {
            lun.home = change.to;
        }
    }
    for (Vm& vm : topology.vms) {
        if (named(change.vms, vm.name) && vm.home != change.to) {
            vm.home = change.to;
            vm.host.clear(); // one of the old site
        }
    }
    return topology;
}

std::vector<std::string> estimate_unseen(const Topology& topology, Load& load) {
    const auto cpus_of = [](const Vm& vm) { return std::max(1.0, static_cast<double>(vm.cpus)); };
    double used = 0;
    double given = 0;
    for (const Vm& vm : topology.vms) {
        used += cpus_used(load, vm);
        given += load.vms.contains(vm.name) ? cpus_of(vm) : 0;
    }
    std::vector<std::string> unseen;
    for (const Vm& vm : topology.vms) {
        if (!load.vms.contains(vm.name)) {
            load.vms[vm.name].cpus = {.seconds = 1,
                                      .total = cpus_of(vm) * (given > 0 ? used / given : 1)};
            unseen.push_back(vm.name);
        }
    }
    return unseen;
}

} // namespace twinsite::site
