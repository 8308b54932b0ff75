#include "lib/site/check/power.hpp"

#include "lib/site/model/fence_devices.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>

namespace twinsite::site {

namespace {

/// Whether two addresses have one network, where it is as large as most are: /24, or /64 with IPv6.
/// Names are not looked up.
bool same_network(const std::string& one, const std::string& other) {
    for (const auto& [family, prefix] : {std::pair(AF_INET, 3), std::pair(AF_INET6, 8)}) {
        std::array<unsigned char, sizeof(in6_addr)> first{};
        std::array<unsigned char, sizeof(in6_addr)> second{};
        if (::inet_pton(family, one.c_str(), first.data()) == 1 &&
            ::inet_pton(family, other.c_str(), second.data()) == 1) {
            return std::equal(first.begin(), first.begin() + prefix, second.begin());
        }
    }
    return false;
}

void check_outlets(const Topology& topology, const Node& node, const std::string& path,
                   std::vector<Finding>& findings) {
    const bool any_here =
        std::any_of(node.power.begin(), node.power.end(), [&](const Outlet& outlet) {
            const Pdu* pdu = topology.pdu(outlet.pdu);
            return pdu != nullptr && pdu->site == node.site;
        });
    if (!any_here) {
        findings.push_back(
            {"node-power-shared-only-with-other-site", Severity::error, path,
             fmt::format("{} stands in {}, but is fed only by PDUs of the other site", node.name,
                         node.site),
             fmt::format("Correct the outlets, or the \"site\" of the node or PDU; a node must "
                         "be fenceable from inside {}.",
                         node.site)});
    }
}

/// Where the cluster has a second network, a node is still heard when this one fails.
void check_network(const Topology& topology, const Node& node, const std::string& path,
                   std::vector<Finding>& findings) {
    if (node.cluster_addresses.size() != 1) {
        return;
    }
    const std::string& own = node.cluster_addresses.front();
    const bool pdu_elsewhere =
        std::any_of(node.power.begin(), node.power.end(), [&](const Outlet& outlet) {
            const Pdu* pdu = topology.pdu(outlet.pdu);
            return pdu != nullptr && !same_network(pdu->address, own);
        });
    if (same_network(node.bmc->address, own) && !pdu_elsewhere) {
        findings.push_back(
            {"bmc-on-cluster-network", Severity::warning, path,
             fmt::format("the BMC of {0} ({1}) is on the only network of the cluster: when that "
                         "fails, {0} is silent, and nobody reaches what could switch it off",
                         node.name, node.bmc->address),
             "Give BMCs a network of their own, or Corosync a second one (\"addresses\": "
             "{\"cluster\": [...]})."});
    }
}

} // namespace

void check_power(const Topology& topology, std::vector<Finding>& findings) {
    for (const Node& node : topology.nodes) {
        const std::string path = fmt::format("/nodes/{}/power", node.name);
        if (node.cannot_be_fenced()) {
            findings.push_back(
                {"node-without-power", Severity::error, path,
                 fmt::format(
                     "{} has no power outlet, so it cannot be fenced: when it dies, nothing "
                     "it ran is taken over",
                     node.name),
                 "Add the outlets that feed it."});
            continue;
        }
        if (!node.power.empty()) {
            check_outlets(topology, node, path, findings);
        }
        if (only_bmc_proves(topology, node)) {
            findings.push_back(
                {"bmc-without-pdu", Severity::warning, path,
                 fmt::format("only its BMC can switch {0} off, and that is dead when {0} has no "
                             "power: then nothing proves that {0} is off, and what it ran stays "
                             "down",
                             node.name),
                 fmt::format("Add the outlets that feed it. Until then somebody has to look, and "
                             "to type \"twinsite go-live --without {}\".",
                             node.name)});
        }
        if (node.bmc) {
            check_network(topology, node, path, findings);
        }
    }
}

} // namespace twinsite::site
