#include "lib/network/netlink.hpp"

#include <twinsite/network/network.hpp>

#include <linux/rtnetlink.h>
#include <netlink/msg.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>

namespace twinsite::network {

namespace {

constexpr int most_at_once = 256;

} // namespace

Result<AddressEvents> AddressEvents::open() {
    FileDescriptor socket(
        ::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE));
    sockaddr_nl groups{};
    groups.nl_family = AF_NETLINK;
    groups.nl_groups = RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR;
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast): the sockets API is made so.
    if (::bind(socket.get(), reinterpret_cast<const sockaddr*>(&groups), sizeof groups) != 0) {
        return fail(error_from_errno(errno, "netlink address notifications"));
    }
    return AddressEvents(std::move(socket));
}

std::vector<IpAddress> AddressEvents::take_removed() const {
    std::vector<IpAddress> removed;
    std::array<nlmsghdr, 512> buffer{};
    for (int i = 0; i < most_at_once; ++i) {
        auto left = static_cast<int>(::recv(socket_.get(), buffer.data(), sizeof buffer, 0));
        if (left < 0 && errno != ENOBUFS) {
            break;
        }
        for (nlmsghdr* message = buffer.data(); nlmsg_ok(message, left) != 0;
             message = nlmsg_next(message, &left)) {
            if (message->nlmsg_type != RTM_DELADDR) {
                continue;
            }
            message->nlmsg_type = RTM_NEWADDR; // what follows is the same
            if (const auto assigned = address_from(message)) {
                removed.push_back(assigned->address);
            }
        }
    }
    return removed;
}

} // namespace twinsite::network
