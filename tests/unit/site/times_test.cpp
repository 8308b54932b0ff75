// The numbers that Corosync, DRBD, sbd and Pacemaker are configured with, and what has to hold
// between them, for 2 to 16 nodes.
#include "tests/support/topologies.hpp"

#include <twinsite/site/check.hpp>
#include <twinsite/site/render.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace twinsite::site {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

/// The example with COUNT hosts, half of them in each site.
Topology with_nodes(std::size_t count, Isolation isolation) {
    Topology topology = testing::example_topology();
    topology.policy.isolation = isolation;
    topology.witness = isolation == Isolation::majority ? "192.0.2.9" : "";
    const Node model = topology.nodes.front();
    topology.nodes.clear();
    for (std::size_t i = 0; i < count; ++i) {
        Node node = model;
        node.site = topology.sites[i % 2];
        node.name = fmt::format("{}-{}", node.site, i / 2);
        node.id = static_cast<std::uint32_t>(i + 1);
        topology.nodes.push_back(node);
    }
    return topology;
}

class Nodes : public ::testing::TestWithParam<std::size_t> {};

TEST_P(Nodes, a_cut_stops_the_writes_of_keep_home_for_six_seconds_at_most) {
    const Times home = times(with_nodes(GetParam(), Isolation::keep_home));
    EXPECT_EQ(home.noticed_ms(), 4'840);
    EXPECT_LE(home.pause_ms(), 6'000);
    EXPECT_EQ(home.ended_ms(), 0) << "nobody ends himself there";
}

TEST_P(Nodes, the_winner_of_a_cut_waits_until_the_loser_has_ended_itself) {
    const Topology topology = with_nodes(GetParam(), Isolation::majority);
    const Times won = times(topology);
    // 4.84 s until the cut is known, 10 s for the witness, 12 s for sbd and its watchdog.
    EXPECT_EQ(won.ended_ms(), 26'840);
    EXPECT_EQ(won.watchdog_timeout_seconds(), 27);
    EXPECT_GT(won.noticed_ms() + won.witness_ms, witness_gives_up_ms);
    EXPECT_THAT(to_text(render_cib(topology)),
                HasSubstr("name=\"stonith-watchdog-timeout\" value=\"27s\""));
}

TEST_P(Nodes, corosync_is_told_the_same_times_and_adds_nothing) {
    const Topology topology = with_nodes(GetParam(), Isolation::majority);
    const CorosyncFile file = read_corosync_file(render_corosync(topology));
    EXPECT_EQ(file.options.token_ms, times(topology).token_ms);
    EXPECT_EQ(file.options.consensus_ms, times(topology).consensus_ms);
    EXPECT_TRUE(check_corosync_file(topology, file, "corosync.conf").empty());
}

INSTANTIATE_TEST_SUITE_P(From2To16, Nodes, ::testing::Range<std::size_t>(2, 17, 2));

TEST(Token, too_short_for_the_witness_is_refused_with_the_sum) {
    Topology topology = with_nodes(2, Isolation::majority);
    for (Node& node : topology.nodes) {
        node.watchdog = "/dev/watchdog";
    }
    const auto finding = [&]() -> std::string {
        for (const Finding& each : check(topology)) {
            if (each.code == "token-too-short") {
                return each.problem + " " + each.remedy;
            }
        }
        return "";
    };
    topology.wire.token_ms = 1'000;
    EXPECT_THAT(finding(),
                HasSubstr("token 1000 + consensus 1200 + 10000 ms for the witness total 12200 ms"));
    const std::int64_t shortest = shortest_token_ms(topology);
    EXPECT_THAT(finding(), HasSubstr(fmt::format("Use {} or more", shortest)));
    topology.wire.token_ms = shortest - 1;
    EXPECT_NE(finding(), "");
    topology.wire.token_ms = shortest;
    EXPECT_EQ(finding(), "");
    topology.wire.token_ms = 500;
    topology.policy.isolation = Isolation::keep_home;
    EXPECT_EQ(finding(), "") << "nobody waits for a witness";
}

/// A corosync.conf with QUORUM in its quorum section, for four nodes.
CorosyncFile corosync(const std::string& quorum, const std::string& totem = "") {
    return read_corosync_file("totem {\n    version: 2\n" + totem +
                              "}\nnodelist {\n    node {\n name: a\n }\n node {\n }\n node {\n }\n"
                              " node {\n }\n}\n# two_node: 1\nquorum {\n" +
                              quorum + "    device {\n        two_node: 1\n    }\n}\n");
}

TEST(CorosyncFile, options_that_give_both_sides_the_quorum_are_named) {
    const Topology topology = testing::example_topology();
    const std::string crypto = "    crypto_cipher: aes256\n";
    const auto problems = [&](const std::string& quorum) {
        std::string all;
        for (const Finding& finding :
             check_corosync_file(topology, corosync(quorum, crypto), "corosync.conf")) {
            EXPECT_EQ(finding.code, "cluster-policy-mismatch");
            all += finding.problem + "\n";
        }
        return all;
    };
    EXPECT_EQ(problems("    wait_for_all: 0\n"), "");
    for (const char* option :
         {"two_node", "auto_tie_breaker", "last_man_standing", "allow_downscale"}) {
        EXPECT_THAT(problems(fmt::format("  {}: 1\n", option)),
                    HasSubstr(fmt::format("Corosync has {}:", option)));
        EXPECT_EQ(problems(fmt::format("\t{}:0\n", option)), "") << option;
    }
    EXPECT_THAT(problems("wait_for_all: 1\n"), HasSubstr("one failed host blocks all others"));
}

TEST(CorosyncFile, times_longer_than_planned_make_the_watchdog_timeout_too_short) {
    const Topology topology = with_nodes(4, Isolation::majority);
    // What twinsite rendered before it set token_coefficient and consensus.
    const CorosyncFile old = corosync("", "    crypto_cipher: aes256\n    token: 3000\n");
    EXPECT_EQ(old.options.token_ms, 4'300);
    EXPECT_EQ(old.options.consensus_ms, 5'160);
    const auto findings = check_corosync_file(topology, old, "corosync.conf");
    ASSERT_EQ(findings.size(), 1U);
    EXPECT_THAT(findings[0].problem,
                HasSubstr("may run for 32 s, but the topology allows a takeover after 27 s"));
    // apply keeps the longer bound until the new file is there.
    const Topology meanwhile = with_times_in_force(topology, old.options);
    EXPECT_EQ(times(meanwhile).watchdog_timeout_seconds(), 32);
    EXPECT_EQ(with_times_in_force(topology, {}).wire.token_ms, topology.wire.token_ms);
    EXPECT_TRUE(check_corosync_file(with_nodes(4, Isolation::keep_home), old, "").empty());
}

TEST(CorosyncFile, without_a_key_is_an_error_unless_it_is_declined) {
    Topology topology = testing::example_topology();
    EXPECT_THAT(render_corosync(topology),
                HasSubstr("crypto_cipher: aes256\n    crypto_hash: sha256\n"
                          "    keyfile: /etc/corosync/authkey\n"));
    const auto codes = [&](const CorosyncFile& file) {
        std::string all;
        for (const Finding& finding : check_corosync_file(topology, file, "")) {
            all += finding.code;
        }
        return all;
    };
    EXPECT_EQ(codes(corosync("")), "corosync-not-encrypted");
    EXPECT_EQ(codes(corosync("", "secauth: on\n")), "");
    topology.wire.encryption = false;
    EXPECT_EQ(codes(corosync("")), "");
    EXPECT_THAT(render_corosync(topology), HasSubstr("crypto_cipher: none"));
    EXPECT_THAT(render_corosync(topology), Not(HasSubstr("keyfile")));
}

} // namespace
} // namespace twinsite::site
