#include "lib/site/model/address_bits.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/domain_check.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

std::vector<Finding> check_lun_subnets(const Topology& topology) {
    std::vector<Finding> findings;
    for (const Lun& lun : topology.luns) {
        for (const Address& address : lun.addresses()) {
            std::vector<std::string> outside;
            for (const Replica& replica : lun.replicas()) {
                const Node* node = topology.node(replica.node);
                if (node != nullptr && addresses_in_subnet(*node, address).empty()) {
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
