#include "lib/site/model/quoting.hpp"

#include <twinsite/site/render.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// A link is up again after three replies to pings. At Corosync's default interval of a quarter of
/// the token, that prolongs every outage by more than a second. The timeout is the default, but
/// Corosync requires both or neither.
std::string link_sections(const Topology& topology) {
    constexpr std::int64_t ping_interval_ms = 100;
    std::size_t links = 0;
    for (const Node& node : topology.members()) {
        links = std::max(links, node.cluster_addresses.size());
    }
    std::string out;
    for (std::size_t link = 0; link < links; ++link) {
        out += fmt::format("    interface {{\n"
                           "        linknumber: {}\n"
                           "        knet_ping_interval: {}\n"
                           "        knet_ping_timeout: {}\n"
                           "    }}\n",
                           link, ping_interval_ms, topology.wire.token_ms / 2);
    }
    return out;
}

std::string totem_section(const Topology& topology) {
    const Times bounds = times(topology);
    const std::string key =
        topology.wire.encryption
            ? fmt::format("    crypto_cipher: aes256\n    crypto_hash: sha256\n    keyfile: {}\n",
                          topology.wire.key_file)
            : "    crypto_cipher: none\n    crypto_hash: none\n";
    // Corosync would add 650 ms to the token for each node above two.
    return fmt::format("totem {{\n"
                       "    version: 2\n"
                       "    cluster_name: {}\n"
                       "    transport: knet\n"
                       "    token: {}\n"
                       "    token_coefficient: 0\n"
                       "    consensus: {}\n"
                       "{}{}}}\n",
                       topology.cluster, bounds.token_ms, bounds.consensus_ms, key,
                       link_sections(topology));
}

/// twinsite-arbiter votes, on each node. Its votes make the quorum one host more than the larger
/// site has, so that no site is quorate without a vote. expected_votes is needed: before the device
/// has come, Corosync would not count it.
std::string arbiter_device(const Topology& topology) {
    const std::vector<Node> members = topology.members();
    std::int64_t most = 0;
    for (const std::string& site : topology.sites) {
        most = std::max<std::int64_t>(most, std::ranges::count(members, site, &Node::site));
    }
    const std::int64_t expected = 2 * most + 1;
    return fmt::format("    expected_votes: {}\n"
                       "    device {{\n"
                       "        model: arbiter\n"
                       "        votes: {}\n"
                       "        timeout: {}\n"
                       "        sync_timeout: {}\n"
                       "    }}\n",
                       expected, expected - std::ssize(members), Times::arbiter_device_timeout_ms,
                       arbiter_sync_timeout_ms);
}

std::string quorum_section(const Topology& topology) {
    // wait_for_all would want every node again after each loss of the quorum, not only at a start:
    // one dead host would keep all others waiting. What it is for is done by others: Pacemaker
    // starts nothing before it has switched off whom it does not see, and a copy that may be stale
    // is not promoted.
    // two_node is never set: it would let both sites of a two-node cluster go on with quorum.
    std::string out = "quorum {\n    provider: corosync_votequorum\n    wait_for_all: 0\n";
    if (topology.policy.isolation == Isolation::arbitrated) {
        return out + arbiter_device(topology) + "}\n";
    }
    if (!topology.witness.empty()) {
        out += fmt::format("    device {{\n"
                           "        model: net\n"
                           "        votes: 1\n"
                           "        sync_timeout: {}\n"
                           "        net {{\n"
                           "            host: {}\n"
                           "            algorithm: ffsplit\n"
                           "            tie_breaker: lowest\n"
                           "        }}\n"
                           "    }}\n",
                           witness_sync_timeout_ms, topology.witness);
    }
    return out + "}\n";
}

} // namespace

std::string render_corosync(const Topology& topology) {
    std::string out = fmt::format(
        "# Cluster {}. Written by twinsite render; change the topology instead.\n{}nodelist {{\n",
        topology.cluster, totem_section(topology));
    for (const Node& node : topology.members()) {
        out +=
            fmt::format("    node {{\n        name: {}\n        nodeid: {}\n", node.name, node.id);
        for (std::size_t link = 0; link < node.cluster_addresses.size(); ++link) {
            out += fmt::format("        ring{}_addr: {}\n", link, node.cluster_addresses[link]);
        }
        out += "    }\n";
    }
    out += "}\n";
    out += quorum_section(topology);
    out += "logging {\n"
           "    to_logfile: yes\n"
           "    logfile: /var/log/corosync/corosync.log\n"
           "    to_syslog: yes\n"
           "    timestamp: on\n"
           "}\n";
    return out;
}

std::string render_sbd(const Node& node) {
    // Without a delay at the start: it would hold back Corosync, too, on every boot.
    // Debian builds sbd with the handshake on and Pacemaker with it off. Unless this file tells
    // both, sbd takes a Pacemaker that was stopped for one that crashed, and resets the host.
    return fmt::format("SBD_PACEMAKER=yes\n"
                       "SBD_STARTMODE=always\n"
                       "SBD_DELAY_START=no\n"
                       "SBD_SYNC_RESOURCE_STARTUP=yes\n"
                       "SBD_WATCHDOG_DEV={}\n"
                       "SBD_WATCHDOG_TIMEOUT={}\n",
                       node.watchdog.empty() ? "/dev/watchdog" : shell_word(node.watchdog),
                       sbd_watchdog_timeout_s);
}

} // namespace twinsite::site
