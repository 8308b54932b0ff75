// The disks of a datastore are image files. A disk without a file is its whole volume.
#include "lib/operations/storage/file_writes.hpp"
#include "lib/operations/storage/images.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/disks/unused.hpp>
#include <twinsite/operations/locks.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/storage_references.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

/// The topology does not say which images of a datastore a VM has.
Status check_in_no_domain(const site::Topology& topology, const NamedDisk& image) {
    const std::string name = name_of(image);
    for (const site::Vm& vm : topology.vms) {
        const site::Xml domain =
            TRY(vm.uses(*image.lun, *image.volume) ? read_domain(vm) : site::Xml());
        if (std::ranges::count(site::referenced_disks(topology, domain), name,
                               &site::DomainDisk::place) > 0) {
            return fail(ErrorKind::conflict, fmt::format("{} is a disk of {}", name, vm.name));
        }
    }
    return {};
}

class DatastoreDriver final : public DiskDriver {
public:
    [[nodiscard]] std::string disk_name(const std::string& lun,
                                        const std::string& stem) const override {
        return DiskDriver::disk_name(lun, stem) + ".qcow2";
    }

    [[nodiscard]] bool is_listed(const NamedDisk& disk) const override { return disk.file.empty(); }

    Status check_unassigned(const site::Topology& topology, const NamedDisk& disk) const override {
        return is_listed(disk) ? DiskDriver::check_unassigned(topology, disk)
                               : check_in_no_domain(topology, disk);
    }

    Result<bool> exists(Environment& env, const site::Topology& topology,
                        const std::string& name) const override {
        const NamedDisk image = TRY(find_disk(topology, name));
        return TRY(image_allocation(env, image)).has_value();
    }

    Result<Edit> adding(const site::Topology& /*topology*/, const std::string& /*name*/,
                        std::int64_t /*mib*/) const override {
        return unchanged;
    }

    Result<Plan> plan_creation(Environment& env, const NamedDisk& disk, std::int64_t bytes,
                               const char* /*option*/) const override {
        return plan_new_image(env, disk, bytes);
    }

    /// Without a file, DISK stands for the images that the given domain XML has on the datastore.
    Result<Edit> design(Environment& /*env*/, const site::Topology& topology, DesignedDisk& disk,
                        bool /*is_new*/) const override {
        TRY(find_disk(topology, disk.name).map([](const NamedDisk&) {}));
        if (disk.bytes == 0 && disk.image) {
            disk.bytes = disk.image->bytes;
        }
        if (disk.bytes > 0) {
            disk.volume = DesignedDisk::Volume::to_create;
        }
        return unchanged;
    }

    Result<Plan> plan_contents(Environment& env, const site::Topology& topology,
                               const DesignedDisk& disk, const std::string& vm,
                               std::int64_t data_bytes) const override {
        if (disk.volume == DesignedDisk::Volume::existing) {
            return Plan();
        }
        TRY(check_not_importing(env, topology, disk.name));
        const NamedDisk file = TRY(find_disk(topology, disk.name));
        const auto import = [&env, source = disk.image, vm](const NamedDisk& to) {
            return source ? write_image(env, *source, to, vm, true) : Status();
        };
        Plan creation = TRY(plan_new_image(env, file, disk.bytes, import));
        if (disk.image && !creation.steps.empty()) {
            creation.steps.front().name += " from " + one_line(disk.image->path);
            creation.steps.front().only_locks = locks_for_filling({disk.name});
            TRY(check_datastore_room(env, file, data_bytes));
        }
        return creation;
    }

    /// An imported image gets its name only when it is complete.
    Status mark_partial(Environment& /*env*/, const site::Topology& /*topology*/,
                        const std::string& /*name*/, bool /*partial*/) const override {
        return {};
    }

    Result<Plan> plan_use(Environment& env, const site::Topology& topology, const NamedDisk& disk,
                          const std::string& format) const override {
        if (is_listed(disk)) {
            return bad_request(fmt::format(
                "{0} is a datastore; name an image, such as {0}/data.qcow2", disk.lun->name));
        }
        TRY(check_not_importing(env, topology, name_of(disk)));
        TRY(image_capacity(env, disk, format).map([](std::int64_t) {}));
        return Plan{{adoption_step(env, disk, format)}};
    }

    Result<Plan> plan_growth(Environment& env, const site::Topology& topology,
                             const NamedDisk& disk, const GrowRequest& request) const override {
        return is_listed(disk) ? DiskDriver::plan_growth(env, topology, disk, request)
                               : plan_image_growth(env, topology, disk, request.size_mib << 20);
    }

    Status announce_size(Environment& env, const site::Topology& /*topology*/,
                         const NamedDisk& disk, std::int64_t /*bytes*/) const override {
        return grow_file_system(env, disk);
    }

