#include "lib/network/packets.hpp"

#include <twinsite/base/handle.hpp>
#include <twinsite/network/handover.hpp>

#include <arpa/inet.h>
#include <linux/filter.h>
#include <linux/if_arp.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <deque>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace twinsite::network {

namespace {

/// With PACKET_VNET_HDR, a virtio_net_hdr precedes each frame. Sending it back preserves an
/// offloaded checksum, which is still incomplete on virtual interfaces.
constexpr std::size_t offload_header = 10;
constexpr std::size_t frame_headers = offload_header + ETH_HLEN;
constexpr std::size_t max_held_requests = 2048;
constexpr int hold_buffer_bytes = 2 << 20;
constexpr auto packet_type_field = static_cast<std::uint32_t>(SKF_AD_OFF + SKF_AD_PKTTYPE);

/// A condition of a socket filter.
struct FrameField {
    std::uint16_t width = BPF_B;
    std::uint32_t offset = 0;
    std::uint32_t value = 0;
    std::uint32_t mask = UINT32_MAX;
};

std::vector<sock_filter> filter_matching(const std::vector<FrameField>& fields) {
    std::vector<sock_filter> program;
    for (const FrameField& field : fields) {
        const auto load = static_cast<std::uint16_t>(BPF_LD | BPF_ABS | field.width);
        program.push_back({load, 0, 0, field.offset});
        program.push_back({BPF_ALU | BPF_AND, 0, 0, field.mask});
        program.push_back({BPF_JMP | BPF_JEQ, 1, 0, field.value});
        program.push_back({BPF_RET, 0, 0, 0});
    }
    program.push_back({BPF_RET, 0, 0, UINT32_MAX});
    return program;
}

/// SYN segments without IP options, fragmentation or extension headers.
std::vector<FrameField> request_fields(const IpAddress& address, std::uint16_t port) {
    constexpr std::uint32_t syn = 0x02;
    constexpr std::uint32_t ack_rst_syn_fin = 0x17;
    const bool ipv4 = address.family() == Family::ipv4;
    const std::uint32_t protocol = ETH_HLEN + (ipv4 ? 9U : 6U);
    const std::uint32_t destination = ETH_HLEN + (ipv4 ? 16U : 24U);
    const std::uint32_t tcp = ETH_HLEN + (ipv4 ? 20U : 40U);
    std::vector<FrameField> fields{{BPF_B, tcp + 13, syn, ack_rst_syn_fin},
                                   {BPF_H, tcp + 2, port},
                                   {BPF_B, protocol, IPPROTO_TCP},
                                   {BPF_W, packet_type_field, PACKET_HOST}};
    if (ipv4) {
        fields.push_back({BPF_B, ETH_HLEN, 0x45});
        fields.push_back({BPF_H, ETH_HLEN + 6, 0, 0x3fff});
    }
    for (std::uint32_t at = 0; at < address.size(); at += 4) {
        std::uint32_t word = 0;
        std::memcpy(&word, address.data() + at, sizeof word);
        fields.push_back({BPF_W, destination + at, ntohl(word)});
    }
    return fields;
}

Result<FileDescriptor> open_frame_socket(const Interface& interface, std::uint16_t protocol,
                                         const std::vector<FrameField>& fields) {
    FileDescriptor socket(::socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    auto program = filter_matching(fields);
    const sock_fprog filter{static_cast<unsigned short>(program.size()), program.data()};
    const int on = 1;
    sockaddr_ll where{};
    where.sll_family = AF_PACKET;
    where.sll_protocol = htons(protocol);
    where.sll_ifindex = static_cast<int>(interface.index);
    if (!socket.valid() ||
        ::setsockopt(socket.get(), SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) != 0 ||
        ::setsockopt(socket.get(), SOL_PACKET, PACKET_VNET_HDR, &on, sizeof on) != 0 ||
        ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&where), sizeof where) != 0) {
        return fail(error_from_errno(errno, interface.name));
    }
    for (const int buffer : {SO_RCVBUFFORCE, SO_SNDBUFFORCE}) { // the default holds about 100
        ::setsockopt(socket.get(), SOL_SOCKET, buffer, &hold_buffer_bytes, sizeof(int));
    }
    return socket;
}

std::optional<Bytes> next_frame(const FileDescriptor& socket) {
    Bytes frame(offload_header + ETH_FRAME_LEN);
    const ssize_t size = ::recv(socket.get(), frame.data(), frame.size(), 0);
    if (std::cmp_less(size, frame_headers)) {
        return std::nullopt;
    }
    frame.resize(static_cast<std::size_t>(size));
    return frame;
}

/// Other packets from ADDRESS do not count: the kernel sends them before the service listens.
LinkAddress announcer_in(std::span<const std::uint8_t> packet, const IpAddress& address) {
    if (address.family() == Family::ipv4) {
        const auto arp = decode_arp(packet);
        return arp && arp->sender == address && arp->target == address ? arp->sender_link
                                                                       : LinkAddress();
    }
    const auto neighbour = decode_neighbour(packet);
    return neighbour && !neighbour->solicitation && neighbour->target == address ? neighbour->link
                                                                                 : LinkAddress();
}

/// Newest first, because a client takes the age of the answered SYN as the round-trip time.
Result<std::size_t> forward_queue(const FileDescriptor& socket, const Interface& interface,
                                  const LinkAddress& owner) {
    std::deque<Bytes> frames;
    for (auto frame = next_frame(socket); frame && frames.size() < max_held_requests;
         frame = next_frame(socket)) {
        frames.push_front(*std::move(frame));
    }
    for (Bytes& frame : frames) {
        const auto source = std::ranges::copy(owner.bytes(), frame.begin() + offload_header).out;
        std::ranges::copy(interface.link_address.bytes(), source);
        if (::send(socket.get(), frame.data(), frame.size(), 0) < 0) {
            return fail(error_from_errno(errno, interface.name));
        }
    }
    return frames.size();
}

} // namespace

Result<std::size_t> forward_connection_requests(const Interface& interface,
                                                const IpAddress& address, std::uint16_t port,
                                                const Clock& clock, const Deadline& deadline) {
    if (interface.hardware_type != ARPHRD_ETHER || interface.link_address.size() != ETH_ALEN) {
        return 0;
    }
    const bool ipv4 = address.family() == Family::ipv4;
    const auto requests = TRY(
        open_frame_socket(interface, ipv4 ? ETH_P_IP : ETH_P_IPV6, request_fields(address, port)));
    const std::uint32_t to_all = ipv4 ? PACKET_BROADCAST : PACKET_MULTICAST;
    const auto announcements = TRY(open_frame_socket(interface, ipv4 ? ETH_P_ARP : ETH_P_IPV6,
                                                     {{BPF_W, packet_type_field, to_all}}));
    pollfd readable{.fd = announcements.get(), .events = POLLIN, .revents = 0};
    while (!deadline.passed(clock) &&
           ::poll(&readable, 1, static_cast<int>(deadline.left(clock).count())) > 0) {
        if (const auto frame = next_frame(announcements)) {
            const auto owner = announcer_in(std::span(*frame).subspan(frame_headers), address);
            if (owner.size() == ETH_ALEN && owner != interface.link_address) {
                return forward_queue(requests, interface, owner);
            }
        }
    }
    return 0;
}

} // namespace twinsite::network
