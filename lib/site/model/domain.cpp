#include "lib/site/model/domain_elements.hpp"
#include "lib/site/storage/driver.hpp"

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/scsi_identity.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/firmware_state.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

const Xml& child_or_empty(const Xml& parent, std::string_view name) {
    static const Xml empty{};
    const Xml* child = parent.child(name);
    return child == nullptr ? empty : *child;
}

const std::vector<Xml>& devices_of(const Xml& domain) {
    return child_or_empty(domain, "devices").children;
}

bool names_target_of(const Source& source, const Disk& disk) {
    return source.is_iscsi() && source.name.starts_with(disk.lun.target.iqn) &&
           source.iqn() == disk.lun.target.iqn && source.lun() == disk.volume.number;
}

std::string_view whole_device(std::string_view device) {
    return partition_of(device) == 0 ? device : device.substr(0, device.rfind("-part"));
}

bool is_opaque_source(const Source& source) {
    const std::string_view device = whole_device(source.device);
    for (const std::string_view prefix : {"/dev/mapper/", "/dev/disk/by-id/dm-name-"}) {
        if (device.starts_with(prefix)) {
            // Logical volumes are called GROUP-NAME.
            return device.find('-', prefix.size()) == std::string_view::npos;
        }
    }
    return source.volume.starts_with("unit:");
}

std::int64_t partition_of(std::string_view device) {
    const std::size_t at = device.rfind("-part");
    return at == std::string_view::npos ? 0
                                        : parse_integer(device.substr(at + 5), 1, 1024).value_or(0);
}

std::string fix_remedy(const Vm& vm) {
    return fmt::format("Run \"twinsite vm fix {}\".", vm.name);
}

bool slices_overlap(const DomainDisk& one, const DomainDisk& other) {
    return one.bytes == 0 || other.bytes == 0 ||
           (one.offset < other.offset + other.bytes && other.offset < one.offset + one.bytes);
}

void take_slice(const Source& source, DomainDisk& disk) {
    const auto slice = source.slice();
    if (slice && slice->bytes > 0 && source.device.find("-part") == std::string::npos) {
        disk.offset = slice->offset;
        disk.bytes = slice->bytes;
    }
}

std::vector<Disk> all_disks(const Topology& topology) {
    std::vector<Disk> all;
    for (const Lun& lun : topology.luns) {
        for (const Volume& volume : lun.volumes) {
            all.push_back({lun, volume});
        }
    }
    return all;
}

bool is_session_disk_of(std::string_view device, const Disk& disk) {
    constexpr std::string_view folder = "/dev/disk/by-path/";
    if (!device.starts_with(folder)) {
        return false;
    }
    device = whole_device(device.substr(folder.size()));
    const auto& [lun, volume] = disk;
    for (const std::string& ip : lun.service_ips()) {
        for (const std::string& portal :
             {ip, "[" + ip + "]", canonical_address(ip), "[" + canonical_address(ip) + "]"}) {
            const std::string name =
                fmt::format("ip-{}:3260-iscsi-{}-lun-{}", portal, lun.target.iqn, volume.number);
            if (device == name || device.ends_with("-" + name)) {
                return true;
            }
        }
    }
    return false;
}

bool is_mirror_device_of(std::string_view device, const Disk& disk) {
    const auto& [lun, volume] = disk;
    const std::string by_name = fmt::format("/dev/drbd/by-res/{}", lun.name);
    const bool only = volume.name.empty();
    return (!device.empty() && device == volume.device) || (only && device == by_name) ||
           device == fmt::format("{}/{}", by_name, only ? 0 : volume.number);
}

bool is_disk_of(const Source& source, const Disk& disk) {
    return driver_of(disk.lun).matches(source, disk);
}

Result<std::uint64_t> bytes_of(const Xml* element) {
    return element == nullptr ? Result<std::uint64_t>(0)
                              : parse_data_size(element->text, element->get("unit"));
}

std::uint64_t to_mib(std::uint64_t bytes) {
    constexpr std::uint64_t one = 1024ULL * 1024;
    return (bytes + one - 1) / one;
}

bool is_data_disk(const Xml& disk) {
    const std::string_view device = disk.get("device");
    // A CD or floppy drive holds no data of the VM.
    return disk.name == "disk" && (device.empty() || device == "disk" || device == "lun");
}

std::string volume_name(const Lun& lun, const Volume& volume) {
    return volume.name.empty() ? lun.name : fmt::format("{}/{}", lun.name, volume.name);
}

std::string wwid_of(const Lun& lun, const Volume& volume) {
    return "3" + scsi::naa_of_serial(scsi::derived_serial(
                     lun.target.iqn, static_cast<std::uint64_t>(volume.number)));
}

std::string multipath_device(const Lun& lun, const Volume& volume) {
    return "/dev/disk/by-id/dm-uuid-mpath-" + wwid_of(lun, volume);
}

bool DomainDisk::overlaps(const DomainDisk& other) const {
    return volume != nullptr && volume == other.volume &&
           (file == other.file || file.empty() || other.file.empty()) &&
           slices_overlap(*this, other);
}

std::vector<DomainDisk> domain_disks(const Topology& topology, const Xml& domain) {
    std::vector<DomainDisk> found;
    const auto known = all_disks(topology);
    for (const Xml& element : devices_and_firmware_disk(domain)) {
        const Xml* target = element.child("target");
        const Source source = is_data_disk(element) ? source_of(element) : Source();
        if (!source.present || target == nullptr) {
            continue;
        }
        DomainDisk disk{std::string(target->get("dev")), source.describe()};
        for (const Disk& each : known) {
            if (is_disk_of(source, each)) {
                disk = {disk.device, each.name(), &each.lun, &each.volume};
            }
        }
        if (disk.lun != nullptr && capabilities_of(*disk.lun).image_files) {
            const Xml& driver = child_or_empty(element, "driver");
            disk.file = image_on(*disk.lun, source.file);
            disk.format = driver.has("type") ? driver.get("type") : "raw";
            disk.place = disk_name(*disk.lun, *disk.volume, disk.file);
        }
        take_slice(source, disk);
        found.push_back(std::move(disk));
    }
    return found;
}

std::vector<std::string> whole_disks_on(const Lun& lun, const Volume& volume, const Xml& domain) {
    std::vector<std::string> names;
    const Xml* devices = domain.child("devices");
    for (const Xml& disk : devices == nullptr ? std::vector<Xml>{} : devices->children) {
        const Source source = source_of(disk);
        const Xml* target = disk.child("target");
        if (is_data_disk(disk) && target != nullptr && !capabilities_of(lun).image_files &&
            !source.sliced && is_disk_of(source, {lun, volume})) {
            names.emplace_back(target->get("dev"));
        }
    }
    return names;
}

std::int64_t most_memory_mib(const Xml& domain) {
    return static_cast<std::int64_t>(to_mib(bytes_of(domain.child("memory")).value_or(0)));
}

std::int64_t cpus_of(const Xml& domain) {
    const Xml* cpus = domain.child("vcpu");
    return cpus == nullptr ? 0 : parse_integer(trim(cpus->text), 1, 65536).value_or(0);
}

} // namespace twinsite::site
