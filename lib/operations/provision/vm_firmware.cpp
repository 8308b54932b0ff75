#include "lib/operations/provision/vm_firmware.hpp"

#include "lib/operations/disks/storage.hpp"
#include "lib/operations/provision/vm_design.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/domain/source.hpp>
#include <twinsite/firmware/record.hpp>
#include <twinsite/firmware/swtpm.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/site/firmware_state.hpp>

#include <fmt/format.h>

#include <map>
#include <vector>

namespace twinsite::operations {

namespace {

/// "" if this host does not have it.
Result<std::string> import_firmware_file(Environment& env, const std::string& path,
                                         std::string_view what) {
    auto content = read_file(env.path(path), firmware::largest_part);
    if (!content && content.error().kind == ErrorKind::not_found) {
        env.reporter.warning(fmt::format(
            "warning: this host has no {}, so the VM gets new {}. If it has run before, add it on "
            "the host where it ran last",
            one_line(path), what));
        return "";
    }
    if (content && content->empty()) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{} is empty; restore it, or delete it to start with new {}",
                                one_line(path), what));
    }
    env.reporter.note(fmt::format("Existing {}: {}", what, one_line(path)));
    return content;
}

/// The files with which libvirt would start DOMAIN on this host.
Status import_firmware_state(Environment& env, site::Xml domain, FirmwareDesign& design) {
    std::string path = domain::nvram_file(domain::View(&domain));
    if (path.empty()) {
        path = fmt::format("/var/lib/libvirt/qemu/nvram/{}_VARS.fd", domain.ensure("name").text);
    }
    design.variables = TRY(import_firmware_file(env, path, "UEFI variables"));
    if (site::has_emulated_tpm(domain)) {
        design.tpm = TRY(import_firmware_file(
            env, site::firmware_directory(domain) + firmware_state::tpm_file, "TPM state"));
    }
    return {};
}

Answers probe_firmware_hosts(Environment& env, const site::Topology& topology,
                             const std::vector<std::string>& argv) {
    std::map<std::string, deploy::Errand> requests;
    for (const site::Node& node : present_nodes(env, topology.nodes)) {
        if (node.compute) {
            requests[node.name].run = {argv, {}};
        }
    }
    return env.remote.ask_each(requests, std::chrono::minutes(1));
}

Status require_supported_swtpm(Environment& env, const site::Topology& topology) {
    for (const auto& [host, answer] : probe_firmware_hosts(env, topology, {"swtpm", "--version"})) {
        const Status supported =
            answer ? firmware::check_swtpm_version(answer->output.out) : fail(answer.error());
        if (!supported) {
            return fail(supported.error().in(host));
        }
    }
    return {};
}

Status require_on_compute_hosts(Environment& env, const site::Topology& topology,
                                const std::string& file, std::string_view remedy) {
    for (const auto& [host, answer] : probe_firmware_hosts(env, topology, {"test", "-x", file})) {
        if (!answer) {
            return fail(answer.error().in(host));
        }
        if (!answer->output.ok()) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} has no {}; {} on every compute host", host, file, remedy));
        }
    }
    return {};
}

Status initialize_firmware_volume(Environment& env, const site::Topology& topology,
                                  const FirmwareDesign& design, bool write) {
    firmware::MemoryVolume volume;
    TRY(firmware::store(volume, firmware::Part::variables, design.variables));
    TRY(firmware::store(volume, firmware::Part::tpm, design.tpm));
    static_assert(4 * firmware::slot_bytes == backup::block_size);
    const backup::Image image{firmware_state::device, backup::block_size,
                              [&](std::int64_t) { return backup::digest_of(volume.image); },
                              [&](std::int64_t) { return volume.image; }};
    return Storage(env, topology).fill({design.volume}, {image}, write);
}

} // namespace

Status check_holds_firmware(const site::Lun& lun) {
    return holds_image_files(&lun)
               ? bad_request(lun.name + " is a datastore, which cannot hold a firmware volume")
               : Status();
}

