#include "lib/operations/provision/vm_belongings.hpp"

#include "lib/operations/disks/storage.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/domain/references.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/disks/unused.hpp>
#include <twinsite/operations/domains.hpp>
#include <twinsite/site/disk_move.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/storage_references.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

constexpr const char* disks_checkpoint = "disks to delete";
constexpr const char* files_checkpoint = "files to delete";

/// "" if DISK, whose <disk> is ELEMENT, belongs to VM alone and can be deleted.
std::string reason_to_keep(const site::Topology& topology, const VmDomains& domains,
                           const site::Vm& vm, const site::DomainDisk& disk,
                           const site::Xml& element) {
    if (disk.volume == nullptr || !vm.uses(*disk.lun, *disk.volume) ||
        !find_disk(topology, disk.place)) {
        return "twinsite does not manage it";
    }
    if (domain::access_of(domain::View(&element)) != domain::Access::exclusive || disk.offset > 0) {
        return "it is shared, read-only or only part of a volume";
    }
    const bool is_listed = driver_of(disk.lun).is_listed(named(disk));
    site::DomainDisk whole = disk;
    whole.bytes = 0;
    for (const site::VmDomain& other : domains.readable) {
        const auto overlaps = [&](const site::DomainDisk& each) { return whole.overlaps(each); };
        if (other.vm.name != vm.name &&
            ((is_listed && other.vm.uses(*disk.lun, *disk.volume)) ||
             std::ranges::any_of(site::referenced_disks(topology, other.domain), overlaps))) {
            return other.vm.name + " also uses it";
        }
    }
    if (disk.lun->client_of(*disk.volume) != nullptr ||
        std::ranges::count(disk.lun->target.external_volumes, disk.volume->name) > 0) {
        return "it is exported to other initiators";
    }
    return is_listed && !site::may_change_volumes(*disk.lun)
               ? "its LUN has a tiebreaker; use \"twinsite lun remove\""
               : "";
}

Status delete_vm_snapshots(Environment& env, const std::string& vm) {
    const site::Topology topology = TRY(load_topology(env));
    Storage storage(env, topology);
    const Snapshots snapshots = TRY(storage.list("vm:" + vm));
    TRY(storage.remove(snapshots));
    TRY(storage.nodes().all_reached_unless_down());
    return record_missed(env, topology, {.deleted = {"vm:" + vm}});
}

Status delete_vm_disk(Environment& env, const std::string& name) {
    const site::Topology topology = TRY(load_topology(env));
    if (!TRY(driver_of(topology, name).exists(env, topology, name))) {
        return {};
    }
    const Plan removal = TRY(plan(env, RemoveVolumeRequest{{name, name, true}}));
    return run_steps(env, removal);
}

Status delete_vm_files(Environment& env, std::vector<std::string> argv) {
    const site::Topology topology = TRY(load_topology(env));
    TRY(record_missed(env, topology, {.deleted = {argv.begin(), argv.end()}}));
    argv.insert(argv.begin(), {"rm", "-f", "--"});
    for (const site::Node& node : present_nodes(env, topology.nodes)) {
        TRY(env.remote.run_ok(node.name, {argv, {}}).map([](const std::string&) {}));
    }
    return {};
}

} // namespace

Status VmBelongings::save(Checkpoint& checkpoint) const {
    TRY(checkpoint.save(disks_checkpoint, join(disks, "\n")));
    return checkpoint.save(files_checkpoint, join(files, "\n"));
}

VmBelongings VmBelongings::saved_in(const Checkpoint& checkpoint) {
    return {split(checkpoint.get(disks_checkpoint), "\n"),
            split(checkpoint.get(files_checkpoint), "\n")};
}

Result<VmBelongings> belongings_of(Environment& env, const site::Topology& topology,
                                   const site::Vm& vm) {
    const VmDomains domains = read_vm_domains(topology);
    if (!domains.unreadable.empty()) {
        return fail(refusal_for(domains.unreadable.front()));
    }
    site::Xml domain = TRY(read_domain(vm));
    std::map<std::string, std::string> kept;
    const auto disks = site::domain_disks(topology, domain);
    for (const site::DomainDisk& disk : disks) {
        if (std::string reason = reason_to_keep(topology, domains, vm, disk,
                                                *site::disk_called(domain, disk.device));
            !reason.empty()) {
            kept.emplace(disk.place, std::move(reason));
        }
    }
    VmBelongings own{.files = {site::seed_image_path(vm.name)}};
    Subject subject{"vm:" + vm.name, {}, {{&vm, domain}}};
    std::map<const site::Lun*, std::size_t> deleted;
    for (const site::DomainDisk& disk : disks) {
        if (kept.contains(disk.place) || std::ranges::count(own.disks, disk.place) > 0) {
            continue;
        }
        if (driver_of(disk.lun).is_listed(named(disk))) {
            if (++deleted[disk.lun] == disk.lun->volumes.size()) {
                kept[disk.place] = "it is the last volume of its LUN; use \"twinsite lun remove\"";
                continue;
            }
            TRY(prove_ours(env, {named(disk)}));
        }
        own.disks.push_back(disk.place);
        subject.disks.push_back(disk);
        subject.disks.back().bytes = 0;
    }
    TRY(prove_only_user(env, topology, subject));
    for (const auto& [place, reason] : kept) {
        env.reporter.warning(fmt::format("warning: {} is kept, because {}", place, reason));
    }
    if (vm.config == env.path(fmt::format("/etc/twinsite/vm/{}.xml", vm.name))) {
        own.files.insert(own.files.end(), {vm.config, vm.config + ".before-move"});
    }
    return own;
}

Plan plan_vm_deletion(Environment& env, const std::string& vm, const VmBelongings& belongings) {
    Plan steps;
    steps.add({.name = "delete the snapshots of " + vm,
               .effect = Effect::destructive,
               .run = [&env, vm] { return delete_vm_snapshots(env, vm); }});
    for (const std::string& disk : belongings.disks) {
        steps.add({.name = "permanently delete the data of " + disk,
                   .effect = Effect::destructive,
                   .run = [&env, disk] { return delete_vm_disk(env, disk); }});
    }
    steps.add({.name = fmt::format("delete the files of {} on all nodes", vm),
               .effect = Effect::destructive,
               .details = belongings.files,
               .run = [&env, files = belongings.files] { return delete_vm_files(env, files); }});
    return steps;
}

} // namespace twinsite::operations
