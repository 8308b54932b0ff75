// Translates VMware's virtual hardware to libvirt's.
#include <twinsite/base/text.hpp>
#include <twinsite/vmware/machine.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace twinsite::vmware {

namespace {

using site::Xml;

/// "disk" excludes CD-ROM drives.
std::vector<Xml*> devices_named(Xml& domain, std::string_view name) {
    std::vector<Xml*> found;
    for (Xml& device : domain.ensure("devices").children) {
        if (device.name == name && (!device.has("device") || device.get("device") == "disk")) {
            found.push_back(&device);
        }
    }
    return found;
}

/// QEMU provides both chipsets in every version.
void use_i440fx(Xml& domain) {
    constexpr std::string_view q35 = "pc-q35-";
    Xml& type = domain.ensure("os").ensure("type");
    if (type.get("machine").starts_with(q35)) {
        type.set("machine", fmt::format("pc-i440fx-{}", type.get("machine").substr(q35.size())));
        std::erase_if(domain.ensure("devices").children, [](const Xml& each) {
            return each.name == "controller" &&
                   (each.get("type") == "pci" || each.get("type") == "usb");
        });
    }
}

void adapt_disk(Xml& disk, std::size_t index, const GuestDrivers& drivers) {
    const std::string& bus = drivers.disk_bus;
    const std::string prefix = bus == "virtio" ? "vd" : bus == "ide" ? "hd" : "sd";
    disk.ensure("target").attributes = {{"dev", prefix + drive_letters(index)}, {"bus", bus}};
    if (drivers.legacy_virtio) {
        disk.set("model", "virtio-transitional");
    }
}

/// The stated order, and then the other disks.
std::vector<BootDevice> complete_boot_order(const Machine& machine) {
    std::vector<BootDevice> order = machine.boot_order;
    order.insert(std::ranges::find(order, false, &BootDevice::is_nic), {false, machine.boot_disk});
    for (std::size_t i = 0; i < machine.disks.size(); ++i) {
        order.push_back({false, i});
    }
    std::vector<BootDevice> distinct;
    std::ranges::copy_if(order, std::back_inserter(distinct), [&](const BootDevice& device) {
        return std::ranges::count(distinct, device) == 0;
    });
    return distinct;
}

} // namespace

std::string drive_letters(std::size_t index) {
    return (index < 26 ? "" : drive_letters(index / 26 - 1)) + static_cast<char>('a' + index % 26);
}

Result<bool> is_uefi(std::string_view firmware) {
    const std::string type = to_lower(firmware);
    if (!type.empty() && type != "bios" && type != "efi") {
        return fail(ErrorKind::invalid_config,
                    fmt::format("the firmware is \"{}\"; expected bios or efi", printable(type)));
    }
    return type == "efi";
}

Result<std::string> canonical_mac(std::string_view text) {
    std::string mac = join(split(to_lower(text), ":-"), "");
    if (!text.empty() &&
        (mac.size() != 12 || mac.find_first_not_of("0123456789abcdef") != std::string::npos ||
         mac.find_first_of("13579bdf", 1) == 1)) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not a unicast MAC address", printable(text)));
    }
    for (std::size_t at = 2; at < mac.size(); at += 3) {
        mac.insert(at, 1, ':');
    }
    return mac;
}

Result<std::vector<std::string>> map_networks(const std::vector<Nic>& nics,
                                              const std::vector<std::string>& mappings,
                                              const std::string& fallback) {
    std::vector<std::string> networks(nics.size());
    std::ranges::transform(nics, networks.begin(), &Nic::network);
    std::map<std::string, std::string> bridge_of;
    for (const std::string& mapping : mappings) {
        const std::size_t equals = mapping.rfind('=');
        const std::string name = mapping.substr(0, equals);
        const bool is_network = std::ranges::count(networks, name) > 0;
        const std::string key = is_network ? name : canonical_mac(name).value_or(name);
        if (equals == std::string::npos || key.empty() || mapping.ends_with('=') ||
            !bridge_of.emplace(key, mapping.substr(equals + 1)).second) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("--network {}: expected NETWORK=BRIDGE, once for each network",
                                    one_line(mapping)));
        }
        // A misspelled name would connect its card to the fallback.
        if (!fallback.empty() && !is_network && std::ranges::count(nics, key, &Nic::mac) == 0) {
            return fail(ErrorKind::invalid_config, one_line(no_such("network", name, networks)));
        }
    }
    std::vector<std::string> bridges;
    std::vector<std::string> missing;
    for (const Nic& nic : nics) {
        const auto found = bridge_of.find(bridge_of.contains(nic.mac) ? nic.mac : nic.network);
        bridges.push_back(found == bridge_of.end() ? fallback : found->second);
        const std::string option = fmt::format("--network \"{}=BRIDGE\"", one_line(nic.network));
        if (bridges.back().empty() && std::ranges::count(missing, option) == 0) {
            missing.push_back(option);
        }
    }
    if (!missing.empty()) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("every network needs a bridge; add {}, or --bridge BRIDGE",
                                join(missing, " ")));
    }
    return bridges;
}

