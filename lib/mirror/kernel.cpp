#include <twinsite/base/bounded.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/mirror/kernel.hpp>

#include <linux/genetlink.h>
#include <linux/netlink.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>

namespace twinsite::mirror {

namespace {

// linux/drbd_genl.h and linux/drbd.h. DRBD 9 has another protocol version, with other numbers.
constexpr std::uint8_t drbd_protocol_version = 1;
constexpr std::uint8_t get_status_command = 2;
constexpr std::uint16_t context_attribute = 2;
constexpr std::uint16_t context_volume = 1;
constexpr std::uint16_t context_resource = 2;
constexpr std::uint16_t disk_attribute = 3;
constexpr std::uint16_t disk_backing_device = 1;
constexpr std::uint16_t state_attribute = 8;
constexpr std::uint16_t state_current = 2;
constexpr std::uint16_t state_generations = 7;
constexpr std::uint32_t role_mask = 3;
constexpr std::uint32_t role_primary = 1;
constexpr std::uint64_t unused_generation = 4;

struct DrbdHeader {
    std::int32_t minor = -1;
    std::int32_t result = 0;

    /// SS_SUCCESS to SS_CW_NO_NEED, or NO_ERROR.
    [[nodiscard]] bool succeeded() const { return (result >= 1 && result <= 4) || result == 101; }
};

template <typename Value>
std::optional<Value> leading_value(std::string_view bytes) {
    Value value{};
    if (bytes.size() < sizeof value) {
        return std::nullopt;
    }
    std::memcpy(&value, bytes.data(), sizeof value);
    return value;
}

template <typename Value>
std::string raw_bytes(const Value& value) {
    std::string bytes(sizeof value, '\0');
    std::memcpy(bytes.data(), &value, sizeof value);
    return bytes;
}

/// Messages, headers and attributes are padded to four bytes.
std::string_view after_padded(std::string_view bytes, std::size_t length) {
    return bytes.substr(std::min(bytes.size(), (length + 3) / 4 * 4));
}

/// Empty if ATTRIBUTES has none of that TYPE.
std::string_view netlink_attribute(std::string_view attributes, std::uint16_t type) {
    constexpr unsigned type_bits = 0x3fff;
    while (const auto header = leading_value<nlattr>(attributes)) {
        if (header->nla_len < sizeof(nlattr) || header->nla_len > attributes.size()) {
            break;
        }
        if ((header->nla_type & type_bits) == type) {
            return attributes.substr(sizeof(nlattr), header->nla_len - sizeof(nlattr));
        }
        attributes = after_padded(attributes, header->nla_len);
    }
    return {};
}

std::string netlink_text(std::string_view attributes, std::uint16_t type) {
    const std::string_view bytes = netlink_attribute(attributes, type);
    return std::string(bytes.substr(0, bytes.find('\0')));
}

/// The kernel carries a request out while it is sent, so use it only through bounded().
class DrbdSocket {
public:
    static Result<DrbdSocket> open() {
        DrbdSocket socket;
        const nlattr name{sizeof(nlattr) + sizeof "drbd", CTRL_ATTR_FAMILY_NAME};
        const auto replies =
            socket.ask(CTRL_CMD_GETFAMILY, false, raw_bytes(name) + std::string("drbd\0\0\0\0", 8));
        const std::string_view found =
            replies && !replies->empty() ? std::string_view(replies->front()) : "";
        const auto id = leading_value<std::uint16_t>(netlink_attribute(found, CTRL_ATTR_FAMILY_ID));
        if (!id || leading_value<std::uint32_t>(netlink_attribute(found, CTRL_ATTR_VERSION)) !=
                       drbd_protocol_version) {
            return fail(ErrorKind::not_installed, "DRBD 8.4 is not loaded");
        }
        socket.family_ = *id;
        return socket;
    }

    /// The payloads of the replies.
    Result<std::vector<std::string>> ask(std::uint8_t command, bool dump,
                                         const std::string& payload) {
        const std::string body = raw_bytes(genlmsghdr{command, drbd_protocol_version, 0}) + payload;
        const nlmsghdr header{static_cast<std::uint32_t>(sizeof(nlmsghdr) + body.size()), family_,
                              static_cast<std::uint16_t>(NLM_F_REQUEST | (dump ? NLM_F_DUMP : 0)),
                              0, 0};
        const std::string request = raw_bytes(header) + body;
        if (::send(socket_.get(), request.data(), request.size(), 0) < 0) {
            return fail(error_from_errno(errno, "netlink"));
        }
        std::vector<std::string> replies;
        for (bool more = true; more;) {
            more = TRY(receive(replies)) && dump;
        }
        return replies;
    }

private:
    /// False at the end of a dump.
    Result<bool> receive(std::vector<std::string>& replies) {
        // The reply is queued by the time that send() or the previous recv() returns.
        const ssize_t size = ::recv(socket_.get(), buffer_.data(), buffer_.size(), MSG_DONTWAIT);
        if (size < 0) {
            return fail(error_from_errno(errno, "netlink"));
        }
        std::string_view rest(buffer_.data(), static_cast<std::size_t>(size));
        while (const auto header = leading_value<nlmsghdr>(rest)) {
            if (header->nlmsg_len < sizeof(nlmsghdr) || header->nlmsg_len > rest.size()) {
                return fail(ErrorKind::protocol, "a netlink message is truncated");
            }
            const auto body = after_padded(rest.substr(0, header->nlmsg_len), sizeof(nlmsghdr));
            if (header->nlmsg_type == NLMSG_ERROR || header->nlmsg_type == NLMSG_DONE) {
                const int error = -leading_value<int>(body).value_or(0);
                return error > 0 ? fail(error_from_errno(error, "netlink")) : Result<bool>(false);
            }
            replies.emplace_back(after_padded(body, sizeof(genlmsghdr)));
            rest = after_padded(rest, header->nlmsg_len);
        }
        return true;
    }

