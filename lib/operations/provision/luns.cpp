// Adds or grows a LUN or a volume while the others stay online.
#include "lib/operations/provision/stages.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/disks/mirror_growth.hpp>
#include <twinsite/operations/disks/running_copies.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/site/domain.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

/// TEXT is NODE=ADDRESS,NODE=ADDRESS.
Result<site::Fabric> parse_fabric(const site::Topology& topology, const std::string& text) {
    site::Fabric fabric;
    const auto words = split(text, ", ");
    for (const std::string& word : words) {
        const std::size_t equals = word.find('=');
        if (equals == std::string::npos) {
            break;
        }
        const std::string node = word.substr(0, equals);
        if (topology.node(node) == nullptr) {
            return bad_request("--portals: " + no_such("node", node, {}));
        }
        fabric[node] = word.substr(equals + 1);
        TRY(or_bad_request(value_rules::unicast_address(fabric[node])));
    }
    if (words.size() != 2 || fabric.size() != 2) {
        return bad_request(fmt::format("--portals takes one address of each of the two storage "
                                       "nodes, as NODE=ADDRESS,NODE=ADDRESS, not \"{}\"",
                                       printable(text, 200)));
    }
    return fabric;
}

/// A cluster that uses grants gets them for a new LUN too.
site::Lun with_grant_volume(Environment& env, site::Topology topology, site::Lun lun) {
    lun.target.grant_volume.clear();
    lun.target.external_volumes.clear();
    lun.target.grant_enforce = true;
    if (!site::capabilities_of(lun).iscsi ||
        std::ranges::none_of(topology.luns, &site::Lun::has_grants)) {
        return lun;
    }
    topology.luns.push_back(lun);
    auto extended = site::with_volume(topology, {lun.name, "reserved", 16, {}, "data"});
    if (!extended) {
        env.reporter.warning(fmt::format("warning: {} gets no grant volume: {}", lun.name,
                                         extended.error().message));
        return lun;
    }
    extended->target.grant_volume = extended->volumes.back().name;
    return *std::move(extended);
}

/// `move disk` makes one whenever the new volume is larger than the disk.
void warn_of_single_slice(Environment& env, const site::Topology& topology, const NamedDisk& disk) {
    std::vector<std::pair<const site::Vm*, site::DomainDisk>> users;
    for (const site::Vm& vm : topology.vms) {
        const auto domain = vm.uses(*disk.lun, *disk.volume) ? read_domain(vm) : site::Xml();
        for (site::DomainDisk& each : site::domain_disks(topology, domain.value_or(site::Xml()))) {
            if (each.volume == disk.volume) {
                users.emplace_back(&vm, std::move(each));
            }
        }
    }
    if (users.size() == 1 && users.front().second.bytes > 0) {
        const auto& [vm, slice] = users.front();
        env.reporter.warning(fmt::format(
            "warning: {} of {} is a slice of {}, and keeps its size. To grow it, stop the VM, {} "
            "in {}, and run \"twinsite sync --yes\"",
            slice.device, vm->name, slice.place,
            slice.offset == 0 ? "remove <slices>" : "enlarge <slice>", vm->config));
    }
}

Status check_growth_possible(Environment& env, const site::Topology& topology,
                             const std::string& name) {
    const NamedDisk disk = TRY(find_disk(topology, name));
    Machines machines(env, topology);
    machines.look(Machines::Scope::storage);
    TRY(machines.all_reachable());
    TRY(check_single_replica(machines, disk, false));
    return check_mirror_growth(machines, disk);
}

/// False if that is unknown.
bool has_its_size(Environment& env, const site::Topology& topology, const NamedDisk& disk) {
    Machines machines(env, topology);
    machines.look(Machines::Scope::storage);
    return machines.all_reachable() && is_mirror_grown(machines, disk).value_or(false);
}

Status grow_disk(Environment& env, const site::Topology& topology, const std::string& name) {
    const NamedDisk disk = TRY(find_disk(topology, name));
    Machines machines(env, topology);
    machines.look(Machines::Scope::storage);
    TRY(machines.all_reachable());
    TRY(machines.left_out(*disk.lun).empty() ? Status()
                                             : machines.record_absence({disk.lun->name}));
    const std::int64_t bytes = TRY(grow_mirror(machines, topology, disk));
    return driver_of(disk.lun).announce_size(env, topology, disk, bytes);
}

} // namespace

Status check_not_grant_volume(const NamedDisk& disk) {
    return disk.lun->is_grant_volume(*disk.volume)
               ? fail(ErrorKind::conflict, site::volume_name(*disk.lun, *disk.volume) +
                                               " is reserved for the grant record of its LUN")
               : Status();
}

