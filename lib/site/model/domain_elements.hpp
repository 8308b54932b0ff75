// Single elements of a libvirt domain XML: which volume a <source> opens, how large a <memory> is.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/domain/source.hpp>
#include <twinsite/site/domain.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

using domain::Source;
using domain::source_of;

/// A volume that a VM may open.
struct Disk {
    const Lun& lun;
    const Volume& volume;

    [[nodiscard]] std::string name() const { return volume_name(lun, volume); }
};

std::vector<Disk> all_disks(const Topology& topology);

/// An empty element stands in for a missing one.
const Xml& child_or_empty(const Xml& parent, std::string_view name);
const std::vector<Xml>& devices_of(const Xml& domain);

/// Whether SOURCE has the IQN and LUN number of DISK, whatever its portal is.
bool names_target_of(const Source& source, const Disk& disk);

/// A name that only the host can resolve to a LUN: a multipath alias, a volume of an iSCSI pool.
bool is_opaque_source(const Source& source);

/// DEVICE without a trailing -partN.
std::string_view whole_device(std::string_view device);
/// N of a device name that ends in -partN; 0 for a whole device.
std::int64_t partition_of(std::string_view device);

/// Sets offset and size of DISK. Not for a partition, whose start the XML does not give.
void take_slice(const Source& source, DomainDisk& disk);
/// For two disks on the same storage.
bool slices_overlap(const DomainDisk& one, const DomainDisk& other);

/// The remedy of findings that `twinsite vm fix` corrects.
std::string fix_remedy(const Vm& vm);

/// Whether a child of <devices> is a disk that holds data of the VM.
bool is_data_disk(const Xml& disk);

/// With a target only through it: the mirror's device follows no VM to another host.
bool is_disk_of(const Source& source, const Disk& disk);

/// What udev calls a LUN on an initiator, or a partition of it: /dev/disk/by-path/
/// ip-10.77.2.101:3260-iscsi-iqn.2026-11.example:red-lun-0-part1, after the adapter's own path.
bool is_session_disk_of(std::string_view device, const Disk& disk);

/// The mirror's device, by its number or by the name that DRBD's udev rules give it.
bool is_mirror_device_of(std::string_view device, const Disk& disk);

/// Of <memory> or <currentMemory>; 0 without the element.
Result<std::uint64_t> bytes_of(const Xml* element);

/// Rounded up: what the VM may use.
std::uint64_t to_mib(std::uint64_t bytes);

} // namespace twinsite::site
