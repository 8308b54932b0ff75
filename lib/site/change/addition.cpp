#include "lib/site/storage/driver.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/addition.hpp>
#include <twinsite/site/domain.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

constexpr std::int64_t first_port = 7789; // as DRBD's documentation counts

Error wrong(std::string sentence) {
    return {ErrorKind::invalid_config, std::move(sentence)};
}

std::vector<std::string> names_of(const std::vector<Lun>& luns) {
    std::vector<std::string> names;
    names.reserve(luns.size());
    for (const Lun& lun : luns) {
        names.push_back(lun.name);
    }
    return names;
}

/// What a new LUN copies settings from: the first that FITS, preferably with the same HOME.
const Lun* model_for(const Topology& topology, const std::string& home,
                     const std::function<bool(const Lun&)>& fits) {
    const Lun* model = nullptr;
    for (const Lun& lun : topology.luns) {
        if (fits(lun) && (model == nullptr || (model->home != home && lun.home == home))) {
            model = &lun;
        }
    }
    return model;
}

/// The nodes that the new LUN's portals name, or else those of MODEL.
bool is_preferred_node(const LunWish& wish, const Lun& model, const std::string& node) {
    return wish.portals.empty() ? model.has_replica_on(node) : wish.portals.front().contains(node);
}

Result<std::vector<Replica>> disks_from(const std::vector<std::string>& words) {
    std::vector<Replica> replicas;
    for (const std::string& word : words) {
        const auto colon = word.find(':');
        if (colon == std::string::npos) {
            return fail(
                wrong(fmt::format("\"{}\" is not of the form NODE:DEVICE", printable(word))));
        }
        replicas.push_back({word.substr(0, colon), word.substr(colon + 1)});
    }
    return replicas;
}

std::string disk_in_pool(const Node& node, const std::string& name) {
    return fmt::format("/dev/{}/{}", node.pool.substr(0, node.pool.find('/')), name);
}

/// The storage node of each site that has a pool; the preferred one if possible.
Result<std::vector<Replica>> disks_in_pools(const Topology& topology, const Lun& model,
                                            const LunWish& wish) {
    std::vector<Replica> replicas;
    for (const std::string& site : topology.sites) {
        const Node* best = nullptr;
        for (const Node& node : topology.nodes) {
            const bool fits = node.site == site && node.storage && !node.pool.empty();
            if (fits && (best == nullptr || is_preferred_node(wish, model, node.name))) {
                best = &node;
            }
        }
        if (best == nullptr) {
            return fail(wrong(fmt::format("no storage node of {} has a \"pool\" in the topology: "
                                          "specify the disks with --disk NODE:DEVICE, one per site",
                                          site)));
        }
        replicas.push_back({best->name, disk_in_pool(*best, wish.name)});
    }
    return replicas;
}

/// Disks called NAME on the nodes that have the copies of LUN.
Result<std::vector<Replica>> disks_beside(const Topology& topology, const Lun& lun,
                                          const std::string& name) {
    std::vector<Replica> replicas;
    for (const Replica& other : lun.replicas()) {
        const Node* node = topology.node(other.node);
        if (node == nullptr || node->pool.empty()) {
            return fail(wrong(fmt::format("{} has no \"pool\" in the topology: specify the disks "
                                          "with --disk NODE:DEVICE, one per replica",
                                          other.node)));
        }
        replicas.push_back({other.node, disk_in_pool(*node, name)});
    }
    return replicas;
}

/// The only disk of LUN becomes a volume like others. DRBD must not notice.
Status name_only_disk(Lun& lun, const VolumeWish& wish) {
    Volume& disk = lun.volumes.front();
    if (disk.number != lun.drbd_volume(disk)) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} cannot have a second disk: its first one is LUN {} and DRBD's "
                                "volume 0; make another LUN with \"twinsite lun add\"",
                                lun.name, disk.number));
    }
    if (wish.name_first.empty() || wish.name_first == wish.name) {
        return fail(wrong(fmt::format(
            "{} has a single unnamed volume; name it with --name-first NAME", lun.name)));
    }
    disk.name = wish.name_first;
    return {};
}