Result<Edit> adding_volume(const site::Topology& topology, const AddVolumeRequest& request) {
    const auto slash = request.name.find('/');
    if (slash == std::string::npos) {
        return bad_request(
            fmt::format("\"{}\" is not of the form LUN/VOLUME", printable(request.name)));
    }
    const std::string name = request.name.substr(slash + 1);
    const site::Lun lun = TRY(or_bad_request(
        site::with_volume(topology, {request.name.substr(0, slash), name, request.size_mib,
                                     request.disks, request.name_first})));
    const site::Lun& old = *std::ranges::find(topology.luns, lun.name, &site::Lun::name);
    if (old.volumes.size() == lun.volumes.size()) {
        return unchanged;
    }
    if (old.has_named_volumes()) {
        return setting({"luns", lun.name, "volumes", name}, config::to_text(lun.volumes.back()));
    }
    std::vector<Edit> edits{setting({"luns", lun.name}, config::to_text(lun))};
    for (const site::Vm& vm : topology.vms) { // those that had its only disk keep just that one
        std::vector<std::string> disks = vm.disks();
        if (const auto whole = std::ranges::find(disks, lun.name); whole != disks.end()) {
            *whole = site::volume_name(lun, lun.volumes.front());
            edits.push_back(
                setting({"vms", vm.name, "luns"}, fmt::format("[\"{}\"]", join(disks, "\", \""))));
        }
    }
    return in_sequence(std::move(edits));
}

Result<Plan> plan(Environment& env, const AddVolumeRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    const Edit edit = TRY(adding_volume(topology, request));
    return plan_rollout(env, {request.use_disks, edit});
}

Result<Plan> plan(Environment& env, const AddLunRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    if (is_continued(env,
                     std::ranges::count(topology.luns, request.lun.name, &site::Lun::name) > 0)) {
        return plan_rollout(
            env,
            {.use_disks = request.use_disks, .addition = unchanged, .new_lun = request.lun.name});
    }
    site::LunWish wanted = request.lun;
    for (const std::string& fabric : request.portals) {
        wanted.portals.push_back(TRY(parse_fabric(topology, fabric)));
    }
    site::Lun lun = TRY(or_bad_request(site::new_lun(topology, wanted)));
    lun = with_grant_volume(env, topology, lun);
    if (lun.mirror.drbd == topology.drbd) {
        lun.mirror.drbd.clear(); // it follows the cluster's
    }
    if (lun.mirror.secret_file.empty()) {
        lun.mirror.secret_file = env.path(deploy::mirror_secret_file);
    }
    return plan_rollout(env, {.use_disks = request.use_disks,
                              .addition = setting({"luns", lun.name}, config::to_text(lun)),
                              .new_lun = lun.name});
}

Result<Plan> plan(Environment& env, const GrowRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    const NamedDisk disk = TRY(find_disk(topology, request.name));
    return driver_of(disk.lun).plan_growth(env, topology, disk, request);
}

Result<Plan> plan_volume_growth(Environment& env, const site::Topology& topology,
                                const NamedDisk& old, const GrowRequest& request) {
    TRY(check_not_grant_volume(old));
    if (request.size_mib < old.volume->size_mib) {
        return fail(ErrorKind::conflict, fmt::format("{} has {} MiB, and cannot be shrunk",
                                                     request.name, old.volume->size_mib));
    }
    if (request.size_mib == old.volume->size_mib && !env.checkpoint.resumed &&
        has_its_size(env, topology, old)) {
        return Plan{{}, fmt::format("{} already has {} MiB.", request.name, request.size_mib)};
    }
    TRY(check_growth_commitment(env, topology, *old.volume, request.size_mib));
    warn_of_single_slice(env, topology, old);
    std::vector<std::string> path{"luns", old.lun->name, "size_mib"};
    if (!old.volume->name.empty()) {
        path.insert(path.end() - 1, {"volumes", old.volume->name});
    }
    const Edit edit = setting(path, std::to_string(request.size_mib));
    const EditedTopology after = TRY(edit_topology(env, edit));
    const Status possible = check_growth_possible(env, after.topology, request.name);
    Plan result{
        {{.node = env.node,
          .name =
              fmt::format("grow {} to {} MiB and notify its VMs", request.name, request.size_mib),
          .run = [&env, after, request] { return grow_disk(env, after.topology, request.name); }},
         commit_step(env, "update the topology", edit)}};
    result.append(plan_distribution(env, after));
    if (!possible && !result.refusal) {
        result.refusal = possible.error();
    }
    if (old.lun->client_of(*old.volume) != nullptr) {
        result.summary =
            "Rescan the volume on its clients now. On Linux: iscsiadm -m session --rescan";
        if (site::capabilities_of(*old.lun).several_paths) {
            result.summary += "; multipathd resize map " + site::wwid_of(*old.lun, *old.volume);
        }
    }
    return result;
}

} // namespace twinsite::operations
