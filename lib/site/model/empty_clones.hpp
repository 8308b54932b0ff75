// Clones that have no instances and manage nothing, but guide Pacemaker's scheduler (decision
// 0010).
#pragma once

#include <string_view>

namespace twinsite::site {

/// Lets the VMs of a LUN spread over the hosts of its site.
inline constexpr std::string_view spread_prefix = "twinsite-spread-";
/// Decides the order in which VMs of equal priority get room.
inline constexpr std::string_view rank_prefix = "twinsite-rank-";

/// Whether ID names such a clone, its primitive or one of its constraints.
constexpr bool is_of_empty_clone(std::string_view id) {
    return id.starts_with(spread_prefix) || id.starts_with(rank_prefix);
}

} // namespace twinsite::site
