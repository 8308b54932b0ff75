// Canonical forms for comparing values that have several spellings. Nothing is looked up.
#pragma once

#include <string>
#include <string_view>

namespace twinsite {

/// The 4 or 16 bytes of an IP address; empty for any other text.
[[nodiscard]] std::string ip_bytes(std::string_view text);

/// An IP address in its shortest form (an IPv4-mapped address as IPv4), or a host name in lower
/// case without a trailing dot.
[[nodiscard]] std::string canonical_address(std::string_view text);

/// Without repeated or trailing slashes, "." and "..".
[[nodiscard]] std::string canonical_path(std::string_view text);

/// A logical volume as /dev/VG/LV, and a SCSI disk with an NAA identifier by its wwn- link.
[[nodiscard]] std::string canonical_device(std::string_view text);

} // namespace twinsite
