#include <twinsite/base/text.hpp>
#include <twinsite/mirror/observation.hpp>

#include <algorithm>
#include <array>
#include <charconv>

namespace twinsite::mirror {

namespace {

std::optional<std::uint64_t> hexadecimal(std::string_view text) {
    std::uint64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, 16);
    return error == std::errc{} && end == text.data() + text.size() ? std::optional(number)
                                                                    : std::nullopt;
}

/// "0100007F:1E6D"
std::optional<std::uint64_t> port_of(std::string_view address) {
    const auto colon = address.rfind(':');
    return colon == std::string_view::npos ? std::nullopt : hexadecimal(address.substr(colon + 1));
}

} // namespace

// The kernel's own words, because an admin finds those in drbdadm, in the logs and on the web.

std::string_view to_string(Role role) {
    switch (role) {
    case Role::unknown:
        return "Unknown";
    case Role::secondary:
        return "Secondary";
    case Role::primary:
        return "Primary";
    }
    return "Unknown";
}

std::string_view to_string(Disk disk) {
    switch (disk) {
    case Disk::diskless:
        return "Diskless";
    case Disk::attaching:
        return "Attaching";
    case Disk::detaching:
        return "Detaching";
    case Disk::failed:
        return "Failed";
    case Disk::negotiating:
        return "Negotiating";
    case Disk::inconsistent:
        return "Inconsistent";
    case Disk::outdated:
        return "Outdated";
    case Disk::unknown:
        return "DUnknown";
    case Disk::consistent:
        return "Consistent";
    case Disk::up_to_date:
        return "UpToDate";
    }
    return "DUnknown";
}

std::string_view to_string(Connection connection) {
    switch (connection) {
    case Connection::stand_alone:
        return "StandAlone";
    case Connection::disconnecting:
        return "Disconnecting";
    case Connection::unconnected:
        return "Unconnected";
    case Connection::timeout:
        return "Timeout";
    case Connection::broken_pipe:
        return "BrokenPipe";
    case Connection::network_failure:
        return "NetworkFailure";
    case Connection::protocol_error:
        return "ProtocolError";
    case Connection::tear_down:
        return "TearDown";
    case Connection::connecting:
        return "Connecting";
    case Connection::connected:
        return "Connected";
    }
    return "StandAlone";
}

std::string_view to_string(Replication replication) {
    switch (replication) {
    case Replication::off:
        return "Off";
    case Replication::established:
        return "Established";
    case Replication::negotiating:
        return "handshake";
    case Replication::sync_source:
        return "SyncSource";
    case Replication::sync_target:
        return "SyncTarget";
    case Replication::verify:
        return "Verify";
    case Replication::other:
        return "unknown";
    }
    return "unknown";
}

namespace {

template <typename T>
struct Name {
    std::string_view text;
    T value;
};
// clang 14 deduces no aggregates.
template <typename T>
Name(const char*, T) -> Name<T>;

constexpr std::array disks{
    Name{"Diskless", Disk::diskless},       Name{"Attaching", Disk::attaching},
    Name{"Detaching", Disk::detaching},     Name{"Failed", Disk::failed},
    Name{"Negotiating", Disk::negotiating}, Name{"Inconsistent", Disk::inconsistent},
    Name{"Outdated", Disk::outdated},       Name{"DUnknown", Disk::unknown},
    Name{"Consistent", Disk::consistent},   Name{"UpToDate", Disk::up_to_date},
};

constexpr std::array connections{
    Name{"StandAlone", Connection::stand_alone},
    Name{"Disconnecting", Connection::disconnecting},
    Name{"Unconnected", Connection::unconnected},
    Name{"Timeout", Connection::timeout},
    Name{"BrokenPipe", Connection::broken_pipe},
    Name{"NetworkFailure", Connection::network_failure},
    Name{"ProtocolError", Connection::protocol_error},
    Name{"TearDown", Connection::tear_down},
    Name{"Connecting", Connection::connecting},
    Name{"WFConnection", Connection::connecting},
    Name{"WFReportParams", Connection::connecting},
    Name{"Connected", Connection::connected},
};

constexpr std::array replications{
    Name{"Off", Replication::off},
    Name{"Established", Replication::established},
    Name{"StartingSyncS", Replication::negotiating},
    Name{"StartingSyncT", Replication::negotiating},
    Name{"WFBitMapS", Replication::negotiating},
    Name{"WFBitMapT", Replication::negotiating},
    Name{"WFSyncUUID", Replication::negotiating},
    Name{"SyncSource", Replication::sync_source},
    Name{"PausedSyncS", Replication::sync_source},
    Name{"Ahead", Replication::sync_source},
    Name{"SyncTarget", Replication::sync_target},
    Name{"PausedSyncT", Replication::sync_target},
    Name{"Behind", Replication::sync_target},
    Name{"VerifyS", Replication::verify},
    Name{"VerifyT", Replication::verify},
};

constexpr std::array roles{Name{"Primary", Role::primary}, Name{"Secondary", Role::secondary},
                           Name{"Unknown", Role::unknown}};

template <typename Table, typename T>
T find(const Table& table, std::string_view text, T otherwise) {
    const auto found = std::find_if(table.begin(), table.end(),
                                    [&](const auto& name) { return name.text == text; });
    return found == table.end() ? otherwise : found->value;
}

} // namespace

Role role_of(std::string_view name) {
    return find(roles, name, Role::unknown);
}

Disk disk_of(std::string_view name) {
    return find(disks, name, Disk::failed);
}

Disk peer_disk_of(std::string_view name) {
    return find(disks, name, Disk::unknown);
}

Connection connection_of(std::string_view name) {
    return find(connections, name, Connection::protocol_error);
}

Replication replication_of(std::string_view name) {
    return find(replications, name, Replication::other);
}

std::optional<std::uint64_t> queued_bytes(std::string_view text, unsigned port) {
    std::optional<std::uint64_t> sum;
    for (const std::string_view line : lines(text)) {
        // "0: LOCAL:PORT REMOTE:PORT STATE TX:RX ..." (proc(5)); 01 is ESTABLISHED.
        const auto words = split(line);
        if (words.size() < 5 || words[3] != "01" ||
            (port_of(words[1]) != port && port_of(words[2]) != port)) {
            continue;
        }
        const auto waiting = hexadecimal(std::string_view(words[4]).substr(0, words[4].find(':')));
        sum = sum.value_or(0) + waiting.value_or(0);
    }
    return sum;
}

} // namespace twinsite::mirror
