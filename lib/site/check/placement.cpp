#include "lib/site/check/datastores.hpp"
#include "lib/site/check/grants.hpp"
#include "lib/site/check/host_reserve.hpp"
#include "lib/site/check/migration_timeouts.hpp"
#include "lib/site/check/values.hpp"
#include "lib/site/model/fence_devices.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/domain_check.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/lun_size.hpp>
#include <twinsite/site/placement_rules.hpp>
#include <twinsite/site/storage.hpp>
#include <twinsite/site/topology.hpp>

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

namespace twinsite::site {

namespace {

// Whether each node can be switched off when nobody hears it.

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
             fmt::format("{} is in {}, but is powered only by PDUs of the other site", node.name,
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
             fmt::format("the BMC of {0} ({1}) is on the only cluster network: if that network "
                         "fails, {0} is unreachable and cannot be fenced",
                         node.name, node.bmc->address),
             "Put the BMCs on a separate network, or add a second Corosync link (\"addresses\": "
             "{\"cluster\": [...]})."});
    }
}

void check_links(const Node& node, std::vector<Finding>& findings) {
    if (node.cluster_addresses.size() < 2) {
        findings.push_back(
            {"single-corosync-link", Severity::warning,
             fmt::format("/nodes/{}/addresses/cluster", node.name),
             fmt::format("{} relies on self-fencing and has a single Corosync link: if that "
                         "network fails and the witness is behind it, the node resets",
                         node.name),
             "Add an address in a second network to every node."});
    }
}

