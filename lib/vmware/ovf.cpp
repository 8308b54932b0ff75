// The Open Virtualization Format (DMTF DSP0243), with VMware's extensions.
#include "lib/vmware/ovf_parts.hpp"
#include "lib/vmware/spreadsheet.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/vmware/machine.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

namespace twinsite::vmware {

namespace {

using site::Xml;

constexpr std::int64_t largest_ovf_size = std::int64_t{1} << 50;
/// In one element, such as the hardware section. Entries refer to each other.
constexpr std::size_t most_ovf_entries = 2048;

Status drop_prefixes(Xml& element) {
    element.name.erase(0, element.name.find(':') + 1);
    if (element.children.size() > most_ovf_entries) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("<{}> has more than {} entries", printable(element.name),
                                most_ovf_entries));
    }
    for (Xml& child : element.children) {
        TRY(drop_prefixes(child));
    }
    return {};
}

Result<std::int64_t> ovf_number(std::string_view what, std::string_view text, std::int64_t high) {
    return parse_integer(trim(text), 1, high).map_error([&](const Error& error) {
        return error.in(what);
    });
}

/// UNIT is "byte * 2^20" or, in older files, "MegaBytes".
Result<std::int64_t> ovf_bytes(std::string_view what, std::string_view amount,
                               std::string_view unit) {
    static const std::map<std::string, int> shifts{
        {"", 0},           {"byte", 0},       {"byte*2^0", 0},   {"byte*2^10", 10},
        {"byte*2^20", 20}, {"byte*2^30", 30}, {"byte*2^40", 40}, {"kilobytes", 10},
        {"megabytes", 20}, {"gigabytes", 30}, {"mb", 20},        {"gb", 30}};
    const auto shift = shifts.find(join(split(to_lower(unit)), ""));
    if (shift == shifts.end()) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{}: unknown unit \"{}\"", what, printable(unit)));
    }
    const std::int64_t count = TRY(ovf_number(what, amount, largest_ovf_size >> shift->second));
    return count << shift->second;
}

/// A descriptor with one VM.
struct OvfPackage {
    const Xml& envelope;
    std::vector<const Xml*> systems{}; ///< the VM, then the collections around it
    std::string configuration{};       ///< an appliance may offer several sizes
    std::vector<Xml> items{};
};

Result<std::vector<const Xml*>> find_only_vm(const Xml& parent) {
    std::vector<const Xml*> found;
    for (const Xml& child : parent.children) {
        if (child.name == "VirtualSystem" || child.name == "VirtualSystemCollection") {
            found.push_back(&child);
        }
    }
    if (found.size() > 1) {
        return fail(ErrorKind::invalid_config,
                    "it is a vApp with several VMs; export each of them separately");
    }
    if (found.empty() || found.front()->name == "VirtualSystem") {
        return found;
    }
    auto inner = TRY(find_only_vm(*found.front()));
    if (!inner.empty()) {
        inner.push_back(found.front());
    }
    return inner;
}

std::string default_configuration(const Xml& envelope) {
    const Xml& options = ovf_part(envelope, "DeploymentOptionSection");
    std::string_view chosen = ovf_part(options, "Configuration").get("id");
    for (const Xml& option : options.children) {
        chosen = parse_boolean(option.get("default")).value_or(false) ? option.get("id") : chosen;
    }
    return std::string(chosen);
}

bool applies_to(const Xml& element, const std::string& configuration) {
    const auto names = split(element.get("configuration"));
    return names.empty() || std::ranges::count(names, configuration) > 0;
}

/// TEXT, or the default of the property that it refers to as ${KEY}. That may be a collection's.
std::string with_property(const OvfPackage& package, std::string text) {
    for (const Xml* system : package.systems) {
        for (const Xml& section : system->children) {
            for (const Xml& property : section.children) {
                const std::string key(property.get("key"));
                const auto full = split(
                    fmt::format("{} {} {}", section.get("class"), key, section.get("instance")));
                if (property.name != "Property" ||
                    (text != "${" + key + "}" && text != "${" + join(full, ".") + "}")) {
                    continue;
                }
                text = property.get("value");
                for (const Xml& value : property.children) {
                    if (value.name == "Value" && applies_to(value, package.configuration)) {
                        text = value.get("value");
                    }
                }
            }
        }
    }
    return text;
}

const Xml& controller_of(const OvfPackage& package, const Xml& item) {
    const std::string& parent = ovf_part(item, "Parent").text;
    const auto found = std::ranges::find_if(package.items, [&](const Xml& each) {
        return !parent.empty() && ovf_part(each, "InstanceID").text == parent;
    });
    return found == package.items.end() ? ovf_part(item, "") : *found;
}

