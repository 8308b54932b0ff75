// The Open Virtualization Format (DMTF DSP0243), with VMware's extensions.
#include "lib/vmware/spreadsheet.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/vmware/machine.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace twinsite::vmware {

namespace {

using site::Xml;

constexpr std::int64_t largest_ovf_size = std::int64_t{1} << 50;

/// CIM_ResourceAllocationSettingData.ResourceType
enum class OvfResource { cpu = 3, memory = 4, ide = 5, nic = 10, drive = 17, disk = 31 };

void drop_prefixes(Xml& element) {
    element.name.erase(0, element.name.find(':') + 1);
    std::ranges::for_each(element.children, drop_prefixes);
}

/// An empty element if there is none.
const Xml& ovf_part(const Xml& parent, std::string_view name, std::string_view attribute = {},
                    std::string_view value = {}) {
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

Result<Disk> ovf_disk(const Xml& envelope, const Xml& item) {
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
    disk.bytes = TRY(
        ovf_bytes("disk capacity", entry.get("capacity"), entry.get("capacityAllocationUnits")));
    disk.file_bytes = parse_integer(file.get("size"), 0, largest_ovf_size).value_or(0);
    return disk;
}

Status add_ovf_item(Machine& machine, const Xml& envelope, const Xml& hardware, const Xml& item) {
    const auto text = [&](std::string_view name, const std::string& fallback = {}) {
        const std::string& value = ovf_part(item, name).text;
        return value.empty() ? fallback : value;
    };
    const OvfResource type = resource_of(item);
    const std::string subtype = to_lower(text("ResourceSubType"));
    if (type == OvfResource::cpu) {
        machine.cpus = TRY(ovf_number("CPUs", text("VirtualQuantity"), 65536));
        machine.cores_per_socket = parse_integer(text("CoresPerSocket"), 1, 65536).value_or(1);
    } else if (type == OvfResource::memory) {
        const std::int64_t bytes =
            TRY(ovf_bytes("memory", text("VirtualQuantity"), text("AllocationUnits", "MB")));
        machine.memory_mib = bytes >> 20;
    } else if (type == OvfResource::nic) {
        const std::string mac = TRY(canonical_mac(text("Address")));
        machine.nics.push_back({text("Connection", fmt::format("ethernet{}", machine.nics.size())),
                                mac, parse_boolean(text("AutomaticAllocation")).value_or(true)});
    } else if (type == OvfResource::drive || type == OvfResource::disk) {
        machine.disks.push_back(TRY(ovf_disk(envelope, item)));
        machine.disks.back().ide = std::ranges::any_of(hardware.children, [&](const Xml& each) {
            return resource_of(each) == OvfResource::ide &&
                   ovf_part(each, "InstanceID").text == text("Parent");
        });
    } else if (subtype == "vmware.vtpm" || subtype.starts_with("vmware.pcipassthr") ||
               subtype.starts_with("vmware.nvdimm")) {
        machine.omitted.push_back("the device " + printable(subtype));
    }
    return {};
}

/// An appliance may offer several sizes, of which the default one is used.
bool is_selected(const Xml& envelope, const Xml& item) {
    const Xml& options = ovf_part(envelope, "DeploymentOptionSection");
    std::string_view chosen = ovf_part(options, "Configuration").get("id");
    for (const Xml& option : options.children) {
        chosen = parse_boolean(option.get("default")).value_or(false) ? option.get("id") : chosen;
    }
    const auto configurations = split(item.get("configuration"));
    return item.get("bound") != "min" && item.get("bound") != "max" &&
           (configurations.empty() || std::ranges::count(configurations, chosen) > 0);
}

/// Items with the same InstanceID describe one device, and later values apply.
std::vector<Xml> selected_items(const Xml& envelope, const Xml& hardware) {
    std::vector<Xml> items;
    for (const Xml& item : hardware.children) {
        if (!item.name.ends_with("Item") || !is_selected(envelope, item)) {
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

} // namespace

Result<Machine> parse_ovf(const Xml& envelope) {
    Xml root = envelope;
    drop_prefixes(root);
    if (root.child("VirtualSystemCollection") != nullptr ||
        std::ranges::count(root.children, "VirtualSystem", &Xml::name) > 1) {
        return fail(ErrorKind::invalid_config, "it is a vApp; export each of its VMs separately");
    }
    const Xml& system = ovf_part(root, "VirtualSystem");
    const Xml& hardware = ovf_part(system, "VirtualHardwareSection");
    Machine machine;
    for (const Xml& item : selected_items(root, hardware)) {
        TRY(add_ovf_item(machine, root, hardware, item));
    }
    if (machine.memory_mib == 0) {
        return fail(ErrorKind::invalid_config,
                    "the OVF descriptor defines no VM with memory; export the VM again");
    }
    const auto setting = [&](std::string_view key) {
        const Xml& config = ovf_part(hardware, "Config", "key", key);
        return to_lower(config.name.empty()
                            ? ovf_part(hardware, "ExtraConfig", "key", key).get("value")
                            : config.get("value"));
    };
    machine.uefi = TRY(is_uefi(setting("firmware")));
    machine.secure_boot = setting("bootOptions.efiSecureBootEnabled") == "true" ||
                          setting("uefi.secureBoot.enabled") == "true";
    machine.windows = ovf_part(system, "OperatingSystemSection").get("osType").starts_with("win");
    if (ovf_part(system, "ProductSection").child("Property") != nullptr) {
        machine.omitted.emplace_back("the OVF properties that configure the appliance");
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
