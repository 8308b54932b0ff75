// Device-mapper devices with a single target, and loop devices that remove themselves.
#pragma once

#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace twinsite::block {

/// The unit of tables and of sizes in sysfs, whatever the device's block size.
inline constexpr std::uint64_t sector_bytes = 512;

struct Table {
    std::uint64_t sectors = 0;
    std::string type{}; ///< "" if the device has no table yet
    std::string parameters{};
};

struct Mapping {
    std::string path{};   ///< /dev/dm-N, which does not depend on udev
    std::string number{}; ///< "MAJOR:MINOR"
    Table table{};
    bool pending = false; ///< another table is loaded, and holds its devices open
};

/// By name.
using Mappings = std::map<std::string, Mapping>;

/// Those whose names begin with PREFIX. Never waits for I/O.
Result<Mappings> find_mappings(std::string_view prefix);

/// Creates the device or replaces its table, after outstanding I/O has completed. udev is told not
/// to examine the content, which dmsetup cannot do.
Status set_mapping(const std::string& name, const Table& table);

/// Error conflict while the device is open.
Status remove_mapping(const std::string& name);

/// The kernel detaches it when HANDLE and all other users have closed it.
struct LoopDevice {
    FileDescriptor handle{};
    std::string path{};
};

struct Extent {
    std::uint64_t offset = 0;
    std::uint64_t bytes = 0;
    unsigned block_size = 512;
};

/// Bypasses the page cache if FILE does.
Result<LoopDevice> attach_loop(const FileDescriptor& file, const Extent& extent);

} // namespace twinsite::block
