#include "lib/network/packets.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/network/network.hpp>
#include <twinsite/network/segment.hpp>

#include <arpa/inet.h>
#include <fmt/format.h>
#include <linux/filter.h>
#include <linux/if_arp.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <optional>

namespace twinsite::network {

namespace {

// A packet socket (packet(7)) bound to one interface and one protocol.

/// One packet, and what its link header says.
struct Heard {
    Bytes bytes;
    LinkAddress from;
    bool to_many = true; ///< by broadcast or multicast, not to one station
};

class PacketSocket {
public:
    /// Hears only ARP packets and neighbour discovery about ADDRESS.
    static Result<PacketSocket> open(const Interface& interface, const IpAddress& address);

    Status send(const Bytes& packet, const LinkAddress& to);
    /// What has arrived; nothing when the queue is empty.
    Result<std::optional<Heard>> receive();
    /// False when DEADLINE has passed, also when packets never end.
    bool wait(const Clock& clock, const Deadline& deadline);
    [[nodiscard]] int descriptor() const { return socket_.get(); }

private:
    PacketSocket(FileDescriptor socket, const Interface& interface, int protocol)
        : socket_(std::move(socket))
        , interface_(interface.index)
        , name_(interface.name)
        , protocol_(protocol) {}

    FileDescriptor socket_;
    unsigned interface_;
    std::string name_;
    int protocol_;
};

using Program = std::vector<sock_filter>;

sock_filter load_word(unsigned at) {
    return {BPF_LD | BPF_W | BPF_ABS, 0, 0, at};
}
sock_filter load_byte(unsigned at) {
    return {BPF_LD | BPF_B | BPF_ABS, 0, 0, at};
}
sock_filter when_equal(std::uint32_t value, std::uint8_t skip_if, std::uint8_t skip_else) {
    return {BPF_JMP | BPF_JEQ | BPF_K, skip_if, skip_else, value};
}
constexpr sock_filter take_it{BPF_RET | BPF_K, 0, 0, 0xffff};
constexpr sock_filter drop_it{BPF_RET | BPF_K, 0, 0, 0};

/// Sender or target address is ADDRESS: a listener sleeps through all other ARP traffic.
Program arp_filter(const IpAddress& address, std::size_t link_size) {
    std::uint32_t wanted = 0;
    std::memcpy(&wanted, address.data(), sizeof wanted);
    wanted = ntohl(wanted);
    const auto sender = static_cast<unsigned>(8 + link_size);
    const auto target = static_cast<unsigned>(sender + 4 + link_size);
    return {load_word(sender), when_equal(wanted, 2, 0),
            load_word(target), when_equal(wanted, 0, 1),
            take_it,           drop_it};
}

/// ICMPv6 neighbour solicitation or advertisement whose target is ADDRESS.
Program neighbour_filter(const IpAddress& address) {
    Program program{load_byte(6), when_equal(58, 0, 12), load_byte(40), when_equal(135, 1, 0),
                    when_equal(136, 0, 9)};
    constexpr unsigned target = 48; // behind the IPv6 header and ICMPv6's first eight bytes
    for (unsigned word = 0; word < 4; ++word) {
        std::uint32_t wanted = 0;
        std::memcpy(&wanted, address.data() + std::size_t{4} * word, sizeof wanted);
        program.push_back(load_word(target + 4 * word));
        const auto to_the_end = static_cast<std::uint8_t>(2 * (3 - word) + 1);
        program.push_back(when_equal(ntohl(wanted), 0, to_the_end));
    }
    program.push_back(take_it);
    program.push_back(drop_it);
    return program;
}

bool attach(int socket, Program program) {
    const sock_fprog filter{.len = static_cast<unsigned short>(program.size()),
                            .filter = program.data()};
    return ::setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) == 0;
}

sockaddr_ll link_socket_address(unsigned interface, int protocol, const LinkAddress& to = {}) {
    sockaddr_ll address{};
    address.sll_family = AF_PACKET;
    address.sll_protocol = htons(static_cast<std::uint16_t>(protocol));
    address.sll_ifindex = static_cast<int>(interface);
    const std::size_t size = std::min(to.size(), sizeof address.sll_addr);
    address.sll_halen = static_cast<unsigned char>(size);
    std::copy_n(to.bytes().begin(), size, address.sll_addr);
    return address;
}

bool join_group(int socket, unsigned interface, const LinkAddress& group) {
    packet_mreq membership{};
    membership.mr_ifindex = static_cast<int>(interface);
    membership.mr_type = PACKET_MR_MULTICAST;
    membership.mr_alen = static_cast<unsigned short>(group.size());
    std::copy_n(group.bytes().begin(), std::min(group.size(), sizeof membership.mr_address),
                membership.mr_address);
    return ::setsockopt(socket, SOL_PACKET, PACKET_ADD_MEMBERSHIP, &membership,
                        sizeof membership) == 0;
}

/// ENETDOWN: the interface is down; ENODEV and ENXIO: it is gone.
Error socket_error(int number, const std::string& name) {
    Error error = error_from_errno(number, fmt::format("interface {}", name));
    if (number == ENETDOWN) {
        error.kind = ErrorKind::unreachable;
    }
    return error;
}

Result<PacketSocket> PacketSocket::open(const Interface& interface, const IpAddress& address) {
    const bool ipv4 = address.family() == Family::ipv4;
    const int protocol = ipv4 ? ETH_P_ARP : ETH_P_IPV6;
    // Protocol 0: nothing is queued before the filter is in place.
    FileDescriptor socket(::socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    const sockaddr_ll where = link_socket_address(interface.index, protocol);
    if (!socket.valid() ||
        !attach(socket.get(), ipv4 ? arp_filter(address, interface.link_address.size())
                                   : neighbour_filter(address)) ||
        ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&where), sizeof where) != 0) {
        return fail(socket_error(errno, interface.name));
    }
    // The probes of another newcomer are sent to this group, to which nobody here belongs yet.
    if (!ipv4 &&
        !join_group(socket.get(), interface.index, ethernet_group(solicited_node_group(address)))) {
        return fail(socket_error(errno, interface.name));
    }
    return PacketSocket(std::move(socket), interface, protocol);
}

