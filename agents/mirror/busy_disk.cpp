#include "agents/mirror/busy_disk.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/block/holders.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <iterator>

namespace twinsite::mirror {

std::string busy_disk_in(std::string_view message) {
    constexpr std::string_view before = "open(";
    const std::size_t end = message.find(") failed: Device or resource busy");
    const std::size_t begin = message.rfind(before, end);
    return end == std::string_view::npos || begin == std::string_view::npos
               ? ""
               : std::string(message.substr(begin + before.size(), end - begin - before.size()));
}

bool free_busy_disk(Error& error, process::CommandRunner& runner, const Deadline& deadline) {
    const std::string disk = busy_disk_in(error.message);
    struct stat info {};
    if (disk.empty() || ::stat(disk.c_str(), &info) != 0 || !S_ISBLK(info.st_mode)) {
        return false;
    }
    const auto holders = block::holders(static_cast<int>(major(info.st_rdev)),
                                        static_cast<int>(minor(info.st_rdev)));
    error.message = fmt::format("the backing disk {} is in use by {}", disk,
                                holders.empty() ? "an unknown holder" : join(holders, ", "));
    // The error shows that the disk is configured for this mirror, so its contents are a guest's.
    const std::string number = fmt::format("{}:{}", major(info.st_rdev), minor(info.st_rdev));
    auto removed = block::remove_unused_mappings(number, runner, deadline);
    std::ranges::move(block::stop_unused_arrays(number), std::back_inserter(removed));
    for (const std::string& name : removed) {
        log::warning("removed {}, which this host had assembled from a guest's data on {}; run "
                     "twinsite check",
                     name, disk);
    }
    return !removed.empty() || holders.empty();
}

} // namespace twinsite::mirror
