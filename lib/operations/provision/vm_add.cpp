// `vm add`: check, create the volume, import the image, and only then define the VM. Until that
// step, neither the topology nor the cluster has a VM that could start on a partial disk.
#include "lib/operations/disks/datastore_images.hpp"
#include "lib/operations/disks/image_writes.hpp"
#include "lib/operations/provision/vm_design.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/disks/space.hpp>
#include <twinsite/operations/grants.hpp>
#include <twinsite/site/domain.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

/// An empty file that exists on every node while VOLUME holds part of an image.
std::string import_marker(const std::string& volume,
                          const std::string& beside = default_topology_file) {
    return fmt::format("{}.importing.{}", beside, join(split(volume, "/"), "+"));
}

Status set_import_marker(Environment& env, const VmDesign& design, const DesignedDisk& each,
                         bool present) {
    deploy::Errand request;
    if (present) {
        request.write = {{import_marker(each.name), ""}};
    } else {
        request.run = {{"rm", "-f", "--", import_marker(each.name),
                        import_marker(each.name, env.topology_file)},
                       {}};
    }
    const auto answers = TRY(ask_all(env, design.storage.topology.members(), request));
    for (const auto& [node, answer] : answers) {
        if (!answer.output.ok()) {
            return fail(ErrorKind::internal, node + ": " + answer.output.error_text());
        }
    }
    return {};
}

/// DATA_BYTES: of this image and the preceding ones, which share a pool.
Status check_vm_volume(Environment& env, const VmDesign& design, const DesignedDisk& each,
                       std::int64_t data_bytes) {
    const site::Topology& topology = design.storage.topology;
    if (each.volume == DesignedDisk::Volume::to_create) {
        const NamedDisk disk = TRY(find_disk(topology, each.name));
        TRY(check_no_leftover_disks(
            env, disk, each.name == design.firmware.volume ? "--firmware-volume" : "--lun"));
    }
    const bool exists = each.volume == DesignedDisk::Volume::existing;
    if (!each.image) {
        return {};
    }
    NamedDisk disk = TRY(find_disk(topology, each.name));
    if (disk.lun->converged() && !disk.lun->has_replica_on(env.node)) {
        return fail(ErrorKind::conflict,
                    fmt::format("this host has no replica of {}; run the command on {}", each.name,
                                disk.lun->replicas().front().node));
    }
    TRY(check_pool_space(env, topology, *disk.volume, data_bytes));
    if (!exists && disk.lun->has_grants()) { // its only volume may be the hidden grant record
        return grant_reader(env, *disk.lun).map([](const std::string&) {});
    }
    if (!exists) {
        disk.volume = &disk.lun->volumes.front(); // shows that the target is reachable
        return probe_volume(env, disk, design.guest.vm.name, false).map([](std::int64_t) {});
    }
    disk = TRY(find_unused(env, topology, each.name));
    return check_image_fits(*each.image, disk,
                            TRY(probe_volume(env, disk, design.guest.vm.name, false)));
}

Status check_vm_volumes(Environment& env, const VmDesign& design) {
    const site::Topology& topology = design.storage.topology;
    for (const site::DomainDisk& disk : site::domain_disks(topology, design.guest.domain)) {
        const auto own = std::ranges::find(design.disks, disk.place, &DesignedDisk::name);
        if (disk.volume != nullptr && disk.file.empty() &&
            (own == design.disks.end() ||
             (own->volume == DesignedDisk::Volume::existing && !own->image))) {
            TRY(check_no_partial_image(env, topology, disk.place));
        }
    }
    std::int64_t data_bytes = 0;
    for (const DesignedDisk& each : design.disks) {
        data_bytes += each.image ? each.image->data_bytes : 0;
        TRY(each.on_datastore ? Status() : check_vm_volume(env, design, each, data_bytes));
    }
    return {};
}

Status import_image(Environment& env, const VmDesign& design, const DesignedDisk& each,
                    const SourceImage& image) {
    const std::string& vm = design.guest.vm.name;
    const NamedDisk disk = TRY(find_disk(design.storage.topology, each.name));
    if (each.volume != DesignedDisk::Volume::existing) {
        const std::int64_t capacity = TRY(probe_volume(env, disk, vm, true));
        TRY(check_image_fits(image, disk, capacity));
    }
    TRY(check_space(env, disk, image.data_bytes));
    TRY(set_import_marker(env, design, each, true));
    const bool is_zero = each.volume == DesignedDisk::Volume::to_create ||
                         TRY(discard_volume(env, design.storage.topology, disk));
    if (!is_zero && each.volume == DesignedDisk::Volume::existing) {
        TRY(erase_after(env, image.bytes, disk));
    }
    TRY(is_zero ? Status() : check_space(env, disk, image.bytes));
    env.reporter.activity(env.node, "copy the image");
    return write_image(env, image, disk, vm, is_zero);
}

