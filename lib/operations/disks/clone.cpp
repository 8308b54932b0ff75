// A clone is a new VM that is modelled on another, and gets its disks from a snapshot of that.
#include "lib/operations/disks/storage.hpp"
#include "lib/operations/provision/vm_design.hpp"

#include <twinsite/deploy/disk_preparation.hpp>
#include <twinsite/firmware/record.hpp>
#include <twinsite/site/disk_move.hpp>
#include <twinsite/site/firmware_state.hpp>

#include <fmt/format.h>

namespace twinsite::operations {

namespace {

/// Shared by a plan and its steps.
struct CloneWork {
    CloneWork(Environment& env, site::Topology loaded)
        : topology(std::move(loaded))
        , storage(env, topology) {}

    site::Topology topology;
    Storage storage;
    Subject original;
    firmware::MemoryVolume firmware;
};

/// What --to names, unless that is a LUN on which disks can be created.
Result<std::string> first_disk_of_clone(const site::Topology& topology,
                                        const CloneRequest& request) {
    if (request.to.empty()) {
        const site::Vm* model = TRY(find_vm(topology, request.vm));
        const std::string lun = TRY(or_bad_request(lun_for_new_disks(
            topology, model->home, model->luns.empty() ? "" : model->luns.front())));
        return default_disk_name(topology, lun, request.name);
    }
    const site::Lun* lun = topology.lun(request.to);
    const auto disk = find_disk(topology, request.to);
    if (lun_of(topology, request.to) == nullptr) {
        return fail(disk.error());
    }
    const bool has_unused_volume = disk && site::check_unused(topology, *disk->lun, *disk->volume);
    if (lun != nullptr &&
        (holds_image_files(lun) || (lun->has_named_volumes() && !has_unused_volume))) {
        return default_disk_name(topology, lun->name, request.name);
    }
    return request.to;
}

/// Adds the disks of the clone to ADDITION.
Status design_clone_disks(Environment& env, CloneWork& work, const CloneRequest& request,
                          AddVmRequest& addition) {
    const std::string first = TRY(first_disk_of_clone(work.topology, request));
    const auto known = find_disk(work.topology, first);
    const bool overwrites = known && first == request.to;
    if (known && !overwrites && driver_of(known->lun).is_listed(*known) &&
        !topology_committed(env)) {
        return fail(
            ErrorKind::conflict,
            fmt::format(
                "volume {0} already exists and may hold data; to overwrite it, specify --to {0}",
                first));
    }
    for (const site::DomainDisk& disk : work.original.disks) {
        if (site::is_firmware_volume(disk)) {
            continue;
        }
        const std::int64_t bytes =
            TRY(driver_of(disk.lun).contents_bytes(work.storage.nodes(), disk));
        const std::int64_t mib = deploy::volume_mib_for(bytes, lun_of(work.topology, first));
        if (!addition.vm.luns.empty()) {
            addition.more_disks.push_back({"", mib});
            continue;
        }
        if (known) {
            TRY(driver_of(known->lun).check_copy_room(work.storage.nodes(), disk, *known, 0));
        }
        addition.vm.luns = {first};
        addition.disk_mib = overwrites ? 0 : mib;
        if (overwrites) {
            TRY(work.storage.fill({first}, {{"", bytes}}, false));
        }
    }
    return addition.vm.luns.empty() ? fail(ErrorKind::conflict, request.vm + " has no disk")
                                    : Status();
}

/// Without DISKS, it reads only the firmware volume.
Status copy_to_clone(Environment& env, CloneWork& work, const FreezeOptions& freeze,
                     const std::vector<std::string>& disks) {
    const site::Topology extended = TRY(load_topology(env));
    const Snapshots taken = TRY(work.storage.take(work.original, backup::temporary, freeze));
    Images images = TRY(work.storage.images(work.original, taken));
    if (site::is_firmware_volume(work.original.disks.back())) {
        work.firmware.image = TRY(images.back().read(0));
        images.pop_back();
    }
    TRY(disks.empty() ? Status() : Storage(env, extended).fill(disks, images, true));

    return work.storage.discard();
}

} // namespace

Result<Locks> locks(Environment& env, const CloneRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    Locks all{Locks::Mode::shared, {topology_lock, "vm:" + request.vm, "vm:" + request.name}};
    if (const auto first = first_disk_of_clone(topology, request)) {
        all.objects.push_back("volume:" +
                              find_disk(topology, *first).map(name_of).value_or(*first));
    }
    return all;
}

Result<Plan> plan(Environment& env, const CloneRequest& request) {
    const auto work = std::make_shared<CloneWork>(env, TRY(load_topology(env)));
    AddVmRequest addition{.vm = {request.name, {}, {}},
                          .like = request.vm,
                          .cloud_init = request.cloud_init,
                          .no_start = request.no_start};
    // Once the VM is in the topology it has its disks, and may be running on them.
    if (find_vm(work->topology, request.name)) {
        return env.checkpoint.resumed || topology_committed(env)
                   ? plan(env, addition)
                   : fail(ErrorKind::conflict, fmt::format("VM {} already exists", request.name));
    }
    work->original = TRY(find_subject(work->topology, "vm:" + request.vm));
    TRY(design_clone_disks(env, *work, request, addition));
    if (!env.checkpoint.resumed) { // an interrupted run may have left a snapshot in that room
        TRY(Storage(env, work->topology).check_room_for_snapshots(work->original));
    }
    // The clone needs the boot entries and Secure Boot keys, but must not share the TPM's identity.
    if (site::is_firmware_volume(work->original.disks.back())) {
        addition.uefi_variables = [&env, work, freeze = request.freeze]() -> Result<std::string> {
            if (work->firmware.image.empty()) { // an earlier plan has copied the disks
                TRY(copy_to_clone(env, *work, freeze, {}));
            }
            return firmware::load(work->firmware, firmware::Part::variables);
        };
    }
    addition.copy_disks = [&env, work,
                           freeze = request.freeze](const std::vector<std::string>& disks) {
        return copy_to_clone(env, *work, freeze, disks);
    };
    return plan(env, addition);
}

} // namespace twinsite::operations