Result<Disk> ovf_disk(const OvfPackage& package, const Xml& item) {
    const Xml& envelope = package.envelope;
    const std::string& resource = ovf_part(item, "HostResource").text; // ovf:/disk/ID
    const Xml& entry = ovf_part(ovf_part(envelope, "DiskSection"), "Disk", "diskId",
                                resource.substr(resource.rfind('/') + 1));
    const Xml& file =
        ovf_part(ovf_part(envelope, "References"), "File", "id", entry.get("fileRef"));
    Disk disk{.file = std::string(file.get("href")), .gzip = file.get("compression") == "gzip"};
    if (entry.name.empty() || disk.file.empty() != entry.get("fileRef").empty() ||
        !entry.get("parentRef").empty()) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("the disk \"{}\" is undefined or a delta disk; export the VM again",
                                printable(resource)));
    }
    disk.bytes =
        TRY(ovf_bytes("disk capacity", with_property(package, std::string(entry.get("capacity"))),
                      entry.get("capacityAllocationUnits")));
    disk.ide = resource_of(controller_of(package, item)) == OvfResource::ide;
    disk.file_bytes = parse_integer(file.get("size"), 0, largest_ovf_size).value_or(0);
    return disk;
}

Status add_ovf_item(Machine& machine, const OvfPackage& package, const Xml& item) {
    const auto text = [&](std::string_view name, const std::string& fallback = {}) {
        const std::string& value = ovf_part(item, name).text;
        return value.empty() ? fallback : value;
    };
    const OvfResource type = resource_of(item);
    if (type == OvfResource::cpu) {
        machine.cpus = TRY(ovf_number("CPUs", text("VirtualQuantity"), 65536));
        machine.cores_per_socket = parse_integer(text("CoresPerSocket"), 1, 65536).value_or(1);
        machine.states_cores = parse_integer(text("CoresPerSocket"), 1, 65536).has_value();
    } else if (type == OvfResource::memory) {
        const std::int64_t bytes =
            TRY(ovf_bytes("memory", text("VirtualQuantity"), text("AllocationUnits", "MB")));
        machine.memory_mib = bytes >> 20;
    } else if (type == OvfResource::nic) {
        const std::string mac = TRY(canonical_mac(text("Address")));
        machine.nics.push_back({text("Connection", fmt::format("ethernet{}", machine.nics.size())),
                                mac, parse_boolean(text("AutomaticAllocation")).value_or(true)});
    } else if (type == OvfResource::drive || type == OvfResource::disk) {
        machine.disks.push_back(TRY(ovf_disk(package, item)));
        const std::string bus = ovf_setting(controller_of(package, item), "sharedBus");
        note_disk_modes(machine, machine.disks.back().file, ovf_setting(item, "backing.diskMode"),
                        ovf_setting(item, "backing.sharing") == "sharingmultiwriter" ||
                            (!bus.empty() && bus != "nosharing"));
    }
    note_item_omissions(machine, package.envelope, item);
    return {};
}

/// Items with the same InstanceID describe one device, and later values apply.
std::vector<Xml> selected_items(const Xml& hardware, const std::string& configuration) {
    std::vector<Xml> items;
    for (const Xml& item : hardware.children) {
        if (!item.name.ends_with("Item") || item.get("bound") == "min" ||
            item.get("bound") == "max" || !applies_to(item, configuration)) {
            continue;
        }
        const auto same = std::ranges::find_if(items, [&](const Xml& each) {
            return item.has("configuration") && resource_of(each) == resource_of(item) &&
                   ovf_part(each, "InstanceID") == ovf_part(item, "InstanceID");
        });
        if (same == items.end()) {
            items.push_back(item);
        } else {
            same->children.insert(same->children.begin(), item.children.begin(),
                                  item.children.end());
        }
    }
    return items;
}

/// Cards by their slots. Disks by their places, within each kind of controller as it first appears.
std::vector<const Xml*> in_guest_order(const OvfPackage& package) {
    const auto number = [](const Xml& item, std::string_view name) {
        return parse_integer(ovf_part(item, name).text, 0, INT32_MAX).value_or(INT32_MAX);
    };
    std::map<OvfResource, std::size_t> ranks;
    std::multimap<std::tuple<std::size_t, std::int64_t, std::int64_t, std::int64_t>, const Xml*>
        all;
    for (const Xml& item : package.items) {
        const OvfResource type = resource_of(item);
        const bool is_disk = type == OvfResource::drive || type == OvfResource::disk;
        const Xml& controller = is_disk ? controller_of(package, item) : ovf_part(item, "");
        const std::size_t rank =
            ranks.emplace(is_disk ? resource_of(controller) : type, ranks.size()).first->second;
        all.emplace(std::tuple(rank, number(controller, "Address"),
                               number(controller, "InstanceID"), number(item, "AddressOnParent")),
                    &item);
    }
    std::vector<const Xml*> items(all.size());
    std::ranges::transform(all, items.begin(), [](const auto& each) { return each.second; });
    return items;
}

