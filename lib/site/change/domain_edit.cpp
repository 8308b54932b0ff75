// The disks of a domain, and their settings.
#include "lib/site/model/domain_elements.hpp"
#include "lib/site/model/domain_settings.hpp"

#include <twinsite/domain/editor.hpp>
#include <twinsite/site/addition.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/firmware_state.hpp>
#include <twinsite/site/storage.hpp>
#include <twinsite/site/xen.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

Xml& disk_driver(Xml& disk) {
    if (disk.child("driver") == nullptr) {
        disk.children.insert(disk.children.begin(),
                             Xml{"driver", {{"name", "qemu"}, {"type", "raw"}}, {}});
    }
    return disk.ensure("driver");
}

void set_qemu_variable(Xml& domain, std::string_view name, const std::string& value) {
    const std::string prefix = qemu_prefix(domain);
    domain.set("xmlns:" + prefix, qemu_namespace);
    bool found = false;
    for (Xml& section : domain.children) {
        for (Xml& variable : section.children) {
            if (variable.name == prefix + ":env" && variable.get("name") == name) {
                variable.set("value", value);
                found = true;
            }
        }
    }
    if (!found) {
        domain.ensure(prefix + ":commandline")
            .add({prefix + ":env", {{"name", std::string(name)}, {"value", value}}, {}});
    }
}

bool is_seed_drive(const Xml& device, std::string_view vm) {
    return source_of(device).file == seed_image_path(vm);
}

/// The first of sda ... sdz, sdaa ... that no disk has.
std::string free_drive_name(const Xml& domain) {
    for (int number = 1;; ++number) {
        std::string name = "sd";
        for (int rest = number; rest > 0; rest = (rest - 1) / 26) {
            name.insert(2, 1, static_cast<char>('a' + (rest - 1) % 26));
        }
        if (std::ranges::none_of(devices_of(domain), [&](const Xml& device) {
                return child_or_empty(device, "target").get("dev") == name;
            })) {
            return name;
        }
    }
}

} // namespace

void apply_failover_settings(Xml& domain) {
    adapt_to_xen(domain);
    if (devices_of(domain).empty() || is_xen_domain(domain)) {
        return;
    }
    for (Xml& disk : domain.ensure("devices").children) {
        if (!is_data_disk(disk)) {
            continue;
        }
        Xml& driver = disk_driver(disk);
        if (!bypasses_host_cache(driver.get("cache"))) {
            // A guest that had no write cache does not get one.
            driver.set("cache", driver.get("cache") == "writethrough" ? "directsync" : "none");
        }
        driver.set("error_policy", "stop");
        driver.set("rerror_policy", "stop");
        if (!driver.has("discard") && disk.child("readonly") == nullptr) {
            driver.set("discard", "unmap");
        }
    }
    for (const IscsiTimeout& timeout : unsuitable_iscsi_timeouts(domain, true)) {
        set_qemu_variable(domain, timeout.name, std::to_string(timeout.value));
    }
}

void attach_disk(Xml& domain, const Lun& lun, const Volume& volume, std::string_view file) {
    auto& devices = domain.ensure("devices").children;
    auto disk = std::ranges::find_if(devices, [&](const Xml& device) {
        const Source source = source_of(device);
        return is_data_disk(device) && is_disk_of(source, {lun, volume}) &&
               image_on(lun, source.file) == file;
    });
    const bool is_attached = disk != devices.end();
    if (!is_attached) {
        disk = std::ranges::find_if(devices, is_data_disk);
    }
    if (disk == devices.end()) {
        const Xml target = is_xen_domain(domain)
                               ? unused_xen_target(domain)
                               : Xml{"target", {{"dev", "vda"}, {"bus", "virtio"}}, {}};
        disk = devices.insert(disk, Xml{"disk", {}, {target}});
    }
    Xml& driver = disk_driver(*disk);
    if (file.empty()) {
        driver.set("type", "raw");
        std::erase_if(driver.children,
                      [](const Xml& part) { return part.name == "metadata_cache"; });
    }
    if (!is_attached || !file.empty()) { // a volume keeps its slice
        set_disk_source(*disk, lun, volume, file);
    }
    domain::set_plain_contents(*disk);
}

bool has_plain_contents(const Xml& disk, const Lun& lun) {
    const std::string_view format = child_or_empty(disk, "driver").get("type");
    return !source_of(disk).encrypted &&
           (capabilities_of(lun).image_files || format.empty() || format == "raw");
}

Result<Xml> copied_disk(const Xml& original, const Lun& from, const Lun& lun, const Volume& volume,
                        std::string_view file) {
    Xml disk = original;
    std::erase_if(disk.children, [](const Xml& part) {
        return part.name == "serial" || part.name == "wwn" || part.name == "shareable";
    });
    set_disk_source(disk, lun, volume, file);
    if (!capabilities_of(from).image_files && !capabilities_of(lun).image_files) {
        domain::copy_encryption(original, disk); // the bytes are the same
        return disk;
    }
    if (!has_plain_contents(original, from)) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} is encrypted or is not raw, so it can be copied only from one "
                                "volume to another",
                                child_or_empty(original, "target").get("dev")));
    }
    Xml alone{"domain", {}, {{"devices", {}, {std::move(disk)}}}};
    attach_disk(alone, lun, volume, file);
    return devices_of(alone).front();
}

