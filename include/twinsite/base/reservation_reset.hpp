// How an operator permits the iscsi-target agent to discard damaged persistent reservations.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

namespace twinsite {

/// Begins the exit reason of a start that needs this permission.
inline constexpr std::string_view damaged_reservations_prefix = "damaged reservations: ";

/// The next start consumes this file, and honors it unless it has expired.
inline std::string reservation_reset_file(std::string_view iqn) {
    return "/run/twinsite/iscsi-target/" + std::string(iqn) + ".reset-reservations";
}
inline constexpr std::chrono::minutes reservation_reset_lifetime{5};

} // namespace twinsite
