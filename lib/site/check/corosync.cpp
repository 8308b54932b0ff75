#include <twinsite/base/text.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/corosync_text.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

namespace twinsite::site {

namespace {

constexpr std::int64_t default_token_ms = 3'000;
constexpr std::int64_t default_coefficient_ms = 650;

void read_quorum(CorosyncOptions& options, const CorosyncText& text) {
    const auto flag = [&](std::string_view name) {
        return parse_integer(text.value("quorum", name), 0, 255).value_or(0) != 0;
    };
    options.two_node = flag("two_node");
    options.auto_tie_breaker = flag("auto_tie_breaker");
    options.last_man_standing = flag("last_man_standing");
    options.allow_downscale = flag("allow_downscale");
    options.wait_for_all =
        text.value("quorum", "wait_for_all").empty() ? options.two_node : flag("wait_for_all");
}

void read_times(CorosyncOptions& options, const CorosyncText& text) {
    const auto milliseconds = [&](std::string_view name, std::int64_t otherwise) {
        return parse_integer(text.value("totem", name), 0, 10'000'000).value_or(otherwise);
    };
    const auto further = static_cast<std::int64_t>(text.members) - 2;
    options.token_ms = milliseconds("token", default_token_ms) +
                       std::max<std::int64_t>(further, 0) *
                           milliseconds("token_coefficient", default_coefficient_ms);
    options.consensus_ms = milliseconds("consensus", options.token_ms * 6 / 5);
}

Finding mismatch(Severity severity, const std::string& where, std::string problem,
                 std::string remedy) {
    return {"cluster-policy-mismatch", severity, where, std::move(problem), std::move(remedy)};
}

std::string without(std::string_view option) {
    return fmt::format("Take \"{}: 1\" out of the quorum section of corosync.conf (\"twinsite "
                       "render --format corosync\" writes it without) on all nodes, and restart "
                       "Corosync on one after the other.",
                       option);
}

void check_times(const Topology& topology, const CorosyncOptions& options, const std::string& where,
                 std::vector<Finding>& findings) {
    const Times planned = times(topology);
    const std::int64_t found = options.token_ms + options.consensus_ms;
    if (options.token_ms == 0 || options.consensus_ms == 0 || planned.ended_ms() == 0 ||
        found <= planned.noticed_ms()) {
        return;
    }
    findings.push_back(mismatch(
        Severity::error, where,
        fmt::format("Corosync's token {} ms and consensus {} ms are {} ms longer than the "
                    "topology's: a side without the quorum may live for {} s, and the other takes "
                    "over after {} s. VMs could run on both",
                    options.token_ms, options.consensus_ms, found - planned.noticed_ms(),
                    (planned.ended_ms() + found - planned.noticed_ms() + 999) / 1'000,
                    planned.watchdog_timeout_seconds()),
        "Install the corosync.conf that \"twinsite render --format corosync\" writes on all nodes, "
        "then \"corosync-cfgtool -R\"."));
}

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

CorosyncFile read_corosync_file(std::string_view text) {
    const CorosyncText parsed = parse_corosync_text(text);
    CorosyncFile file{.options = {},
                      .encrypted = parsed.protects(),
                      .key_file = parsed.value("totem", "keyfile")};
    if (file.key_file.empty()) {
        file.key_file = "/etc/corosync/authkey";
    }
    read_quorum(file.options, parsed);
    read_times(file.options, parsed);
    return file;
}

std::vector<Finding> check_corosync_options(const Topology& topology,
                                            const CorosyncOptions& options,
                                            const std::string& where) {
    std::vector<Finding> findings;
    if (topology.luns.empty()) {
        return findings;
    }
    const auto refuse = [&](bool set, std::string_view option, std::string_view why) {
        if (set) {
            findings.push_back(mismatch(Severity::error, where,
                                        fmt::format("Corosync has {}: {}", option, why),
                                        without(option)));
        }
    };
    refuse(options.two_node, "two_node",
           "when the sites lose each other both have the quorum, each fences the other, or takes "
           "over its LUNs");
    refuse(options.auto_tie_breaker, "auto_tie_breaker",
           "half of the nodes have the quorum when the sites lose each other, and take over from "
           "the other half, whatever the isolation policy says");
    refuse(options.last_man_standing, "last_man_standing",
           "the votes that are expected shrink with every lost node, until a side that was cut off "
           "has the quorum too");
    refuse(options.allow_downscale, "allow_downscale",
           "the votes that are expected shrink when nodes leave, until a side that was cut off has "
           "the quorum too");
    if (options.wait_for_all && !options.two_node) {
        findings.push_back(
            mismatch(Severity::warning, where,
                     "Corosync has wait_for_all: after each loss of the quorum nothing starts "
                     "before every node is back, and one dead host keeps all others waiting",
                     without("wait_for_all")));
    }
    check_times(topology, options, where, findings);
    return findings;
}

std::vector<Finding> check_corosync_file(const Topology& topology, const CorosyncFile& file,
                                         const std::string& where) {
    std::vector<Finding> findings = check_corosync_options(topology, file.options, where);
    if (topology.wire.encryption && !file.encrypted) {
        findings.push_back(
            {"corosync-not-encrypted", Severity::error, where,
             "Corosync's traffic is neither signed nor encrypted: whoever reaches its port can "
             "change the cluster, and so run programs as root on every node",
             "Make a key with corosync-keygen, copy it to all nodes, and install the corosync.conf "
             "that \"twinsite render --format corosync\" writes."});
    }
    return findings;
}

Topology with_times_in_force(Topology topology, const CorosyncOptions& options) {
    const std::int64_t found = options.token_ms + options.consensus_ms;
    while (times(topology).noticed_ms() < found) {
        // token and consensus are 2.2 tokens
        topology.wire.token_ms = std::max(topology.wire.token_ms + 1, (found * 5 + 10) / 11);
    }
    return topology;
}

std::vector<Finding> check_votes(const Topology& topology) {
    std::vector<Finding> findings;
    check_keep_home(topology, findings);
    check_token(topology, findings);
    check_secrets(topology, findings);
    return findings;
}

} // namespace twinsite::site
