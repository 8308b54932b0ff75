// Reads and writes volumes, and makes them available to guests.
#include "lib/operations/disks/image_writes.hpp"
#include "lib/operations/guest/commands.hpp"
#include "lib/operations/storage/driver.hpp"
#include "lib/operations/storage/replica_watch.hpp"

#include <twinsite/operations/grants.hpp>
#include <twinsite/operations/machines.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::operations {

namespace {

constexpr Milliseconds space_check_interval{2000};

Result<Session*> promoted_node(NodeSessions& nodes, const site::Lun& lun) {
    const Live live = TRY(read_cluster(nodes.env()));
    return nodes.open(TRY(promoted_on(live.state, lun)));
}

/// For the running guests that have the whole disk.
std::vector<deploy::Step> guest_resizes(const site::Topology& topology, const NamedDisk& disk,
                                        const site::ClusterState& state, std::int64_t bytes) {
    std::vector<deploy::Step> steps;
    for (const site::Vm& vm : topology.vms) {
        const site::ResourceState* resource = state.resource(site::vm_id(vm.name));
        if (!vm.uses(*disk.lun, *disk.volume) || resource == nullptr || resource->running.empty()) {
            continue;
        }
        const site::Xml domain = read_domain(vm).value_or(site::Xml());
        for (const std::string& device : site::whole_disks_on(*disk.lun, *disk.volume, domain)) {
            steps.push_back({resource->running.front().node,
                             fmt::format("resize {} of {}", device, vm.name),
                             {DomainCommands(domain).resize_disk(device, bytes), {}}});
        }
    }
    return steps;
}

std::set<std::string> nodes_of(const WrittenReplicas& replicas) {
    std::set<std::string> names;
    for (const auto& replica : replicas) {
        names.insert(replica.device.session->name());
    }
    return names;
}

/// After an error in WRITE. A replica that does not catch up is left to DRBD's resync, as if it had
/// been behind from the start. COMPARED: the nodes whose replicas were verified so far.
Result<WrittenReplicas> recover_replicas(ReplicaWatch& watch, const DiskWrite& write,
                                         std::set<std::string>& compared) {
    const site::Lun& lun = *write.disk.lun;
    const backup::Device& promoted = write.target.replicas.front().device;
    TRY(promoted.session->keep_alive());
    Result<WrittenReplicas> replicas;
    const auto have_caught_up = [&](const ReplicaSpaces& space) {
        replicas = comparable_replicas(lun, promoted, space);
        return !replicas || std::ranges::none_of(space, [&](const ReplicaSpace& each) {
            return compared.contains(each.node->name()) &&
                   !nodes_of(*replicas).contains(each.node->name());
        });
    };
    TRY(watch.space(have_caught_up).map([](const ReplicaSpaces&) {}));
    for (const std::string& node : std::exchange(compared, TRY(replicas.map(nodes_of)))) {
        if (!compared.contains(node)) {
            watch.nodes().env().reporter.warning(
                fmt::format("warning: the replica of {} on {} is not in sync; it receives the rest "
                            "of the data when it resynchronizes",
                            lun.name, node));
        }
    }
    return replicas;
}

} // namespace

Status DiskDriver::announce_size(Environment& env, const site::Topology& topology,
                                 const NamedDisk& disk, std::int64_t bytes) const {
    if (topology.xen()) { // libvirt's driver has no blockresize
        env.reporter.note("A running Xen guest may need a restart to see the new size.");
        return {};
    }
    const Live live = TRY(read_cluster(env));
    return Machines(env, topology).take(guest_resizes(topology, disk, live.state, bytes));
}

std::string DiskDriver::location(const NamedDisk& disk) const {
    const std::string portal = iscsi_portal(disk.lun->address.ip);
    return fmt::format("iscsi://{}/{}/{}", portal.substr(0, portal.rfind(':')),
                       disk.lun->target.iqn, disk.volume->number);
}

Result<std::vector<std::string>> DiskDriver::addresses(Environment& /*env*/,
                                                       const site::Lun& lun) const {
    return std::vector{lun.address.ip};
}

Status DiskDriver::check_exported(Environment& env, const NamedDisk& disk, const std::string& vm,
                                  bool is_new) const {
    return probe_volume(env, disk, vm, is_new).map([](std::int64_t) {});
}

Result<std::string> DiskDriver::grant_to(Environment& env, const site::Xml& domain,
                                         const NamedDisk& disk) const {
    return grant_writer(env, *disk.lun, *disk.volume, domain.child("name")->text);
}

Result<std::int64_t> DiskDriver::contents_bytes(NodeSessions& nodes,
                                                const site::DomainDisk& disk) const {
    return disk.bytes > 0 ? disk.bytes : capacity_for(nodes, named(disk), 0);
}

