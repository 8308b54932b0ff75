#include <twinsite/base/handle.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/quorum/votes.hpp>

#include <corosync/cmap.h>
#include <corosync/votequorum.h>
#include <fmt/format.h>

#include <array>
#include <string>
#include <vector>

namespace twinsite::quorum {

namespace {

Error corosync_error(cs_error_t code, std::string_view what) {
    const ErrorKind kind = code == CS_ERR_ACCESS ? ErrorKind::permission : ErrorKind::unreachable;
    return {kind, fmt::format("{}: {}", what, cs_strerror(code))};
}

/// One of Corosync's maps of keys, connected for as long as this lives.
class KeyMap {
public:
    explicit KeyMap(cmap_map_t which)
        : opened_(cmap_initialize_map(&handle_, which)) {}
    KeyMap(const KeyMap&) = delete;
    KeyMap& operator=(const KeyMap&) = delete;
    KeyMap(KeyMap&&) = delete;
    KeyMap& operator=(KeyMap&&) = delete;
    ~KeyMap() {
        if (opened_ == CS_OK) {
            cmap_finalize(handle_);
        }
    }

    [[nodiscard]] Result<cmap_handle_t> handle() const {
        if (opened_ != CS_OK) {
            return fail(corosync_error(opened_, "corosync's configuration map is unavailable"));
        }
        return handle_;
    }

private:
    cmap_handle_t handle_ = 0;
    cs_error_t opened_;
};

/// None when MAP cannot be listed.
std::vector<std::string> keys_of(cmap_handle_t map, const char* prefix) {
    std::vector<std::string> keys;
    cmap_iter_handle_t iterator = 0;
    if (cmap_iter_init(map, prefix, &iterator) != CS_OK) {
        return keys;
    }
    const ScopeExit end([&] { cmap_iter_finalize(map, iterator); });
    std::array<char, CMAP_KEYNAME_MAXLEN + 1> key{};
    std::size_t length = 0;
    cmap_value_types_t type = CMAP_VALUETYPE_UINT8;
    while (cmap_iter_next(map, iterator, key.data(), &length, &type) == CS_OK) {
        keys.emplace_back(key.data());
    }
    return keys;
}

Result<std::uint32_t> own_node_id(cmap_handle_t map) {
    std::uint32_t id = 0;
    if (const cs_error_t code = cmap_get_uint32(map, "runtime.votequorum.this_node_id", &id);
        code != CS_OK) {
        return fail(corosync_error(code, "cannot read the local node ID from corosync"));
    }
    return id;
}

/// The "stats" map says of each node and link whether it is connected; OWN_ID is no peer.
std::vector<site::Link> read_links(std::uint32_t own_id) {
    std::vector<site::Link> links;
    const KeyMap stats(CMAP_MAP_STATS);
    const auto map = stats.handle();
    if (!map) {
        return links;
    }
    for (const std::string& key : keys_of(*map, "stats.knet.node")) {
        // stats.knet.node2.link0.connected
        const auto words = split(key, ".");
        if (words.size() != 5 || words[4] != "connected" || !words[2].starts_with("node") ||
            !words[3].starts_with("link")) {
            continue;
        }
        const auto node = parse_integer(std::string_view(words[2]).substr(4), 0, UINT32_MAX);
        const auto number = parse_integer(std::string_view(words[3]).substr(4), 0, 64);
        std::uint8_t connected = 0;
        if (node && number && *node != own_id &&
            cmap_get_uint8(*map, key.c_str(), &connected) == CS_OK) {
            links.push_back({static_cast<std::uint32_t>(*node), static_cast<unsigned>(*number),
                             connected != 0});
        }
    }
    return links;
}

std::vector<std::uint32_t> listed_node_ids(cmap_handle_t map) {
    std::vector<std::uint32_t> ids;
    for (const std::string& key : keys_of(map, "nodelist.node.")) {
        std::uint32_t id = 0;
        if (key.ends_with(".nodeid") && cmap_get_uint32(map, key.c_str(), &id) == CS_OK) {
            ids.push_back(id);
        }
    }
    return ids;
}

/// "totem.token" as it is in force, in ms; 0 when unknown.
std::int64_t running_time(cmap_handle_t map, const char* name) {
    std::uint32_t time = 0;
    const std::string key = fmt::format("runtime.config.{}", name);
    return cmap_get_uint32(map, key.c_str(), &time) == CS_OK ? time : 0;
}

site::CorosyncOptions options_of(cmap_handle_t map, const votequorum_info& info) {
    const auto is_set = [&info](unsigned flag) { return (info.flags & flag) != 0; };
    return {.two_node = is_set(VOTEQUORUM_INFO_TWONODE),
            .auto_tie_breaker = is_set(VOTEQUORUM_INFO_AUTO_TIE_BREAKER),
            .last_man_standing = is_set(VOTEQUORUM_INFO_LAST_MAN_STANDING),
            .allow_downscale = is_set(VOTEQUORUM_INFO_ALLOW_DOWNSCALE),
            .wait_for_all = is_set(VOTEQUORUM_INFO_WAIT_FOR_ALL),
            .token_ms = running_time(map, "totem.token"),
            .consensus_ms = running_time(map, "totem.consensus")};
}

/// Members tell each other their flags (exec/votequorum.c, NODE_FLAGS_QDEVICE_*).
std::vector<site::Voter> read_voters(cmap_handle_t map, votequorum_handle_t handle) {
    std::vector<site::Voter> voters;
    for (const std::uint32_t id : listed_node_ids(map)) {
        votequorum_info info{};
        if (votequorum_getinfo(handle, id, &info) == CS_OK &&
            info.node_state == VOTEQUORUM_NODESTATE_MEMBER) {
            const bool runs = (info.flags & VOTEQUORUM_INFO_QDEVICE_ALIVE) != 0;
            voters.push_back(
                {id, runs, runs && (info.flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0});
        }
    }
    return voters;
}

} // namespace

Result<site::Quorum> read_quorum() {
    votequorum_handle_t handle = 0;
    if (const cs_error_t code = votequorum_initialize(&handle, nullptr); code != CS_OK) {
        return fail(corosync_error(code, "corosync's quorum service is not responding"));
    }
    const ScopeExit close([&] { votequorum_finalize(handle); });
    votequorum_info info{};
    const KeyMap configuration(CMAP_MAP_ICMAP);
    const auto map = TRY(configuration.handle());
    const auto own_id = TRY(own_node_id(map));
    if (const cs_error_t code = votequorum_getinfo(handle, own_id, &info); code != CS_OK) {
        return fail(corosync_error(code, "corosync's quorum service is not responding"));
    }
    site::Quorum quorum;
    quorum.quorate = (info.flags & VOTEQUORUM_INFO_QUORATE) != 0;
    quorum.expected_votes = info.highest_expected;
    quorum.total_votes = info.total_votes;
    quorum.needed_votes = info.quorum;
    quorum.witness = (info.flags & VOTEQUORUM_INFO_QDEVICE_ALIVE) != 0 &&
                     (info.flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0;
    quorum.own_id = own_id;
    quorum.links = read_links(own_id);
    quorum.voters = read_voters(map, handle);
    quorum.options = options_of(map, info);
    return quorum;
}

Status expect_votes(unsigned votes) {
    const KeyMap configuration(CMAP_MAP_ICMAP);
    const auto map = TRY(configuration.handle());
    // First: corosync reads all of its quorum section anew with it, the expected votes too
    // (votequorum.c, votequorum_refresh_config).
    if (const cs_error_t code = cmap_set_uint8(map, "quorum.cancel_wait_for_all", 1);
        code != CS_OK) {
        return fail(corosync_error(code, "cannot cancel wait_for_all"));
    }
    votequorum_handle_t handle = 0;
    if (const cs_error_t code = votequorum_initialize(&handle, nullptr); code != CS_OK) {
        return fail(corosync_error(code, "corosync's quorum service is not responding"));
    }
    const ScopeExit close([&] { votequorum_finalize(handle); });
    if (const cs_error_t code = votequorum_setexpected(handle, votes); code != CS_OK) {
        return fail(
            corosync_error(code, fmt::format("cannot set the expected votes to {}", votes)));
    }
    return {};
}

} // namespace twinsite::quorum