    FileDescriptor socket_{::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_GENERIC)};
    std::uint16_t family_ = GENL_ID_CTRL;
    std::vector<char> buffer_ = std::vector<char>(65536);
};

Result<std::vector<KernelVolume>> dump_volumes() {
    DrbdSocket socket = TRY(DrbdSocket::open());
    const auto messages = TRY(socket.ask(get_status_command, true, raw_bytes(DrbdHeader())));
    std::vector<KernelVolume> volumes;
    for (const std::string& message : messages) {
        if (auto volume = parse_kernel_volume(message)) {
            volumes.push_back(*std::move(volume));
        }
    }
    return volumes;
}

std::size_t run_until_failure(KernelCommand command, const std::vector<int>& minors,
                              const Deadline& deadline) {
    // Each change keeps udev and systemd busy, and guests wait. This affects only this thread.
    constexpr int urgent = -10;
    ::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), urgent);
    auto socket = DrbdSocket::open();
    const auto succeeds = [&](int minor) {
        if (!socket || deadline.passed(SystemClock())) {
            return false;
        }
        const auto replies =
            socket->ask(static_cast<std::uint8_t>(command), false, raw_bytes(DrbdHeader{minor}));
        return replies && replies->size() == 1 &&
               leading_value<DrbdHeader>(replies->front()).value_or(DrbdHeader()).succeeded();
    };
    return static_cast<std::size_t>(std::ranges::find_if_not(minors, succeeds) - minors.begin());
}

} // namespace

bool KernelVolume::has_data() const {
    return generation && (generation->current & ~std::uint64_t{1}) > unused_generation;
}

std::optional<KernelVolume> parse_kernel_volume(std::string_view message) {
    const std::string_view attributes = after_padded(message, sizeof(DrbdHeader));
    const std::string_view context = netlink_attribute(attributes, context_attribute);
    const std::string_view state = netlink_attribute(attributes, state_attribute);
    const auto header = leading_value<DrbdHeader>(message);
    const auto number = leading_value<std::int32_t>(netlink_attribute(context, context_volume));
    const auto current = leading_value<std::uint32_t>(netlink_attribute(state, state_current));
    if (!header || !number || !current) {
        return std::nullopt;
    }
    KernelVolume volume{
        .resource = netlink_text(context, context_resource),
        .volume = *number,
        .minor = header->minor,
        .primary = (*current & role_mask) == role_primary,
        .disk = netlink_text(netlink_attribute(attributes, disk_attribute), disk_backing_device)};
    if (const auto ids = leading_value<std::array<std::uint64_t, 4>>(
            netlink_attribute(state, state_generations))) {
        volume.generation = Generation{ids->at(0), ids->at(1), {ids->at(2), ids->at(3)}};
    }
    return volume;
}

Observation without_joining_volumes(Observation seen, const std::vector<KernelVolume>& volumes) {
    if (std::ranges::none_of(volumes, &KernelVolume::primary)) {
        return seen;
    }
    for (const KernelVolume& each : volumes) {
        const auto is_joining = [&](const Volume& volume) {
            return volume.minor == each.minor && !each.primary && volume.disk < Disk::inconsistent;
        };
        if (std::erase_if(seen.volumes, is_joining) > 0) {
            for (Peer& peer : seen.peers) {
                std::erase_if(peer.volumes, [&](const PeerVolume& volume) {
                    return volume.volume == each.volume;
                });
            }
        }
    }
    return seen;
}

Result<std::vector<KernelVolume>> kernel_volumes(const Deadline& deadline) {
    // Asking for the protocol would try to load a module.
    if (std::error_code absent; !std::filesystem::exists("/sys/module/drbd", absent)) {
        return fail(ErrorKind::not_installed, "DRBD is not loaded");
    }
    return bounded<std::vector<KernelVolume>>(SystemClock(), deadline, "DRBD", dump_volumes);
}

Result<std::size_t> run_in_kernel(KernelCommand command, const std::vector<int>& minors,
                                  const Deadline& deadline) {
    return bounded<std::size_t>(SystemClock(), deadline, "DRBD",
                                [=] { return run_until_failure(command, minors, deadline); });
}

} // namespace twinsite::mirror
