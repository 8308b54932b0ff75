// The adapter for multipathd and its device-mapper maps.
#pragma once

#include <twinsite/multipath/host.hpp>

namespace twinsite::multipath {

inline constexpr std::uint64_t sector_bytes = 512;

struct Map {
    std::string node{}; ///< "dm-3"; reused as soon as the map is gone
    std::string name{};
    std::uint64_t sectors = 0;
    bool drops_flushes = false;
};

Result<std::optional<Map>> map_of(const Host& host, const std::string& wwid);

/// Every request in the kernel keeps its device open, even after its process has been killed.
/// True if that is unknown.
[[nodiscard]] bool is_open(const Host& host, const Map& map, const Deadline& deadline);

Status check_queueing(const Host& host, const Map& map, const Deadline& deadline);
/// Fails the requests that wait for a path, now and later. Works without multipathd.
Status disable_queueing(const Host& host, const Map& map, const Deadline& deadline);
/// Has no effect while it is open. Works without multipathd.
void try_to_remove(const Host& host, const Map& map, const Deadline& deadline);

/// Makes multipathd create a map for WWID whatever find_multipaths says.
Status permit_map(const Host& host, const std::string& wwid, const Deadline& deadline);
Status add_path(const Host& host, const std::string& disk, const Deadline& deadline);
Status reload_map(const Host& host, const Map& map, const Deadline& deadline);
Status resize_map(const Host& host, const Map& map, const Deadline& deadline);
Status check_multipathd(const Host& host, const Deadline& deadline);

} // namespace twinsite::multipath