/// The steps after which the VM's disks have their contents.
Result<Plan> plan_vm_storage(Environment& env, const VmDesign& design) {
    TRY(check_vm_volumes(env, design));
    Plan result =
        TRY(plan_nodes(env, design.storage, {{}, design.add_volumes, {design.guest}})).plan;
    std::vector<std::string> exported;
    for (const DesignedDisk& each : design.disks) {
        if (each.volume != DesignedDisk::Volume::existing && !each.on_datastore) {
            const NamedDisk disk = TRY(find_disk(design.storage.topology, each.name));
            env.reporter.note(
                fmt::format("New volume {}: {} MiB", each.name, disk.volume->size_mib));
            exported.push_back(each.name);
        }
    }
    if (!exported.empty()) {
        result.add(apply_step(env, design.storage.topology));
        result.steps.back().name = "export " + join(exported, ", ");
    }
    for (const DesignedDisk& each : design.disks) {
        if (!each.image || each.on_datastore) {
            continue;
        }
        const bool is_new = each.volume == DesignedDisk::Volume::to_create;
        const NamedDisk disk = TRY(find_disk(design.storage.topology, each.name));
        const std::string path = one_line(each.image->path);
        result.add({.node = env.node,
                    .name = fmt::format("import {} into {}", path, each.name),
                    .effect = is_new ? Effect::change : Effect::destructive,
                    .details = {fmt::format(
                        "{}$ qemu-img convert -n {} {}{}", env.node, path, volume_location(disk),
                        is_new ? "" : "  # overwrites all data on " + each.name)},
                    .run = [&env, design, each, image = *each.image] {
                        return import_image(env, design, each, image);
                    }});
    }
    return result;
}

/// IS_CLONE: an earlier step may have yet to write an image that counts as existing.
Result<Plan> plan_image_files(Environment& env, const VmDesign& design, bool is_clone) {
    const site::Topology& topology = design.storage.topology;
    Plan result;
    std::int64_t data_bytes = 0;
    for (const site::DomainDisk& disk : site::domain_disks(topology, design.guest.domain)) {
        if (disk.file.empty()) {
            continue;
        }
        const NamedDisk file{disk.lun, disk.volume, disk.file};
        const auto own = std::ranges::find(design.disks, disk.place, &DesignedDisk::name);
        if (own == design.disks.end() || own->file_bytes == 0) {
            TRY(is_clone ? Status() : image_capacity(env, file, disk.format).map([](auto) {}));
            result.add(adoption_step(env, file, disk.format));
            continue;
        }
        const auto import = [&env, source = own->image,
                             vm = design.guest.vm.name](const NamedDisk& to) {
            return source ? write_image(env, *source, to, vm, true) : Status();
        };
        Plan creation = TRY(plan_new_image(env, file, own->file_bytes, import));
        if (const auto& source = own->image; source && !creation.steps.empty()) {
            creation.steps.front().name += " from " + one_line(source->path);
            data_bytes += source->data_bytes;
            TRY(check_datastore_room(env, file, data_bytes));
        }
        result.append(std::move(creation));
    }
    return result;
}

/// Writes the files on this host, from where they are distributed.
Step definition_step(Environment& env, const VmDesign& design, const Edit& add_vm) {
    Step step = commit_step(env, "define VM " + design.guest.vm.name, add_vm);
    step.run = [&env, design, commit = step.run]() -> Status {
        for (const DesignedDisk& each : design.disks) {
            TRY(each.on_datastore ? Status() : set_import_marker(env, design, each, false));
        }
        deploy::Errand request;
        for (const auto& [path, content] : design.files) {
            request.write.push_back({path, content, 0600, {}, deploy::Origin::copied});
        }
        return env.remote.ask_one(env.node, request, std::chrono::minutes(1))
            .and_then([&](const deploy::Answer&) { return commit(); });
    };
    return step;
}

} // namespace

Status check_no_partial_image(Environment& env, const site::Topology& topology,
                              const std::string& volume) {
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
    return {};
}

Status check_no_leftover_disks(Environment& env, const NamedDisk& disk, std::string_view option) {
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
    return {};
}

Result<Plan> plan(Environment& env, const AddVmRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    if (is_continued(env, find_vm(topology, request.vm.name).has_value())) {
        return plan_rollout(env, {.addition = unchanged});
    }
    auto design = design_vm(env, topology, request);
    if (!design) {
        return design.error().kind == ErrorKind::unreachable ? fail(design.error())
                                                             : bad_request(design.error());
    }
    site::Vm& vm = design->guest.vm;
    const Edit add_vm = setting({"vms", vm.name}, config::to_text(vm));
    const auto complete = TRY(edit_topology(env, in_sequence({design->add_volumes, add_vm})));
    vm = *TRY(find_vm(complete.topology, vm.name)); // with its volumes resolved
    TRY(or_bad_request(check_designed_vm(env, *design)));
    env.reporter.note(fmt::format("VM {}: site {}, {} MiB of memory, {} vCPU{}", vm.name, vm.home,
                                  vm.memory_mib, std::max<std::int64_t>(vm.cpus, 1),
                                  vm.cpus > 1 ? "s" : ""));
    TRY(check_host_capabilities(env, topology, request, design->guest.domain));
    Plan result = TRY(plan_vm_storage(env, *design));
    result.append(TRY(plan_image_files(env, *design, !request.like.empty())));
    if (const auto findings = check_host_cpus(env, topology, {design->guest})) {
        report_advice(env, *findings);
    } else {
        env.reporter.warning("notice: CPU models not compared: " + findings.error().message);
    }
    result.append(TRY(plan_firmware(env, design->storage.topology, request, design->firmware,
                                    design->guest.domain)));
    result.append(TRY(plan_iso_copies(env, topology, design->isos)));
    result.add(definition_step(env, *design, add_vm));
    result.append(plan_distribution(env, complete, design->files));
    result.append(plan_chap_secrets(env, complete.topology, {design->guest}));
    preview_apply(env, complete.topology);
    result.add(apply_step(env, complete.topology));
    result.add(verification_step(env, complete.topology));
    return result;
}

} // namespace twinsite::operations
