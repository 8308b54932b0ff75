// What drbd.conf(5) can express.
#pragma once

#include <twinsite/site/topology.hpp>

namespace twinsite::site {

inline constexpr std::size_t longest_drbd_disk = 127;
inline constexpr std::int64_t highest_drbd_rate_mib = 4096;

/// Whether drbdadm for VERSION ("8.4" or "9") reads NAME as a keyword or a number.
bool is_drbd_token(std::string_view name, std::string_view version);

/// The storage address of NODE, or else its first cluster address.
std::string replication_address(const Node& node);

} // namespace twinsite::site
