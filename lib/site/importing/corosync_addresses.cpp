#include "lib/site/importing/corosync_addresses.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace twinsite::site::importing {

namespace {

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

} // namespace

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
                        "it does not say whose its addresses are; they follow from the nodes' "
                        "numbers in the cluster, on further networks from their order",
                        "Compare with \"corosync-cfgtool -s\" on each node.");
    }
}

} // namespace twinsite::site::importing
