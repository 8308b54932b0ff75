// Limits on the rates of a guest's disks and NICs, in its domain XML. Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/hardware.hpp>

#include <array>

namespace twinsite::site {

struct RateLimit {
    std::string_view name;   ///< as the kind of a HardwareItem
    std::string_view device; ///< the kind of device that it applies to
    std::string_view unit;   ///< in the names of <iotune>; "" for a NIC
};
inline constexpr RateLimit disk_rate{"disk-rate", "disk", "bytes"};
inline constexpr RateLimit disk_iops{"disk-iops", "disk", "iops"};
inline constexpr RateLimit nic_rate{"nic-rate", "nic", ""};
inline constexpr std::array rate_limits{disk_rate, disk_iops, nic_rate};

/// Null if KIND is no limit.
const RateLimit* rate_limit_called(std::string_view kind);

// Values are bytes or operations per second, and 0 is no limit.

/// Of "100M", "500" or "0". Error invalid_config.
Result<std::int64_t> parse_limit(const RateLimit& kind, std::string_view text);
/// For reads and writes together, or for each direction of a NIC.
std::int64_t limit_of(const Xml& device, const RateLimit& kind);
/// Replaces all limits of that kind, also those for one direction or for bursts.
void set_limit(Xml& domain, const RateLimit& kind, std::string_view device, std::int64_t value);
/// Those that are set.
std::vector<HardwareItem> limits_in(const Xml& domain);

} // namespace twinsite::site
