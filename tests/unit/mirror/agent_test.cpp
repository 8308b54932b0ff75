#include "tests/unit/mirror/agent_fixture.hpp"

#include <gmock/gmock.h>

namespace twinsite::mirror::agent_test {
namespace {

using ocf::ExitCode;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST_F(MirrorActions, a_start_leaves_it_unpromoted_and_scored) {
    EXPECT_EQ(agent().start().code, ExitCode::success);
    EXPECT_EQ(agent().monitor().code, ExitCode::success);
    EXPECT_THAT(score.published, ElementsAre("10000", "10000"));
    EXPECT_EQ(agent().start().code, ExitCode::success) << "starting twice";
}

TEST_F(MirrorActions, a_monitor_whose_tools_all_hang_ends_well_before_its_timeout) {
    drbd.now = testing::FakeMirror::connected(Role::primary);
    caretaker.meanwhile = [&](const Deadline& deadline) { clock.pause(deadline.left(clock)); };
    EXPECT_EQ(agent().monitor().code, ExitCode::running_promoted);
    EXPECT_GE(score.until->left(clock), Milliseconds(5000));
    EXPECT_LE(elapsed() + score.until->left(clock), Milliseconds(15000));
}

TEST_F(MirrorActions, a_volume_that_joins_fails_no_monitor) {
    drbd.now = testing::FakeMirror::connected(Role::primary);
    drbd.now.volumes.push_back({.volume = 1, .minor = 5, .disk = Disk::diskless});
    drbd.now.peers[0].volumes.push_back({.volume = 1});
    const TimePoint attached = clock.now() + Milliseconds(500);
    drbd.on_observe = [&]() -> Status {
        if (clock.now() >= attached) {
            drbd.now.volumes[1].disk = Disk::up_to_date;
            drbd.now.peers[0].volumes[1] = {
                .volume = 1, .replication = Replication::established, .disk = Disk::up_to_date};
        }
        return {};
    };
    EXPECT_EQ(agent().monitor().code, ExitCode::running_promoted);
    // One that stays without a disk is told as before.
    drbd.on_observe = {};
    drbd.now.volumes[1].disk = Disk::diskless;
    drbd.now.peers[0].volumes[1].disk = Disk::unknown;
    EXPECT_EQ(agent().monitor().code, ExitCode::failed_promoted);
}

// After a black-out crm_attribute took more than three seconds on nodes that all booted at once,
// and the LUN went to the other site.
TEST_F(MirrorActions, the_score_has_time_on_a_node_that_just_booted) {
    EXPECT_EQ(agent(Milliseconds(60000)).start().code, ExitCode::success);
    EXPECT_GE(score.until->left(clock), Milliseconds(15000));
    EXPECT_EQ(agent(Milliseconds(20000)).monitor().code, ExitCode::success);
    EXPECT_GE(score.until->left(clock), Milliseconds(9000));
    EXPECT_LE(score.until->left(clock), Milliseconds(10000))
        << "an attrd that hangs fails no monitor";
}

TEST_F(MirrorActions, a_start_while_the_peer_is_dead_succeeds_after_the_wait) {
    drbd.when_up.peers[0].connection = Connection::connecting;
    drbd.when_up.peers[0].volumes[0].disk = Disk::unknown;
    drbd.when_up.volumes[0].disk = Disk::consistent;
    EXPECT_EQ(agent().start().code, ExitCode::success);
    EXPECT_GE(elapsed(), Milliseconds(5000));
    EXPECT_LT(elapsed(), Milliseconds(6000));
    EXPECT_THAT(score.published, ElementsAre("-INFINITY"));
}

TEST_F(MirrorActions, a_start_that_fails_removes_what_it_began) {
    drbd.on_bring_up = [&]() -> Status {
        drbd.now = testing::FakeMirror::connected();
        return fail(ErrorKind::internal, "drbdadm adjust red: No valid meta data found");
    };
    const auto outcome = agent().start();
    EXPECT_EQ(outcome.code, ExitCode::error);
    EXPECT_THAT(outcome.reason, HasSubstr("No valid meta data found"));
    EXPECT_FALSE(drbd.now.configured);
}

TEST_F(MirrorActions, a_wrong_file_on_one_node_keeps_the_mirror_from_that_node_only) {
    drbd.configured.allow_two_primaries = true;
    const auto outcome = agent().start();
    EXPECT_EQ(outcome.code, ExitCode::not_installed)
        << "not_configured would stop the promoted side too";
    EXPECT_THAT(outcome.reason, HasSubstr("allow-two-primaries is set in the local DRBD"));
    EXPECT_FALSE(drbd.now.configured) << "nothing is left behind";
}

TEST_F(MirrorActions, a_wrong_parameter_of_the_resource_is_wrong_everywhere) {
    settings.promoted_max = 3;
    EXPECT_EQ(agent().start().code, ExitCode::not_configured);
    EXPECT_FALSE(drbd.now.configured) << "nothing is left behind";
}

TEST_F(MirrorActions, a_role_that_is_not_understood_is_an_error_and_is_not_started_on) {
    drbd.now = testing::FakeMirror::connected(Role::unknown);
    EXPECT_EQ(agent().monitor().code, ExitCode::error);
    EXPECT_THAT(agent().monitor().reason, HasSubstr("role"));
    EXPECT_THAT(score.published, ElementsAre("-INFINITY", "-INFINITY"));
    drbd.when_up = drbd.now;
    EXPECT_EQ(agent().start().code, ExitCode::error);
    EXPECT_EQ(agent().promote().code, ExitCode::error);
}

TEST_F(MirrorActions, a_start_that_fails_leaves_alone_what_was_up_before) {
    drbd.now = testing::FakeMirror::connected();
    drbd.on_bring_up = [] { return fail(ErrorKind::internal, "broken file"); };
    EXPECT_EQ(agent().start().code, ExitCode::error);
    EXPECT_TRUE(drbd.now.configured);
}

/// As ZFS' volumes while a node boots. Else the LUN is without a second copy until the failure is
/// forgotten.
TEST_F(MirrorActions, a_start_waits_for_a_disk_that_is_not_there_yet) {
    Status missing = fail(ErrorKind::unreachable, "open(/dev/zvol/a/red) failed: No such file");
    drbd.on_bring_up = [&] { return elapsed() < Milliseconds(5000) ? missing : Status(); };
    EXPECT_EQ(agent().start().code, ExitCode::success);
    EXPECT_LT(elapsed(), Milliseconds(7000));
    drbd.now = {};
    drbd.on_bring_up = [&] { return missing; };
    begin = clock.now();
    const auto outcome = agent(Milliseconds(240'000)).start();
    EXPECT_EQ(outcome.code, ExitCode::error);
    EXPECT_EQ(outcome.reason, missing.error().message);
    EXPECT_LT(elapsed(), Milliseconds(17'000)) << "the other copy may wait for it";
}

TEST_F(MirrorActions, a_monitor_that_cannot_look_is_an_error_and_not_stopped) {
    drbd.on_observe = [] { return fail(ErrorKind::timeout, "drbdsetup hangs"); };
    EXPECT_EQ(agent().monitor().code, ExitCode::error);
    EXPECT_TRUE(score.published.empty());
}

TEST_F(MirrorActions, monitor_tells_the_roles_apart) {
    EXPECT_EQ(agent().monitor().code, ExitCode::not_running);
    drbd.now = testing::FakeMirror::connected(Role::primary);
    EXPECT_EQ(agent().monitor().code, ExitCode::running_promoted);
    drbd.now.volumes[0].disk = Disk::failed;
    drbd.now.peers[0].connection = Connection::connecting;
    EXPECT_EQ(agent().monitor().code, ExitCode::failed_promoted);
}

TEST_F(MirrorActions, monitor_works_without_a_cluster) {
    score.reachable = false;
    drbd.now = testing::FakeMirror::connected();
    EXPECT_EQ(agent().monitor().code, ExitCode::success);
}

TEST_F(MirrorActions, promote_and_demote_are_idempotent) {
    drbd.now = testing::FakeMirror::connected();
    EXPECT_EQ(agent().promote().code, ExitCode::success);
    EXPECT_EQ(agent().promote().code, ExitCode::success);
    EXPECT_EQ(agent().monitor().code, ExitCode::running_promoted);
    EXPECT_EQ(agent().demote().code, ExitCode::success);
    EXPECT_EQ(agent().demote().code, ExitCode::success);
    EXPECT_EQ(agent().monitor().code, ExitCode::success);
}

TEST_F(MirrorActions, a_successful_promotion_is_verified_without_a_delay) {
    drbd.now = testing::FakeMirror::connected();
    EXPECT_EQ(agent().promote().code, ExitCode::success);
    EXPECT_EQ(elapsed(), Milliseconds::zero());
}

TEST_F(MirrorActions, promote_and_demote_of_a_stopped_mirror_say_so) {
    EXPECT_EQ(agent().promote().code, ExitCode::not_running);
    EXPECT_EQ(agent().demote().code, ExitCode::not_running);
    EXPECT_TRUE(drbd.calls.empty());
}

TEST_F(MirrorActions, stale_data_is_refused_without_a_try) {
    drbd.now = testing::FakeMirror::connected();
    drbd.now.volumes[0].disk = Disk::inconsistent;
    drbd.now.peers[0].volumes[0].replication = Replication::sync_target;
    const auto outcome = agent().promote();
    EXPECT_EQ(outcome.code, ExitCode::error);
    EXPECT_THAT(outcome.reason, HasSubstr("Inconsistent"));
    EXPECT_TRUE(drbd.calls.empty());
    EXPECT_THAT(score.published, ElementsAre("-INFINITY"));
}

TEST_F(MirrorActions, an_accepted_loss_makes_the_last_copy_good_enough) {
    for (const Disk disk : {Disk::outdated, Disk::consistent}) {
        drbd.now = testing::FakeMirror::disconnected();
        drbd.now.volumes[0].disk = disk;
        caretaker.accepted = false;
        EXPECT_EQ(agent().promote().code, ExitCode::error);
        caretaker.accepted = true;
        agent().monitor();
        EXPECT_EQ(score.published.back(), "1000") << "else the cluster would not promote it";
        EXPECT_EQ(agent().promote().code, ExitCode::success);
        EXPECT_EQ(drbd.now.role, Role::primary);
    }
    drbd.now = testing::FakeMirror::disconnected();
    drbd.now.volumes[0].disk = Disk::inconsistent;
    EXPECT_EQ(agent().promote().code, ExitCode::error) << "half a copy is none";
}

TEST_F(MirrorActions, a_promotion_waits_until_the_dead_peer_is_noticed) {
    drbd.now = testing::FakeMirror::connected(Role::secondary, Role::primary);
    drbd.on_observe = [&]() -> Status {
        if (elapsed() > Milliseconds(2500)) {
            drbd.now.peers[0].connection = Connection::connecting;
            drbd.now.peers[0].role = Role::unknown;
            drbd.now.peers[0].volumes[0].disk = Disk::unknown;
        }
        return {};
    };
    EXPECT_EQ(agent().promote().code, ExitCode::success);
    EXPECT_LT(elapsed(), Milliseconds(3500));
}

TEST_F(MirrorActions, a_promotion_over_a_living_primary_is_given_up_with_the_reason) {
    drbd.now = testing::FakeMirror::connected(Role::secondary, Role::primary);
    const auto outcome = agent().promote();
    EXPECT_EQ(outcome.code, ExitCode::error);
    EXPECT_THAT(outcome.reason, HasSubstr("still promoted"));
    EXPECT_TRUE(drbd.calls.empty());
    EXPECT_LE(elapsed(), Milliseconds(20500));
}

TEST_F(MirrorActions, a_promotion_is_tried_again_while_the_fence_handler_has_no_proof) {
    drbd.now = testing::FakeMirror::connected();
    drbd.now.peers[0].connection = Connection::connecting;
    drbd.now.peers[0].volumes[0].disk = Disk::unknown;
    drbd.on_promote = [&]() -> Status {
        return drbd.calls.size() < 3
                   ? fail(ErrorKind::conflict, "Refusing to be Primary while peer is not outdated")
                   : Status{};
    };
    EXPECT_EQ(agent().promote().code, ExitCode::success);
    EXPECT_EQ(drbd.calls.size(), 3U);
}

TEST_F(MirrorActions, a_demotion_that_is_held_open_names_the_holder_and_is_bounded) {
    drbd.now = testing::FakeMirror::connected(Role::primary);
    drbd.on_demote = [] { return fail(ErrorKind::conflict, "Device is held open by someone"); };
    const auto outcome = agent().demote();
    EXPECT_EQ(outcome.code, ExitCode::error);
    EXPECT_THAT(outcome.reason, HasSubstr("qemu (pid 7)"));
    EXPECT_LE(elapsed(), Milliseconds(20500));
}

TEST_F(MirrorActions, a_demotion_goes_through_as_soon_as_the_holder_lets_go) {
    drbd.now = testing::FakeMirror::connected(Role::primary);
    drbd.on_demote = [&]() -> Status {
        return elapsed() < Milliseconds(3000) ? fail(ErrorKind::conflict, "held open") : Status{};
    };
    EXPECT_EQ(agent().demote().code, ExitCode::success);
    EXPECT_LT(elapsed(), Milliseconds(4000));
}

/// Its node would be fenced for it, with all the guests on it.
TEST_F(MirrorActions, a_demotion_does_not_fail_for_what_nobody_uses) {
    drbd.now = testing::FakeMirror::connected(Role::primary);
    unused_above = true;
    drbd.on_demote = [&]() -> Status {
        return unused_above ? fail(ErrorKind::conflict, "held open") : Status{};
    };
    EXPECT_EQ(agent().stop().code, ExitCode::success);
    EXPECT_LT(elapsed(), Milliseconds(1000));
}

TEST_F(MirrorActions, a_stop_is_complete_and_withdraws_the_score) {
    drbd.now = testing::FakeMirror::connected(Role::primary);
    EXPECT_EQ(agent().stop().code, ExitCode::success);
    EXPECT_FALSE(drbd.now.configured);
    EXPECT_THAT(drbd.calls, ElementsAre("demote", "down"));
    EXPECT_THAT(score.published, ElementsAre("withdrawn"));
    EXPECT_EQ(agent().stop().code, ExitCode::success) << "stopping twice";
}

TEST_F(MirrorActions, a_stop_whose_observation_fails_still_tries_and_does_not_claim_success) {
    drbd.now = testing::FakeMirror::connected();
    drbd.on_observe = [] { return fail(ErrorKind::timeout, "drbdsetup hangs"); };
    EXPECT_EQ(agent().stop().code, ExitCode::error);
    EXPECT_THAT(drbd.calls, ::testing::Contains("down"));
    EXPECT_LE(elapsed(), Milliseconds(20000));
}

TEST_F(MirrorActions, a_stop_outlasts_what_holds_the_mirror_for_a_moment) {
    drbd.now = testing::FakeMirror::connected();
    drbd.on_bring_down = [&]() -> Status {
        return elapsed() < Milliseconds(12000)
                   ? fail(ErrorKind::conflict, "State change failed: (-14) In transient state")
                   : Status{};
    };
    EXPECT_EQ(agent().stop().code, ExitCode::success);
    EXPECT_LT(elapsed(), Milliseconds(13000));
    EXPECT_FALSE(drbd.now.configured);
    EXPECT_THAT(score.published, ElementsAre("withdrawn"));
}

TEST_F(MirrorActions, a_stop_that_is_refused_to_the_end_names_the_holder_in_time) {
    drbd.now = testing::FakeMirror::connected();
    drbd.on_bring_down = [] { return fail(ErrorKind::conflict, "Device is held open by someone"); };
    const auto outcome = agent().stop();
    EXPECT_EQ(outcome.code, ExitCode::error);
    EXPECT_EQ(outcome.reason, "red cannot be taken down: it is in use by qemu (pid 7)");
    EXPECT_GE(elapsed(), Milliseconds(15000)) << "a failed stop gets the node fenced";
    EXPECT_LE(elapsed(), Milliseconds(20000));
}

TEST_F(MirrorActions, a_stop_whose_first_look_fails_succeeds_when_the_mirror_is_gone) {
    drbd.now = testing::FakeMirror::connected();
    drbd.on_observe = [&]() -> Status {
        return elapsed() < Milliseconds(3000) ? fail(ErrorKind::timeout, "drbdsetup hangs")
                                              : Status{};
    };
    EXPECT_EQ(agent().stop().code, ExitCode::success);
}

TEST_F(MirrorActions, a_stop_of_a_held_mirror_names_the_holder) {
    drbd.now = testing::FakeMirror::connected(Role::primary);
    drbd.on_demote = [] { return fail(ErrorKind::conflict, "Device is held open by someone"); };
    const auto outcome = agent().stop();
    EXPECT_EQ(outcome.code, ExitCode::error);
    EXPECT_THAT(outcome.reason, HasSubstr("qemu (pid 7)"));
}

TEST_F(MirrorActions, a_peer_that_came_or_went_changes_the_score_at_once) {
    drbd.now = testing::FakeMirror::connected();
    agent().notify("post", "start");
    agent().notify("post", "stop");
    EXPECT_THAT(score.published, ElementsAre("10000", "10000"));
}

class MirrorTakeover : public MirrorActions {
protected:
    MirrorTakeover() {
        drbd.now = testing::FakeMirror::connected();
        drbd.now.peers[0].connection = Connection::connecting;
        drbd.now.peers[0].volumes[0].disk = Disk::unknown;
    }

    /// The score on rz2-a, which was BEFORE, after the notification of the peer's stop.
    std::string score_after(const std::string& before, const std::string& promoted = "rz2-a") {
        score.published = {before};
        const auto request =
            ocf::parse_request(description(), "notify",
                               {{"OCF_RESKEY_drbd_resource", "red"},
                                {"OCF_RESKEY_CRM_meta_on_node", "rz2-a"},
                                {"OCF_RESKEY_CRM_meta_notify_type", "post"},
                                {"OCF_RESKEY_CRM_meta_notify_operation", "stop"},
                                {"OCF_RESKEY_CRM_meta_notify_promote_uname", promoted}},
                               clock);
        MirrorAgent notified = agent();
        for (const auto& [name, action] : notified.actions(request.value())) {
            if (name == "notify") {
                EXPECT_EQ(action().code, ExitCode::success);
            }
        }
        return score.published.back();
    }
};

TEST_F(MirrorActions, only_a_recurring_monitor_of_a_running_replica_has_a_fallback_result) {
    agent().monitor(true);
    ASSERT_EQ(agent().start().code, ExitCode::success);
    agent().monitor(false);
    EXPECT_EQ(fallback, std::nullopt);
    ASSERT_EQ(agent().promote().code, ExitCode::success);
    const ExitCode promoted = agent().monitor(true).code;
    EXPECT_EQ(fallback, promoted);
}

TEST_F(MirrorTakeover, keeps_the_score_until_the_promotion_or_the_next_monitor) {
    EXPECT_EQ(score_after("10000"), "10000");
    agent().monitor(true);
    EXPECT_EQ(score.published.back(), "1000");
}

TEST_F(MirrorTakeover, monitors_keep_the_score_during_a_failover_unless_promotion_is_refused) {
    caretaker.failing_over = true;
    score.published = {"10000"};
    agent().monitor(true);
    EXPECT_EQ(score.published.back(), "10000");
    caretaker.held = "the peer has newer data";
    agent().monitor(true);
    EXPECT_EQ(score.published.back(), "-INFINITY");
    caretaker.held.clear();
    agent().monitor(true);
    EXPECT_EQ(score.published.back(), "1000");
}

TEST_F(MirrorTakeover, a_monitor_waits_for_corosync_before_it_lowers_the_score) {
    caretaker.membership_pending = [&] {
        caretaker.failing_over = elapsed() >= Milliseconds(2000);
        return !caretaker.failing_over;
    };
    score.published = {"10000"};
    agent().monitor(true);
    EXPECT_EQ(score.published.back(), "10000");
    EXPECT_EQ(elapsed(), Milliseconds(2000));
}

TEST_F(MirrorTakeover, only_recurring_monitors_wait_for_corosync_and_within_their_timeout) {
    caretaker.membership_pending = [] { return true; };
    agent().monitor(false);
    EXPECT_EQ(elapsed(), Milliseconds(0));
    score.published = {"10000"};
    agent(Milliseconds(8000)).monitor(true);
    EXPECT_EQ(score.published.back(), "1000");
    EXPECT_EQ(elapsed(), Milliseconds(2000));
}

TEST_F(MirrorTakeover, lowers_the_score_unless_this_node_is_being_promoted) {
    EXPECT_EQ(score_after("10000", " "), "1000");
    EXPECT_EQ(score_after("10000", "rz1-a"), "1000");
}

TEST_F(MirrorTakeover, lowers_the_score_if_there_is_a_third_replica) {
    drbd.now.peers.push_back(drbd.now.peers[0]);
    drbd.now.peers[1].name = "third";
    EXPECT_EQ(score_after("10000"), "1000");
}

TEST_F(MirrorTakeover, publishes_every_change_of_promotability) {
    EXPECT_EQ(score_after("-INFINITY"), "1000");
    caretaker.held = "the peer has newer data";
    EXPECT_EQ(score_after("10000"), "-INFINITY");
}

TEST_F(MirrorActions, notifications_before_the_fact_cost_nothing) {
    drbd.now = testing::FakeMirror::connected();
    for (const char* operation : {"start", "stop", "promote", "demote"}) {
        EXPECT_EQ(agent().notify("pre", operation).code, ExitCode::success);
    }
    EXPECT_TRUE(score.published.empty());
}

TEST_F(MirrorActions, a_promotion_that_the_fence_handler_refused_says_why) {
    drbd.now = testing::FakeMirror::connected();
    drbd.on_promote = [] { return fail(ErrorKind::conflict, "State change failed: (-7)"); };
    caretaker.refusal = "the peer may have written for 900 s without us";
    EXPECT_THAT(agent().promote().reason, HasSubstr("900 s without us"));
}

TEST_F(MirrorActions, role_changes_are_remembered_once) {
    drbd.now = testing::FakeMirror::connected();
    agent().promote();
    agent().promote();
    agent().demote();
    agent().demote();
    EXPECT_THAT(caretaker.notes, ElementsAre("Primary", "Secondary"));
}

TEST_F(MirrorActions, a_warning_is_shown_as_degraded_and_stops_nothing) {
    caretaker.warnings = {"SPLIT BRAIN since yesterday", "the thin pool below is filling up"};
    drbd.now = testing::FakeMirror::connected(Role::primary);
    const auto outcome = agent().monitor();
    EXPECT_EQ(outcome.code, ExitCode::degraded_promoted);
    EXPECT_EQ(outcome.reason, "SPLIT BRAIN since yesterday; the thin pool below is filling up");
    drbd.now = testing::FakeMirror::connected();
    EXPECT_EQ(agent().monitor().code, ExitCode::degraded);
}

TEST_F(MirrorActions, a_mirror_that_is_not_whole_is_degraded_and_says_why) {
    drbd.now = testing::FakeMirror::connected();
    drbd.now.peers[0].volumes[0].replication = Replication::sync_target;
    drbd.now.volumes[0].disk = Disk::inconsistent;
    EXPECT_EQ(agent().monitor().code, ExitCode::degraded);
    EXPECT_THAT(agent().monitor().reason, HasSubstr("being resynced"));
    drbd.now.peers[0].role = Role::primary; // it shows this
    EXPECT_EQ(agent().monitor().code, ExitCode::success);
    drbd.now = testing::FakeMirror::connected();
    drbd.now.detour = "drbdsetup timed out after 6 s";
    EXPECT_EQ(agent().monitor().code, ExitCode::degraded);
    EXPECT_EQ(agent().monitor().reason, drbd.now.detour);
}

TEST_F(MirrorActions, a_replica_whose_peer_has_just_died_is_not_a_failed_one) {
    drbd.now = testing::FakeMirror::connected();
    drbd.now.peers[0].connection = Connection::connecting;
    drbd.now.peers[0].role = Role::unknown;
    drbd.now.peers[0].volumes[0].disk = Disk::unknown;
    EXPECT_EQ(agent().monitor().code, ExitCode::success);
    drbd.now.role = Role::primary;
    EXPECT_EQ(agent().monitor().code, ExitCode::degraded_promoted);
}

TEST_F(MirrorActions, a_promoted_copy_without_its_peer_can_be_moved_by_another_dc) {
    drbd.now = testing::FakeMirror::connected(Role::primary);
    drbd.now.peers[0].connection = Connection::connecting;
    drbd.now.peers[0].volumes[0].disk = Disk::unknown;
    EXPECT_EQ(agent().monitor(false).code, ExitCode::degraded_promoted);
    EXPECT_EQ(agent().monitor(true).code, ExitCode::running_promoted);
    caretaker.warnings = {"SPLIT BRAIN since yesterday"};
    EXPECT_EQ(agent().monitor(true).code, ExitCode::degraded_promoted)
        << "needs a hand in any case";
}

TEST_F(MirrorActions, the_link_is_watched_from_start_to_stop) {
    agent().start();
    EXPECT_TRUE(watcher.watching);
    EXPECT_TRUE(caretaker.noted);
    watcher.watching = false; // killed by a stranger
    agent().monitor();
    EXPECT_TRUE(watcher.watching);
    agent().stop();
    EXPECT_FALSE(watcher.watching);
}

TEST_F(MirrorActions, a_side_of_a_split_brain_is_not_promoted_without_an_operator) {
    caretaker.held = "not promoted without an operator";
    drbd.when_up = testing::FakeMirror::connected();
    drbd.when_up.peers[0].connection = Connection::connecting;
    drbd.when_up.peers[0].volumes[0].disk = Disk::unknown;
    EXPECT_EQ(agent().start().code, ExitCode::success);
    const auto seen = agent().monitor();
    EXPECT_EQ(seen.code, ExitCode::degraded);
    EXPECT_THAT(seen.reason, HasSubstr(caretaker.held));
    agent().notify("post", "stop");
    const auto promoted = agent().promote();
    EXPECT_EQ(promoted.code, ExitCode::error);
    EXPECT_THAT(promoted.reason, HasSubstr(caretaker.held));
    EXPECT_THAT(score.published, ElementsAre("-INFINITY", "-INFINITY", "-INFINITY", "-INFINITY"));
    drbd.now.role = Role::primary;
    EXPECT_EQ(agent().monitor().code, ExitCode::degraded_promoted) << "who works goes on";
    EXPECT_EQ(score.published.back(), "10000");
}

TEST_F(MirrorActions, a_stop_takes_back_what_the_cluster_was_told) {
    drbd.now = testing::FakeMirror::connected();
    EXPECT_EQ(agent().stop().code, ExitCode::success);
    EXPECT_THAT(caretaker.notes, ElementsAre("withdrawn"));
}

TEST_F(MirrorActions, notify_always_succeeds) {
    drbd.on_observe = [] { return fail(ErrorKind::timeout, "drbdsetup hangs"); };
    EXPECT_EQ(agent().notify("post", "start").code, ExitCode::success);
}

} // namespace
} // namespace twinsite::mirror::agent_test