Xml conversion_input(const Machine& machine, const std::vector<std::string>& files) {
    Xml domain{"domain", {{"type", "vmware"}}, {}};
    domain.ensure("name").text = "guest";
    domain.ensure("memory").text = std::to_string(machine.memory_mib * 1024);
    domain.ensure("os").set("firmware", machine.uefi ? "efi" : "bios");
    Xml& devices = domain.ensure("devices");
    for (std::size_t i = 0; i < files.size(); ++i) {
        Xml& disk = devices.add({"disk", {{"type", "file"}, {"device", "disk"}}, {}});
        disk.ensure("driver").set("type", "vmdk");
        disk.ensure("source").set("file", files[i]);
        adapt_disk(disk, i, {.disk_bus = machine.disks.at(i).ide ? "ide" : "scsi"});
    }
    // One card is enough to learn which model the guest supports.
    devices.add({"interface", {{"type", "bridge"}}, {}}).ensure("source").set("bridge", "any");
    return domain;
}

Result<GuestDrivers> drivers_of(const Machine& machine, const Xml& converted) {
    Xml domain = converted;
    const auto disks = devices_named(domain, "disk");
    const auto cards = devices_named(domain, "interface");
    if (disks.empty() || disks.size() != machine.disks.size() || cards.empty()) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("the result of virt-v2v is incomplete ({} of {} disks)",
                                disks.size(), machine.disks.size()));
    }
    GuestDrivers drivers;
    drivers.disk_bus = disks.front()->ensure("target").get("bus");
    drivers.legacy_virtio = disks.front()->get("model") == "virtio-transitional";
    drivers.nic_model = cards.front()->ensure("model").get("type");
    drivers.q35 = domain.ensure("os").ensure("type").get("machine") != "pc";
    const std::string_view os =
        domain.ensure("metadata").ensure("libosinfo:libosinfo").ensure("libosinfo:os").get("id");
    drivers.windows = os.empty() ? machine.windows : os.find("/win/") != std::string_view::npos;
    return drivers;
}

Status adapt_domain(Xml& domain, const Machine& machine, const GuestDrivers& drivers) {
    std::erase_if(domain.ensure("os").children,
                  [](const Xml& each) { return each.name == "boot"; });
    const bool q35 = drivers.q35 || (machine.uefi && machine.secure_boot);
    if (!q35) {
        use_i440fx(domain);
    }
    if (!machine.genid.empty()) {
        domain.ensure("genid").text = machine.genid;
    }
    const std::int64_t cores = machine.cores_per_socket;
    const std::int64_t most_cpus = TRY(parse_integer(domain.ensure("vcpu").text, 1, INT32_MAX));
    if ((cores > 1 || (machine.states_cores && cores == 1)) && most_cpus % cores == 0) {
        domain.ensure("cpu").ensure("topology").attributes = {
            {"sockets", std::to_string(most_cpus / cores)},
            {"cores", std::to_string(cores)},
            {"threads", "1"}};
    }
    const auto disks = devices_named(domain, "disk");
    const auto cards = devices_named(domain, "interface");
    if (disks.size() != machine.disks.size() || cards.size() != machine.nics.size()) {
        return fail(ErrorKind::invalid_config, "the generated domain lacks a disk or an interface");
    }
    for (std::size_t i = 0; i < disks.size(); ++i) {
        const bool no_ide_port = drivers.disk_bus == "ide" && (q35 || i >= 4);
        adapt_disk(*disks[i], i, no_ide_port ? GuestDrivers{.disk_bus = "sata"} : drivers);
    }
    int order = 0;
    for (const auto& [is_nic, index] : complete_boot_order(machine)) {
        (is_nic ? cards : disks).at(index)->ensure("boot").set("order", std::to_string(++order));
    }
    std::size_t next_drive = disks.size(); // a disk may have taken the name of a CD drive
    for (Xml& device : domain.ensure("devices").children) {
        if (device.get("device") == "cdrom") {
            adapt_disk(device, next_drive++,
                       {.disk_bus = std::string(device.ensure("target").get("bus"))});
        }
    }
    for (std::size_t i = 0; i < cards.size(); ++i) {
        cards[i]->ensure("model").set("type", drivers.nic_model);
        if (!machine.nics[i].connected) {
            cards[i]->ensure("link").set("state", "down");
        }
    }
    return {};
}

} // namespace twinsite::vmware
