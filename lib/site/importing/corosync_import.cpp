// corosync.conf: addresses, the cluster's name, its wire and the witness.
#include "lib/site/importing/working.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/corosync_text.hpp>
#include <twinsite/site/render.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace twinsite::site::importing {

namespace {

// Addresses of nodes that corosync.conf does not call by name or number, as Corosync 1 wrote it.

/// "interface { bindnetaddr: 10.0.0.0  member { memberaddr: 10.0.0.1 } }"
class UnnamedMembers {
public:
    /// Whether it is a member's address, and said by that.
    bool take(const CorosyncLine& line);
    /// Of each network, in the order of the file.
    [[nodiscard]] std::map<std::int64_t, std::vector<std::string>> members() const;
    /// Which Corosync finds its own address in, "" for none.
    [[nodiscard]] std::string first_network() const;

private:
    struct Interface {
        std::int64_t ring = 0;
        std::string network;
    };
    std::map<std::size_t, Interface> interfaces_;              ///< by the number of their section
    std::vector<std::pair<std::size_t, std::string>> members_; ///< with that of theirs
};

/// Those that give the number ID: Corosync 1 on PCs turned the bytes round, and
/// "clear_node_high_bit" may have cleared the highest bit.
std::vector<std::string> addresses_of(std::string_view id) {
    const auto number = parse_integer(id, 1, 0xffffffff);
    std::vector<std::string> addresses;
    for (const std::uint32_t high_bit : {0U, 0x80000000U}) {
        const std::uint32_t all = static_cast<std::uint32_t>(number.value_or(0)) | high_bit;
        const std::array<std::uint32_t, 4> bytes{all >> 24U, all >> 16U & 255U, all >> 8U & 255U,
                                                 all & 255U};
        addresses.push_back(fmt::format("{}.{}.{}.{}", bytes[0], bytes[1], bytes[2], bytes[3]));
        addresses.push_back(fmt::format("{}.{}.{}.{}", bytes[3], bytes[2], bytes[1], bytes[0]));
    }
    return number ? addresses : std::vector<std::string>{};
}

/// How many bytes both begin with.
std::ptrdiff_t common_bytes(const std::string& one, const std::string& other) {
    const auto mine = split(one, ".");
    const auto its = split(other, ".");
    return std::mismatch(mine.begin(), mine.end(), its.begin(), its.end()).first - mine.begin();
}

/// The one of ADDRESSES in NETWORK, "" for none. No netmask stands beside it.
std::string in_network(const std::vector<std::string>& addresses, const std::string& network) {
    constexpr std::ptrdiff_t enough = 2;
    const auto best = std::max_element(
        addresses.begin(), addresses.end(), [&](const std::string& one, const std::string& other) {
            return common_bytes(one, network) < common_bytes(other, network);
        });
    return best != addresses.end() && common_bytes(*best, network) >= enough ? *best
                                                                             : std::string{};
}

bool UnnamedMembers::take(const CorosyncLine& line) {
    if (line.section == "totem.interface.member" && line.key == "memberaddr") {
        members_.emplace_back(line.instance, line.value);
        return true;
    }
    if (line.section == "totem.interface") {
        Interface& mine = interfaces_[line.instance];
        if (line.key == "ringnumber" || line.key == "linknumber") {
            mine.ring = parse_integer(line.value, 0, 63).value_or(0);
        } else if (line.key == "bindnetaddr") {
            mine.network = line.value;
        }
    }
    return false;
}

std::map<std::int64_t, std::vector<std::string>> UnnamedMembers::members() const {
    std::map<std::int64_t, std::vector<std::string>> rings;
    for (const auto& [section, address] : members_) {
        const auto behind = interfaces_.lower_bound(section);
        rings[behind == interfaces_.begin() ? 0 : std::prev(behind)->second.ring].push_back(
            address);
    }
    return rings;
}

std::string UnnamedMembers::first_network() const {
    const auto first = std::find_if(interfaces_.begin(), interfaces_.end(),
                                    [](const auto& each) { return each.second.ring == 0; });
    return first == interfaces_.end() ? std::string{} : first->second.network;
}

/// A node that states no number has one that Corosync made from its first address.
void take_unnamed(Working& work, const UnnamedMembers& unnamed) {
    const auto rings = unnamed.members();
    const std::vector<std::string> first =
        rings.empty() ? std::vector<std::string>{} : rings.begin()->second;
    bool any = false;
    for (std::size_t i = 0; i < work.topology.nodes.size(); ++i) {
        Node& node = work.topology.nodes[i];
        if (node.remote) {
            continue;
        }
        const auto id = work.node_attributes[i].find("#id");
        const auto mine =
            addresses_of(id == work.node_attributes[i].end() ? std::string{} : id->second);
        const auto listed = std::find_if(first.begin(), first.end(), [&](const std::string& each) {
            return same_host(each, node.name) ||
                   std::find(mine.begin(), mine.end(), each) != mine.end();
        });
        if (listed != first.end()) {
            for (const auto& [ring, members] : rings) {
                if (members.size() == first.size()) {
                    node.cluster_addresses.push_back(
                        members[static_cast<std::size_t>(listed - first.begin())]);
                }
            }
        } else if (const std::string one = in_network(mine, unnamed.first_network());
                   first.empty() && !one.empty()) {
            node.cluster_addresses = {one};
        }
        any = any || !node.cluster_addresses.empty();
    }
    if (any) {
        work.means_less("corosync.conf",
                        "it does not map addresses to node names; they were matched by node ID, "
                        "and by order on additional networks",
                        "Compare with \"corosync-cfgtool -s\" on each node.");
    }
}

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
    return all.empty()
               ? "corosync.conf has no addresses for it"
               : fmt::format("corosync.conf does not specify which of {} belongs to this node",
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
        fmt::format("Corosync adds {} ms to the token timeout for {} nodes; the total was imported",
                    added, file.members.size()),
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
            work.means_less("corosync.conf", "its token timeout is not valid in a topology",
                            "Set \"corosync\": {\"token_ms\"} to the value you want.");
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
            fmt::format("the generated file changes or omits {}",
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
        work.not_known("/cluster", "no cluster name was found; using \"cluster\"",
                       given ? "Set the name that cluster tools should use."
                             : "Use the name from corosync.conf, or pass --corosync FILE.");
    }
    for (const Node& node : work.topology.nodes) {
        if (node.id == 0 && !node.remote) {
            work.means_less(node.name,
                            "its node ID is not valid in a topology, so it gets a new one",
                            "Replace corosync.conf only while the whole cluster is stopped.");
        }
        if (node.cluster_addresses.empty()) {
            work.not_known(fmt::format("/nodes/{}/addresses/cluster", node.name),
                           given ? without_address(file)
                                 : "the CIB does not contain node addresses",
                           given ? "Add one address per network."
                                 : "Add one address per network, or pass --corosync FILE.");
        }
    }
    return {};
}

} // namespace twinsite::site::importing
