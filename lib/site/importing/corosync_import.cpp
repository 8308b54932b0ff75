// corosync.conf: addresses, the cluster's name, its wire and the witness.
#include "lib/site/importing/corosync_addresses.hpp"
#include "lib/site/importing/working.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/corosync_text.hpp>
#include <twinsite/site/render.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>

namespace twinsite::site::importing {

namespace {

struct Member {
    std::string name;
    std::uint32_t id = 0;
    std::map<std::int64_t, std::string> rings; ///< by their number, in whatever order they stand

    [[nodiscard]] std::vector<std::string> addresses() const {
        std::vector<std::string> list;
        for (const auto& [ring, address] : rings) {
            list.push_back(address);
        }
        return list;
    }
};

struct CorosyncFile {
    std::map<std::size_t, Member> members;                    ///< by the number of their section
    std::map<std::string, std::string, std::less<>> settings; ///< "totem.token"
    UnnamedMembers unnamed;
    bool encrypted = false;

    [[nodiscard]] std::string setting(std::string_view name) const {
        const auto found = settings.find(name);
        return found == settings.end() ? std::string{} : found->second;
    }
};

void take_line(CorosyncFile& file, const CorosyncLine& line) {
    if (file.unnamed.take(line)) {
        return;
    }
    if (line.section != "nodelist.node") {
        file.settings[line.section.empty() ? line.key : line.section + "." + line.key] = line.value;
        return;
    }
    const std::string_view key = line.key;
    Member& member = file.members[line.instance];
    if (key == "name") {
        member.name = line.value;
    } else if (key == "nodeid") {
        member.id =
            static_cast<std::uint32_t>(parse_integer(line.value, 1, 0x7fffffff).value_or(0));
    } else if (key.starts_with("ring") && key.ends_with("_addr") && key.size() > 9) {
        const auto ring = parse_integer(key.substr(4, key.size() - 9), 0, 63);
        member.rings.emplace(ring.value_or(0), line.value);
    } else if (key != "quorum_votes" || line.value != "1") {
        file.settings["nodelist.node." + line.key] = line.value;
    }
}

Result<CorosyncFile> parse(const ImportFile& file) {
    const CorosyncText text = parse_corosync_text(file.text);
    if (!text.problem.empty()) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{}:{}: {}; correct the file and import again",
                                printable(file.name, 200), text.number, text.problem));
    }
    CorosyncFile parsed;
    parsed.encrypted = text.protects();
    for (const CorosyncLine& line : text.lines) {
        take_line(parsed, line);
    }
    return parsed;
}

void take_members(Working& work, const CorosyncFile& file) {
    for (Node& node : work.topology.nodes) {
        const std::vector<std::function<bool(const Member&)>> signs{
            [&](const Member& member) { return member.name == node.name; },
            [&](const Member& member) {
                return member.name.empty() && member.id != 0 && member.id == node.id;
            },
            [&](const Member& member) { return same_host(member.name, node.name); },
            [&](const Member& member) {
                const auto addresses = member.addresses();
                return std::find(addresses.begin(), addresses.end(), node.name) != addresses.end();
            }};
        for (const auto& is_it : signs) {
            const auto found =
                std::find_if(file.members.begin(), file.members.end(),
                             [&](const auto& member) { return is_it(member.second); });
            if (found != file.members.end() && !node.remote) {
                node.cluster_addresses = found->second.addresses();
                node.id = found->second.id == 0 ? node.id : found->second.id;
                break;
            }
        }
    }
    if (file.members.empty()) {
        take_unnamed(work, file.unnamed);
    }
}

std::string without_address(const CorosyncFile& file) {
    std::vector<std::string> all;
    for (const auto& [ring, members] : file.unnamed.members()) {
        all.insert(all.end(), members.begin(), members.end());
    }
    return all.empty() ? "corosync.conf has no addresses for it"
                       : fmt::format("corosync.conf does not say which of {} it has",
                                     printable(join(all, ", "), 200));
}

