// What the kernel says of a block device in sysfs, without opening it.
#pragma once

#include <twinsite/base/result.hpp>

#include <filesystem>
#include <string>
#include <vector>

namespace twinsite::block {

struct DeviceFacts {
    std::string name;       ///< the kernel's: sda1, dm-3, drbd0
    bool read_only = false; ///< the kernel refuses every write
    unsigned sector = 512;  ///< bytes; I/O past the page cache is in multiples of it
};

/// NUMBER is "MAJOR:MINOR". What sysfs does not tell keeps its default.
DeviceFacts facts_of(const std::string& number, const std::filesystem::path& sys = "/sys");

// What a device stands on: a volume on a pool, a pool on partitions, a partition on a disk.

/// "MAJOR:MINOR" of a block device, or of the device that carries a file's file system (of a file
/// system without a device it names nothing). Errors: those of errno.
Result<std::string> device_number(const std::filesystem::path& path);

/// The kernel's names of the device NUMBER ("8:1") and of all below it, itself first: "dm-0",
/// "sda1", "sda". Empty when there is none. What DRBD stands on the kernel does not tell. SYS is
/// /sys except in tests.
std::vector<std::string> stack_of(const std::string& number,
                                  const std::filesystem::path& sys = "/sys");

} // namespace twinsite::block
