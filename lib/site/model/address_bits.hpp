// IP addresses, independent of their spelling.
#pragma once

#include <twinsite/base/canonical.hpp>
#include <twinsite/site/topology.hpp>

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

inline std::vector<std::string> addresses_in_subnet(const Node& node, const Address& subnet) {
    const std::string bits = address_bits(subnet.ip);
    const std::size_t usual = bits.size() == 32 ? 24 : 64;
    const std::string network =
        bits.substr(0, subnet.prefix > 0 ? static_cast<std::size_t>(subnet.prefix) : usual);
    std::vector<std::string> found = node.addresses();
    std::erase_if(found, [&](const std::string& address) {
        const std::string own = address_bits(address);
        return own.size() != bits.size() || !own.starts_with(network);
    });
    return found;
}

} // namespace twinsite::site
