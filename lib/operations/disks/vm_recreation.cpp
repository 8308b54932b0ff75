// Restores VMs that the topology lacks: `vm add`, with the definition and the disks of a backup.
#include "lib/operations/disks/stored_backups.hpp"
#include "lib/operations/provision/vm_design.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/disk_preparation.hpp>
#include <twinsite/firmware/record.hpp>
#include <twinsite/operations/runner.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/firmware_state.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

/// Checkpoint key: the VM that --all is adding.
constexpr const char* adding_key = "adding";

bool is_continuing(const Environment& env) {
    return env.checkpoint.resumed || env.checkpoint.replanned || topology_committed(env);
}

/// A disk that exists is used only if it is as a new cluster has it: unassigned, and empty at both
/// ends, where partition tables and file systems leave their marks.
Status check_free(Environment& env, RestoreWork& work, const std::string& name) {
    const NamedDisk disk = TRY(find_unused(env, work.topology, name).map_error([](Error error) {
        error.message += "; to restore to new disks, add --as NAME";
        return error;
    }));
    ImageExports exports;
    const ExportedImage raw =
        TRY(driver_of(disk.lun).open(exports, work.storage.nodes(),
                                     {{}, name, disk.lun, disk.volume, 0, 0, disk.file, "qcow2"}));
    const backup::Image image = backup::image_of(raw.device, name, raw.bytes);
    for (const std::int64_t block : {std::int64_t{0}, image.blocks() - 1}) {
        if (TRY(image.read(block)).find_first_not_of('\0') != std::string::npos) {
            return fail(ErrorKind::conflict,
                        fmt::format("{0} exists and holds data; restore beside it with --as NAME, "
                                    "or run \"twinsite volume remove {0} --delete-data\" first",
                                    name));
        }
    }
    return exports.close();
}

/// The one that it had, unless the VM gets another name or that place cannot be used again.
Result<std::string> target_of(const site::Topology& topology, const SavedVm& saved,
                              const site::DomainDisk& disk, const std::string& name) {
    const std::string former = disk.lun == nullptr ? "" : disk.lun->name;
    if (name == saved.entry.name && disk.bytes == 0 && topology.lun(former) != nullptr &&
        (!holds_image_files(disk.lun) || disk.format == "qcow2")) {
        return disk.place;
    }
    const std::string lun = TRY(lun_for_new_disks(topology, saved.entry.home, former));
    const std::size_t number = saved.disks.size() + 1;
    return default_disk_name(topology, lun,
                             number == 1 ? name : fmt::format("{}-{}", name, number));
}

/// CHECK: of the disks that exist.
Result<AddVmRequest> addition_for(Environment& env, const std::shared_ptr<RestoreWork>& work,
                                  const std::string& name, bool check) {
    const std::string own = vm_of_key(work->key);
    const auto saved = std::make_shared<SavedVm>(SavedVm{TRY(saved_topology(*work))});
    saved->entry = *TRY(find_vm(saved->topology, own));
    saved->domain = TRY(saved_file(work->store, work->manifest, own + ".xml"));
    const std::string seed = std::filesystem::path(site::seed_image_path(own)).filename();
    if (work->manifest.files.contains(seed)) {
        saved->seed_image = TRY(saved_file(work->store, work->manifest, seed));
    }
    AddVmRequest add{.vm = {name, {}, {}}, .firmware_volume = "none", .saved = saved};
    const site::Xml domain = TRY(cluster::parse_xml(saved->domain));
    Images images;
    for (const site::DomainDisk& disk : site::domain_disks(saved->topology, domain)) {
        const auto image = std::ranges::find(work->images, disk.device, &backup::Image::name);
        if (image == work->images.end()) {
            return fail(ErrorKind::protocol, "the backup has no disk " + printable(disk.device));
        }
        const bool is_firmware = site::is_firmware_volume(disk);
        const std::string target =
            TRY(is_firmware && name != own
                    ? firmware_volume_beside(work->topology, saved->disks.at(0).first, name)
                    : target_of(work->topology, *saved, disk, name));
        const bool exists =
            TRY(driver_of(work->topology, target).exists(env, work->topology, target));
        TRY(exists && check ? check_free(env, *work, target) : Status());
        if (is_firmware) {
            const std::string digest = TRY(image->digest(0));
            firmware::MemoryVolume volume;
            volume.image = TRY(image->checked(0, digest));
            saved->uefi_variables = TRY(firmware::load(volume, firmware::Part::variables));
            saved->tpm = TRY(firmware::load(volume, firmware::Part::tpm));
            add.firmware_volume = target;
        } else {
            const site::Lun* lun = lun_of(work->topology, target);
            saved->disks.emplace_back(target,
                                      exists ? 0 : deploy::volume_mib_for(image->bytes, lun));
            images.push_back(*image);
        }
    }
    add.vm.luns = {saved->disks.at(0).first};
    add.copy_disks = [&env, work, images](const std::vector<std::string>& disks) -> Status {
        const site::Topology extended = TRY(load_topology(env));
        return Storage(env, extended).fill(disks, images, true);
    };
    return add;
}