std::string next_device(const Topology& topology) {
    std::int64_t highest = -1;
    for (const Lun& lun : topology.luns) {
        for (const Volume& volume : lun.volumes) {
            highest = std::max(highest, volume.drbd_minor());
        }
    }
    return fmt::format("/dev/drbd{}", highest + 1);
}

std::int64_t next_port(const Topology& topology) {
    std::int64_t next = first_port;
    for (const Lun& lun : topology.luns) {
        next = std::max(next, lun.mirror.port + 1);
    }
    return next;
}

/// "iqn.2026-11.example:red" for red makes "iqn.2026-11.example:green" for green.
std::string iqn_like(const Lun& model, const std::string& name) {
    const std::string& iqn = model.target.iqn;
    return iqn.ends_with(model.name) ? iqn.substr(0, iqn.size() - model.name.size()) + name
                                     : fmt::format("{}:{}", iqn.substr(0, iqn.find(':')), name);
}

/// TEXT is IP or IP/PREFIX. Without a prefix, the address is in the network of MODEL.
Result<Address> address_like(Address model, const std::string& text) {
    const std::size_t slash = text.find('/');
    model.ip = text.substr(0, slash);
    if (slash == std::string::npos) {
        return model;
    }
    const auto prefix = parse_integer(text.substr(slash + 1), 1, 128);
    if (!prefix) {
        return fail(wrong(fmt::format("\"{}\" has an invalid prefix length", printable(text))));
    }
    return Address{model.ip, *prefix, ""};
}

Status give_addresses(const Topology& topology, const LunWish& wish, Lun& lun) {
    if (wish.ip.empty()) {
        return fail(wrong("--ip is missing: each LUN needs its own floating IP address"));
    }
    const Lun* found =
        model_for(topology, wish.home, [](const Lun& each) { return !each.address.ip.empty(); });
    const Lun& model = found == nullptr ? lun : *found;
    if (!lun.datastore && !model.second_address.ip.empty() && wish.second_ip.empty()) {
        return fail(wrong(fmt::format(
            "--second-ip is missing: {} has an address in a second storage network", model.name)));
    }
    lun.address = TRY(address_like(model.address, wish.ip));
    if (!wish.second_ip.empty()) {
        lun.second_address = TRY(address_like(model.second_address, wish.second_ip));
    }
    if (lun.datastore && lun.address.prefix == 0) {
        return fail(wrong("a datastore needs a prefix length: use --ip ADDRESS/PREFIX"));
    }
    return {};
}

/// LUN already has its replicas.
Status give_target(const Topology& topology, const LunWish& wish, Lun& lun) {
    const Lun* model = model_for(topology, wish.home, &Lun::has_target);
    if (model == nullptr) {
        return fail(wrong("add the first LUN with an iSCSI target to the topology manually; "
                          "further LUNs copy its settings"));
    }
    Target& target = lun.target = model->target;
    target.iqn = iqn_like(*model, wish.name);
    target.clients.clear();
    target.reservation_volumes.clear();
    target.portals = wish.portals;
    const Lun* neighbor = model_for(topology, wish.home, [&](const Lun& each) {
        return each.multipath() && std::ranges::is_permutation(each.replicas(), lun.replicas(), {},
                                                               &Replica::node, &Replica::node);
    });
    if (neighbor != nullptr && wish.portals.empty() && wish.ip.empty() && wish.second_ip.empty()) {
        target.portals = neighbor->target.portals;
    }
    if (!lun.multipath()) {
        lun.volumes.front().number = target.implementation == "tgt" ? 1 : 0;
        return give_addresses(topology, wish, lun);
    }
    target.implementation = "lio";
    for (const Lun& other : topology.luns) {
        if (other.multipath()) {
            target.grant_port = std::max(target.grant_port, other.target.grant_port + 1);
        }
    }
    return {};
}

} // namespace

