#include "lib/site/model/domain_elements.hpp"

#include <twinsite/domain/overlay.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/firmware_state.hpp>
#include <twinsite/site/trial_domain.hpp>

#include <algorithm>
#include <initializer_list>

namespace twinsite::site {

namespace {

/// The attributes of ELEMENT, and its children with these NAMES.
Xml reduced_to(const Xml& element, std::initializer_list<std::string_view> names) {
    Xml reduced{element.name, element.attributes, {}};
    std::ranges::copy_if(element.children, std::back_inserter(reduced.children),
                         [&](const Xml& child) { return std::ranges::count(names, child.name); });
    return reduced;
}

/// An image file on a datastore is backed up as its guest sees it, a volume as it is.
std::string format_in_backup(const Xml& disk) {
    const std::string format(child_or_empty(disk, "driver").get("type"));
    return disk.get("type") == "file" || format.empty() ? "raw" : format;
}

Xml overlay_disk(const Xml& saved, const TrialGuest& guest, const std::string& device) {
    Xml disk = reduced_to(saved, {"target", "address", "boot", "serial", "wwn", "vendor", "product",
                                  "blockio", "geometry", "readonly"});
    disk.attributes = {{"type", "file"}, {"device", "disk"}};
    disk.add({"driver", {{"name", "qemu"}, {"type", "qcow2"}, {"cache", "unsafe"}}, {}});
    domain::add_overlay(disk, saved,
                        {guest.overlay_of(device), guest.base_of(device), format_in_backup(saved)});
    return disk;
}

Xml trial_cd_drive(const Xml& saved, const TrialGuest& guest) {
    Xml drive = reduced_to(saved, {"target", "address", "readonly"});
    drive.attributes = {{"type", "file"}, {"device", "cdrom"}};
    if (guest.has_seed_image && domain::medium_of(saved) == seed_image_path(guest.vm)) {
        drive.add({"source", {{"file", guest.seed_image()}}, {}});
    }
    return drive;
}

void add_trial_device(TrialDomain& trial, const Xml& device, const TrialGuest& guest) {
    Xml& devices = trial.domain.ensure("devices");
    const std::string& name = device.name;
    const Xml& target = child_or_empty(device, "target");
    const Xml& backend = child_or_empty(device, "backend");
    if (name == "disk" && device.get("device") == "cdrom") {
        devices.add(trial_cd_drive(device, guest));
    } else if (const std::string disk(target.get("dev"));
               name == "disk" && guest.disks.contains(disk)) {
        devices.add(overlay_disk(device, guest, disk));
        trial.overlays.emplace_back(disk, format_in_backup(device));
    } else if (name == "channel" && target.get("name") == "org.qemu.guest_agent.0") {
        devices.add(reduced_to(device, {"target", "address"})).set("type", "unix");
        trial.has_guest_agent = true;
    } else if (name == "serial" || name == "console") {
        devices.add(reduced_to(device, {"target"})).attributes = {{"type", "pty"}};
    } else if (name == "tpm" && backend.get("type") == "emulator") {
        Xml emulator = reduced_to(backend, {"encryption"});
        std::erase_if(emulator.attributes,
                      [](const auto& pair) { return pair.first == "persistent_state"; });
        devices.add({name, device.attributes, {std::move(emulator)}});
    } else if (name == "emulator" || name == "controller" || name == "video" || name == "iommu" ||
               (name == "rng" && backend.get("model") != "egd")) {
        devices.add(device);
    }
}

} // namespace

TrialDomain trial_domain(const Xml& saved, const TrialGuest& guest) {
    TrialDomain trial{
        reduced_to(saved, {"vcpu", "vcpus", "iothreads", "iothreadids", "features", "clock", "pm"}),
        {}};
    Xml& domain = trial.domain;
    domain.attributes = {{"type", std::string(saved.get("type"))}};
    domain.ensure("name").text = guest.name;
    domain.add({"memory", {{"unit", "MiB"}}, {}, std::to_string(guest.memory_mib)});
    if (const Xml* cpu = saved.child("cpu")) {
        domain.add(reduced_to(*cpu, {"model", "vendor", "topology", "feature"}));
    }
    if (saved.child("genid") != nullptr) {
        domain.ensure("genid");
    }
    Xml& os =
        domain.add(reduced_to(child_or_empty(saved, "os"), {"type", "firmware", "loader", "boot",
                                                            "kernel", "initrd", "cmdline"}));
    os.name = "os";
    if (has_nvram_file(saved)) {
        Xml& nvram = os.add({"nvram", {}, {}, guest.uefi_variables()});
        const Xml& original = child_or_empty(child_or_empty(saved, "os"), "nvram");
        if (original.has("template")) {
            nvram.set("template", original.get("template"));
        }
    }
    for (const Xml& device : devices_of(saved)) {
        add_trial_device(trial, device, guest);
    }
    return trial;
}

} // namespace twinsite::site
