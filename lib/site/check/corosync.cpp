#include <twinsite/base/text.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/corosync_text.hpp>
#include <twinsite/site/storage.hpp>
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
    return fmt::format(
        "Remove \"{}: 1\" from the quorum section of corosync.conf on all nodes (see \"twinsite "
        "render --format corosync\"), and restart Corosync on one node at a time.",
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
    findings.push_back(
        mismatch(Severity::error, where,
                 fmt::format("Corosync's token {} ms and consensus {} ms are {} ms longer than the "
                             "topology's: a partition without quorum may run for {} s, but the "
                             "topology allows a takeover after {} s. VMs could run on both sides",
                             options.token_ms, options.consensus_ms, found - planned.noticed_ms(),
                             (planned.ended_ms() + found - planned.noticed_ms() + 999) / 1'000,
                             planned.watchdog_timeout_seconds()),
                 "Install the output of \"twinsite render --format corosync\" on all nodes, then "
                 "run \"corosync-cfgtool -R\"."));
}

std::int64_t votes_of(const Topology& topology, std::string_view site) {
    return std::ranges::count(topology.members(), site, &Node::site);
}

/// keep-home lets both sides go on because each holds half of all votes, so that the other cannot
/// have the quorum. A side with less has to stand still until it sees the other again.
void check_keep_home(const Topology& topology, std::vector<Finding>& findings) {
    const bool promised =
        std::any_of(topology.luns.begin(), topology.luns.end(),
                    [](const Lun& lun) { return capabilities_of(lun).fails_over; });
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
             fmt::format("\"keep-home\" needs the same number of hosts in both sites, but {} has "
                         "{} and {} has {}: in a network partition, {} has quorum and fences the "
                         "other site, whose guests cannot write with {} of {} votes",
                         winner, std::max(first, second), loser, std::min(first, second), winner,
                         std::min(first, second), first + second),
             "Make both sites equal (remote nodes do not count), or choose \"majority\" or "
             "\"arbitrated\" with a witness and watchdogs."});
    }
    if (!topology.witness.empty()) {
        findings.push_back(
            {"isolation-policy-incomplete", Severity::error, "/witness",
             fmt::format("\"keep-home\" cannot be used with a witness: in a network partition, the "
                         "site that gets its vote has quorum with {} of {} votes and fences the "
                         "other site, whose guests cannot write with {}",
                         std::max(first, second) + 1, first + second + 1, std::min(first, second)),
             "Choose \"majority\" or \"arbitrated\", or remove the witness."});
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
         fmt::format("token {} + consensus {} + {} ms for the witness total {} ms, but the witness "
                     "needs {} ms to detect a site failure: the surviving site would lose quorum "
                     "before it gets the vote, and self-fence",
                     planned.token_ms, planned.consensus_ms, planned.witness_ms,
                     planned.noticed_ms() + planned.witness_ms, witness_gives_up_ms),
         fmt::format("Use {} or more; {} is the default.", shortest, Wire{}.token_ms)});
}

void check_secrets(const Topology& topology, std::vector<Finding>& findings) {
    if (!topology.wire.encryption) {
        findings.push_back(
            {"corosync-not-encrypted", Severity::warning, "/corosync/encryption",
             "Corosync's traffic is neither signed nor encrypted: anyone who reaches its port can "
             "reconfigure the cluster and run programs as root on every node",
             "Remove \"encryption\": false, and create a key with corosync-keygen."});
    }
    for (const Pdu& pdu : topology.pdus) {
        const std::string path = fmt::format("/pdus/{}/snmp", pdu.name);
        if (pdu.snmp.version != "3") {
            findings.push_back(
                {"pdu-not-authenticated", Severity::warning, path,
                 fmt::format("{} uses SNMP {}: an eavesdropper can read the community and power "
                             "off every connected host",
                             pdu.name, pdu.snmp.version),
                 "Use version 3 with \"auth\" and \"priv\", or a network that only the hosts "
                 "reach."});
        } else if (pdu.snmp.auth.empty()) {
            findings.push_back({"pdu-not-authenticated", Severity::warning, path,
                                fmt::format("{} uses SNMP 3 without \"auth\": anyone who knows the "
                                            "user name can power off every connected host",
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
           "in a network partition, both sites have quorum, and each fences the other or takes "
           "over its LUNs");
    refuse(options.auto_tie_breaker, "auto_tie_breaker",
           "in a network partition, half of the nodes have quorum and take over from the other "
           "half, regardless of the isolation policy");
    refuse(options.last_man_standing, "last_man_standing",
           "the expected votes decrease with every failed node, until an isolated partition also "
           "has quorum");
    refuse(options.allow_downscale, "allow_downscale",
           "the expected votes decrease when nodes leave, until an isolated partition also has "
           "quorum");
    if (options.wait_for_all && !options.two_node) {
        findings.push_back(
            mismatch(Severity::warning, where,
                     "Corosync has wait_for_all: after a loss of quorum, nothing starts until "
                     "every node is back, so one failed host blocks all others",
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
             "Corosync's traffic is neither signed nor encrypted: anyone who reaches its port can "
             "reconfigure the cluster and run programs as root on every node",
             "Create a key with corosync-keygen, and install it and the output of \"twinsite "
             "render --format corosync\" on all nodes."});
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
