#include "lib/deploy/subnet.hpp"

#include <twinsite/base/text.hpp>

#include <arpa/inet.h>

#include <algorithm>

namespace twinsite::deploy {

std::string packed_ip(const std::string& ip) {
    const bool six = ip.find(':') != std::string::npos;
    std::string bytes(six ? sizeof(in6_addr) : sizeof(in_addr), '\0');
    return ::inet_pton(six ? AF_INET6 : AF_INET, ip.c_str(), bytes.data()) == 1 ? bytes : "";
}

bool same_ip(const std::string& one, const std::string& other) {
    const std::string bytes = packed_ip(one);
    return !bytes.empty() && bytes == packed_ip(other);
}

bool subnet_contains(const std::string& network, const std::string& ip) {
    const auto parts = split(network, "/");
    if (parts.size() != 2) {
        return false;
    }
    const std::string base = packed_ip(parts[0]);
    const std::string other = packed_ip(ip);
    const auto prefix = parse_integer(parts[1], 0, std::ssize(base) * 8);
    if (base.empty() || base.size() != other.size() || !prefix) {
        return false;
    }
    for (std::size_t bit = 0; bit < static_cast<std::size_t>(*prefix); ++bit) {
        const auto difference = static_cast<unsigned char>(base[bit / 8] ^ other[bit / 8]);
        if ((difference & (0x80U >> (bit % 8))) != 0) {
            return false;
        }
    }
    return true;
}

std::vector<HostAddress> addresses_of(const Inventory& host) {
    std::vector<HostAddress> all;
    for (const Interface& interface : host.interfaces) {
        for (const std::string& address : interface.addresses) {
            if (const auto parts = split(address, "/"); parts.size() == 2) {
                all.push_back({interface.name, parts[0],
                               parse_integer(parts[1], 0, 128).value_or(128),
                               std::ranges::count(interface.expiring_addresses, address) > 0});
            }
        }
    }
    std::ranges::stable_sort(all, {}, &HostAddress::expires);
    return all;
}

std::optional<HostAddress> address_next_to(const Inventory& host, const std::string& ip) {
    std::optional<HostAddress> best;
    for (const HostAddress& address : addresses_of(host)) {
        if (subnet_contains(address.network(), ip) && (!best || address.prefix > best->prefix)) {
            best = address;
        }
    }
    return best;
}

std::optional<HostAddress> address_within(const Inventory& host, const std::string& network) {
    for (const HostAddress& address : addresses_of(host)) {
        if (subnet_contains(network, address.ip)) {
            return address;
        }
    }
    return std::nullopt;
}

} // namespace twinsite::deploy
