#include "lib/mirror/reports.hpp"

#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/mirror/decision.hpp>
#include <twinsite/mirror/observation.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

namespace twinsite::mirror {

namespace {

using Json = nlohmann::json;

std::string text(const Json& object, const char* key) {
    const auto found = object.find(key);
    return found != object.end() && found->is_string() ? found->get<std::string>() : std::string();
}

std::int64_t number(const Json& object, const char* key) {
    const auto found = object.find(key);
    return found != object.end() && found->is_number_integer() ? found->get<std::int64_t>() : 0;
}

std::uint64_t kib(const Json& object, const char* key) {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(0, number(object, key)));
}

bool flag(const Json& object, const char* key, bool otherwise) {
    const auto found = object.find(key);
    return found != object.end() && found->is_boolean() ? found->get<bool>() : otherwise;
}

const Json& list(const Json& object, const char* key) {
    static const Json none = Json::array();
    const auto found = object.find(key);
    return found != object.end() && found->is_array() ? *found : none;
}

/// All causes: whoever ends one of them must know of the others. drbd-utils before 9.20 know only
/// that I/O is suspended, later ones also why.
std::string suspension(const Json& resource) {
    std::vector<std::string> causes;
    for (const char* cause : {"user", "no-data", "fencing", "quorum"}) {
        if (flag(resource, fmt::format("suspended-{}", cause).c_str(), false)) {
            causes.emplace_back(cause);
        }
    }
    return !causes.empty() ? join(causes, ",") : flag(resource, "suspended", false) ? "yes" : "";
}

Volume volume_of(const Json& device) {
    return {.volume = static_cast<int>(number(device, "volume")),
            .minor = static_cast<int>(number(device, "minor")),
            .disk = disk_of(text(device, "disk-state")),
            .client = flag(device, "client", false),
            .quorum = flag(device, "quorum", true),
            .size_kib = kib(device, "size")};
}

Peer peer_of(const Json& connection) {
    Peer peer{.name = text(connection, "name"),
              .connection = connection_of(text(connection, "connection-state")),
              .role = role_of(text(connection, "peer-role"))};
    const auto id = number(connection, "peer-node-id");
    peer.node_id = connection.contains("peer-node-id") ? static_cast<int>(id) : -1;
    for (const Json& device : list(connection, "peer_devices")) {
        peer.volumes.push_back({.volume = static_cast<int>(number(device, "volume")),
                                .replication = replication_of(text(device, "replication-state")),
                                .disk = peer_disk_of(text(device, "peer-disk-state")),
                                .out_of_sync_kib = kib(device, "out-of-sync")});
    }
    return peer;
}

/// Without a copy on purpose. One that lost its disk is no such peer, and neither is one that is
/// promoted and works on the copies of others.
bool is_tiebreaker(const Json& connection) {
    const Json& devices = list(connection, "peer_devices");
    return !devices.empty() && text(connection, "peer-role") != "Primary" &&
           std::all_of(devices.begin(), devices.end(),
                       [](const Json& device) { return flag(device, "peer-client", false); });
}

using Fields = std::map<std::string, std::string, std::less<>>;

std::string text_of(const Fields& fields, std::string_view key) {
    const auto field = fields.find(key);
    return field == fields.end() ? std::string() : field->second;
}

std::int64_t number_of(const Fields& fields, std::string_view key) {
    return parse_integer(text_of(fields, key), 0, std::numeric_limits<std::int64_t>::max())
        .value_or(0);
}

/// "key:value" words; a value may itself hold colons (IPv6 addresses).
Fields fields_of(const std::vector<std::string>& words) {
    Fields fields;
    for (std::size_t i = 2; i < words.size(); ++i) {
        const auto colon = words[i].find(':');
        if (colon != std::string::npos) {
            fields.emplace(words[i].substr(0, colon), words[i].substr(colon + 1));
        }
    }
    return fields;
}

Peer& peer_named_in(Observation& seen, const Fields& fields) {
    const std::string name = text_of(fields, "conn-name");
    for (Peer& peer : seen.peers) {
        if (peer.name == name) {
            return peer;
        }
    }
    return seen.peers.emplace_back(Peer{.name = name});
}

void take_resource(Observation& seen, const Fields& fields) {
    seen.role = role_of(text_of(fields, "role"));
    const std::string suspended = text_of(fields, "suspended");
    seen.suspended = suspended == "no" ? "" : suspended;
}

void take_volume(Observation& seen, const Fields& fields) {
    seen.volumes.push_back({.volume = static_cast<int>(number_of(fields, "volume")),
                            .minor = static_cast<int>(number_of(fields, "minor")),
                            .disk = disk_of(text_of(fields, "disk")),
                            .client = text_of(fields, "client") == "yes",
                            .quorum = text_of(fields, "quorum") != "no",
                            .size_kib = static_cast<std::uint64_t>(number_of(fields, "size"))});
}

void take_connection(Observation& seen, const Fields& fields) {
    Peer& peer = peer_named_in(seen, fields);
    peer.connection = connection_of(text_of(fields, "connection"));
    peer.role = role_of(text_of(fields, "role"));
}

void take_peer_volume(Observation& seen, const Fields& fields) {
    peer_named_in(seen, fields)
        .volumes.push_back(
            {.volume = static_cast<int>(number_of(fields, "volume")),
             .replication = replication_of(text_of(fields, "replication")),
             .disk = peer_disk_of(text_of(fields, "peer-disk")),
             .out_of_sync_kib = static_cast<std::uint64_t>(number_of(fields, "out-of-sync"))});
}

using Words = std::vector<std::string>;

/// What follows KEY in the word that begins with it: "cs:" in "cs:Connected".
std::string after(const Words& words, std::string_view key) {
    for (const std::string& word : words) {
        if (word.starts_with(key)) {
            return word.substr(key.size());
        }
    }
    return {};
}

/// "Primary/Secondary": ours and the peer's.
std::pair<std::string, std::string> both(const std::string& text) {
    const auto slash = text.find('/');
    return slash == std::string::npos ? std::pair{text, std::string()}
                                      : std::pair{text.substr(0, slash), text.substr(slash + 1)};
}

struct Entry {
    Words state;    ///< "0:" "cs:..." "ro:..." "ds:..." "C" "r-----"
    Words counters; ///< "ns:..." ... "oos:0"
};

std::optional<Entry> entry_of(const std::vector<std::string_view>& all, int minor) {
    for (std::size_t i = 0; i < all.size(); ++i) {
        Entry entry{split(all[i]), {}};
        if (entry.state.empty() || entry.state[0] != fmt::format("{}:", minor)) {
            continue;
        }
        // A resync puts its progress between the two lines.
        for (std::size_t next = i + 1; next < all.size(); ++next) {
            const Words words = split(all[next]);
            if (!words.empty() && words[0].starts_with("ns:")) {
                entry.counters = words;
                return entry;
            }
        }
        return std::nullopt;
    }
    return std::nullopt;
}

/// One word tells the connection and, once there is one, the replication.
void take_connection_state(const std::string& word, Peer& peer, PeerVolume& volume) {
    volume.replication = replication_of(word);
    if (volume.replication != Replication::other) {
        peer.connection = Connection::connected;
        return;
    }
    peer.connection = connection_of(word);
    volume.replication =
        peer.connection == Connection::connected ? Replication::established : Replication::off;
}

} // namespace

