// `vm add`: check, create the volume, import the image, and only then define the VM. Until that
// last step, neither the topology nor the cluster has a VM that could start on a partial disk.
#include "cli/disks/guests.hpp"
#include "cli/disks/space.hpp"
#include "cli/output.hpp"
#include "cli/setup/stages.hpp"
#include "cli/vm/hosts.hpp"
#include "cli/vm/plan.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/domain_edit.hpp>

#include <fmt/format.h>

namespace twinsite::cli {

namespace {

class VmAddition {
public:
    VmAddition(const Options& options, const VmPlan& plan)
        : options_(options)
        , plan_(plan)
        , topology_(plan.storage.topology)
        , vm_(plan.guest.vm) {}

    Exit run(bool yes) const {
        describe();
        const auto preview =
            check_volume().and_then([&] { return put_preview(vm_.name + ".xml", plan_.xml); });
        if (!preview) {
            return report(options_, preview.error(), Exit::findings);
        }
        if (const auto findings = check_host_cpus(topology_, {plan_.guest})) {
            print_advice(*findings);
        } else {
            fmt::print(stderr, "notice: CPU models not compared: {}\n", findings.error().message);
        }
        if (!yes) {
            return add_and_deploy(options_, plan_.with_vm(*preview), false);
        }
        Exit exit = deploy_until(plan_.with_vm(*preview), DeployUntil::checked);
        if (exit == Exit::fine && plan_.volume != VmPlan::Volume::existing) {
            exit = deploy_until([&](const std::string&) { return plan_.storage.text; },
                                DeployUntil::applied);
        }
        if (exit != Exit::fine) {
            return exit;
        }
        if (const auto ready = fill_volume().and_then([&] { return commit(); }); !ready) {
            return report(options_,
                          ready.error().in(
                              vm_.name + " was not added; run the same command again to continue"),
                          Exit::findings);
        }
        return finish_addition(options_);
    }

private:
    void describe() const {
        const Progress progress(options_);
        progress.end(fmt::format("VM {}: site {}, {} MiB of memory, {} vCPU{}", vm_.name, vm_.home,
                                 vm_.memory_mib, std::max<std::int64_t>(vm_.cpus, 1),
                                 vm_.cpus > 1 ? "s" : ""));
        const auto disk = find_disk(topology_, plan_.disk);
        const bool is_new = plan_.volume == VmPlan::Volume::to_create;
        if (disk && is_new) {
            progress.end(fmt::format("New volume {}: {} MiB{}", plan_.disk, disk->volume->size_mib,
                                     plan_.image ? "" : ", empty"));
        }
        if (disk && plan_.image) {
            progress.would(own_name(),
                           fmt::format("qemu-img convert -n {} {}{}", one_line(plan_.image->path),
                                       volume_location(*disk),
                                       is_new ? "" : "  # overwrites all data on " + plan_.disk));
        }
    }

    /// An empty file that exists while VOLUME holds part of an image.
    [[nodiscard]] std::string import_marker(const std::string& volume) const {
        return fmt::format("{}.importing.{}", options_.topology, join(split(volume, "/"), "+"));
    }

    /// A deployment would reattach the disks that `volume remove` has kept, with their data.
    Status check_no_leftover_disks() const {
        const NamedDisk disk = TRY(find_disk(topology_, plan_.disk));
        NodeSessions nodes;
        const auto replicas = TRY(replica_space(nodes, *disk.volume));
        for (const ReplicaSpace& replica : replicas) {
            if (replica.lvm.find(replica.disk) != nullptr ||
                replica.node->execute({"test", "-e", replica.disk})) {
                return fail(
                    ErrorKind::conflict,
                    fmt::format("{} already exists on {} and may hold data; choose another name, "
                                "or reattach it with \"twinsite volume add\" and use --lun {}",
                                replica.disk, replica.node->name(), plan_.disk));
            }
        }
        return {};
    }