Result<Plan> plan_one_vm(Environment& env, const RestoreRequest& request) {
    const auto work = TRY(open_backups(env, request, true));
    if (!work->key.starts_with("vm:")) {
        return bad_request("only a VM can be restored under a new name; for the disks of a LUN or "
                           "a volume, use --to");
    }
    const std::string name = request.as.empty() ? vm_of_key(work->key) : request.as;
    const bool no_start = request.no_start || !request.as.empty();
    // Once the VM is in the topology it has its disks, and may be running on them.
    if (find_vm(work->topology, name)) {
        return is_continuing(env)
                   ? plan(env, AddVmRequest{.vm = {name, {}, {}}, .no_start = no_start})
                   : fail(ErrorKind::conflict,
                          fmt::format("VM {} already exists; choose another name with --as", name));
    }
    TRY(select_backup(env, *work, request).map([](const BackupSummary&) {}));
    AddVmRequest add = TRY(addition_for(env, work, name, !is_continuing(env)));
    add.no_start = no_start;
    Plan steps{{verification_of(env, work)}};
    steps.append(TRY(plan(env, add)));
    if (!request.as.empty()) {
        steps.summary =
            fmt::format("{0} is stopped, because its guest may use the IP addresses of "
                        "the original. To start it, run \"twinsite vm start {0} --yes\".",
                        name);
    }
    return steps;
}

RestoreRequest for_vm(RestoreRequest request, const std::string& vm) {
    request.subject = "vm:" + vm;
    return request;
}

/// The VMs that the cluster had at the time of its newest backup, and the rules between them.
Result<site::Topology> vms_in_store(Environment& env, const RestoreRequest& request, bool report) {
    const BackupInspection found = TRY(inspect_store(env, request.from));
    TRY(found.status);
    const auto newest = std::ranges::max_element(found.backups, {}, &BackupSummary::time);
    if (newest == found.backups.end()) {
        return fail(ErrorKind::not_found, request.from + " has no finished backup");
    }
    const auto work = TRY(open_backups(env, {newest->subject, request.from}, true));
    TRY(work->select(0).map([](const BackupSummary&) {}));
    site::Topology saved = TRY(saved_topology(*work));
    std::erase_if(saved.vms, [&](const site::Vm& vm) {
        const bool lost =
            std::ranges::count(found.backups, "vm:" + vm.name, &BackupSummary::subject) == 0;
        if (lost && report) {
            env.reporter.warning(fmt::format("warning: there is no backup of {}", vm.name));
        }
        return lost;
    });
    return saved;
}