void attach_volume(Xml& domain, const Lun& lun, const Volume& volume) {
    attach_disk(domain, lun, volume, "");
}

void attach_image(Xml& domain, const Lun& lun, std::string_view file) {
    attach_disk(domain, lun, lun.volumes.front(), file);
}

void set_firmware_volume(Xml& domain, const Lun& lun, const Volume& volume) {
    const std::string prefix = firmware_state::namespace_prefix;
    Xml disk{"disk", {}, {Xml{"target", {{"dev", firmware_state::device}}, {}}}};
    disk.ensure("driver").set("cache", "none"); // as multipath LUNs require
    set_source(disk, lun, volume);
    if (Xml* old = firmware_disk(domain)) {
        *old = std::move(disk);
        return;
    }
    domain.ensure("metadata")
        .add({prefix + ":state", {{"xmlns:" + prefix, firmware_state::namespace_uri}}, {}})
        .add(std::move(disk));
}

std::string initiator_for(const Lun& lun, std::string_view vm) {
    const auto& names = lun.target.initiators;
    const auto own = std::ranges::find_if(
        names, [&](const std::string& name) { return name.ends_with(fmt::format(":{}", vm)); });
    if (own != names.end()) {
        return *own;
    }
    return names.empty() ? "" : names.front();
}

std::string chap_secret_usage(const Lun& lun) {
    return "twinsite-" + lun.name;
}

bool uses_chap_secret(const Xml& domain, const Lun& lun) {
    return std::ranges::any_of(devices_and_firmware_disk(domain), [&](const Xml& device) {
        return source_of(device).secret == chap_secret_usage(lun);
    });
}

void add_target_logins(Xml& domain, const Topology& topology) {
    const std::string name = child_or_empty(domain, "name").text;
    const std::string default_initiator =
        "iqn.2008-11.org.linux-kvm:" + child_or_empty(domain, "uuid").text;
    auto& devices = domain.ensure("devices").children;
    std::vector<std::reference_wrapper<Xml>> disks(devices.begin(), devices.end());
    if (Xml* firmware = firmware_disk(domain)) {
        disks.emplace_back(*firmware);
    }
    const std::vector<Disk> volumes = all_disks(topology);
    for (Xml& disk : disks) {
        const Source source = source_of(disk);
        const auto volume = std::ranges::find_if(
            volumes, [&](const Disk& each) { return names_target_of(source, each); });
        if (volume == volumes.end()) {
            continue;
        }
        const Target& target = volume->lun.target;
        // A login copied from a VM on another LUN has that LUN's password.
        if (std::ranges::count(topology.luns, source.secret, chap_secret_usage) > 0) {
            domain::remove_login(disk);
        }
        if (!target.chap_secret_file.empty() && !source_of(disk).authenticated) {
            domain::add_login(disk, target.chap_user, chap_secret_usage(volume->lun));
        }
        const std::string& initiator =
            source.initiator.empty() ? default_initiator : source.initiator;
        if (!target.initiators.empty() && std::ranges::count(target.initiators, initiator) == 0) {
            domain::set_initiator(disk, initiator_for(volume->lun, name));
        }
    }
}

std::string seed_image_path(std::string_view vm) {
    return fmt::format("/var/lib/libvirt/images/twinsite-{}-cidata.iso", vm);
}

bool has_seed_image(const Xml& domain, std::string_view vm) {
    return std::ranges::any_of(devices_of(domain),
                               [&](const Xml& device) { return is_seed_drive(device, vm); });
}

void attach_seed_image(Xml& domain, std::string_view vm, std::string_view model) {
    auto& devices = domain.ensure("devices").children;
    std::erase_if(devices, [&](const Xml& device) {
        return is_seed_drive(device, vm) || is_seed_drive(device, model);
    });
    // The kernels of some cloud images have no SATA driver, and Windows has none for virtio.
    const bool scsi = std::ranges::any_of(devices, [](const Xml& device) {
        const std::string_view bus = child_or_empty(device, "target").get("bus");
        return is_data_disk(device) && (bus == "virtio" || bus == "scsi");
    });
    if (scsi && std::ranges::none_of(devices, [](const Xml& device) {
            return device.name == "controller" && device.get("type") == "scsi";
        })) {
        devices.push_back({"controller", {{"type", "scsi"}, {"model", "virtio-scsi"}}, {}});
    }
    devices.push_back(
        {"disk",
         {{"type", "file"}, {"device", "cdrom"}},
         {{"driver", {{"name", "qemu"}, {"type", "raw"}}, {}},
          {"source", {{"file", seed_image_path(vm)}, {"startupPolicy", "optional"}}, {}},
          is_xen_domain(domain)
              ? unused_xen_target(domain)
              : Xml{"target",
                    {{"dev", free_drive_name(domain)}, {"bus", scsi ? "scsi" : "sata"}},
                    {}},
          {"readonly", {}, {}}}});
    adapt_to_xen(domain);
}

} // namespace twinsite::site
