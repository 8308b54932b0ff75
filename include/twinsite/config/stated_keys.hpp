// Which keys a topology file states. The Topology that is read from it has defaults for the others.
#pragma once

#include <twinsite/base/result.hpp>

#include <set>
#include <string>
#include <string_view>

namespace twinsite::config {

/// The paths, such as "/policy/failback", of the members in TEXT that have one of the NAMES. Lists
/// are not searched. Errors: those of parse_topology for text that is no JSON.
Result<std::set<std::string>> stated_keys(std::string_view text,
                                          const std::set<std::string>& names);

} // namespace twinsite::config
