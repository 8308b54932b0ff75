// Creates, fills and removes volumes, on any kind of LUN that has them.
#include "lib/operations/disks/image_writes.hpp"
#include "lib/operations/provision/stages.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/grants.hpp>
#include <twinsite/operations/locks.hpp>
#include <twinsite/site/disk_move.hpp>

#include <fmt/format.h>

namespace twinsite::operations {

namespace {

/// An empty file that exists on every node while VOLUME holds part of an image.
std::string import_marker(const std::string& volume,
                          const std::string& beside = default_topology_file) {
    return fmt::format("{}.importing.{}", beside, join(split(volume, "/"), "+"));
}

Result<Edit> adding_vm_volume(const site::Topology& topology, const std::string& name,
                              std::int64_t size_mib) {
    if (name.find('/') == std::string::npos) {
        return fail(ErrorKind::invalid_config, "--disk-size requires --site or --lun LUN/VOLUME");
    }
    if (size_mib == 0) {
        return fail(ErrorKind::invalid_config, "a new volume requires --disk-size or --image");
    }
    return adding_volume(topology, {name, size_mib}).map_error([&](const Error& error) {
        return error.in(
            fmt::format("create {} with \"twinsite volume add\" and use --lun", printable(name)));
    });
}

Status check_importable(Environment& env, const site::Topology& topology, const DesignedDisk& each,
                        const SourceImage& image, const std::string& vm) {
    NamedDisk disk = TRY(find_disk(topology, each.name));
    if (each.volume == DesignedDisk::Volume::existing) {
        disk = TRY(find_unused(env, topology, each.name));
        return check_image_fits(image, disk, TRY(probe_volume(env, disk, vm, false)));
    }
    if (disk.lun->has_grants()) { // its only volume may be the hidden grant record
        return grant_reader(env, *disk.lun).map([](const std::string&) {});
    }
    disk.volume = &disk.lun->volumes.front(); // shows that the target is reachable
    return probe_volume(env, disk, vm, false).map([](std::int64_t) {});
}

Status import_into_volume(Environment& env, const site::Topology& topology,
                          const DesignedDisk& each, const SourceImage& image,
                          const std::string& vm) {
    const NamedDisk disk = TRY(find_disk(topology, each.name));
    if (each.volume != DesignedDisk::Volume::existing) {
        const std::int64_t capacity = TRY(probe_volume(env, disk, vm, true));
        TRY(check_image_fits(image, disk, capacity));
    }
    TRY(check_space(env, disk, image.data_bytes));
    TRY(driver_of(disk.lun).mark_partial(env, topology, each.name, true));
    const bool is_zero =
        each.volume == DesignedDisk::Volume::to_create || TRY(discard_volume(env, topology, disk));
    if (!is_zero && each.volume == DesignedDisk::Volume::existing) {
        TRY(erase_after(env, image.bytes, disk));
    }
    TRY(is_zero ? Status() : check_space(env, disk, image.bytes));
    env.reporter.activity(env.node, "copy the image");
    return write_image(env, image, disk, vm, is_zero);
}

} // namespace

std::string DiskDriver::disk_name(const std::string& lun, const std::string& stem) const {
    return lun + "/" + stem;
}

Status DiskDriver::check_unassigned(const site::Topology& topology, const NamedDisk& disk) const {
    return site::check_unused(topology, *disk.lun, *disk.volume);
}

Result<bool> DiskDriver::exists(Environment& /*env*/, const site::Topology& topology,
                                const std::string& name) const {
    return find_disk(topology, name).has_value();
}

Result<Edit> DiskDriver::adding(const site::Topology& topology, const std::string& name,
                                std::int64_t mib) const {
    return adding_volume(topology, {name, mib});
}

/// A deployment would reattach the disks that `volume remove` has kept, with their data.
Result<Plan> DiskDriver::plan_creation(Environment& env, const NamedDisk& disk,
                                       std::int64_t /*bytes*/, const char* option) const {
    NodeSessions nodes(env);
    const auto replicas = TRY(replica_space(nodes, *disk.volume));
    for (const ReplicaSpace& replica : replicas) {
        if (replica.lvm.find(replica.disk) != nullptr ||
            replica.node->execute({"test", "-e", replica.disk})) {
            return fail(
                ErrorKind::conflict,
                fmt::format("{} already exists on {} and may hold data; choose another name, "
                            "or reattach it with \"twinsite volume add\" and use {} {}",
                            replica.disk, replica.node->name(), option,
                            site::volume_name(*disk.lun, *disk.volume)));
        }
    }
    return Plan();
}

Result<Edit> DiskDriver::design(Environment& env, const site::Topology& topology,
                                DesignedDisk& disk, bool is_new) const {
    const auto found = find_disk(topology, disk.name);
    if (found) {
        TRY(check_not_grant_volume(*found));
        disk.name = name_of(*found);
    }
    if (!is_new) {
        return unchanged;
    }
    if (!found) {
        disk.volume = DesignedDisk::Volume::to_create;
        const std::int64_t bytes = disk.bytes == 0 && disk.image ? disk.image->bytes : disk.bytes;
        return adding_vm_volume(topology, disk.name, (bytes + (1 << 20) - 1) >> 20);
    }
    if (!topology_committed(env)) {
        return fail(volume_exists(disk.name));
    }
    disk.volume = DesignedDisk::Volume::from_interrupted_run;
    return unchanged;
}

Error volume_exists(const std::string& name) {
    return {ErrorKind::conflict,
            fmt::format("volume {0} already exists and may hold data; to use it, specify "
                        "--lun {0} without --site and --disk-size (--image overwrites it)",
                        name)};
}

Result<Plan> DiskDriver::plan_contents(Environment& env, const site::Topology& topology,
                                       const DesignedDisk& disk, const std::string& vm,
                                       std::int64_t data_bytes) const {
    const NamedDisk volume = TRY(find_disk(topology, disk.name));
    const bool is_new = disk.volume == DesignedDisk::Volume::to_create;
    Plan steps = TRY(is_new ? plan_creation(env, volume, disk.bytes, disk.option) : Plan());
    if (!disk.image) {
        return steps;
    }
    const SourceImage& image = *disk.image;
    TRY(check_pool_space(env, topology, *volume.volume, data_bytes));
    TRY(check_importable(env, topology, disk, image, vm));
    const std::string path = one_line(image.path);
    steps.add({.node = env.node,
               .name = fmt::format("import {} into {}", path, disk.name),
               .effect = is_new ? Effect::change : Effect::destructive,
               .details = {fmt::format("{}$ qemu-img convert -n {} {}{}", env.node, path,
                                       location(volume),
                                       is_new ? "" : "  # overwrites all data on " + disk.name)},
               .run = [&env, topology, disk, image,
                       vm] { return import_into_volume(env, topology, disk, image, vm); },
               .only_locks = locks_for_filling({disk.name})});
    return steps;
}

Status DiskDriver::mark_partial(Environment& env, const site::Topology& topology,
                                const std::string& name, bool partial) const {
    deploy::Errand request;
    if (partial) {
        request.write = {{import_marker(name), ""}};
    } else {
        request.run = {
            {"rm", "-f", "--", import_marker(name), import_marker(name, env.topology_file)}, {}};
    }
    const auto answers = TRY(ask_all(env, topology.members(), request));
    for (const auto& [node, answer] : answers) {
        if (!answer.output.ok()) {
            return fail(ErrorKind::internal, node + ": " + answer.output.error_text());
        }
    }
    return {};
}

Result<Plan> DiskDriver::plan_use(Environment& env, const site::Topology& topology,
                                  const NamedDisk& disk, const std::string& /*format*/) const {
    const std::string volume = name_of(disk);
    TRY(check_not_importing(env, topology, volume));
    deploy::Errand request;
    // Earlier releases put the marker beside the file of --topology.
    request.run = {
        {"test", "-e", import_marker(volume), "-o", "-e", import_marker(volume, env.topology_file)},
        {}};
    const auto answers = TRY(ask_all(env, topology.members(), request));
    for (const auto& [node, answer] : answers) {
        if (answer.output.exit_code != 1) {
            return fail(
                ErrorKind::conflict,
                fmt::format(
                    "an import into {} was interrupted, according to {}; repeat it with --image, "
                    "or delete {} on all nodes if the volume has been rewritten since",
                    volume, node, import_marker(volume)));
        }
    }
    return Plan();
}

Result<Plan> DiskDriver::plan_growth(Environment& env, const site::Topology& topology,
                                     const NamedDisk& disk, const GrowRequest& request) const {
    return plan_volume_growth(env, topology, disk, request);
}

Result<Plan> DiskDriver::plan_removal(Environment& env,
                                      const std::shared_ptr<site::Topology>& topology,
                                      const NamedDisk& disk, const RemoveRequest& request) const {
    return plan_volume_removal(env, topology, disk, request);
}

} // namespace twinsite::operations
