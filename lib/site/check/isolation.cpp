// What an isolation policy needs while the cluster runs: votes, watchdogs, and DRBD's bans.
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/marks.hpp>
#include <twinsite/site/self_fencing.hpp>
#include <twinsite/site/site_map.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace twinsite::site {

namespace {

bool whole(const LunEntry& lun) {
    return !lun.copies.empty() &&
           std::all_of(lun.copies.begin(), lun.copies.end(), [](const CopyEntry& copy) {
               return copy.running && copy.state == CopyState::good;
           });
}

} // namespace

std::vector<Finding> check_witness_clients(const Topology& topology,
                                           const std::vector<Voter>& voters) {
    std::vector<Finding> findings;
    const bool arbitrated = topology.policy.isolation == Isolation::arbitrated;
    if (topology.policy.isolation == Isolation::keep_home ||
        (!arbitrated && topology.witness.empty())) {
        return findings;
    }
    for (const Voter& client : voters) {
        const auto node = std::find_if(topology.nodes.begin(), topology.nodes.end(),
                                       [&](const Node& each) { return each.id == client.node_id; });
        if (client.has_vote || node == topology.nodes.end()) {
            continue;
        }
        if (arbitrated) {
            findings.push_back(
                {"isolation-policy-incomplete", Severity::error, node->name,
                 fmt::format("{} has no vote of its own: in a network partition, it depends on the "
                             "other nodes of its site, and self-fences without them",
                             node->name),
                 fmt::format("On {}, run \"systemctl status twinsite-arbiter\" and check that it "
                             "reaches the witness.",
                             node->name)});
            continue;
        }
        findings.push_back(
            {"isolation-policy-incomplete", Severity::error, node->name,
             client.client_runs
                 ? fmt::format("{} does not have the witness's vote: in a network partition, it "
                               "self-fences regardless of which side wins",
                               node->name)
                 : fmt::format("corosync-qdevice is not running on {}: in a network partition, the "
                               "node self-fences regardless of which side wins",
                               node->name),
             client.client_runs
                 ? fmt::format("On {}, run \"corosync-qdevice-tool -s\" and check that it reaches "
                               "the witness {}.",
                               node->name, topology.witness)
                 : fmt::format("On {}, run \"systemctl enable --now corosync-qdevice\".",
                               node->name)});
    }
    return findings;
}

std::vector<Finding> check_quorum(const Topology& topology, const Quorum& quorum) {
    std::vector<Finding> findings = check_witness_clients(topology, quorum.voters);
    auto of_options = check_corosync_options(topology, quorum.options, "corosync");
    findings.insert(findings.end(), of_options.begin(), of_options.end());
    return findings;
}

std::vector<Finding> check_sbd(const Topology& topology, const std::string& node,
                               std::optional<std::int64_t> seconds) {
    if (topology.policy.isolation == Isolation::keep_home || seconds == sbd_watchdog_timeout_s) {
        return {};
    }
    std::string problem;
    if (!seconds) {
        problem = fmt::format(
            "sbd is not configured on {}: the node cannot self-fence when it loses quorum", node);
    } else if (*seconds < sbd_watchdog_timeout_s) {
        problem = fmt::format("{} has SBD_WATCHDOG_TIMEOUT={}: this is shorter than the witness "
                              "timeout of {} s, so sbd stops monitoring Corosync",
                              node, *seconds, witness_sync_timeout_ms / 1000);
    } else {
        problem = fmt::format("{} has SBD_WATCHDOG_TIMEOUT={}: it may still be running when the "
                              "other site takes over, and VMs could run on both sides",
                              node, *seconds);
    }
    return {{"isolation-policy-incomplete", Severity::error, node, std::move(problem),
             fmt::format("Set SBD_WATCHDOG_TIMEOUT={} in sbd's configuration (/etc/default/sbd or "
                         "/etc/sysconfig/sbd), and restart the cluster on {}.",
                         sbd_watchdog_timeout_s, node)}};
}

std::vector<Finding> check_self_fencing(const Topology& topology, const std::string& node,
                                        WatchdogHolder holder,
                                        std::optional<std::int64_t> sbd_timeout_s) {
    if (topology.policy.isolation == Isolation::keep_home) {
        return {};
    }
    const bool arbitrated = topology.policy.isolation == Isolation::arbitrated;
    std::vector<Finding> findings;
    if (!arbitrated || holder == WatchdogHolder::sbd) {
        findings = check_sbd(topology, node, sbd_timeout_s);
    }
    if (holder == WatchdogHolder::unknown) {
        findings.push_back(
            {"isolation-policy-incomplete", Severity::error, node,
             fmt::format("twinsite-watchdog is not running on {}: without quorum, the node may "
                         "still be running when its VMs restart elsewhere",
                         node),
             fmt::format("On {}, run \"systemctl start twinsite-watchdog\"{}.", node,
                         arbitrated ? "" : " while sbd is running")});
    } else if (arbitrated && holder == WatchdogHolder::sbd) {
        findings.push_back(
            {"isolation-policy-incomplete", Severity::warning, node,
             fmt::format("sbd holds the watchdog of {}, and may reset the node while the "
                         "inter-site link is flapping",
                         node),
             fmt::format("On {}, run \"systemctl disable sbd\", then drain and reboot the node.",
                         node)});
    }
    return findings;
}

std::vector<Finding> check_bans(const Topology& topology, const Xml& cib,
                                const ClusterState& state) {
    std::vector<Finding> findings;
    const Xml* configuration = cib.child("configuration");
    const Xml* constraints =
        configuration == nullptr ? nullptr : configuration->child("constraints");
    if (constraints == nullptr) {
        return findings;
    }
    const SiteMap map = map_sites(topology, state);
    for (const Xml& ban : constraints->children) {
        if (ban.name != "rsc_location" || !is_mirror_ban(ban.get("id"))) {
            continue;
        }
        for (const LunEntry& lun : map.luns) {
            const std::string clone = mirror_clone_id(lun.lun->name);
            if (ban.get("rsc") == clone && whole(lun)) {
                findings.push_back(
                    {"leftover-fence-constraint", Severity::warning, std::string(ban.get("id")),
                     fmt::format("{} was left by DRBD's fence handler, and prevents the promotion "
                                 "of {} although all copies are up to date",
                                 ban.get("id"), clone),
                     fmt::format("Remove it: \"pcs constraint delete {}\".", ban.get("id"))});
            }
        }
    }
    return findings;
}

std::vector<Finding> check_cluster(const Topology& topology, const Xml& cib,
                                   const ClusterState& state) {
    std::vector<Finding> all = check_configuration(topology, cib);
    for (auto part : {check_bans(topology, cib, state), check_state(topology, state),
                      check_mixed_drbd(topology, state), check_marks(topology, cib)}) {
        std::move(part.begin(), part.end(), std::back_inserter(all));
    }
    return all;
}

} // namespace twinsite::site
