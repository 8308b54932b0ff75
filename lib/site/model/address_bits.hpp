// IP addresses, independent of their spelling.
#pragma once

#include <twinsite/base/canonical.hpp>

#include <bitset>
#include <string>

namespace twinsite::site {

/// The 32 or 128 binary digits of ADDRESS; "" if it is not an IP address.
inline std::string address_bits(const std::string& address) {
    std::string bits;
    for (const char byte : ip_bytes(address)) {
        bits += std::bitset<8>(static_cast<unsigned char>(byte)).to_string();
    }
    return bits;
}

} // namespace twinsite::site
