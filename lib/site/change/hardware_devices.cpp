// The firmware, drives and NICs of a domain.
#include "lib/site/model/domain_elements.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/domain/editor.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/hardware_edit.hpp>
#include <twinsite/site/xen.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace twinsite::site {

namespace {

void erase_elements(Xml& parent, std::string_view name) {
    std::erase_if(parent.children, [&](const Xml& child) { return child.name == name; });
}

bool has_scsi_controller(const Xml& domain) {
    return std::ranges::any_of(devices_of(domain), [](const Xml& device) {
        return device.name == "controller" && device.get("type") == "scsi";
    });
}

/// The VM agent would take a name that now refers to another volume for a moved disk.
Xml unused_drive_target(const Xml& domain, const Xml& live, std::string_view bus) {
    std::set<std::string> used;
    for (const Xml* each : {&domain, &live}) {
        for (const Xml& device : devices_of(*each)) {
            used.insert(hardware_name(device));
        }
    }
    for (const Xml& record : child_or_empty(live, "metadata").children) {
        for (const Xml& started : record.children) {
            used.emplace(started.get("target"));
        }
    }
    if (is_xen_domain(domain)) {
        return unused_xen_target(domain, {used.begin(), used.end()});
    }
    for (int number = 1;; ++number) {
        std::string name = bus == "virtio" ? "vd" : "sd";
        for (int rest = number; rest > 0; rest = (rest - 1) / 26) {
            name.insert(2, 1, static_cast<char>('a' + (rest - 1) % 26));
        }
        if (!used.contains(name)) {
            return {"target", {{"dev", name}, {"bus", std::string(bus)}}, {}};
        }
    }
}

std::string_view bus_for_new_disks(const Xml& domain) {
    const auto first = std::ranges::find_if(devices_of(domain), is_data_disk);
    if (first == devices_of(domain).end()) {
        return "virtio";
    }
    const std::string_view bus = child_or_empty(*first, "target").get("bus");
    if (bus == "virtio" || (bus.empty() && hardware_name(*first).starts_with("vd"))) {
        return "virtio";
    }
    return bus == "scsi" ? "scsi" : "sata";
}

/// Devices with the same key correspond to each other in their order.
std::string pci_device_key(const Xml& device) {
    if (device.name != "controller") {
        return device.name + " " + hardware_name(device);
    }
    return fmt::format("{} controller {}", device.get("type"),
                       device.get("type") == "pci" ? device.get("model") : "");
}

void copy_pci_address(Xml& device, const Xml& running) {
    if (device.has("index") && device.get("index") != running.get("index")) {
        return;
    }
    if (running.has("index")) {
        device.set("index", running.get("index"));
    }
    const Xml& address = child_or_empty(running, "address");
    if (address.get("type") == "pci" && device.child("address") == nullptr) {
        device.add(address);
    }
}

} // namespace

Status set_firmware(Xml& domain, std::string_view firmware) {
    const std::vector<std::string> known{"bios", "uefi", "uefi-secure"};
    if (std::ranges::count(known, firmware) == 0) {
        return fail(ErrorKind::invalid_config, no_such("firmware", firmware, known));
    }
    Xml& os = domain.ensure("os");
    std::erase_if(os.attributes, [](const auto& pair) { return pair.first == "firmware"; });
    for (const char* name : {"firmware", "loader", "nvram"}) {
        erase_elements(os, name);
    }
    if (firmware != "bios") {
        os.set("firmware", "efi");
        os.ensure("firmware")
            .add({"feature",
                  {{"enabled", firmware == "uefi" ? "no" : "yes"}, {"name", "enrolled-keys"}},
                  {}});
        domain.ensure("features").ensure("acpi");
    }
    return {};
}

Status set_disk_bus(Xml& domain, std::string_view bus) {
    const std::vector<std::string> known{"virtio", "sata", "scsi"};
    if (std::ranges::count(known, bus) == 0) {
        return fail(ErrorKind::invalid_config, no_such("disk bus", bus, known));
    }
    if (is_xen_domain(domain)) {
        return fail(ErrorKind::invalid_config, "--disk-bus does not apply to Xen guests");
    }
    for (Xml& disk : domain.ensure("devices").children) {
        if (is_data_disk(disk) && disk.ensure("target").get("bus") != bus) {
            erase_elements(disk, "address");
            erase_elements(disk, "target");
            disk.add(unused_drive_target(domain, {}, bus));
        }
    }
    if (bus == "scsi" && !has_scsi_controller(domain)) {
        domain.ensure("devices").add(
            {"controller", {{"type", "scsi"}, {"model", "virtio-scsi"}}, {}});
    }
    return {};
}

std::string add_disk(Xml& domain, const Xml& live, const Topology& topology, const Lun& lun,
                     const Volume& volume) {
    Xml target = unused_drive_target(domain, live, bus_for_new_disks(domain));
    if (const auto attached = whole_disks_on(lun, volume, live);
        !attached.empty() && find_hardware(domain, "disk", attached.front()) == nullptr) {
        target = child_or_empty(*find_hardware(live, "disk", attached.front()), "target");
    }
    Xml alone = domain; // so that the other disks keep their settings
    alone.ensure("devices").children = {Xml{"disk", {{"device", "disk"}}, {target}}};
    attach_volume(alone, lun, volume);
    add_target_logins(alone, topology);
    apply_failover_settings(alone);
    return hardware_name(domain.ensure("devices").add(devices_of(alone).front()));
}

