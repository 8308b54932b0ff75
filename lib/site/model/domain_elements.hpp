// Single elements of a libvirt domain XML: which volume a <source> opens, how large a <memory> is.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/domain.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

/// A volume that a VM may open.
struct Disk {
    const Lun& lun;
    const Volume& volume;

    [[nodiscard]] std::string name() const { return volume_name(lun, volume); }
};

std::vector<Disk> all_disks(const Topology& topology);

/// Whether a child of <devices> is a disk that holds data of the VM.
bool is_data_disk(const Xml& disk);

/// With a target only through it: the mirror's device follows no VM to another host.
bool is_disk_of(const Xml& source, const Disk& disk);

/// What udev calls a LUN on an initiator, or a partition of it: /dev/disk/by-path/
/// ip-10.77.2.101:3260-iscsi-iqn.2026-11.example:red-lun-0-part1, after the adapter's own path.
bool is_session_disk_of(std::string_view device, const Disk& disk);

/// The mirror's device, by its number or by the name that DRBD's udev rules give it.
bool is_mirror_device_of(std::string_view device, const Disk& disk);

/// A disk's <source>, which may be missing, for a sentence.
std::string describe_source(const Xml* source);

/// Of <memory> or <currentMemory>; 0 without the element.
Result<std::uint64_t> bytes_of(const Xml* element);

/// Rounded up: what the VM may use.
std::uint64_t to_mib(std::uint64_t bytes);

} // namespace twinsite::site