Status PacketSocket::send(const Bytes& packet, const LinkAddress& to) {
    const sockaddr_ll where = link_socket_address(interface_, protocol_, to);
    const ssize_t sent = ::sendto(socket_.get(), packet.data(), packet.size(), 0,
                                  reinterpret_cast<const sockaddr*>(&where), sizeof where);
    if (sent < 0) {
        return fail(socket_error(errno, name_));
    }
    return {};
}

Result<std::optional<Heard>> PacketSocket::receive() {
    std::array<std::uint8_t, 2048> buffer{};
    sockaddr_ll from{};
    socklen_t from_size = sizeof from;
    const ssize_t got = ::recvfrom(socket_.get(), buffer.data(), buffer.size(), 0,
                                   reinterpret_cast<sockaddr*>(&from), &from_size);
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) {
        return std::optional<Heard>{};
    }
    if (got < 0) {
        return fail(socket_error(errno, name_));
    }
    const std::size_t link_size = std::min<std::size_t>(from.sll_halen, sizeof from.sll_addr);
    return std::optional<Heard>(Heard{.bytes = Bytes(buffer.begin(), buffer.begin() + got),
                                      .from = LinkAddress({from.sll_addr, link_size}),
                                      .to_many = from.sll_pkttype == PACKET_BROADCAST ||
                                                 from.sll_pkttype == PACKET_MULTICAST});
}

bool PacketSocket::wait(const Clock& clock, const Deadline& deadline) {
    pollfd wanted{.fd = socket_.get(), .events = POLLIN, .revents = 0};
    return !deadline.passed(clock) &&
           ::poll(&wanted, 1, static_cast<int>(deadline.left(clock).count())) > 0;
}

LinkAddress broadcast_of(const Interface& interface) {
    std::array<std::uint8_t, LinkAddress::max_size> ones{};
    ones.fill(0xff);
    return LinkAddress(std::span(ones).first(interface.link_address.size()));
}

/// Where ADDRESS's questions go: everybody, or (IPv6) the group of the one asked for.
LinkAddress destination_of(const Interface& interface, const IpAddress& group) {
    return group.family() == Family::ipv4 ? broadcast_of(interface) : ethernet_group(group);
}

bool forwards(const Interface& interface) {
    const auto setting =
        read_file(fmt::format("/proc/sys/net/ipv6/conf/{}/forwarding", interface.name));
    return setting && setting->starts_with('1');
}

/// "Who has TARGET?", asked from SOURCE; from nobody when SOURCE is unspecified.
Status ask(PacketSocket& socket, const Interface& interface, const IpAddress& source,
           const IpAddress& target) {
    if (target.family() == Family::ipv4) {
        return socket.send(encode(ArpPacket{.request = true,
                                            .sender_link = interface.link_address,
                                            .sender = source,
                                            .target_link = {},
                                            .target = target},
                                  interface.hardware_type),
                           broadcast_of(interface));
    }
    const IpAddress group = solicited_node_group(target);
    return socket.send(
        encode(NeighbourPacket{.solicitation = true,
                               .source = source,
                               .destination = group,
                               .target = target,
                               .link = source.is_unspecified() ? LinkAddress()
                                                               : interface.link_address}),
        destination_of(interface, group));
}

IpAddress nobody(Family family) {
    const std::array<std::uint8_t, 16> zero{};
    return {family, zero.data()};
}

class PacketListener final : public Listener {
public:
    PacketListener(PacketSocket socket, const IpAddress& address, std::span<const LinkAddress> own)
        : socket_(std::move(socket))
        , address_(address)
        , own_(own.begin(), own.end()) {}

