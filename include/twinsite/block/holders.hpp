// Who keeps a block device open, in words for an admin. Reads /proc, /sys and configfs only.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/process/command.hpp>

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::block {

/// For example "qemu-system-x86 (pid 812)", "mounted on /srv", "iSCSI backstore iblock_0/red",
/// "dm-3 on top of it". Empty: nobody was found, which proves nothing.
/// ROOT is "/" except in tests.
std::vector<std::string> holders(int major, int minor, const std::filesystem::path& root = "/");

/// Device mapper's names of what it maps on the device NUMBER ("MAJOR:MINOR"), as LVM's volumes,
/// the topmost first.
std::vector<std::string> mappings_above(std::string_view number,
                                        const std::filesystem::path& root = "/");

// What lies on a device though nobody uses it: LVM and multipathd map what they find there, a
// volume group of the guest's say, and so keep the device from whoever it belongs to.

/// Take it away from the device NUMBER ("MAJOR:MINOR"); the names of what was there. Device mapper
/// refuses to remove what is open: data in use stay where they are. ROOT is "/" except in tests.
std::vector<std::string> remove_unused_mappings(std::string_view number,
                                                process::CommandRunner& runner,
                                                const Deadline& deadline,
                                                const std::filesystem::path& root = "/");

/// The same for md arrays on NUMBER that are inactive or have not been written to.
std::vector<std::string> stop_unused_arrays(std::string_view number,
                                            const std::filesystem::path& root = "/");

} // namespace twinsite::block