Result<std::int64_t> DiskDriver::capacity_for(NodeSessions& nodes, const NamedDisk& disk,
                                              std::int64_t /*bytes*/) const {
    Session* promoted = TRY(promoted_node(nodes, *disk.lun));
    return size_of(*promoted, *disk.volume);
}

Result<ExportedImage> DiskDriver::in_snapshot(ImageExports& /*exports*/, Session& node,
                                              const std::string& snapshot,
                                              std::int64_t volume_bytes,
                                              const site::DomainDisk& disk) const {
    return ExportedImage{
        {&node, snapshot, disk.offset}, disk.bytes > 0 ? disk.bytes : volume_bytes, {}, {}};
}

Result<ExportedImage> DiskDriver::open(ImageExports& /*exports*/, NodeSessions& nodes,
                                       const site::DomainDisk& disk) const {
    Session* promoted = TRY(promoted_node(nodes, *disk.lun));
    const std::int64_t bytes = TRY(contents_bytes(nodes, disk));
    return ExportedImage{{promoted, disk.volume->device, disk.offset}, bytes, {}, {}};
}

Status DiskDriver::prepare_write(NodeSessions& nodes, DiskWrite& write) const {
    Environment& env = nodes.env();
    const site::DomainDisk& disk = write.disk;
    const auto live = TRY(read_cluster(env));
    const std::string name = TRY(promoted_on(live.state, *disk.lun));
    Session* promoted = TRY(nodes.open(name));
    const std::int64_t room = TRY(disk.bytes > 0 ? disk.bytes : size_of(*promoted, *disk.volume));
    TRY(check_fits(named(disk), room, write.image.bytes));
    const site::ResourceState* target = live.state.resource(site::target_id(disk.lun->name));
    write.revokes_grants = target != nullptr && !target->running.empty();
    write.target.progress = [&env, name, what = write.image.name, total = write.image.bytes](
                                std::int64_t done) { report_bytes(env, name, what, done, total); };
    write.space = TRY(replica_space(nodes, *disk.volume));
    write.target.replicas = TRY(
        comparable_replicas(*disk.lun, {promoted, disk.volume->device, disk.offset}, write.space));
    // Part of a chunk would expose old data, which goes unnoticed on a replica that lags.
    for (const ReplicaSpace& replica : write.space) {
        const deploy::LogicalVolume* volume = replica.lvm.find(replica.disk);
        if (volume != nullptr && volume->thin() && !volume->zeroing) {
            write.target.piece_bytes =
                std::max(write.target.piece_bytes, replica.lvm.chunk_bytes(replica.disk));
        }
    }
    return {};
}

Result<std::vector<backup::WriteEstimate>> DiskDriver::estimate(Environment& /*env*/,
                                                                const DiskWrite& write) const {
    return backup::estimate_writes(write.image, write.target);
}

Status DiskDriver::write(NodeSessions& nodes, const DiskWrite& write) const {
    Environment& env = nodes.env();
    const site::DomainDisk& disk = write.disk;
    TRY(write.revokes_grants ? revoke_grants(env, *disk.lun, *disk.volume) : Status());
    backup::MirrorTarget target = write.target;
    ReplicaWatch watch(nodes, *disk.volume);
    std::set<std::string> compared = nodes_of(target.replicas);
    target.recover = [&] { return recover_replicas(watch, write, compared); };
    TimePoint next_check = env.clock.now();
    target.before_write = [&]() -> Status {
        if (env.clock.now() >= next_check) {
            TRY(check_space(watch.nodes(), *disk.volume, 0));
            next_check = env.clock.now() + space_check_interval;
        }
        return {};
    };
    const backup::Device& device = target.replicas.front().device;
    env.reporter.activity(device.session->name(),
                          fmt::format("write {} ({}) to {}", write.image.name,
                                      in_mib(write.image.bytes), device.path));
    return backup::write_mirror(write.image, target).map([](std::int64_t) {});
}

Status DiskDriver::check_copy_room(NodeSessions& nodes, const site::DomainDisk& /*from*/,
                                   const NamedDisk& to, std::int64_t bytes) const {
    return check_space(nodes, *to.volume, bytes);
}

/// A storage node that fails is no reason to stop: the LUN fails over.
Status DiskDriver::check_copy_can_continue(NodeSessions& nodes, const NamedDisk& to) const {
    for (const site::Replica& replica : to.volume->replicas) {
        site::Volume part = *to.volume;
        part.replicas = {replica};
        Status fits = check_space(nodes, part, 0);
        if (!fits && fits.error().kind != ErrorKind::conflict) { // the node may have restarted
            NodeSessions renewed(nodes.env());
            fits = check_space(renewed, part, 0);
        }
        if (!fits && fits.error().kind == ErrorKind::conflict) {
            return fits;
        }
    }
    return {};
}

} // namespace twinsite::operations