Status add_ovf_devices(Machine& machine, const OvfPackage& package) {
    std::map<std::string, BootDevice, std::less<>> bootable; // by InstanceID
    for (const Xml* item : in_guest_order(package)) {
        const auto [disks, nics] = std::pair(machine.disks.size(), machine.nics.size());
        TRY(add_ovf_item(machine, package, *item));
        if (machine.disks.size() > disks || machine.nics.size() > nics) {
            const bool is_nic = machine.nics.size() > nics;
            bootable[ovf_part(*item, "InstanceID").text] = {is_nic, is_nic ? nics : disks};
        }
    }
    std::vector<BootDevice> order;
    for (const Xml& section : package.systems.front()->children) {
        const auto device = bootable.find(section.get("instanceId"));
        if (section.name == "BootOrderSection" && device != bootable.end()) {
            order.push_back(device->second);
        }
    }
    set_boot_order(machine, std::move(order));
    return {};
}

bool runs_windows(const Xml& system) {
    const Xml& section = ovf_part(system, "OperatingSystemSection");
    return section.get("osType").starts_with("win") ||
           (!section.has("osType") &&
            to_lower(ovf_part(section, "Description").text).find("windows") != std::string::npos);
}

} // namespace

const Xml& ovf_part(const Xml& parent, std::string_view name, std::string_view attribute,
                    std::string_view value) {
    static const Xml none{};
    const auto found = std::ranges::find_if(parent.children, [&](const Xml& each) {
        return each.name == name && each.get(attribute) == value;
    });
    return found == parent.children.end() ? none : *found;
}

OvfResource resource_of(const Xml& item) {
    return static_cast<OvfResource>(
        parse_integer(ovf_part(item, "ResourceType").text, 0, 65535).value_or(0));
}

std::string ovf_setting(const Xml& parent, std::string_view key) {
    const Xml& config = ovf_part(parent, "Config", "key", key);
    return to_lower(config.name.empty() ? ovf_part(parent, "ExtraConfig", "key", key).get("value")
                                        : config.get("value"));
}

Result<Machine> parse_ovf(const Xml& envelope) {
    Xml root = envelope;
    TRY(drop_prefixes(root));
    OvfPackage package{root, TRY(find_only_vm(root)), default_configuration(root)};
    if (package.systems.empty() && root.child("Content") != nullptr) {
        return fail(
            ErrorKind::invalid_config,
            "it is in the draft format OVF 0.9; convert it with VMware's ovftool, or add its "
            "disk with \"twinsite vm add --image\"");
    }
    const Xml& system = package.systems.empty() ? ovf_part(root, "") : *package.systems.front();
    const Xml& hardware = ovf_part(system, "VirtualHardwareSection");
    package.items = selected_items(hardware, package.configuration);
    Machine machine;
    TRY(package.systems.empty() ? Status() : add_ovf_devices(machine, package));
    if (machine.memory_mib == 0) {
        return fail(ErrorKind::invalid_config,
                    "the OVF descriptor defines no VM with memory; export the VM again");
    }
    machine.uefi = TRY(is_uefi(ovf_setting(hardware, "firmware")));
    machine.secure_boot = ovf_setting(hardware, "bootOptions.efiSecureBootEnabled") == "true" ||
                          ovf_setting(hardware, "uefi.secureBoot.enabled") == "true";
    machine.genid = genid_of(ovf_setting(hardware, "vm.genid"), ovf_setting(hardware, "vm.genidX"));
    machine.windows = runs_windows(system);
    TRY(read_virtualbox_section(machine, system));
    for (const Xml* each : package.systems) {
        note_section_omissions(machine, *each);
    }
    return machine;
}

Result<std::vector<Checksum>> parse_manifest(std::string_view bytes) {
    const std::string text = TRY(to_utf8(bytes));
    std::vector<Checksum> checksums;
    for (const std::string& line : split(text, "\r\n")) {
        if (trim(line).empty()) {
            continue;
        }
        const std::size_t open = line.find('(');
        const std::size_t close = line.rfind(')');
        std::string algorithm = to_lower(trim(line.substr(0, open)));
        if (algorithm.starts_with("sha2-")) { // as OpenSSL 3 prints it
            algorithm.erase(3, 2);
        }
        const auto digest = split(to_lower(line.substr(close + 1)), "= \t");
        if (close == std::string::npos || open > close || digest.size() != 1 ||
            (algorithm != "sha1" && algorithm != "sha256" && algorithm != "sha512")) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("the manifest has an invalid line, \"{}\"; export the VM again",
                                    printable(line)));
        }
        checksums.push_back({algorithm, line.substr(open + 1, close - open - 1), digest.front()});
    }
    return checksums;
}

} // namespace twinsite::vmware
