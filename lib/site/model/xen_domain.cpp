#include "lib/site/model/domain_elements.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/hardware.hpp>
#include <twinsite/site/xen.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

std::string xen_os_type(std::string_view type) {
    return type == "pv" ? "xen" : type == "pvh" ? "xenpvh" : "hvm";
}

std::vector<std::string> hosts_without_xen_type(const std::map<std::string, Xml>& capabilities,
                                                std::string_view type) {
    std::vector<std::string> hosts;
    for (const auto& [host, xml] : capabilities) {
        if (std::ranges::none_of(xml.children, [&](const Xml& guest) {
                return child_or_empty(guest, "os_type").text == xen_os_type(type) &&
                       child_or_empty(guest, "arch").get("name") == "x86_64";
            })) {
            hosts.push_back(host);
        }
    }
    return hosts;
}

/// The kernel's backend bypasses the page cache. libxl ignores the cache mode and error policies.
void use_xen_block_backend(Xml& disk) {
    Xml& driver = disk.ensure("driver");
    if (driver.has("type") && driver.get("type") != "raw") {
        return;
    }
    const std::string discard(driver.get("discard"));
    driver.attributes = {{"name", "phy"}, {"type", "raw"}};
    if (!discard.empty()) {
        driver.set("discard", discard);
    }
}

/// libxl orders kinds of devices only.
void move_boot_order_to_os(Xml& domain) {
    std::map<std::int64_t, std::string> kinds;
    for (Xml& device : domain.ensure("devices").children) {
        if (const auto order = parse_integer(child_or_empty(device, "boot").get("order"), 1, 999)) {
            kinds[*order] = device.name == "interface" ? "network"
                            : is_data_disk(device)     ? "hd"
                                                       : "cdrom";
            std::erase_if(device.children, [](const Xml& part) { return part.name == "boot"; });
        }
    }
    for (const auto& each : kinds) {
        const Xml boot{"boot", {{"dev", each.second}}, {}};
        if (is_hvm_domain(domain) && std::ranges::count(domain.ensure("os").children, boot) == 0) {
            domain.ensure("os").add(boot);
        }
    }
}

} // namespace

bool is_hvm_domain(const Xml& domain) {
    return child_or_empty(child_or_empty(domain, "os"), "type").text == "hvm";
}

Result<std::string> common_xen_type(const std::map<std::string, Xml>& capabilities,
                                    const std::string& wanted) {
    const std::vector<std::string> known{"hvm", "pvh", "pv"};
    std::string type = wanted;
    if (type.empty()) {
        type = hosts_without_xen_type(capabilities, "hvm").empty() ? "hvm" : "pv";
    } else if (std::ranges::count(known, type) == 0) {
        return fail(ErrorKind::invalid_config, no_such("Xen guest type", type, known));
    }
    if (const auto hosts = hosts_without_xen_type(capabilities, type); !hosts.empty()) {
        return fail(ErrorKind::conflict,
                    fmt::format("Xen on {} cannot run x86_64 guests of the type {}; enable "
                                "virtualization in the firmware, or choose another --xen-type",
                                join(hosts, ", "), type));
    }
    return type;
}

Xml xen_domain(const XenGuest& guest) {
    const bool hvm = guest.type == "hvm";
    Xml os{"os", {}, {}};
    os.add({"type",
            {{"arch", "x86_64"}, {"machine", hvm ? "xenfv" : "xen" + guest.type}},
            {},
            xen_os_type(guest.type)});
    if (hvm) {
        os.add({"boot", {{"dev", "hd"}}, {}});
    } else {
        os.ensure("kernel").text = fmt::format("{}grub-{}.bin", xen_boot_loader_directory,
                                               guest.type == "pv" ? "x86_64-xen" : "i386-xen_pvh");
    }
    Xml domain{"domain",
               {{"type", "xen"}},
               {{"name", {}, {}, guest.name},
                {"memory", {{"unit", "MiB"}}, {}, std::to_string(guest.memory_mib)},
                {"vcpu", {}, {}, std::to_string(guest.cpus)},
                std::move(os)}};
    if (guest.type != "pv") {
        domain.add({"features", {}, {{"acpi", {}, {}}, {"apic", {}, {}}, {"pae", {}, {}}}});
    }
    Xml& devices = domain.ensure("devices");
    devices.add({"disk", {{"device", "disk"}}, {}})
        .add({"target", {{"dev", "xvda"}, {"bus", "xen"}}, {}});
    for (const std::string& bridge : guest.bridges) {
        Xml& nic = devices.add({"interface", {{"type", "bridge"}}, {}});
        nic.ensure("source").set("bridge", bridge);
        nic.ensure("model").set("type", hvm ? "e1000" : "netfront");
    }
    devices.add({"console", {{"type", "pty"}}, {}});
    if (hvm) {
        devices.add({"input", {{"type", "tablet"}, {"bus", "usb"}}, {}});
        devices.add(
            {"graphics", {{"type", "vnc"}, {"autoport", "yes"}, {"listen", "127.0.0.1"}}, {}});
        devices.ensure("video").ensure("model").set("type", "vga");
    }
    return domain;
}

bool is_emulated_xen_drive(const Xml& domain, const Xml& drive) {
    const std::string name = hardware_name(drive);
    return is_hvm_domain(domain) &&
           (!name.starts_with("xvd") || (name.size() == 4 && name <= "xvdd"));
}

Xml unused_xen_target(const Xml& domain, std::vector<std::string> used) {
    std::ranges::transform(devices_of(domain), std::back_inserter(used), hardware_name);
    for (int number = 1;; ++number) {
        std::string letters;
        for (int rest = number; rest > 0; rest = (rest - 1) / 26) {
            letters.insert(0, 1, static_cast<char>('a' + (rest - 1) % 26));
        }
        if (std::ranges::none_of(used, [&](std::string_view name) {
                name = name.substr(0, name.find_first_of("0123456789")); // xvda1 is part of xvda
                return name == "xvd" + letters || name == "hd" + letters || name == "sd" + letters;
            })) {
            return {"target", {{"dev", "xvd" + letters}, {"bus", "xen"}}, {}};
        }
    }
}

void adapt_to_xen(Xml& domain) {
    if (!is_xen_domain(domain) || devices_of(domain).empty()) {
        return;
    }
    move_boot_order_to_os(domain);
    const bool hvm = is_hvm_domain(domain);
    auto& devices = domain.ensure("devices").children;
    // Only an emulated drive can be empty. PV and PVH guests do not need QEMU.
    std::erase_if(devices, [&](const Xml& device) {
        return device.get("device") == "cdrom" && !source_of(device).present &&
               !is_emulated_xen_drive(domain, device);
    });
    for (Xml& device : devices) {
        if (is_data_disk(device)
                ? device.get("type") == "block"
                : !hvm && device.get("device") == "cdrom" && device.get("type") != "network") {
            use_xen_block_backend(device);
        }
    }
}

} // namespace twinsite::site
