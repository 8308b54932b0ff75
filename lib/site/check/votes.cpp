#include <twinsite/site/check.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

std::int64_t votes_of(const Topology& topology, std::string_view site) {
    return std::ranges::count(topology.members(), site, &Node::site);
}

/// keep-home lets both sides go on because each holds half of all votes, so that the other cannot
/// have the quorum. A side with less has to stand still until it sees the other again.
void check_keep_home(const Topology& topology, std::vector<Finding>& findings) {
    const bool promised = std::any_of(topology.luns.begin(), topology.luns.end(),
                                      [](const Lun& lun) { return !lun.converged(); });
    if (topology.policy.isolation != Isolation::keep_home || topology.sites.size() != 2 ||
        !promised) {
        return;
    }
    const std::int64_t first = votes_of(topology, topology.sites[0]);
    const std::int64_t second = votes_of(topology, topology.sites[1]);
    const bool first_wins = first >= second;
    const std::string& winner = topology.sites[first_wins ? 0 : 1];
    const std::string& loser = topology.sites[first_wins ? 1 : 0];
    if (first != second) {
        findings.push_back(
            {"isolation-policy-incomplete", Severity::error, "/policy/isolation",
             fmt::format("\"keep-home\" needs the same number of hosts in both sites, and {} has "
                         "{}, {} has {}: when the sites lose each other {} has the quorum and "
                         "fences the other, whose guests cannot write any more with {} of {} votes",
                         winner, std::max(first, second), loser, std::min(first, second), winner,
                         std::min(first, second), first + second),
             "Make both sites equal (remote nodes do not count), or choose \"majority\" with a "
             "witness and watchdogs."});
    }
    if (!topology.witness.empty()) {
        findings.push_back(
            {"isolation-policy-incomplete", Severity::error, "/witness",
             fmt::format("\"keep-home\" does not go with a witness: when the sites lose each other "
                         "the one that gets its vote has {} of {} votes, the quorum, and fences "
                         "the other, whose guests cannot write any more with {}",
                         std::max(first, second) + 1, first + second + 1, std::min(first, second)),
             "Choose \"majority\", which is made for a witness, or take the witness out."});
    }
}

void check_token(const Topology& topology, std::vector<Finding>& findings) {
    const Times planned = times(topology);
    const std::int64_t shortest = shortest_token_ms(topology);
    if (planned.token_ms >= shortest) {
        return;
    }
    findings.push_back(
        {"token-too-short", Severity::error, "/corosync/token_ms",
         fmt::format("token {} + consensus {} + {} ms for the witness are {} ms, and the witness "
                     "needs {} ms to give up a dead site: the living one would lose the quorum "
                     "before it gets the vote, and end itself too",
                     planned.token_ms, planned.consensus_ms, planned.witness_ms,
                     planned.noticed_ms() + planned.witness_ms, witness_gives_up_ms),
         fmt::format("Write {} or more; {} is the default.", shortest, Wire{}.token_ms)});
}

void check_secrets(const Topology& topology, std::vector<Finding>& findings) {
    if (!topology.wire.encryption) {
        findings.push_back(
            {"corosync-not-encrypted", Severity::warning, "/corosync/encryption",
             "Corosync's traffic is neither signed nor encrypted: whoever reaches its port can "
             "change the cluster, and so run programs as root on every node",
             "Take \"encryption\": false out, and make a key with corosync-keygen."});
    }
    for (const Pdu& pdu : topology.pdus) {
        const std::string path = fmt::format("/pdus/{}/snmp", pdu.name);
        if (pdu.snmp.version != "3") {
            findings.push_back(
                {"pdu-not-authenticated", Severity::warning, path,
                 fmt::format("{} is switched with SNMP {}: whoever hears it once knows the "
                             "community, and can switch off every host behind it",
                             pdu.name, pdu.snmp.version),
                 "Use version 3 with \"auth\" and \"priv\", or a network that only the hosts "
                 "reach."});
        } else if (pdu.snmp.auth.empty()) {
            findings.push_back(
                {"pdu-not-authenticated", Severity::warning, path,
                 fmt::format("{} is switched with SNMP 3, but without \"auth\": whoever knows the "
                             "user's name can switch off every host behind it",
                             pdu.name),
                 "Add \"auth\" and \"priv\"."});
        }
    }
}

} // namespace

std::vector<Finding> check_votes(const Topology& topology) {
    std::vector<Finding> findings;
    check_keep_home(topology, findings);
    check_token(topology, findings);
    check_secrets(topology, findings);
    return findings;
}

} // namespace twinsite::site
