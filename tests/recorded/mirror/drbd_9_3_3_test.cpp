// States of a real DRBD 9.3.3, two and three nodes: what the agent would make of each.
#include "agents/mirror/link_history.hpp"
#include "lib/mirror/reports.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/mirror/decision.hpp>
#include <twinsite/mirror/fence.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <map>

namespace twinsite::mirror {
namespace {

using ::testing::HasSubstr;

const std::filesystem::path folder = std::filesystem::path(TWINSITE_RECORDED) / "9.3.3";

std::string recorded(const std::string& name) {
    return read_file(folder / name).value();
}

Observation seen_in(const std::string& name) {
    return parse_status(recorded(name + ".json"), "red").value();
}

struct Judged {
    State state;
    int score;
    std::string reason; ///< a part of it; "" when there is none, and the copy is whole
};

constexpr int good = 10000;
constexpr int alone = 1000;

const std::map<std::string, Judged> states{
    {"01-fresh-alone-connecting.rz1-a", {State::unpromoted, never, "Inconsistent"}},
    {"02-connected-inconsistent.rz1-a", {State::unpromoted, never, "Inconsistent"}},
    {"02-connected-inconsistent.rz2-a", {State::unpromoted, never, "Inconsistent"}},
    {"03-connected-uptodate-secondary.rz1-a", {State::unpromoted, good, ""}},
    {"03-connected-uptodate-secondary.rz2-a", {State::unpromoted, good, ""}},
    {"04-connected-primary.rz1-a", {State::promoted, good, ""}},
    {"04-connected-primary.rz2-a", {State::unpromoted, good, ""}},
    {"05-promoted-peer-lost-handler-failed.rz1-a", {State::promoted, good, "not replicated"}},
    {"05-secondary-lost-primary.rz2-a", {State::unpromoted, alone, "not replicated"}},
    {"06-promoted-peer-lost-written.rz1-a", {State::promoted, good, "not replicated"}},
    {"07-secondary-lost-primary-after-promote-attempt-rc1.rz2-a",
     {State::unpromoted, alone, "not replicated"}},
    {"08-promoted-alone-40M-written.rz1-a", {State::promoted, good, "not replicated"}},
    {"08-secondary-alone.rz2-a", {State::unpromoted, good, "not replicated"}},
    {"09-resync-source.rz1-a", {State::promoted, good, "the peer is being resynced, 27392 KiB"}},
    {"09-resync-target.rz2-a", {State::unpromoted, never, "being resynced, 26880 KiB"}},
    {"10-after-resync.rz2-a", {State::unpromoted, good, ""}},
    {"11-verify-source.rz1-a", {State::promoted, good, ""}},
    {"11-verify-target.rz2-a", {State::unpromoted, good, ""}},
    {"12-after-verify-with-differences.rz1-a", {State::promoted, good, ""}},
    {"12-after-verify-with-differences.rz2-a", {State::unpromoted, good, ""}},
    {"13-peer-disconnected-by-hand.rz2-a", {State::unpromoted, never, "Outdated"}},
    {"13-standalone-by-hand-primary.rz1-a", {State::promoted, good, "StandAlone"}},
    {"14-peer-of-diskless-primary.rz2-a", {State::unpromoted, good, "Diskless"}},
    {"14-primary-diskless.rz1-a", {State::promoted, 10, "using only the peer's replica"}},
    {"15-primary-peer-diskless.rz1-a", {State::promoted, good, "Diskless"}},
    {"15-secondary-diskless.rz2-a", {State::unpromoted, never, "Diskless"}},
    {"16-suspended-by-hand.rz1-a", {State::promoted, good, ""}},
    {"20-secondary-side.rz2-a", {State::unpromoted, alone, "not replicated"}},
    {"20-suspended-fencing-handler-gave-up.rz1-a", {State::promoted, good, "not replicated"}},
    {"21-after-resume-io.rz1-a", {State::promoted, good, "not replicated"}},
    {"22-first-primary-alone.rz1-a", {State::promoted, good, "not replicated"}},
    {"22-second-primary-alone.rz2-a", {State::promoted, good, "not replicated"}},
    {"23-split-brain.rz1-a", {State::promoted, good, "StandAlone"}},
    {"23-split-brain.rz2-a", {State::promoted, good, "StandAlone"}},
    {"24-after-resolve.rz1-a", {State::promoted, good, ""}},
    {"24-after-resolve.rz2-a", {State::unpromoted, good, ""}},
    {"30-primary-died-1s.rz2-a", {State::unpromoted, good, ""}}, // not noticed yet
    {"30-primary-died-5s.rz2-a", {State::unpromoted, alone, "not replicated"}},
    {"31-promoted-after-peer-death.rz2-a", {State::promoted, good, "not replicated"}},
    {"32-promoted-after-peer-death-written.rz2-a", {State::promoted, good, "not replicated"}},
    {"33-crashed-primary-back-no-link.rz1-a", {State::unpromoted, never, "Consistent"}},
    {"40-three-nodes-tiebreaker-connected.rz1-a", {State::unpromoted, good, ""}},
    {"40-three-nodes-tiebreaker-connected.rz2-a", {State::promoted, good, ""}},
    {"40-three-nodes-tiebreaker-connected.rz2-b", {State::unpromoted, never, ""}},
    {"41-tiebreaker-alone.rz2-b", {State::unpromoted, never, "lost quorum"}},
    {"41-tiebreaker-lost-primary.rz2-a", {State::promoted, good, ""}},
    {"41-tiebreaker-lost-secondary.rz1-a", {State::unpromoted, good, ""}},
    {"42-peer-lost-tiebreaker-stays-primary.rz2-a", {State::promoted, good, "not replicated"}},
    {"42-secondary-alone-no-quorum.rz1-a", {State::unpromoted, never, "lost quorum"}},
    {"42-tiebreaker-with-primary.rz2-b", {State::unpromoted, never, ""}},
    {"43-quorate-secondary.rz1-a", {State::unpromoted, alone, "not replicated"}},
    {"43-quorum-lost-primary-suspended.rz2-a", {State::promoted, never, "lost quorum"}},
    {"44-quorate-survivor-promoted.rz1-a", {State::promoted, good, "not replicated"}},
    {"50-three-replicas-connected.rz1-a", {State::promoted, good, ""}},
    {"50-three-replicas-connected.rz2-a", {State::unpromoted, good, ""}},
    {"50-three-replicas-connected.rz2-b", {State::unpromoted, good, ""}},
    {"51-three-replicas-one-cut-off.rz1-a", {State::promoted, good, "not replicated"}},
    {"51-three-replicas-one-cut-off.rz2-a", {State::unpromoted, alone, "not replicated"}},
    {"51-three-replicas-one-cut-off.rz2-b", {State::unpromoted, good, "not replicated"}},
    {"52-three-replicas-resync.rz1-a", {State::promoted, good, ""}},
    {"52-three-replicas-resync.rz2-a", {State::unpromoted, good, ""}},
    {"52-three-replicas-resync.rz2-b", {State::unpromoted, good, ""}},
    {"53-three-replicas-primary-alone-suspended.rz1-a", {State::promoted, good, "not replicated"}},
    {"54-three-replicas-last-secondary.rz2-b", {State::unpromoted, alone, "not replicated"}},
    {"55-three-replicas-primary-alone-resumed.rz1-a", {State::promoted, good, "not replicated"}},
    {"56-three-replicas-primary-lost.rz2-b", {State::unpromoted, alone, "not replicated"}},
    {"57-three-replicas-last-promoted.rz2-b", {State::promoted, good, "not replicated"}},
    {"60-agent-link-cut.rz1-a", {State::promoted, good, "not replicated"}},
    {"60-agent-link-cut.rz2-a", {State::unpromoted, alone, "not replicated"}},
    {"61-agent-takeover-after-power-cut.rz2-a", {State::promoted, good, "not replicated"}},
    {"70-utils-9.34-connected.rz1-a", {State::unpromoted, good, ""}},
    {"80-protocol-a-slow.rz1-a", {State::promoted, good, ""}},
    {"81-protocol-a-ahead.rz1-a", {State::promoted, good, "the peer is being resynced"}},
    {"81-protocol-a-behind.rz2-a", {State::unpromoted, good, ""}},
};

TEST(Drbd933, every_recorded_state_is_judged_as_it_should_be) {
    std::size_t files = 0;
    for (const auto& file : std::filesystem::directory_iterator(folder)) {
        if (file.path().extension() != ".json") {
            continue;
        }
        ++files;
        const std::string name = file.path().stem().string();
        const auto expected = states.find(name);
        ASSERT_NE(expected, states.end()) << name;
        const Assessment now = assess(seen_in(name), ScoreTable{});
        EXPECT_EQ(now.state, expected->second.state) << name;
        EXPECT_EQ(now.score, expected->second.score) << name << ": " << now.reason;
        EXPECT_THAT(now.reason, HasSubstr(expected->second.reason)) << name;
        EXPECT_EQ(now.reason.empty(), expected->second.reason.empty()) << name << now.reason;
    }
    EXPECT_EQ(files, states.size());
}

TEST(Drbd933, the_watcher_sees_the_link_as_the_monitor_does) {
    for (const auto& [name, expected] : states) {
        LinkHistory link("red");
        const std::string events = recorded(name + ".events");
        for (const std::string_view line : lines(events)) {
            link.take(line, {});
        }
        EXPECT_EQ(link.state({}) == LinkHistory::State::up, is_connected(seen_in(name))) << name;
    }
}

TEST(Drbd933, a_tiebreaker_is_no_peer_and_its_loss_no_loss) {
    for (const char* name :
         {"40-three-nodes-tiebreaker-connected.rz1-a", "41-tiebreaker-lost-primary.rz2-a"}) {
        const auto seen = seen_in(name);
        EXPECT_EQ(seen.peers.size(), 1U) << name;
        ASSERT_EQ(seen.tiebreakers.size(), 1U) << name;
        EXPECT_EQ(seen.tiebreakers[0].name, "rz2-b");
        EXPECT_TRUE(is_connected(seen)) << name;
        LinkHistory link("red");
        const std::string events = recorded(std::string(name) + ".events");
        for (const std::string_view line : lines(events)) {
            link.take(line, {});
        }
        EXPECT_EQ(link.state({}), LinkHistory::State::up) << name;
        EXPECT_EQ(link.peer_disk(), Disk::up_to_date) << name;
        EXPECT_TRUE(link.was_alike()) << name;
    }
}

/// Released for one of them, a side without quorum would write.
TEST(Drbd933, all_causes_of_a_suspension_are_known) {
    EXPECT_TRUE(waits_for_fencing(seen_in("20-suspended-fencing-handler-gave-up.rz1-a")));
    EXPECT_EQ(seen_in("43-quorum-lost-primary-suspended.rz2-a").suspended, "quorum");
    std::string both = recorded("20-suspended-fencing-handler-gave-up.rz1-a.json");
    const std::string without = "\"suspended-quorum\":false";
    both.replace(both.find(without), without.size(), "\"suspended-quorum\":true");
    const auto seen = parse_status(both, "red").value();
    EXPECT_EQ(seen.suspended, "fencing,quorum");
    EXPECT_FALSE(waits_for_fencing(seen));
    EXPECT_THAT(standing_io(seen, ""), HasSubstr("DRBD has lost quorum"));
}

TEST(Drbd933, shows_its_options_in_its_own_way) {
    std::string shown = recorded("04-connected-primary.rz1-a.show");
    const Options options = parse_options(shown);
    EXPECT_EQ(options.port, 7789U);
    EXPECT_EQ(options.fencing, "resource-only");
    EXPECT_EQ(options.disks, std::vector<std::string>{"/dev/ubda"});
    EXPECT_TRUE(check_primaries(options, 1));
    const std::string off = "auto-promote    \tno;";
    ASSERT_NE(shown.find(off), std::string::npos);
    const auto refused =
        check_primaries(parse_options(shown.replace(shown.find(off), off.size(), "")), 1);
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().message, HasSubstr("auto-promote"));
}

} // namespace
} // namespace twinsite::mirror