Edit adding_rules(const site::Topology& topology, const site::Topology& saved) {
    std::vector<Edit> edits;
    for (site::AntiAffinity rule : saved.anti_affinity) {
        std::erase_if(rule.vms, [&](const std::string& vm) { return !find_vm(topology, vm); });
        if (rule.vms.size() > 1 &&
            std::ranges::count(topology.anti_affinity, rule.name, &site::AntiAffinity::name) == 0) {
            edits.push_back(setting({"anti_affinity", rule.name},
                                    Json{{"vms", rule.vms},
                                         {"scope", rule.by_site ? "site" : "host"},
                                         {"strict", rule.strict}}
                                        .dump()));
        }
    }
    return in_sequence(std::move(edits));
}

/// One VM at a time, because each is planned on the topology that its predecessor leaves.
Result<Plan> plan_all_vms(Environment& env, const RestoreRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    const bool continuing = is_continuing(env);
    site::Topology saved = TRY(vms_in_store(env, request, !env.checkpoint.replanned));
    std::vector<site::Vm>& missing = saved.vms;
    std::erase_if(missing, [&](const site::Vm& vm) {
        return find_vm(topology, vm.name) && vm.name != env.checkpoint.get(adding_key);
    });
    if (missing.empty()) {
        return continuing ? plan_rollout(env, {.addition = adding_rules(topology, saved)})
                          : Plan{.summary = "The cluster already has every VM of these backups."};
    }
    const auto next = std::ranges::find_if(missing, [&](const site::Vm& vm) {
        const std::string unfinished = env.checkpoint.get(adding_key);
        return unfinished.empty()
                   ? std::ranges::none_of(
                         vm.after,
                         [&](const auto& other) { return find_vm(saved, other).has_value(); })
                   : vm.name == unfinished;
    });
    std::iter_swap(missing.begin(), next == missing.end() ? missing.begin() : next);
    Step rest{.name = "restore the other VMs and the placement rules",
              .run = [&env] { return env.checkpoint.save(adding_key, ""); },
              .replans = true};
    for (const site::Vm& vm : std::span(missing).subspan(1)) {
        rest.details.push_back(vm.name);
        if (!continuing) { // nothing is changed unless all of them have a place
            const auto work = TRY(open_backups(env, for_vm(request, vm.name), true));
            TRY(work->select(0)
                    .and_then([&](const auto&) { return addition_for(env, work, vm.name, true); })
                    .map([](const AddVmRequest&) {}));
        }
    }
    Plan steps = TRY(plan_one_vm(env, for_vm(request, missing.front().name)));
    if (!steps.steps.empty()) {
        steps.steps.pop_back(); // the VMs are verified together
    }
    steps.steps.insert(steps.steps.begin(), {.name = "restore " + missing.front().name,
                                             .effect = Effect::none,
                                             .run = [&env, name = missing.front().name] {
                                                 return env.checkpoint.save(adding_key, name);
                                             }});
    steps.add(std::move(rest));
    return steps;
}

} // namespace

bool is_for_deleted_vm(Environment& env, const RestoreRequest& request) {
    const auto loaded = config::load_topology(env.topology_file);
    if (!request.to.empty() || !loaded || !loaded->topology) {
        return false;
    }
    const auto key = subject_key(*loaded->topology, request.subject);
    if (!key) {
        return loaded->topology->lun(request.subject) == nullptr;
    }
    const auto is_this = [&](const UnfinishedOperation& each) {
        return each.request.starts_with(fmt::format("restore {} ", request.subject)) &&
               each.request.find(" --to") == std::string::npos &&
               each.request.find(" --as") == std::string::npos;
    };
    return key->starts_with("vm:") &&
           (!find_vm(*loaded->topology, key->substr(3)) ||
            std::ranges::any_of(
                unfinished_operations(env).value_or(std::vector<UnfinishedOperation>()), is_this));
}

Result<Plan> plan_vm_recreation(Environment& env, const RestoreRequest& request) {
    return request.all ? plan_all_vms(env, request) : plan_one_vm(env, request);
}

} // namespace twinsite::operations