/// node-without-power, node-power-shared-only-with-other-site, bmc-without-pdu,
/// bmc-on-cluster-network, single-corosync-link.
void check_power(const Topology& topology, std::vector<Finding>& findings) {
    for (const Node& node : topology.nodes) {
        const std::string path = fmt::format("/nodes/{}/power", node.name);
        if (node.cannot_be_fenced() && topology.policy.isolation == Isolation::arbitrated &&
            !node.watchdog.empty()) {
            check_links(node, findings);
            continue;
        }
        if (node.cannot_be_fenced()) {
            findings.push_back({"node-without-power", Severity::error, path,
                                fmt::format("{} has no power outlet, so it cannot be fenced: if it "
                                            "fails, its resources are not recovered",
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
                 fmt::format("{0} can only be fenced through its BMC, which fails when {0} loses "
                             "power: fencing then cannot be confirmed, and its resources stay down",
                             node.name),
                 fmt::format("Add the outlets that feed it. Otherwise an operator must verify the "
                             "power loss and run \"twinsite go-live --without {}\".",
                             node.name)});
        }
        if (node.bmc) {
            check_network(topology, node, path, findings);
        }
    }
}

void check_mirrors(const Topology& topology, std::vector<Finding>& findings) {
    for (const Lun& lun : topology.luns) {
        const std::string path = lun.place_of(lun.volumes.front()) + "/nodes";
        std::set<std::string_view> sites;
        for (const Replica& replica : lun.replicas()) {
            if (const Node* node = topology.node(replica.node)) {
                sites.insert(node->site);
            }
        }
        if (sites.size() < 2) {
            findings.push_back(
                {"mirror-not-across-sites", Severity::error, path,
                 fmt::format("{} copies of {} are in {}: the data would be lost with that site",
                             lun.replicas().size() > 2 ? "all" : "both", lun.name,
                             sites.empty() ? "?" : *sites.begin()),
                 "Specify one storage node in each site."});
        }
        if (!sites.contains(lun.home)) {
            findings.push_back(
                {"mirror-home-has-no-replica", Severity::error, path,
                 fmt::format("{} has no copy in its home site {}", lun.name, lun.home),
                 fmt::format("Put a copy on a storage node of {}, or change the home.", lun.home)});
        }
        if (!capabilities_of(lun).fails_over && lun.mirror.protocol != "C") {
            findings.push_back(
                {"schema-invalid", Severity::error,
                 fmt::format("/luns/{}/mirror/protocol", lun.name),
                 fmt::format("{} has no target, so both copies are promoted, and DRBD refuses that "
                             "with protocol {}",
                             lun.name, lun.mirror.protocol),
                 "Use protocol \"C\", or give the LUN a target and an address."});
        }
    }
}

void check_tiebreakers(const Topology& topology, std::vector<Finding>& findings) {
    for (const Lun& lun : topology.luns) {
        const Node* node = topology.node(lun.mirror.tiebreaker);
        if (node != nullptr && node->site == lun.home) {
            findings.push_back(
                {"tiebreaker-at-home", Severity::warning,
                 fmt::format("/luns/{}/mirror/tiebreaker", lun.name),
                 fmt::format("the tiebreaker of {} is in its home {}: if that site is lost, the "
                             "other copy has no DRBD quorum and waits for \"twinsite go-live\"",
                             lun.name, lun.home),
                 "Specify a node in the other site."});
        }
    }
}

/// The command that brings the disk of VM to SITE, as the end of a sentence.
std::string disk_move_for(const Topology& topology, const std::string& vm, std::string_view site) {
    const auto lun = std::ranges::find(topology.luns, site, &Lun::home);
    return fmt::format("\"twinsite move disk {} --to {}\".", vm,
                       lun == topology.luns.end() ? "LUN" : lun->name);
}

void check_purity(const Topology& topology, std::vector<Finding>& findings) {
    std::unordered_map<std::string_view, const Lun*> luns;
    for (const Lun& lun : topology.luns) {
        luns.emplace(lun.name, &lun);
    }
    std::map<std::string_view, std::map<std::string_view, std::vector<std::string>>> users;
    for (const Vm& vm : topology.vms) {
        std::set<std::string_view> homes;
        for (const std::string& name : vm.luns) {
            const auto found = luns.find(name);
            if (found == luns.end()) {
                continue;
            }
            homes.insert(found->second->home);
            users[name][vm.home].push_back(vm.name);
        }
        const std::string path = fmt::format("/vms/{}", vm.name);
        if (homes.size() > 1) {
            findings.push_back({"vm-luns-of-several-sites", Severity::error, path + "/luns",
                                fmt::format("the LUNs of {} have different home sites: wherever it "
                                            "runs, some of its I/O crosses the inter-site link",
                                            vm.name),
                                "Give the VM LUNs of one site only."});
        } else if (homes.size() == 1 && *homes.begin() != vm.home) {
            findings.push_back(
                {"vm-lun-site-mismatch", Severity::error, path + "/home",
                 fmt::format("{} has the home site {}, but its LUN {} has {}", vm.name, vm.home,
                             vm.luns.front(), *homes.begin()),
                 "Give both the same home, or run " + disk_move_for(topology, vm.name, vm.home)});
        }
    }
    for (const auto& [lun, by_home] : users) {
        if (by_home.size() < 2) {
            continue;
        }
        std::vector<std::string> parts;
        std::string command;
        for (const auto& [home, vms] : by_home) {
            if (home != luns.at(lun)->home) {
                command = disk_move_for(topology, vms.front(), home);
            }
            parts.push_back(fmt::format("{} of {}", join(vms, ", "), home));
        }
        findings.push_back({"lun-not-site-pure", Severity::error, fmt::format("/luns/{}", lun),
                            fmt::format("{} holds VMs of both sites ({}): in a network partition, "
                                        "one site's writes are lost whichever copy survives",
                                        lun, join(parts, "; ")),
                            "Move the VMs of one site to a LUN of their own: " + command});
    }
}

/// keep-home without a third vote. A LUN behind iSCSI goes on alone then; a converged one must not.
void check_converged(const Topology& topology, std::vector<Finding>& findings) {
    for (const Lun& lun : topology.luns) {
        if (!capabilities_of(lun).fails_over) {
            findings.push_back(
                {"isolation-policy-incomplete", Severity::warning,
                 fmt::format("/luns/{}", lun.name),
                 fmt::format("{} is promoted on both sides, so keep-home does not apply to it. In "
                             "a network partition, its I/O is suspended on each side that lacks "
                             "quorum, which may be both without a third vote",
                             lun.name),
                 "Choose \"majority\" with a witness, or give the LUN a target and an address."});
        }
    }
}

/// What the argument for this policy does not cover (docs/admin/isolation.md).
void check_arbitrated(const Topology& topology, std::vector<Finding>& findings) {
    const auto refuse = [&](std::string where, std::string why, std::string remedy) {
        findings.push_back({"isolation-policy-incomplete", Severity::error, std::move(where),
                            std::move(why), std::move(remedy)});
    };
    for (const std::string& url : topology.arbitration.urls) {
        if (url.starts_with("http://")) {
            findings.push_back({"witness-not-authenticated", Severity::warning, "/witness/etcd",
                                fmt::format("{} is accessed without TLS: anyone with access to the "
                                            "network can make every node self-fence",
                                            url),
                                "Use https, with \"certificate_file\" and \"key_file\"."});
        }
    }
    if (topology.arbitration.urls.size() == 2) {
        refuse("/witness/etcd",
               "a two-member etcd cluster stops when either member fails, so it is less available "
               "than a single member",
               "Specify one member or three.");
    }
    for (const Node& node : topology.nodes) {
        if (node.remote) {
            refuse(fmt::format("/nodes/{}/remote", node.name),
                   fmt::format("{} is a remote node and has no arbiter: in a network partition, "
                               "the witness could not tell whether it is running",
                               node.name),
                   "Make it a member, or choose another policy.");
        }
    }
    for (const Vm& vm : topology.vms) {
        if (vm.luns.empty()) {
            refuse(fmt::format("/vms/{}", vm.name),
                   fmt::format("{} has no LUN: in a network partition, it would run in both sites, "
                               "because only LUNs are arbitrated",
                               vm.name),
                   "Specify its \"luns\", or use \"majority\".");
        }
    }
    for (const Lun& lun : topology.luns) {
        if (!capabilities_of(lun).fails_over) {
            refuse(fmt::format("/luns/{}", lun.name),
                   fmt::format("{} is promoted on both sides: in a network partition, one side "
                               "continues and I/O is suspended on the other",
                               lun.name),
                   "Give the LUN a target and an address, or use \"majority\".");
        }
    }
}

void check_policy(const Topology& topology, std::vector<Finding>& findings) {
    if (topology.policy.isolation == Isolation::keep_home) {
        if (topology.witness.empty()) {
            findings.push_back(
                {"no-third-vote", Severity::notice, "/witness",
                 fmt::format(
                     "without a third vote, {} requires an operator to run \"twinsite go-live "
                     "SITE\"",
                     topology.members().size() == 2
                         ? "nothing fails over automatically between two hosts: every host failure"
                         : "site failover"),
                 "For automatic site failover, run \"twinsite witness add HOST\" once the cluster "
                 "is running, or choose the isolation policy \"majority\" or \"arbitrated\"."});
            check_converged(topology, findings);
        }
        return;
    }
    const std::string policy(to_string(topology.policy.isolation));
    const bool arbitrated = topology.policy.isolation == Isolation::arbitrated;
    if (arbitrated ? topology.arbitration.urls.empty() : topology.witness.empty()) {
        findings.push_back(
            {"isolation-policy-incomplete", Severity::error, "/witness",
             fmt::format("isolation \"{}\" needs a witness: otherwise neither site has quorum in a "
                         "network partition",
                         policy),
             fmt::format("Add \"witness\": {{\"{}\": ...}} at a third site, or use \"keep-home\".",
                         arbitrated ? "etcd" : "address")});
    }
    if (arbitrated) {
        check_arbitrated(topology, findings);
    }
    for (const Node& node : topology.nodes) {
        if (node.remote && !arbitrated) {
            findings.push_back(
                {"remote-node-needs-power", Severity::warning, fmt::format("/nodes/{}", node.name),
                 fmt::format("{} is a remote node and cannot self-fence: if {} fails together with "
                             "its PDUs, the node's VMs wait for an operator",
                             node.name, node.site),
                 "Set \"host\" to a cluster member for VMs that need automatic site failover."});
        } else if (node.watchdog.empty() && !node.remote) {
            findings.push_back({"isolation-policy-incomplete", Severity::error,
                                fmt::format("/nodes/{}", node.name),
                                fmt::format("isolation \"{}\" needs a watchdog: {} could not "
                                            "self-fence when its site loses quorum",
                                            policy, node.name),
                                "Add \"watchdog\": \"/dev/watchdog\", or use \"keep-home\"."});
        }
    }
    for (const Lun& lun : topology.luns) {
        if (lun.mirror.protocol != "C" && capabilities_of(lun).fails_over) {
            findings.push_back({"isolation-policy-incomplete", Severity::error,
                                fmt::format("/luns/{}/mirror/protocol", lun.name),
                                fmt::format("isolation \"{}\" needs protocol C: with {} an "
                                            "acknowledged write may be missing on the survivor",
                                            policy, lun.mirror.protocol),
                                "Use protocol \"C\"."});
        }
    }
}

} // namespace

std::vector<Finding> check_placement(const Topology& topology) {
    std::vector<Finding> findings;
    check_power(topology, findings);
    check_mirrors(topology, findings);
    check_tiebreakers(topology, findings);
    check_purity(topology, findings);
    check_policy(topology, findings);
    return findings;
}

std::vector<Finding> check(const Topology& topology) {
    std::vector<Finding> findings = check_identities(topology);
    for (auto part :
         {check_values(topology), check_placement(topology), check_votes(topology),
          check_placement_rules(topology), check_capacity(topology), check_grants(topology),
          check_hypervisor(topology), check_migration_timeouts(topology), check_lun_sizes(topology),
          check_host_reserves(topology)}) {
        findings.insert(findings.end(), part.begin(), part.end());
    }
    check_datastore_networks(topology, findings);
    sort_findings(findings);
    return findings;
}

} // namespace twinsite::site
