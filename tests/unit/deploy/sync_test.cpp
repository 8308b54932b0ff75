#include "tests/support/topologies.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/sync.hpp>
#include <twinsite/site/render.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::deploy {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

const NodeFile new_file{.path = "/etc/drbd.d/red.res", .content = "resource red {}\n"};

std::vector<Rehearsal> rehearsed(Copy copy, bool all = false, bool is_new = true) {
    const NodeReport report{.name = "rz1-a",
                            .system = {},
                            .versions = {},
                            .zone = {},
                            .mirrors = {{.name = "red", .copy = copy}},
                            .differing = {is_new ? new_file.path : "/etc/twinsite/topology.json"}};
    return rehearsals(report, "rz1-a", all, [](const std::string&) { return &new_file; });
}

TEST(Sync, has_drbd_say_what_a_new_file_would_do) {
    const auto all = rehearsed(Copy::data);
    ASSERT_EQ(all.size(), 1U);
    EXPECT_EQ(join(all.front().look.program.argv, " "),
              "drbdadm --config-file /run/twinsite-new-red.conf --dry-run adjust red");
    EXPECT_THAT(all.front().look.files.front().content, HasSubstr(new_file.content));
    EXPECT_THAT(rehearsed(Copy::not_configured), IsEmpty());
}

TEST(Sync, finishes_what_an_interrupted_run_has_written) {
    EXPECT_THAT(rehearsed(Copy::data, false, false), IsEmpty());
    const auto all = rehearsed(Copy::data, true, false);
    ASSERT_EQ(all.size(), 1U);
    std::vector<Step> steps;
    // A copy whose peer is away: no reason to refuse anything, and none to interfere.
    EXPECT_TRUE(judge_rehearsal(
        all.front(), {.exit_code = 0, .out = "drbdsetup-84 connect red a b\n", .err = {}}, steps));
    EXPECT_THAT(steps, IsEmpty());
    EXPECT_TRUE(judge_rehearsal(
        all.front(),
        {.exit_code = 0, .out = "drbdsetup-84 disk-options 0 --c-max-rate=50M\n", .err = {}},
        steps));
    EXPECT_EQ(steps.size(), 1U);
}

/// As Corosync 3.1.7 answers.
TEST(Sync, knows_with_what_corosync_runs) {
    const std::string in_force = "nodelist.node.0.name (str) = rz1-a\n"
                                 "nodelist.node.0.nodeid (u32) = 1\n"
                                 "nodelist.node.0.ring0_addr (str) = 10.77.1.11\n"
                                 "runtime.config.totem.token (u32) = 3650\n"
                                 "totem.token (u32) = 3000\n"
                                 "totem.version (u32) = 2\n";
    const auto file = [](std::string_view token, std::string_view address) {
        return fmt::format("totem {{\n  version: 2\n  token: {}\n}}\nnodelist {{\n  node {{\n"
                           "    nodeid: 1\n    name: rz1-a\n    ring0_addr: {}\n  }}\n}}\n",
                           token, address);
    };
    EXPECT_TRUE(is_in_force(in_force, file("3000", "10.77.1.11")));
    EXPECT_FALSE(is_in_force(in_force, file("4000", "10.77.1.11")));
    EXPECT_FALSE(is_in_force(in_force, file("3000", "10.77.1.12")));
    EXPECT_FALSE(
        is_in_force(in_force + "nodelist.node.1.nodeid (u32) = 2\n", file("3000", "10.77.1.11")));
    const char* link = "totem {\ninterface {\nknet_ping_timeout: 1500\nlinknumber: 1\n}\n}\n";
    EXPECT_TRUE(is_in_force("totem.interface.1.knet_ping_timeout (u32) = 1500\n", link));
    EXPECT_FALSE(is_in_force("totem.interface.0.knet_ping_timeout (u32) = 1500\n", link));
}

/// As drbd-utils 9.22 answers.
TEST(Sync, takes_no_mirror_apart) {
    struct Row {
        process::Output said;
        std::string refusal;
        std::size_t steps;
    };
    const std::string options = "drbdsetup-84 disk-options 0 --set-defaults --c-max-rate=50M\n";
    for (const Row& row :
         {Row{{.exit_code = 0, .out = "", .err = {}}, "", 0},
          Row{{.exit_code = 0, .out = options, .err = {}}, "", 1},
          Row{{.exit_code = 0, .out = "drbdsetup-84 net-options a b --timeout=50\n", .err = {}},
              "",
              1},
          Row{{.exit_code = 0, .out = "drbdsetup-84 new-resource red\n", .err = {}}, "", 0},
          Row{{.exit_code = 0, .out = "drbdsetup-84 new-minor red 5 1\n", .err = {}},
              "twinsite deploy --yes",
              0},
          Row{{.exit_code = 0, .out = options + "drbdsetup-84 detach 0\n", .err = {}}, "detach", 0},
          Row{{.exit_code = 0, .out = "drbdsetup-84 disconnect a b\n", .err = {}}, "disconnect", 0},
          Row{{.exit_code = 10, .out = {}, .err = "x.conf:1: Parse error"}, "Parse error", 0}}) {
        std::vector<Step> steps;
        const auto judged = judge_rehearsal(rehearsed(Copy::data).front(), row.said, steps);
        EXPECT_EQ(judged.has_value(), row.refusal.empty()) << row.said.out;
        if (!judged) {
            EXPECT_THAT(judged.error().message, HasSubstr(row.refusal));
        }
        EXPECT_EQ(steps.size(), row.steps) << row.said.out;
    }
}

TEST(Sync, knows_what_corosync_reads_only_at_its_start) {
    auto topology = testing::example_topology();
    const std::string old = site::render_corosync(topology);
    EXPECT_EQ(why_not_reloadable(old, old), "");
    topology.wire.token_ms += 1000;
    EXPECT_EQ(why_not_reloadable(old, site::render_corosync(topology)), "") << "times";
    topology.nodes.pop_back();
    EXPECT_EQ(why_not_reloadable(old, site::render_corosync(topology)), "") << "a node less";
    topology = testing::example_topology();
    topology.nodes.front().cluster_addresses.front() = "10.77.1.99";
    EXPECT_THAT(why_not_reloadable(old, site::render_corosync(topology)), HasSubstr("ring0_addr"));
    topology = testing::example_topology();
    topology.cluster = "other";
    EXPECT_THAT(why_not_reloadable(old, site::render_corosync(topology)),
                HasSubstr("cluster_name"));
}

} // namespace
} // namespace twinsite::deploy
