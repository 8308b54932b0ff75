// The file in which LIO saves a LUN's persistent reservations (APTPL, target_core_pr.c).
#pragma once

#include <twinsite/base/result.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::target {

/// What LIO writes for a LUN without registrations. Every file ends with a null byte.
inline std::string empty_aptpl_file() {
    return std::string("No Registrations or Reservations") + '\0';
}

struct Registration {
    std::string initiator{};
    std::string record{}; ///< as the attribute res_aptpl_metadata takes it
};

/// Error protocol unless TEXT is a complete file of this LUN.
Result<std::vector<Registration>> parse_aptpl(std::string_view text, std::string_view iqn,
                                              std::uint64_t lun);

} // namespace twinsite::target