    Result<Plan> plan_removal(Environment& env, const std::shared_ptr<site::Topology>& topology,
                              const NamedDisk& disk, const RemoveRequest& request) const override {
        if (is_listed(disk)) {
            return DiskDriver::plan_removal(env, topology, disk, request);
        }
        if (!request.delete_data) {
            return bad_request(
                request.name +
                " is an image file; delete it with --delete-data once no VM uses it");
        }
        if (!TRY(image_allocation(env, disk))) {
            return env.checkpoint.resumed ? Result<Plan>(Plan())
                                          : bad_request(location(disk) + " does not exist");
        }
        TRY(check_not_importing(env, *topology, name_of(disk)));
        TRY(prove_unused(env, *topology, {disk}));
        return Plan{{{.node = env.node,
                      .name = "permanently delete the data of " + request.name,
                      .effect = Effect::destructive,
                      .details = {fmt::format("{}$ rm {}", env.node, location(disk))},
                      .run = [&env, topology, disk] { return delete_image(env, disk); }}}};
    }

    [[nodiscard]] std::string location(const NamedDisk& disk) const override {
        return site::image_path(*disk.lun, disk.file);
    }

    Status check_exported(Environment& /*env*/, const NamedDisk& /*disk*/,
                          const std::string& /*vm*/, bool /*is_new*/) const override {
        return {};
    }

    Result<std::int64_t> contents_bytes(NodeSessions& nodes,
                                        const site::DomainDisk& disk) const override {
        return image_capacity(nodes.env(), named(disk), disk.format);
    }

    Result<std::int64_t> capacity_for(NodeSessions& /*nodes*/, const NamedDisk& /*disk*/,
                                      std::int64_t bytes) const override {
        return bytes;
    }

    Result<ExportedImage> in_snapshot(ImageExports& exports, Session& node,
                                      const std::string& snapshot, std::int64_t volume_bytes,
                                      const site::DomainDisk& disk) const override {
        return is_listed(named(disk))
                   ? DiskDriver::in_snapshot(exports, node, snapshot, volume_bytes, disk)
                   : exports.in_snapshot(node, snapshot, disk);
    }

    Result<ExportedImage> open(ImageExports& exports, NodeSessions& nodes,
                               const site::DomainDisk& disk) const override {
        Session* here = TRY(nodes.open(nodes.env().node));
        return exports.open(*here, location(named(disk)), disk.format, false);
    }

    Status prepare_write(NodeSessions& nodes, DiskWrite& write) const override {
        Environment& env = nodes.env();
        if (is_listed(named(write.disk))) {
            return fail(
                ErrorKind::conflict,
                fmt::format("datastore {0} cannot be overwritten as a whole; name a VM, or an "
                            "image such as {0}/web.qcow2",
                            write.disk.lun->name));
        }
        TRY(image_allocation(env, named(write.disk)).map([](const auto&) {}));
        write.reserve_bytes = file_write_reserve(write.image);
        write.space = TRY(replica_space(nodes, *write.disk.volume));
        std::int64_t& chunk = write.target.replicas.emplace_back().chunk_bytes;
        for (const ReplicaSpace& replica : write.space) {
            chunk = std::max(chunk, replica.lvm.chunk_bytes(replica.disk));
        }
        write.target.progress = [&env, what = write.image.name,
                                 total = write.image.bytes](std::int64_t done) {
            report_bytes(env, env.node, what, done, total);
        };
        return {};
    }

    Status check_write_room(Environment& env, const DiskWrite& write,
                            std::int64_t& needed) const override {
        const backup::Image& image = write.image;
        const NamedDisk to = named(write.disk);
        std::int64_t growth = image.bytes - TRY(image_allocation(env, to)).value_or(0);
        const auto check = [&] {
            return check_datastore_room(env, to, needed + std::max<std::int64_t>(growth, 0));
        };
        if (!check()) {
            growth -= image.bytes - TRY(nonzero_bytes(image));
            TRY(check());
        }
        needed += std::max<std::int64_t>(growth, 0);
        return {};
    }

    Result<std::vector<backup::WriteEstimate>> estimate(Environment& env,
                                                        const DiskWrite& write) const override {
        return std::vector{TRY(estimate_image_file(env, write.image, write.disk, write.target))};
    }

    Status write(NodeSessions& nodes, const DiskWrite& write) const override {
        return write_image_file(nodes, write.image, write.disk, write.target);
    }

    /// The copy of an image is as sparse as the original.
    Status check_copy_room(NodeSessions& nodes, const site::DomainDisk& from, const NamedDisk& to,
                           std::int64_t bytes) const override {
        Environment& env = nodes.env();
        if (holds_image_files(from.lun)) {
            bytes = TRY(image_allocation(env, named(from))).value_or(bytes);
        }
        const std::int64_t replaced = TRY(image_allocation(env, to)).value_or(0);
        return check_datastore_room(env, to, bytes - replaced);
    }

    Status begin_copy(Environment& env, const NamedDisk& to, std::int64_t bytes) const override {
        return create_image(env, to, bytes);
    }

    Status check_copy_can_continue(NodeSessions& nodes, const NamedDisk& to) const override {
        TRY(DiskDriver::check_copy_can_continue(nodes, to));
        return check_datastore_room(nodes.env(), to, 0);
    }
};

} // namespace

const DiskDriver& datastore_driver() {
    static const DatastoreDriver driver;
    return driver;
}

} // namespace twinsite::operations
