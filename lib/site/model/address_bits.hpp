// IP addresses, independent of their spelling.
#pragma once

#include <arpa/inet.h>

#include <array>
#include <bitset>
#include <string>

namespace twinsite::site {

/// The 32 or 128 binary digits of ADDRESS; "" if it is not an IP address.
inline std::string address_bits(const std::string& address) {
    const bool ipv6 = address.find(':') != std::string::npos;
    std::array<unsigned char, 16> bytes{};
    std::string bits;
    if (::inet_pton(ipv6 ? AF_INET6 : AF_INET, address.c_str(), bytes.data()) == 1) {
        for (const unsigned char byte : bytes) {
            bits += std::bitset<8>(byte).to_string();
        }
        bits.resize(ipv6 ? 128 : 32);
    }
    return bits;
}

} // namespace twinsite::site
