// The device-mapper names under which an ALUA target exports its volumes.
#pragma once

#include <twinsite/base/scsi_identity.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace twinsite::block {

/// No LVM name contains a colon.
inline constexpr std::string_view switch_prefix = "twinsite:";

/// What the names of all LUNs of one target begin with. An IQN itself may be too long.
inline std::string switch_stem(std::string_view iqn) {
    return std::string(switch_prefix) + scsi::derived_serial(iqn, 0) + ":";
}

inline std::string switch_name(std::string_view iqn, std::uint64_t lun) {
    return switch_stem(iqn) + std::to_string(lun);
}

} // namespace twinsite::block
