// The clone that lets the VMs of a LUN spread over the hosts of its site (decision 0010). It has no
// instances and manages nothing.
#pragma once

#include <string_view>

namespace twinsite::site {

/// Of the clone, its primitive and its colocation.
inline constexpr std::string_view spread_prefix = "twinsite-spread-";

} // namespace twinsite::site
