#include "lib/site/model/address_bits.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/domain_check.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

bool has_address_in_subnet(const Node& node, const Address& subnet) {
    const std::string bits = address_bits(subnet.ip);
    const std::size_t usual = bits.size() == 32 ? 24 : 64;
    const std::string network =
        bits.substr(0, subnet.prefix > 0 ? static_cast<std::size_t>(subnet.prefix) : usual);
    return std::ranges::any_of(node.addresses(), [&](const std::string& address) {
        const std::string own = address_bits(address);
        return own.size() == bits.size() && own.starts_with(network);
    });
}

} // namespace

std::vector<Finding> check_lun_subnets(const Topology& topology) {
    std::vector<Finding> findings;
    for (const Lun& lun : topology.luns) {
        for (const Address& address : lun.addresses()) {
            std::vector<std::string> outside;
            for (const Replica& replica : lun.replicas()) {
                const Node* node = topology.node(replica.node);
                if (node != nullptr && !has_address_in_subnet(*node, address)) {
                    outside.push_back(replica.node);
                }
            }
            // If all are outside, the topology merely does not list that network.
            if (!outside.empty() && outside.size() < lun.replicas().size()) {
                findings.push_back(
                    {"sites-routed", Severity::warning, "/luns/" + lun.name,
                     fmt::format("the subnet of {} includes no address of {}: LUN {} would be "
                                 "unreachable after moving there",
                                 address.ip, join(outside, " or "), lun.name),
                     "Extend the storage and guest networks across both sites (layer 2), and set "
                     "the address's \"prefix\"."});
            }
        }
    }
    return findings;
}

} // namespace twinsite::site