/// Corosync gives more than two nodes more time; twinsite's file has the whole time as the token.
std::int64_t added_for_nodes(Working& work, const CorosyncFile& file) {
    const std::int64_t each =
        parse_integer(file.setting("totem.token_coefficient"), 0, 600000).value_or(650);
    const std::int64_t added = (std::ssize(file.members) - 2) * each;
    if (added <= 0) {
        return 0;
    }
    work.means_less(
        "corosync.conf",
        fmt::format("Corosync adds {} ms to its token for {} nodes; the sum was written", added,
                    file.members.size()),
        "Nothing to do.");
    return added;
}

void take_wire(Working& work, const CorosyncFile& file) {
    Wire& wire = work.topology.wire;
    wire.token_ms = 3000; // Corosync's default
    if (const std::string token = file.setting("totem.token"); !token.empty()) {
        if (const auto ms = parse_integer(token, 500, 600000)) {
            wire.token_ms = *ms;
        } else {
            work.means_less("corosync.conf", "its token is none that a topology can say",
                            "Write \"corosync\": {\"token_ms\"} as you want it.");
        }
    }
    wire.token_ms += added_for_nodes(work, file);
    wire.encryption = file.encrypted;
    if (const std::string key = file.setting("totem.keyfile"); !key.empty()) {
        wire.key_file = key;
    }
}

/// What of an "interface" follows from the addresses, or is Corosync's default.
bool is_of_each_link(std::string_view name, std::string_view value) {
    constexpr std::string_view section = "totem.interface.";
    if (!name.starts_with(section)) {
        return false;
    }
    name.remove_prefix(section.size());
    return name == "ringnumber" || name == "linknumber" || name == "bindnetaddr" ||
           (name == "mcastport" && value == "5405");
}

/// What the file that twinsite renders says otherwise, or not at all.
void compare(Working& work, const CorosyncFile& file) {
    const auto rendered = parse({"rendered", render_corosync(work.topology)});
    if (!rendered) {
        return;
    }
    std::vector<std::string> other;
    for (const auto& [name, value] : file.settings) {
        const bool local = name.starts_with("logging") || is_of_each_link(name, value);
        const bool carried = name == "totem.secauth" || name == "totem.keyfile" ||
                             name == "totem.crypto_cipher" || name == "totem.crypto_hash" ||
                             name == "totem.token" || name == "totem.token_coefficient" ||
                             name == "totem.cluster_name";
        if (!local && !carried && rendered->setting(name) != value) {
            other.push_back(name);
        }
    }
    if (!other.empty()) {
        work.means_less(
            "corosync.conf",
            fmt::format("twinsite's file says otherwise, or nothing, of {}",
                        printable(join(other, ", "), 400)),
            "Compare with \"twinsite render --format corosync\" before you replace the file.");
    }
}

} // namespace

Status read_corosync_file(Working& work) {
    const bool given = !work.sources.corosync.text.empty();
    const auto file = TRY(parse(work.sources.corosync));
    if (given) {
        if (const std::string name = file.setting("totem.cluster_name"); !name.empty()) {
            work.topology.cluster = name;
        }
        work.topology.witness = file.setting("quorum.device.net.host");
        if (file.setting("quorum.device.model") == "arbiter") {
            work.topology.policy.isolation = Isolation::arbitrated;
        }
        take_wire(work, file);
        take_members(work, file);
        compare(work, file);
    }
    if (work.topology.cluster.empty()) {
        work.topology.cluster = "cluster";
        work.not_known("/cluster", "nothing names the cluster; \"cluster\" was written",
                       given ? "Name it as the other clusters' tools shall know it."
                             : "Name it as corosync.conf does, or give --corosync FILE.");
    }
    for (const Node& node : work.topology.nodes) {
        if (node.id == 0 && !node.remote) {
            work.means_less(
                node.name,
                "its number in the cluster is none that a topology can say, and it gets "
                "another one",
                "Replace corosync.conf only while the whole cluster is stopped.");
        }
        if (node.cluster_addresses.empty()) {
            work.not_known(fmt::format("/nodes/{}/addresses/cluster", node.name),
                           given ? without_address(file) : "a CIB knows no addresses of nodes",
                           given ? "Write one for each network."
                                 : "Write one for each network, or give --corosync FILE.");
        }
    }
    return {};
}

} // namespace twinsite::site::importing
