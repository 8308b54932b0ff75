// As much of Ethernet, ARP, IPv4 and UDP as the lab's wires need.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::wires {

using Frame = std::vector<std::uint8_t>;
using FrameView = std::span<const std::uint8_t>;
using Mac = std::array<std::uint8_t, 6>;
using Ipv4 = std::array<std::uint8_t, 4>;

/// "02:77:00:00:00:01"; nothing for anything else.
std::optional<Mac> parse_mac(std::string_view text);
std::optional<Ipv4> parse_ipv4(const std::string& text);

/// Of a frame that has a whole header.
Mac destination_of(FrameView frame);
Mac source_of(FrameView frame);
bool is_for_all(const Mac& mac);
inline constexpr std::size_t shortest_frame = 14;

/// That of its 802.1Q tag; 0 without one.
std::int64_t vlan_of(FrameView frame);
/// FRAME with another tag, or with 0 without one.
Frame in_vlan(FrameView frame, std::int64_t vlan);

struct Host {
    Mac mac{};
    Ipv4 address{};
};

/// The answer of HOST when FRAME asks for its address.
std::optional<Frame> answer_arp(FrameView frame, const Host& host);

struct Datagram {
    Host from;
    std::uint16_t from_port = 0;
    Host to;
    std::uint16_t to_port = 0;
    std::vector<std::uint8_t> payload;
};

/// Nothing for what is no UDP, or in fragments.
std::optional<Datagram> parse_udp(FrameView frame);
/// One frame, or several where it does not fit in one. ID tells its fragments from others'.
std::vector<Frame> make_udp(const Datagram& datagram, std::uint16_t id);

} // namespace twinsite::wires
