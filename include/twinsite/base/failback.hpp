// The node attribute that a returned replica has while it must not attract its LUN. The mirror
// agent sets it, and the rules for the home site test it. Deleting it ends the wait.
#pragma once

#include <string>
#include <string_view>

namespace twinsite::failback {

inline constexpr std::string_view attribute_prefix = "mirror-failback-";

inline std::string attribute(std::string_view lun) {
    return std::string(attribute_prefix).append(lun);
}

// Its value is the end of the delay in seconds since 1970, or the reason why it has not begun.

inline constexpr const char* resync = "resync";
inline constexpr const char* host_unready = "host-unready";

} // namespace twinsite::failback
