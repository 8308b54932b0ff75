#include <twinsite/base/handle.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/frame_probe.hpp>

#include <arpa/inet.h>
#include <fmt/format.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>

namespace twinsite::deploy {

namespace {

constexpr Milliseconds probe_interval{100};
/// After the last host is heard, so that it also hears this one.
constexpr int final_probe_rounds = 5;
/// A flood must not keep the probe from ending.
constexpr int most_frames_per_round = 4096;

class ProbedBridge {
public:
    static Result<ProbedBridge> open(const std::string& name) {
        ProbedBridge bridge;
        bridge.everybody_.sll_family = AF_PACKET;
        bridge.everybody_.sll_protocol = htons(ETH_P_802_EX1);
        bridge.everybody_.sll_ifindex = static_cast<int>(::if_nametoindex(name.c_str()));
        bridge.everybody_.sll_halen = ETH_ALEN;
        std::fill_n(bridge.everybody_.sll_addr, ETH_ALEN, 0xff);
        if (bridge.everybody_.sll_ifindex == 0) {
            return fail(ErrorKind::not_found, "there is no bridge " + printable(name));
        }
        bridge.socket_ =
            FileDescriptor(::socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
        if (!bridge.socket_.valid() ||
            ::bind(bridge.socket_.get(), bridge.address(), sizeof bridge.everybody_) != 0) {
            return fail(error_from_errno(errno, name));
        }
        return bridge;
    }

    /// False if the bridge is down.
    [[nodiscard]] bool send(const std::string& text) const {
        return ::sendto(socket_.get(), text.data(), text.size(), 0, address(), sizeof everybody_) >=
                   0 ||
               errno != ENETDOWN;
    }

    /// Frames that follow PREFIX with a host's number. Those of another VLAN arrive as if they were
    /// for another host.
    void receive(const std::string& prefix, std::int64_t hosts, HeardHosts& heard) const {
        std::array<char, 256> buffer{};
        for (int count = 0; count < most_frames_per_round; ++count) {
            sockaddr_ll from{};
            socklen_t size = sizeof from;
            const ssize_t got = ::recvfrom(socket_.get(), buffer.data(), buffer.size(), 0,
                                           reinterpret_cast<sockaddr*>(&from), &size);
            if (got < 0) {
                return;
            }
            const std::string_view text(buffer.data(), static_cast<std::size_t>(got));
            if (from.sll_pkttype == PACKET_BROADCAST && text.starts_with(prefix)) {
                const std::string_view rest = text.substr(prefix.size());
                if (const auto host = parse_integer(rest.substr(0, rest.find(' ')), 0, hosts - 1)) {
                    heard.insert(*host);
                }
            }
        }
    }

private:
    [[nodiscard]] const sockaddr* address() const {
        return reinterpret_cast<const sockaddr*>(&everybody_);
    }

    FileDescriptor socket_;
    sockaddr_ll everybody_{};
};

} // namespace

std::map<std::string, Result<HeardHosts>> probe_with_frames(const FrameProbe& probe, Clock& clock,
                                                            const Deadline& deadline) {
    std::map<std::string, Result<HeardHosts>> results;
    std::map<std::string, ProbedBridge> bridges;
    for (const std::string& name : probe.bridges) {
        auto bridge = ProbedBridge::open(name);
        results[name] = bridge ? Result<HeardHosts>() : fail(bridge.error());
        if (bridge) {
            bridges.emplace(name, *std::move(bridge));
        }
    }
    for (int rounds_left = final_probe_rounds; rounds_left > 0 && !deadline.passed(clock);) {
        bool complete = true;
        for (const auto& [name, bridge] : bridges) {
            Result<HeardHosts>& heard = results[name];
            const std::string prefix = fmt::format("twinsite-probe {} {} ", probe.token, name);
            if (!bridge.send(fmt::format("{}{} ", prefix, probe.own))) {
                heard = fail(ErrorKind::unreachable, printable(name) + " is down");
            }
            if (heard) {
                bridge.receive(prefix, probe.hosts, *heard);
                heard->erase(probe.own);
                complete = complete && std::ssize(*heard) == probe.hosts - 1;
            }
        }
        rounds_left -= complete ? 1 : 0;
        clock.pause(probe_interval);
    }
    return results;
}

std::vector<HeardHosts> connected_groups(const std::map<std::int64_t, HeardHosts>& heard) {
    std::vector<HeardHosts> groups;
    for (const auto& host : heard) {
        const auto own = std::ranges::find_if(groups, [&](const HeardHosts& group) {
            return std::ranges::all_of(group, [&](std::int64_t member) {
                return host.second.contains(member) && heard.at(member).contains(host.first);
            });
        });
        (own == groups.end() ? groups.emplace_back() : *own).insert(host.first);
    }
    std::ranges::stable_sort(groups, std::greater(), &HeardHosts::size);
    return groups;
}

} // namespace twinsite::deploy