Result<Observation> parse_status(std::string_view output, std::string_view resource) {
    const Json all = try_parse_json<Json>(output);
    if (!all.is_array()) {
        return fail(ErrorKind::protocol, "unexpected output from drbdsetup status --json");
    }
    Observation seen;
    for (const Json& each : all) {
        if (!each.is_object()) {
            return fail(ErrorKind::protocol, "unexpected output from drbdsetup status --json");
        }
        if (text(each, "name") != resource) {
            continue;
        }
        seen.configured = true;
        seen.role = role_of(text(each, "role"));
        seen.suspended = suspension(each);
        seen.node_id = each.contains("node-id") ? static_cast<int>(number(each, "node-id")) : -1;
        for (const Json& device : list(each, "devices")) {
            seen.volumes.push_back(volume_of(device));
        }
        for (const Json& connection : list(each, "connections")) {
            (is_tiebreaker(connection) ? seen.tiebreakers : seen.peers)
                .push_back(peer_of(connection));
        }
    }
    return seen;
}

Result<Observation> parse_events(std::string_view output, std::string_view resource) {
    Observation seen;
    bool complete = false;
    for (const std::string_view line : lines(output)) {
        const std::vector<std::string> words = split(line);
        if (words.size() < 2 || words[0] != "exists") {
            continue;
        }
        if (words[1] == "-") {
            complete = true;
            continue;
        }
        const Fields fields = fields_of(words);
        if (text_of(fields, "name") != resource) {
            continue;
        }
        seen.configured = true;
        if (words[1] == "resource") {
            take_resource(seen, fields);
        } else if (words[1] == "device") {
            take_volume(seen, fields);
        } else if (words[1] == "connection") {
            take_connection(seen, fields);
        } else if (words[1] == "peer-device") {
            take_peer_volume(seen, fields);
        }
    }
    if (!complete) {
        return fail(ErrorKind::protocol,
                    fmt::format("the drbdsetup output for {} is truncated", resource));
    }
    return seen;
}