Result<Lun> new_lun(const Topology& topology, const LunWish& wish) {
    for (const Lun& lun : topology.luns) {
        if (lun.name == wish.name) {
            return fail(ErrorKind::conflict, fmt::format("LUN {} already exists", wish.name));
        }
    }
    if (std::find(topology.sites.begin(), topology.sites.end(), wish.home) ==
        topology.sites.end()) {
        return fail(unknown_object("site", wish.home, topology.sites));
    }
    const Lun* model = model_for(topology, wish.home, [](const Lun&) { return true; });
    if (model == nullptr) {
        return fail(
            wrong("add the first LUN to the topology manually; further LUNs copy its settings"));
    }
    Lun lun{
        .name = wish.name, .home = wish.home, .mirror = model->mirror, .target = {}, .address = {}};
    auto disks = TRY(!wish.disks.empty()           ? disks_from(wish.disks)
                     : model->members().size() > 2 ? disks_beside(topology, *model, wish.name)
                                                   : disks_in_pools(topology, *model, wish));
    lun.volumes = {{.name = {},
                    .number = 0,
                    .size_mib = wish.size_mib,
                    .device = next_device(topology),
                    .replicas = std::move(disks)}};
    lun.mirror.port = next_port(topology);
    if (!wish.portals.empty() && (wish.datastore || !wish.ip.empty() || !wish.second_ip.empty())) {
        return fail(wrong("--portals cannot be combined with --ip, --second-ip or --datastore"));
    }
    if (wish.datastore) {
        lun.datastore = true;
        TRY(give_addresses(topology, wish, lun));
    } else if (!model->converged() || !wish.portals.empty()) {
        TRY(give_target(topology, wish, lun));
    }
    return lun;
}

Status may_change_volumes(const Lun& lun) {
    if (capabilities_of(lun).image_files) {
        return fail(ErrorKind::conflict,
                    lun.name + " is a datastore: it holds image files, not volumes");
    }
    if (!lun.mirror.tiebreaker.empty()) {
        return fail(ErrorKind::conflict,
                    fmt::format("volumes cannot be added to or removed from {}, because it has a "
                                "tiebreaker; use a separate LUN",
                                lun.name));
    }
    return {};
}

Result<Lun> with_volume(const Topology& topology, const VolumeWish& wish) {
    const auto found = std::find_if(topology.luns.begin(), topology.luns.end(),
                                    [&](const Lun& each) { return each.name == wish.lun; });
    if (found == topology.luns.end()) {
        return fail(unknown_object("LUN", wish.lun, names_of(topology.luns)));
    }
    Lun lun = *found;
    const auto same = std::find_if(lun.volumes.begin(), lun.volumes.end(),
                                   [&](const Volume& each) { return each.name == wish.name; });
    if (same != lun.volumes.end()) {
        return same->size_mib == wish.size_mib
                   ? Result<Lun>(std::move(lun))
                   : fail(ErrorKind::conflict, fmt::format("{} already has a volume {} of {} MiB",
                                                           lun.name, wish.name, same->size_mib));
    }
    TRY(may_change_volumes(lun));
    if (!lun.has_named_volumes()) {
        TRY(name_only_disk(lun, wish));
    }
    auto disks = TRY(wish.disks.empty()
                         ? disks_beside(topology, lun, fmt::format("{}_{}", lun.name, wish.name))
                         : disks_from(wish.disks));
    lun.volumes.push_back({.name = wish.name,
                           .number = lun.volumes.back().number + 1,
                           .size_mib = wish.size_mib,
                           .device = next_device(topology),
                           .replicas = std::move(disks)});
    return lun;
}

Result<Vm> new_vm(const Topology& topology, const VmWish& wish, const Xml& domain) {
    for (const Vm& vm : topology.vms) {
        if (vm.name == wish.name) {
            return fail(ErrorKind::conflict, fmt::format("VM {} already exists", wish.name));
        }
    }
    const std::string& disk = wish.luns.front();
    const std::string name = disk.substr(0, disk.find('/'));
    const auto lun = std::find_if(topology.luns.begin(), topology.luns.end(),
                                  [&](const Lun& each) { return each.name == name; });
    if (lun == topology.luns.end()) {
        return fail(unknown_object("LUN", name, names_of(topology.luns)));
    }
    Vm vm;
    vm.name = wish.name;
    vm.home = lun->home;
    vm.luns = wish.luns;
    vm.config = wish.config;
    vm.memory_mib = most_memory_mib(domain);
    vm.cpus = cpus_of(domain);
    return vm;
}

std::string source_name(const Lun& lun, const Volume& volume) {
    return driver_of(lun).source_name({lun, volume}, "");
}

void set_source(Xml& disk, const Lun& lun, const Volume& volume) {
    set_disk_source(disk, lun, volume, "");
}

} // namespace twinsite::site