void remove_hardware(Xml& domain, std::string_view kind, std::string_view name) {
    std::erase_if(domain.ensure("devices").children, [&](const Xml& device) {
        return hardware_kind(device) == kind && hardware_name(device) == name;
    });
}

Result<std::string> parse_mac(std::string_view text) {
    std::string mac = canonical_mac(join(split(text, "-"), ":"));
    if (mac.size() != 17 || std::ranges::count(mac, ':') != 5 ||
        mac.find_first_not_of("0123456789abcdef:") != std::string::npos ||
        mac.find_first_of("13579bdf", 1) == 1 || mac == "00:00:00:00:00:00") {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not a unicast MAC address such as 52:54:00:12:34:56",
                                printable(text)));
    }
    return mac;
}

void add_nic(Xml& domain, const std::string& bridge, const std::string& mac, std::string model) {
    Xml& devices = domain.ensure("devices");
    if (model.empty()) {
        model = child_or_empty(child_or_empty(devices, "interface"), "model").get("type");
    }
    if (model.empty() && is_xen_domain(domain)) {
        model = is_hvm_domain(domain) ? "e1000" : "netfront";
    }
    devices.add({"interface",
                 {{"type", "bridge"}},
                 {{"mac", {{"address", mac}}, {}},
                  {"source", {{"bridge", bridge}}, {}},
                  {"model", {{"type", model.empty() ? "virtio" : model}}, {}}}});
}

Status connect_nic(Xml& domain, const std::string& mac, const std::string& bridge) {
    std::vector<std::string> known;
    for (Xml& nic : domain.ensure("devices").children) {
        if (nic.name != "interface" || known.emplace_back(hardware_name(nic)) != mac) {
            continue;
        }
        const Xml* port = nic.child("virtualport");
        if ((nic.get("type") != "bridge" && nic.get("type") != "network") ||
            (port != nullptr && (port->get("type") != "openvswitch" || nic.child("vlan")))) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("NIC {} is not on a Linux bridge; edit the domain XML", mac));
        }
        std::erase_if(nic.children, [](const Xml& part) { return part.name == "virtualport"; });
        nic.set("type", "bridge");
        nic.ensure("source").attributes = {{"bridge", bridge}};
        return {};
    }
    return fail(ErrorKind::invalid_config, no_such("NIC", mac, known));
}

std::vector<std::string> cd_drives(const Xml& domain, std::string_view vm) {
    std::vector<std::string> names;
    for (const Xml& device : devices_of(domain)) {
        if (hardware_kind(device) == "cdrom" && source_of(device).file != seed_image_path(vm)) {
            names.push_back(hardware_name(device));
        }
    }
    return names;
}

std::string add_cd_drive(Xml& domain, const Xml& live) {
    const bool scsi = has_scsi_controller(domain) && has_scsi_controller(live);
    Xml drive{"disk",
              {{"type", "file"}, {"device", "cdrom"}},
              {{"driver", {{"name", "qemu"}, {"type", "raw"}}, {}},
               unused_drive_target(domain, live, scsi ? "scsi" : "sata"),
               {"readonly", {}, {}}}};
    return hardware_name(domain.ensure("devices").add(std::move(drive)));
}

void set_medium(Xml& domain, std::string_view drive, const std::string& file) {
    for (Xml& device : domain.ensure("devices").children) {
        if (hardware_kind(device) == "cdrom" && hardware_name(device) == drive) {
            domain::set_medium(device, file);
        }
    }
}

void boot_installer_from(Xml& domain, std::string_view drive) {
    erase_elements(domain.ensure("os"), "boot"); // libvirt does not allow both forms
    bool has_disk = false;
    for (Xml& device : domain.ensure("devices").children) {
        erase_elements(device, "boot");
        if (is_data_disk(device) && !std::exchange(has_disk, true)) {
            device.add({"boot", {{"order", "1"}}, {}});
        } else if (hardware_name(device) == drive) {
            device.add({"boot", {{"order", "2"}}, {}});
        }
    }
}

void pin_pci_addresses(Xml& domain, const Xml& live) {
    auto& devices = domain.ensure("devices").children;
    std::multimap<std::string, std::size_t> unmatched;
    for (std::size_t i = 0; i < devices.size(); ++i) {
        unmatched.emplace(pci_device_key(devices[i]), i);
    }
    for (const Xml& running : devices_of(live)) {
        if (const auto [first, end] = unmatched.equal_range(pci_device_key(running));
            first != end) {
            copy_pci_address(devices[first->second], running);
            unmatched.erase(first);
        } else if (running.name == "controller" || running.name == "memballoon") {
            erase_elements(devices.emplace_back(running), "alias"); // libvirt has added it
        }
    }
}

} // namespace twinsite::site