    [[nodiscard]] const IpAddress& address() const override { return address_; }
    [[nodiscard]] int descriptor() const override { return socket_.descriptor(); }
    Result<std::optional<Claim>> heard() override {
        for (int packets = 0; packets < most_at_once; ++packets) {
            auto packet = TRY(socket_.receive());
            if (!packet.has_value()) {
                return std::optional<Claim>{};
            }
            if (auto claim =
                    claim_in(packet->bytes, packet->from, address_, own_, packet->to_many)) {
                return claim;
            }
        }
        return std::optional<Claim>{};
    }
    Status ask(const Interface& interface) {
        return network::ask(socket_, interface, nobody(address_.family()), address_);
    }

private:
    static constexpr int most_at_once = 256;

    PacketSocket socket_;
    IpAddress address_;
    std::vector<LinkAddress> own_;
};

using Listeners = std::vector<std::unique_ptr<PacketListener>>;

// NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): it loses a unique_ptr that TRY hands on
class PacketSegment final : public Segment {
public:
    explicit PacketSegment(Clock& clock)
        : clock_(clock) {}

    Result<std::optional<Claim>> probe(const Interface& interface,
                                       std::span<const IpAddress> addresses,
                                       std::span<const LinkAddress> own, const ProbePlan& plan,
                                       const Deadline& deadline) override {
        if (deadline.left(clock_) < plan.count * plan.interval) {
            return fail(ErrorKind::timeout, "no time is left for duplicate address detection");
        }
        Listeners listeners;
        for (const IpAddress& address : addresses) {
            auto opened = TRY(open_listener(interface, address, own));
            listeners.push_back(std::move(opened));
        }
        for (unsigned round = 0; round < plan.count; ++round) {
            for (const auto& listener : listeners) {
                TRY(listener->ask(interface));
            }
            auto claim = hear(listeners, Deadline::after(clock_, plan.interval));
            if (!claim || claim->has_value()) {
                return claim;
            }
        }
        return std::optional<Claim>{};
    }

    Status announce(const Interface& interface, const IpAddress& address) override {
        auto socket = TRY(PacketSocket::open(interface, address));
        if (address.family() == Family::ipv6) {
            return socket.send(encode(NeighbourPacket{.solicitation = false,
                                                      .source = address,
                                                      .destination = all_nodes(),
                                                      .target = address,
                                                      .link = interface.link_address,
                                                      .router = forwards(interface),
                                                      .override = true}),
                               ethernet_group(all_nodes()));
        }
        // Some stacks refresh their table on the request only, some on the reply only.
        for (const bool request : {true, false}) {
            const ArpPacket packet{.request = request,
                                   .sender_link = interface.link_address,
                                   .sender = address,
                                   .target_link = request ? LinkAddress() : interface.link_address,
                                   .target = address};
            TRY(socket.send(encode(packet, interface.hardware_type), broadcast_of(interface)));
        }
        return {};
    }

    Result<bool> answers(const Interface& interface, const IpAddress& address,
                         const IpAddress& neighbour, const Deadline& deadline) override {
        auto socket = TRY(PacketSocket::open(interface, neighbour));
        while (!deadline.passed(clock_)) {
            TRY(ask(socket, interface, address, neighbour));
            const auto round = deadline.within(clock_, Milliseconds(200));
            while (socket.wait(clock_, round)) {
                const auto packet = TRY(socket.receive());
                if (packet.has_value() && is_answer(packet->bytes, neighbour)) {
                    return true;
                }
            }
        }
        return false;
    }

    Result<std::unique_ptr<Listener>> listen(const Interface& interface, const IpAddress& address,
                                             std::span<const LinkAddress> own) override {
        auto listener = TRY(open_listener(interface, address, own));
        return listener;
    }

private:
    static Result<std::unique_ptr<PacketListener>> open_listener(const Interface& interface,
                                                                 const IpAddress& address,
                                                                 std::span<const LinkAddress> own) {
        auto socket = TRY(PacketSocket::open(interface, address));
        return std::make_unique<PacketListener>(std::move(socket), address, own);
    }

    /// The first claim any of LISTENERS hears before DEADLINE.
    Result<std::optional<Claim>> hear(const Listeners& listeners, const Deadline& deadline) {
        std::vector<pollfd> wanted;
        for (const auto& listener : listeners) {
            wanted.push_back({.fd = listener->descriptor(), .events = POLLIN, .revents = 0});
        }
        do {
            ::poll(wanted.data(), wanted.size(), static_cast<int>(deadline.left(clock_).count()));
            for (const auto& listener : listeners) {
                auto claim = listener->heard();
                if (!claim || claim->has_value()) {
                    return claim;
                }
            }
        } while (!deadline.passed(clock_));
        return std::optional<Claim>{};
    }

    Clock& clock_;
};
// NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

} // namespace

bool has_neighbours(const Interface& interface, Family family) {
    const bool known_link =
        interface.hardware_type == ARPHRD_ETHER ||
        (interface.hardware_type == ARPHRD_INFINIBAND && family == Family::ipv4);
    return known_link && interface.arp && !interface.loopback && !interface.link_address.empty();
}

std::unique_ptr<Segment> open_segment(Clock& clock) {
    return std::make_unique<PacketSegment>(clock);
}

} // namespace twinsite::network
