// Addresses of hosts and of their interfaces.
#pragma once

#include <twinsite/base/result.hpp>

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace twinsite::network {

// IPv4 and IPv6 addresses as values.

enum class Family { ipv4, ipv6 };

class IpAddress {
public:
    /// 0.0.0.0
    IpAddress() = default;
    /// The first size_of(FAMILY) bytes of BYTES, in network order.
    IpAddress(Family family, const std::uint8_t* bytes);

    [[nodiscard]] Family family() const { return family_; }
    [[nodiscard]] const std::uint8_t* data() const { return bytes_.data(); }
    [[nodiscard]] std::size_t size() const { return family_ == Family::ipv4 ? 4 : 16; }
    /// The longest prefix: 32 or 128.
    [[nodiscard]] unsigned bits() const { return family_ == Family::ipv4 ? 32 : 128; }

    [[nodiscard]] bool is_unspecified() const;
    [[nodiscard]] bool is_loopback() const;
    [[nodiscard]] bool is_multicast() const;
    /// An IPv4 address in IPv6's form, as programs show it: nobody on a wire has one (RFC
    /// 4291, 2.5.5).
    [[nodiscard]] bool is_mapped_ipv4() const;
    /// 169.254.0.0/16 or fe80::/10.
    [[nodiscard]] bool is_link_local() const;
    /// Are the first PREFIX bits those of OTHER? Never across families.
    [[nodiscard]] bool in_network(const IpAddress& other, unsigned prefix) const;
    /// All bits after the first PREFIX set (ONES) or cleared.
    [[nodiscard]] IpAddress with_host_bits(unsigned prefix, bool ones) const;
    /// The address N further on, without leaving the last byte.
    /// Error invalid_config when it would.
    [[nodiscard]] Result<IpAddress> plus(unsigned n) const;

    /// As inet_ntop(3) writes it (RFC 5952 for IPv6).
    [[nodiscard]] std::string text() const;

    // NOLINTNEXTLINE(modernize-use-nullptr): clang-tidy takes the hidden 0 for a pointer
    friend auto operator<=>(const IpAddress&, const IpAddress&) = default;

private:
    Family family_ = Family::ipv4;
    std::array<std::uint8_t, 16> bytes_{};
};

/// A prefix length of FAMILY, also in the old form of a mask: "24" or "255.255.255.0".
/// Error invalid_config.
Result<unsigned> parse_prefix_length(std::string_view text, Family family);

/// Dotted quad or colon notation; no zone, no prefix, no host name.
/// Error invalid_config, naming the text.
Result<IpAddress> parse_ip_address(std::string_view text);

// Hardware addresses: 6 bytes on Ethernet, 20 on InfiniBand.

class LinkAddress {
public:
    static constexpr std::size_t max_size = 32;

    /// None.
    LinkAddress() = default;
    /// At most max_size bytes are taken.
    explicit LinkAddress(std::span<const std::uint8_t> bytes);

    [[nodiscard]] std::span<const std::uint8_t> bytes() const { return {bytes_.data(), size_}; }
    [[nodiscard]] std::size_t size() const { return size_; }
    [[nodiscard]] bool empty() const { return size_ == 0; }
    /// "52:54:00:12:34:56"
    [[nodiscard]] std::string text() const;

    // NOLINTNEXTLINE(modernize-use-nullptr): clang-tidy takes the hidden 0 for a pointer
    friend auto operator<=>(const LinkAddress&, const LinkAddress&) = default;

private:
    std::array<std::uint8_t, max_size> bytes_{};
    std::size_t size_ = 0;
};

} // namespace twinsite::network