    Status check_volume() const {
        if (plan_.volume == VmPlan::Volume::to_create) {
            TRY(check_no_leftover_disks());
        }
        const bool replaced = plan_.image || plan_.volume == VmPlan::Volume::to_create;
        for (const site::DomainDisk& disk : site::domain_disks(topology_, plan_.guest.domain)) {
            if (disk.volume != nullptr && !(replaced && disk.place == plan_.disk) &&
                std::filesystem::exists(import_marker(disk.place))) {
                return fail(
                    ErrorKind::conflict,
                    fmt::format("an import into {} was interrupted; repeat it with --image, "
                                "or delete {} if the volume has been rewritten since",
                                disk.place, import_marker(disk.place)));
            }
        }
        if (!plan_.image) {
            return {};
        }
        NamedDisk disk = TRY(find_disk(topology_, plan_.disk));
        if (disk.lun->converged() && !disk.lun->has_replica_on(own_name())) {
            return fail(ErrorKind::conflict,
                        fmt::format("this host has no replica of {}; run the command on {}",
                                    plan_.disk, disk.lun->replicas().front().node));
        }
        TRY(check_pool_space(topology_, *disk.volume, plan_.image->data_bytes));
        if (plan_.volume != VmPlan::Volume::existing) {
            disk.volume = &disk.lun->volumes.front(); // shows that the target can be reached
            return probe_volume(disk, vm_.name, false).map([](std::int64_t) {});
        }
        disk = TRY(find_unused(topology_, plan_.disk));
        return check_image_fits(*plan_.image, disk, TRY(probe_volume(disk, vm_.name, false)));
    }

    Exit deploy_until(const Edit& edit, DeployUntil stage) const {
        return add_and_deploy(options_, edit, true, {}, stage);
    }

    Status fill_volume() const {
        if (plan_.image) {
            const SourceImage& image = *plan_.image;
            const bool fresh = plan_.volume == VmPlan::Volume::to_create;
            const NamedDisk disk = TRY(find_disk(topology_, plan_.disk));
            if (plan_.volume != VmPlan::Volume::existing) {
                const std::int64_t room = TRY(probe_volume(disk, vm_.name, true));
                TRY(check_image_fits(image, disk, room));
            }
            TRY(check_space(disk, image.data_bytes));
            TRY(replace_file(import_marker(plan_.disk), ""));
            const bool is_zero = fresh || TRY(discard_volume(topology_, disk));
            TRY(is_zero ? Status() : check_space(disk, image.bytes));
            Progress(options_).doing(
                own_name(), fmt::format("import {} into {}", one_line(image.path), plan_.disk));
            TRY(write_image(options_, image, disk, vm_.name, is_zero));
        }
        remove_file(import_marker(plan_.disk));
        return {};
    }

    /// Writes the files on this host, from where a deployment distributes them.
    Status commit() const {
        // The file may have been edited during a long import.
        const auto edited =
            TRY(edit_topology(options_.topology, setting("vms", vm_.name, config::to_text(vm_))));
        if (!plan_.seed.empty()) {
            const std::filesystem::path seed = site::seed_image_path(vm_.name);
            std::error_code reported_below;
            std::filesystem::create_directories(seed.parent_path(), reported_below);
            TRY(replace_file(seed, plan_.seed, 0600));
        }
        TRY(make_state_folder(std::filesystem::path(vm_.config).parent_path()));
        TRY(replace_file(vm_.config, plan_.xml, 0600));
        return put_topology(options_, edited.text, true).map([](const Options&) {});
    }

    const Options& options_;
    const VmPlan& plan_;
    const site::Topology& topology_;
    const site::Vm& vm_;
};

} // namespace

Exit run_vm_add(const Options& options, const AddVmOptions& add) {
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    if (is_unfinished(options) && find_vm(*loaded.topology, add.wish.name)) {
        return finish_addition(options);
    }
    auto plan = plan_vm(options, *loaded.topology, add);
    if (!plan) {
        return report(options, plan.error(),
                      plan.error().kind == ErrorKind::unreachable ? Exit::findings : Exit::usage);
    }
    const auto complete = edit_topology(options.topology, plan->with_vm(plan->guest.vm.config));
    if (!complete) {
        return report(options, complete.error(), Exit::findings);
    }
    plan->guest.vm = **find_vm(complete->topology, add.wish.name); // with its volumes resolved
    if (const auto valid = check_planned_vm(*plan); !valid) {
        return report(options, valid.error(), Exit::usage);
    }
    return VmAddition(options, *plan).run(add.yes);
}

} // namespace twinsite::cli