Result<std::string> firmware_volume_beside(const site::Topology& topology, const std::string& disk,
                                           const std::string& vm) {
    const std::string name = disk.substr(0, disk.find('/'));
    const site::Lun* lun = topology.lun(name);
    if (lun == nullptr) {
        return bad_request(no_such("LUN", name, {}));
    }
    const auto chosen = lun_for_new_volumes(topology, lun->home, name);
    std::string volume = fmt::format("{}/{}-firmware", chosen.value_or(name), vm);
    if (!chosen ||
        !(find_disk(topology, volume) || adding_volume(topology, {volume, firmware::volume_mib}))) {
        return bad_request(fmt::format(
            "no firmware volume for {} can be created automatically in site {}; create one of {} "
            "MiB with \"twinsite volume add\" or \"twinsite lun add\"",
            vm, lun->home, firmware::volume_mib));
    }
    return volume;
}

Result<FirmwareDesign> design_firmware(Environment& env, const site::Topology& topology,
                                       const AddVmRequest& add, const std::string& first_disk,
                                       site::Xml& domain) {
    if (add.tpm) {
        site::add_tpm(domain);
    }
    const bool from_file = add.like.empty() && !add.vm.config.empty();
    const bool had_volume = site::has_firmware_volume(domain) && site::has_nvram_file(domain);
    if (from_file && had_volume) { // a restored VM, or one that is added again
        if (!add.firmware_volume.empty()) {
            return bad_request(
                "the domain XML already names a firmware volume; omit "
                "--firmware-volume, or delete <firmware:state> to discard its state");
        }
        TRY(site::use_firmware_volume(domain));
        return FirmwareDesign();
    }
    site::remove_firmware_volume(domain);
    const bool required = add.tpm || had_volume || !add.firmware_volume.empty();
    const bool is_default = !add.firmware.empty() || (add.like.empty() && !from_file);
    if (add.firmware_volume == "none" || !(required || is_default)) {
        return FirmwareDesign();
    }
    site::Xml adapted = domain;
    const auto volume = site::use_firmware_volume(adapted).and_then([&]() -> Result<std::string> {
        if (!add.firmware_volume.empty()) {
            return add.firmware_volume;
        }
        return firmware_volume_beside(topology, first_disk, add.vm.name).map_error([](Error error) {
            error.message += ", and name it with \"vm add --firmware-volume\"";
            return error;
        });
    });
    if (!volume) { // check_failover() reports any state that stays on the host
        return required ? fail(volume.error()) : Result<FirmwareDesign>(FirmwareDesign());
    }
    const bool exists = find_disk(topology, *volume) && !topology_committed(env);
    if (exists && add.firmware_volume.empty()) {
        return fail(ErrorKind::conflict,
                    fmt::format("volume {0} already exists and may hold a TPM; to keep that, use "
                                "the VM's old domain XML with --config and --lun {0}; to overwrite "
                                "it, add --firmware-volume {0}",
                                *volume));
    }
    FirmwareDesign design{*volume, !exists};
    if (add.saved) {
        design.variables = add.saved->uefi_variables;
        design.tpm = add.saved->tpm;
    }
    TRY(from_file ? import_firmware_state(env, domain, design) : Status());
    domain = std::move(adapted);
    return design;
}

Result<Plan> plan_firmware(Environment& env, const site::Topology& topology,
                           const AddVmRequest& add, const FirmwareDesign& design,
                           const site::Xml& domain) {
    if (!site::has_firmware_volume(domain)) {
        return Plan();
    }
    TRY(require_on_compute_hosts(env, topology, "/etc/libvirt/hooks/qemu.d/twinsite-firmware",
                                 "upgrade the package resource-agents-twinsite"));
    if (site::has_emulated_tpm(domain)) {
        TRY(require_on_compute_hosts(env, topology, "/usr/bin/swtpm_setup",
                                     "install the package swtpm-tools"));
        TRY(require_supported_swtpm(env, topology));
    }
    if (design.volume.empty()) {
        return Plan();
    }
    TRY(design.is_new ? Status() : initialize_firmware_volume(env, topology, design, false));
    const auto run = [&env, topology, design, variables = add.uefi_variables]() -> Status {
        FirmwareDesign complete = design;
        if (variables) {
            complete.variables = TRY(variables());
        }
        return initialize_firmware_volume(env, topology, complete, true);
    };
    return Plan{{{.node = env.node,
                  .name = fmt::format("initialize the firmware volume {}{}", design.volume,
                                      design.is_new ? "" : ", overwriting its contents"),
                  .effect = design.is_new ? Effect::change : Effect::destructive,
                  .run = run}}};
}

} // namespace twinsite::operations
