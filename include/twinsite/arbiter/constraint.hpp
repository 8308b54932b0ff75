#pragma once

#include <string_view>

namespace twinsite::arbiter {

/// With a VM's resource ID, the ID of the constraint that keeps it from starting while it may still
/// run beyond a network partition.
inline constexpr std::string_view held_vm_prefix = "apart-";

} // namespace twinsite::arbiter
