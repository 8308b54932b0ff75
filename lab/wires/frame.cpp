#include "lab/wires/frame.hpp"

#include <twinsite/base/text.hpp>

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>

namespace twinsite::wires {

namespace {

// Offsets and values: RFC 826 (ARP), RFC 791 (IPv4), RFC 768 (UDP).
constexpr std::size_t ethernet = 14;
constexpr std::size_t ipv4 = 20;
constexpr std::size_t udp = 8;
constexpr std::size_t largest_piece = 1480; // a multiple of 8
constexpr std::uint16_t type_ipv4 = 0x0800;
constexpr std::uint16_t type_arp = 0x0806;

std::uint16_t word_at(FrameView frame, std::size_t at) {
    return static_cast<std::uint16_t>(frame[at] << 8U | frame[at + 1]);
}

void put_word(Frame& frame, std::size_t word) {
    frame.push_back(static_cast<std::uint8_t>(word >> 8U));
    frame.push_back(static_cast<std::uint8_t>(word));
}

template <std::size_t size>
std::array<std::uint8_t, size> bytes_at(FrameView frame, std::size_t at) {
    std::array<std::uint8_t, size> out{};
    std::copy_n(frame.begin() + static_cast<std::ptrdiff_t>(at), size, out.begin());
    return out;
}

void put(Frame& frame, FrameView bytes) {
    frame.insert(frame.end(), bytes.begin(), bytes.end());
}

/// Carries are added again (RFC 1071).
std::uint16_t checksum(FrameView bytes) {
    std::uint32_t sum = 0;
    for (std::size_t i = 0; i + 1 < bytes.size(); i += 2) {
        sum += word_at(bytes, i);
    }
    while (sum >> 16U != 0) {
        sum = (sum & 0xffffU) + (sum >> 16U);
    }
    return static_cast<std::uint16_t>(~sum);
}

} // namespace

std::optional<Mac> parse_mac(std::string_view text) {
    const auto words = split(text, ":");
    Mac mac{};
    if (words.size() != mac.size()) {
        return {};
    }
    for (std::size_t i = 0; i < mac.size(); ++i) {
        const char* end = words[i].data() + words[i].size();
        const auto [stop, failed] = std::from_chars(words[i].data(), end, mac.at(i), 16);
        if (failed != std::errc{} || stop != end) {
            return {};
        }
    }
    return mac;
}

std::optional<Ipv4> parse_ipv4(const std::string& text) {
    Ipv4 address{};
    return ::inet_pton(AF_INET, text.c_str(), address.data()) == 1 ? std::optional(address)
                                                                   : std::nullopt;
}

Mac destination_of(FrameView frame) {
    return bytes_at<6>(frame, 0);
}

Mac source_of(FrameView frame) {
    return bytes_at<6>(frame, 6);
}

std::int64_t vlan_of(FrameView frame) {
    const bool tagged = frame.size() >= shortest_frame + 4 && frame[12] == 0x81 && frame[13] == 0;
    return tagged ? (frame[14] & 0xf) * 256 + frame[15] : 0;
}

Frame in_vlan(FrameView frame, std::int64_t vlan) {
    Frame copy(frame.begin(), frame.begin() + 12);
    if (vlan != 0) {
        copy.insert(copy.end(), {0x81, 0, static_cast<std::uint8_t>(vlan / 256),
                                 static_cast<std::uint8_t>(vlan % 256)});
    }
    copy.insert(copy.end(), frame.begin() + (vlan_of(frame) == 0 ? 12 : 16), frame.end());
    return copy;
}

bool is_for_all(const Mac& mac) {
    return (mac[0] & 1U) != 0;
}

std::optional<Frame> answer_arp(FrameView frame, const Host& host) {
    constexpr std::size_t whole = ethernet + 28;
    constexpr std::uint16_t request = 1;
    if (frame.size() < whole || word_at(frame, 12) != type_arp || word_at(frame, 20) != request ||
        bytes_at<4>(frame, 38) != host.address) {
        return {};
    }
    Frame answer;
    put(answer, frame.subspan(6, 6));
    put(answer, host.mac);
    put(answer, frame.subspan(12, 8)); // the same kinds of addresses
    put_word(answer, request + 1);
    put(answer, host.mac);
    put(answer, host.address);
    put(answer, frame.subspan(22, 10)); // who asked
    return answer;
}

std::optional<Datagram> parse_udp(FrameView frame) {
    constexpr std::uint8_t plain_header = 0x45;
    constexpr std::uint8_t protocol_udp = 17;
    constexpr std::uint16_t in_fragments = 0x3fff;
    if (frame.size() < ethernet + ipv4 + udp || word_at(frame, 12) != type_ipv4 ||
        frame[14] != plain_header || (word_at(frame, 20) & in_fragments) != 0 ||
        frame[23] != protocol_udp) {
        return {};
    }
    const std::size_t length = word_at(frame, 38);
    if (length < udp || ethernet + ipv4 + length > frame.size()) {
        return {};
    }
    const FrameView payload = frame.subspan(ethernet + ipv4 + udp, length - udp);
    return Datagram{.from = {source_of(frame), bytes_at<4>(frame, 26)},
                    .from_port = word_at(frame, 34),
                    .to = {destination_of(frame), bytes_at<4>(frame, 30)},
                    .to_port = word_at(frame, 36),
                    .payload = {payload.begin(), payload.end()}};
}

std::vector<Frame> make_udp(const Datagram& datagram, std::uint16_t id) {
    constexpr std::uint16_t more_follow = 0x2000;
    Frame message;
    put_word(message, datagram.from_port);
    put_word(message, datagram.to_port);
    put_word(message, udp + datagram.payload.size());
    put_word(message, 0); // no checksum
    put(message, datagram.payload);
    std::vector<Frame> frames;
    for (std::size_t at = 0; at < message.size(); at += largest_piece) {
        const std::size_t size = std::min(largest_piece, message.size() - at);
        Frame header{0x45, 0};
        put_word(header, ipv4 + size);
        put_word(header, id);
        put_word(header, at / 8 | (at + size < message.size() ? more_follow : 0U));
        put(header, std::array<std::uint8_t, 4>{64, 17, 0, 0}); // hops, UDP, the sum's place
        put(header, datagram.from.address);
        put(header, datagram.to.address);
        const std::uint16_t sum = checksum(header);
        header[10] = static_cast<std::uint8_t>(sum >> 8U);
        header[11] = static_cast<std::uint8_t>(sum);
        Frame frame;
        put(frame, datagram.to.mac);
        put(frame, datagram.from.mac);
        put_word(frame, type_ipv4);
        put(frame, header);
        put(frame, FrameView(message).subspan(at, size));
        frames.push_back(std::move(frame));
    }
    return frames;
}

} // namespace twinsite::wires
