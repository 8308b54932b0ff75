// IPv4 and IPv6 networks in CIDR notation.
#pragma once

#include <twinsite/deploy/host_report.hpp>

#include <optional>
#include <string>

namespace twinsite::deploy {

/// Whether IP is in NETWORK, like "192.0.2.1/24". False if either is malformed.
bool subnet_contains(const std::string& network, const std::string& ip);

/// Whether both are the same IP address, however they are spelled.
bool same_ip(const std::string& one, const std::string& other);

struct HostAddress {
    std::string interface;
    std::string ip;
    std::int64_t prefix = 0;
    bool expires = false;

    [[nodiscard]] std::string network() const { return ip + "/" + std::to_string(prefix); }
};

/// The static ones first.
std::vector<HostAddress> addresses_of(const Inventory& host);
/// The address of HOST whose network contains IP: that with the longest prefix, as the kernel
/// routes, and a static one before one that expires.
std::optional<HostAddress> address_next_to(const Inventory& host, const std::string& ip);
/// The first address of HOST that is in NETWORK, preferably a static one.
std::optional<HostAddress> address_within(const Inventory& host, const std::string& network);

/// The 4 or 16 bytes of IP; "" if it is not an IP address.
std::string packed_ip(const std::string& ip);

} // namespace twinsite::deploy
