// `vm add`: check, create the volume, import the image, and only then define the VM. Until that
// step, neither the topology nor the cluster has a VM that could start on a partial disk.
#include "lib/operations/provision/vm_design.hpp"
#include "lib/operations/storage/driver.hpp"
#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/locks.hpp>
#include <twinsite/site/backup_schedule.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/render.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

/// The steps after which the VM's disks have their contents.
Result<Plan> plan_vm_storage(Environment& env, const VmDesign& design) {
    const site::Topology& topology = design.storage.topology;
    Plan contents;
    for (const site::DomainDisk& disk : site::domain_disks(topology, design.guest.domain)) {
        const auto own = std::ranges::find(design.disks, disk.place, &DesignedDisk::name);
        if (disk.volume != nullptr &&
            (own == design.disks.end() ||
             (own->volume == DesignedDisk::Volume::existing && !own->image && !design.is_copy))) {
            contents.append(
                TRY(driver_of(disk.lun).plan_use(env, topology, named(disk), disk.format)));
        }
    }
    std::int64_t data_bytes = 0;
    for (const DesignedDisk& each : design.disks) {
        const std::int64_t with_image = data_bytes + (each.image ? each.image->data_bytes : 0);
        Plan steps = TRY(driver_of(topology, each.name)
                             .plan_contents(env, topology, each, design.guest.vm.name, with_image));
        data_bytes = steps.steps.empty() ? data_bytes : with_image;
        contents.append(std::move(steps));
    }
    Plan result =
        TRY(plan_nodes(env, design.storage, {{}, design.add_volumes, {design.guest}})).plan;
    std::vector<std::string> exported;
    for (const DesignedDisk& each : design.disks) {
        const NamedDisk disk = TRY(find_disk(topology, each.name));
        if (each.volume != DesignedDisk::Volume::existing && driver_of(disk.lun).is_listed(disk)) {
            env.reporter.note(
                fmt::format("New volume {}: {} MiB", each.name, disk.volume->size_mib));
            exported.push_back(each.name);
        }
    }
    if (!exported.empty()) {
        result.add(apply_step(env, topology));
        result.steps.back().name = "export " + join(exported, ", ");
    }
    result.append(std::move(contents));
    return result;
}

/// The disks of a clone count as partial until the VM is defined.
Step copy_step(Environment& env, const VmDesign& design, const AddVmRequest& request) {
    std::vector<std::string> names;
    for (const DesignedDisk& each : design.disks) {
        if (each.name != design.firmware.volume) {
            names.push_back(each.name);
        }
    }
    const bool overwrites =
        !request.saved && design.disks.front().volume == DesignedDisk::Volume::existing;
    const auto copy = [&env, design, names, write = request.copy_disks]() -> Status {
        const site::Topology& topology = design.storage.topology;
        for (const DesignedDisk& each : std::span(design.disks).first(names.size())) {
            const NamedDisk disk = TRY(find_disk(topology, each.name));
            const DiskDriver& driver = driver_of(disk.lun);
            if (each.volume != DesignedDisk::Volume::existing) {
                TRY(driver.check_exported(env, disk, design.guest.vm.name, true));
            }
            TRY(driver.mark_partial(env, topology, each.name, true));
        }
        return write(names);
    };
    return {.name = fmt::format("copy the disk{} of {} to {}{}", names.size() > 1 ? "s" : "",
                                request.saved ? "the backup" : request.like, join(names, ", "),
                                overwrites ? ", overwriting its contents" : ""),
            .effect = overwrites ? Effect::destructive : Effect::change,
            .run = copy,
            .only_locks = locks_for_filling(names)};
}

/// Adds the resource of VM as stopped, before its constraints. Applying the topology keeps that
/// role.
Step disabling_step(Environment& env, const site::Topology& topology, const std::string& vm) {
    const auto add = [topology, id = site::vm_id(vm)](site::Xml& cib) -> Status {
        if (!vm_primitive(cib, id)) {
            site::Xml rendered = site::render_cib(topology);
            site::Xml primitive = *TRY(vm_primitive(rendered, id));
            set_vm_meta(primitive, "target-role", "Stopped");
            site::Xml& configuration = cib.ensure("configuration");
            configuration.ensure("resources").add(std::move(primitive));
            for (site::Xml& tag : configuration.ensure("tags").children) {
                if (tag.get("id") == site::ownership_tag) {
                    tag.add({"obj_ref", {{"id", id}}, {}});
                }
            }
        }
        return {};
    };
    return {.name = fmt::format("add {} to the cluster without starting it", vm),
            .run = [&env, add] { return edit_cib(env, add); }};
}

/// Writes the files on this host, from where they are distributed.
Step definition_step(Environment& env, const VmDesign& design, const Edit& add_vm) {
    Step step = commit_step(env, "define VM " + design.guest.vm.name, add_vm);
    step.run = [&env, design, commit = step.run]() -> Status {
        for (const DesignedDisk& each : design.disks) {
            const site::Topology& topology = design.storage.topology;
            TRY(driver_of(topology, each.name).mark_partial(env, topology, each.name, false));
        }
        TRY(record_missed(env, design.storage.topology, {.vms = {design.guest.vm.name}}));
        TRY(edit_cib(env, [&](site::Xml& cib) {
            site::forget_backups(cib, design.guest.vm.name);
            return Status();
        }));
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

Result<Locks> locks(Environment& /*env*/, const AddVmRequest& request) {
    return Locks{.objects = {"vm:" + request.vm.name}};
}

Result<Plan> plan(Environment& env, const AddVmRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    if (is_continued(env, find_vm(topology, request.vm.name).has_value())) {
        Plan rest = TRY(plan_rollout(env, {.addition = unchanged}));
        if (request.no_start && !rest.steps.empty()) { // the last two apply and verify
            rest.steps.insert(rest.steps.end() - 2, disabling_step(env, topology, request.vm.name));
        }
        return rest;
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
    if (design->is_copy) {
        result.add(copy_step(env, *design, request));
    }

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
    if (request.no_start) {
        result.add(disabling_step(env, complete.topology, vm.name));
    } else {
        preview_apply(env, complete.topology);
    }
    result.add(apply_step(env, complete.topology));
    result.add(verification_step(env, complete.topology));
    return result;
}

} // namespace twinsite::operations