Result<Observation> parse_proc_drbd(std::string_view text, const std::vector<int>& minors) {
    const auto all = lines(text);
    Observation seen;
    seen.configured = true;
    Peer peer{.name = "peer"};
    for (const int minor : minors) {
        const auto entry = entry_of(all, minor);
        if (!entry || after(entry->state, "cs:") == "Unconfigured") {
            return fail(ErrorKind::not_found, fmt::format("/proc/drbd shows no minor {}", minor));
        }
        const auto roles = both(after(entry->state, "ro:"));
        const auto disks = both(after(entry->state, "ds:"));
        if (roles.second.empty() || disks.second.empty()) {
            return fail(ErrorKind::protocol,
                        fmt::format("/proc/drbd: the entry for minor {} is truncated", minor));
        }
        const int number = static_cast<int>(seen.volumes.size());
        PeerVolume there{
            .volume = number,
            .disk = peer_disk_of(disks.second),
            .out_of_sync_kib = static_cast<std::uint64_t>(
                parse_integer(after(entry->counters, "oos:"), 0, INT64_MAX).value_or(0))};
        take_connection_state(after(entry->state, "cs:"), peer, there);
        peer.role = role_of(roles.second);
        peer.volumes.push_back(there);
        // 8.4 knows a role for each volume: one Primary is enough to write.
        const Role role = role_of(roles.first);
        if (seen.volumes.empty() || role == Role::primary ||
            (role == Role::unknown && seen.role != Role::primary)) {
            seen.role = role;
        }
        if (entry->state.back().starts_with("s")) {
            seen.suspended = "yes";
        }
        seen.volumes.push_back({.volume = number, .minor = minor, .disk = disk_of(disks.first)});
    }
    if (minors.empty()) {
        return fail(ErrorKind::not_found, "the resource has no minor numbers");
    }
    seen.peers.push_back(std::move(peer));
    return seen;
}

// The options that DRBD runs with, and whether they fit the clone.

Options parse_options(std::string_view shown) {
    Options options;
    // Only 9 has node ids, and prints the option only when it is off.
    options.auto_promote = shown.find("node-id") != std::string_view::npos;
    for (const std::string_view line : lines(shown)) {
        // "        fencing         \tresource-only;"
        const auto words = split(line, " \t;");
        if (words.size() < 2) {
            continue;
        }
        if (words[0] == "auto-promote") {
            options.auto_promote = words[1] != "no";
        } else if (words[0] == "allow-two-primaries") {
            options.allow_two_primaries = words[1] == "yes";
        } else if (words[0] == "fencing") {
            options.fencing = words[1];
        } else if (words[0] == "protocol") {
            options.protocol = words[1];
        } else if (words[0] == "disk" && words[1].size() > 2 && words[1].front() == '"') {
            // The path of a backing device; without quotes it opens a section.
            options.disks.push_back(words[1].substr(1, words[1].size() - 2));
        } else if ((words[0] == "address" || words[0] == "_this_host") && words.size() > 2) {
            const auto port = parse_integer(words[2].substr(words[2].rfind(':') + 1), 1, 65535);
            options.port = static_cast<unsigned>(port.value_or(0));
        }
    }
    return options;
}

Status check_primaries(const Options& options, int promoted_max) {
    if (options.auto_promote) {
        return fail(ErrorKind::not_installed,
                    "auto-promote is on, so opening the device would bypass the cluster: set "
                    "auto-promote no in the DRBD options");
    }
    if (promoted_max > 2) {
        return fail(ErrorKind::invalid_config,
                    "promoted-max exceeds the DRBD limit of two primaries");
    }
    if (promoted_max == 2 && !options.allow_two_primaries) {
        return fail(ErrorKind::not_installed, "promoted-max is 2, but allow-two-primaries is not "
                                              "set in the local DRBD configuration");
    }
    if (promoted_max == 2 && options.fencing != "resource-and-stonith") {
        return fail(ErrorKind::not_installed,
                    fmt::format("two primaries require fencing resource-and-stonith in the local "
                                "DRBD configuration, not {}",
                                printable(options.fencing)));
    }
    if (promoted_max == 1 && options.allow_two_primaries) {
        return fail(ErrorKind::not_installed,
                    "allow-two-primaries is set in the local DRBD configuration, but promoted-max "
                    "is 1: change one of them");
    }
    return {};
}

} // namespace twinsite::mirror
