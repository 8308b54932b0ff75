#include "agents/mirror/caretaker.hpp"
#include "agents/mirror/promotion_ban.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/mirror/fake_mirror.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::mirror {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

class FakeCluster final : public process::CommandRunner {
public:
    bool reachable = true;
    std::string answer;
    std::vector<process::Command> asked;

    Result<process::Output> run(const process::Command& command,
                                const Deadline& /*deadline*/) override {
        asked.push_back(command);
        return process::Output{reachable ? 0 : 102, answer, reachable ? "" : "not connected"};
    }
};

class CaretakerOfRed : public ::testing::Test {
protected:
    LocalCaretaker caretaker() {
        return {"red", folders, drbd, cluster, clock, [this] { return now; }, plan};
    }
    std::string look(const Observation& seen) {
        drbd.now = seen;
        return join(caretaker().look_after(seen, assess(seen, ScoreTable{}), deadline), "; ");
    }
    void remember(const std::function<void(Memory&)>& change) {
        EXPECT_TRUE(file().update(change, clock, deadline));
    }
    [[nodiscard]] MemoryFile file() const { return {folders.state, folders.run, "red"}; }

    /// The link watcher's process, and what it noted last.
    void watched(const std::string& process, const std::string& mark) {
        static_cast<void>(scratch.write("run/red.watcher", process + "\n"));
        static_cast<void>(scratch.write("run/red.link", "up 0 5 " + mark + "\n"));
    }
    static Observation whole() { return testing::FakeMirror::connected(); }
    static Observation alone() {
        auto seen = testing::FakeMirror::connected(Role::primary);
        seen.peers[0].connection = Connection::stand_alone;
        seen.peers[0].volumes[0].disk = Disk::unknown;
        return seen;
    }

    testing::ScratchDirectory scratch;
    Folders folders{.state = scratch.path() / "state",
                    .run = scratch.path() / "run",
                    .devices = scratch.path() / "devices",
                    .drbd = {.main = scratch.path() / "drbd.conf",
                             .folder = scratch.path() / "drbd.d",
                             .registry = scratch.path() / "registry"}};
    testing::FakeClock clock;
    Deadline deadline = Deadline::after(clock, Milliseconds(5000));
    FakeCluster cluster;
    testing::FakeMirror drbd;
    UnixTime now = 1000;
    CarePlan plan;
};

TEST_F(CaretakerOfRed, a_hold_may_pass_while_only_the_link_to_a_promoted_peer_is_lost) {
    Observation apart = alone();
    apart.role = Role::secondary;
    PeerRecord record{.contact = Contact{.seen = clock.now(), .peer = Role::primary}};
    const auto may_pass = [&](const Observation& seen) {
        static_cast<void>(scratch.write("run/red.peer", text_of(record)));
        return caretaker().hold_may_pass(seen);
    };
    EXPECT_FALSE(may_pass(apart)) << "nobody watched the members";
    record.members.take({.members = {{1, 1}, {2, 1}}, .expected = 2}, clock.now());
    EXPECT_TRUE(may_pass(apart));
    EXPECT_FALSE(may_pass(whole()));
    clock.pause(Milliseconds(1000));
    record.members.take({.members = {{1, 1}}, .expected = 2}, clock.now());
    EXPECT_FALSE(may_pass(apart));
}

TEST_F(CaretakerOfRed, a_whole_mirror_without_a_past_costs_nothing) {
    EXPECT_EQ(look(whole()), "");
    EXPECT_THAT(cluster.asked, IsEmpty());
}

/// Seen in the lab: the promoted side lost its disk, and the only good copy was not promoted.
TEST_F(CaretakerOfRed, what_a_peer_without_a_good_disk_lacks_is_no_doubt_about_this_copy) {
    for (const Disk disk : {Disk::diskless, Disk::attaching, Disk::detaching, Disk::failed,
                            Disk::negotiating, Disk::inconsistent, Disk::outdated}) {
        auto seen = testing::FakeMirror::connected(Role::secondary, Role::primary);
        seen.peers[0].volumes[0].disk = disk;
        seen.peers[0].volumes[0].out_of_sync_kib = 8;
        EXPECT_EQ(caretaker().held_back(seen, deadline), "");
        EXPECT_EQ(look(seen), "");
        EXPECT_THAT(drbd.calls, IsEmpty()) << "the peer has no other disk than ours";
    }
}

TEST_F(CaretakerOfRed, unsent_writes_are_remembered_when_the_peer_loses_its_disk_afterwards) {
    auto seen = testing::FakeMirror::connected(Role::secondary, Role::primary);
    seen.peers[0].volumes[0].out_of_sync_kib = 8;
    EXPECT_NE(look(seen), "");
    seen.peers[0].volumes[0].disk = Disk::diskless;
    for (const int node_id : {-1, 1}) { // 8.4 and 9
        for (const Role role : {Role::primary, Role::secondary}) {
            seen.peers[0].node_id = node_id;
            seen.peers[0].role = role;
            static_cast<void>(look(seen));
            EXPECT_THAT(caretaker().held_back(seen, deadline),
                        HasSubstr("the peer has newer data"));
        }
    }
}

/// Found by the campaign: after a detach at the end of a resync the promoted peer stood in
/// WFBitMapS for minutes and replicated nothing, while this copy counted as up to date.
TEST_F(CaretakerOfRed, writes_that_the_peer_does_not_send_are_fetched_and_no_promotion_loses_them) {
    auto seen = testing::FakeMirror::connected(Role::secondary, Role::primary);
    seen.peers[0].volumes[0].out_of_sync_kib = 8;
    EXPECT_THAT(caretaker().held_back(seen, deadline), HasSubstr("not sent 8 KiB"));
    EXPECT_THAT(look(seen), HasSubstr("not sent 8 KiB that it wrote, though it is connected"));
    EXPECT_THAT(drbd.calls, ::testing::ElementsAre("fetch marked"));
    EXPECT_TRUE(file().load()->peer_is_ahead) << "should the peer die now";

    // Killed between the end of the old connection and the new one.
    auto parted = testing::FakeMirror::connected();
    parted.peers[0].connection = Connection::stand_alone;
    look(parted);
    EXPECT_THAT(drbd.calls, SizeIs(2));

    EXPECT_EQ(look(whole()), "");
    EXPECT_EQ(look(whole()), "");
    EXPECT_FALSE(file().load()->peer_is_ahead);
    look(parted); // by an operator's hand
    EXPECT_THAT(drbd.calls, SizeIs(2));
}

TEST_F(CaretakerOfRed, what_a_verify_found_is_left_to_the_operator) {
    remember([](Memory& memory) { memory.differing_kib = 8; });
    auto seen = testing::FakeMirror::connected(Role::secondary, Role::primary);
    seen.peers[0].volumes[0].out_of_sync_kib = 8;
    EXPECT_EQ(caretaker().held_back(seen, deadline), "");
    look(seen);
    EXPECT_THAT(drbd.calls, IsEmpty());
    seen.role = Role::primary;
    seen.peers[0].volumes[0].out_of_sync_kib = 80; // the side that has it all
    look(seen);
    EXPECT_THAT(drbd.calls, IsEmpty());
}

constexpr const char* ban_of_rz2 =
    R"(<rsc_location id="twinsite-mirror-fence-red" node="rz2-a" score="-1234567"/>)";

TEST_F(CaretakerOfRed, a_ban_is_lifted_when_both_sides_are_whole_and_not_before) {
    remember([](Memory& memory) { memory.banned_node = "rz2-a"; });
    cluster.answer = ban_of_rz2;
    look(alone());
    for (const auto& command : cluster.asked) {
        EXPECT_THAT(command.text(), Not(HasSubstr("--delete")));
    }
    cluster.asked.clear();
    look(whole());
    ASSERT_THAT(cluster.asked, SizeIs(2));
    EXPECT_EQ(cluster.asked[1].text(), "cibadmin --delete --xpath "
                                       "//rsc_location[@id='twinsite-mirror-fence-red' and "
                                       "@node='rz2-a' and @score='-1234567']")
        << "never one that bans this side, and never that of the next loss";
    EXPECT_EQ(file().load().value().banned_node, "");
    look(whole());
    EXPECT_THAT(cluster.asked, SizeIs(2));
}

TEST_F(CaretakerOfRed, a_ban_stays_when_the_link_is_lost_again_after_it_was_read) {
    remember([](Memory& memory) { memory.banned_node = "rz2-a"; });
    cluster.answer = ban_of_rz2;
    drbd.on_observe = [this] {
        drbd.now = testing::FakeMirror::disconnected(Role::primary);
        return Status{};
    };
    look(whole());
    EXPECT_THAT(cluster.asked, SizeIs(1));
    EXPECT_EQ(file().load().value().banned_node, "rz2-a");
}

TEST_F(CaretakerOfRed, a_ban_that_could_not_be_lifted_is_tried_again) {
    remember([](Memory& memory) { memory.banned_node = "rz2-a"; });
    cluster.reachable = false;
    look(whole());
    EXPECT_EQ(file().load().value().banned_node, "rz2-a");
    cluster.reachable = true;
    cluster.answer = ban_of_rz2;
    look(whole());
    EXPECT_EQ(file().load().value().banned_node, "");
}

TEST_F(CaretakerOfRed, a_record_that_cannot_be_read_keeps_from_promotion) {
    const auto lost = testing::FakeMirror::disconnected();
    EXPECT_EQ(caretaker().held_back(lost, deadline), "");
    static_cast<void>(scratch.write("state/red.json", "{ damaged"));
    EXPECT_THAT(caretaker().held_back(lost, deadline), HasSubstr("is unknown"));
    EXPECT_EQ(caretaker().held_back(whole(), deadline), "");
}

TEST_F(CaretakerOfRed, what_the_disk_has_no_room_for_is_kept_all_the_same) {
    // A folder of its own where the new file should be written: nothing can be stored.
    std::filesystem::create_directories(folders.state / "red.json" / "full");
    remember([](Memory& memory) { memory.split_brain = SplitBrain{.detected = 500}; });
    EXPECT_NE(caretaker().held_back(testing::FakeMirror::disconnected(), deadline), "");
    EXPECT_EQ(file().load()->split_brain->detected, 500);
}

TEST_F(CaretakerOfRed, a_split_brain_is_shown_until_it_is_over) {
    const SplitBrain split{
        .detected = 500, .generation = "1:2:3:4", .role = Role::primary, .out_of_sync_kib = 3072};
    remember([&](Memory& memory) { memory.split_brain = split; });
    EXPECT_THAT(look(alone()), HasSubstr("SPLIT BRAIN since"));
    EXPECT_THAT(cluster.asked[0].text(), HasSubstr("cibadmin --query --xpath"));
    EXPECT_THAT(cluster.asked[1].text(), HasSubstr("--update=500 1:2:3:4 Primary 3072"));
    cluster.answer = "<xpath-query>\n<nvpair id=\"status-1-mirror-split-red\" "
                     "name=\"mirror-split-red\" value=\"500 1:2:3:4 Primary 3072\"/>\n"
                     "<nvpair id=\"status-2-mirror-split-red\" name=\"mirror-split-red\" "
                     "value=\"501 8:2:9:0 Secondary 16\"/>\n</xpath-query>\n";
    look(alone());
    EXPECT_THAT(cluster.asked[3].text(), HasSubstr("Primary 3072 0000000000000002"));
    EXPECT_EQ(file().load().value().split_brain->ancestor, "0000000000000002");
    cluster.answer.clear();
    cluster.reachable = false;
    look(whole());
    EXPECT_TRUE(file().load().value().split_brain) << "else the attribute would stay for ever";
    cluster.reachable = true;
    EXPECT_EQ(look(whole()), "");
    EXPECT_THAT(cluster.asked.back().text(), HasSubstr("--delete"));
    EXPECT_FALSE(file().load().value().split_brain);
}

TEST_F(CaretakerOfRed, standing_alone_is_no_split_brain_by_itself) {
    EXPECT_EQ(look(alone()), "");
}

TEST_F(CaretakerOfRed, remembers_the_last_roles_and_survives_a_damaged_file) {
    static_cast<void>(scratch.write("state/red.json", "{ damaged"));
    EXPECT_EQ(file().load().error().kind, ErrorKind::protocol);
    EXPECT_THAT(look(alone()), HasSubstr("was damaged"));
    caretaker().note_role(Role::primary, deadline);
    EXPECT_THAT(look(alone()), HasSubstr("was damaged")) << "a new file does not know it either";
    EXPECT_EQ(look(whole()), "");
    EXPECT_EQ(look(alone()), "");
    for (int i = 0; i < 40; ++i) {
        now = i;
        caretaker().note_role(i % 2 == 0 ? Role::primary : Role::secondary, deadline);
    }
    const auto roles = file().load().value().roles;
    ASSERT_THAT(roles, SizeIs(remembered_roles));
    EXPECT_EQ(roles.back(), (RoleChange{39, Role::secondary}));
}

TEST_F(CaretakerOfRed, a_refusal_is_told_once) {
    static_cast<void>(scratch.write("run/red.refusal", "the peer may have\nnewer data\n"));
    EXPECT_EQ(caretaker().take_refusal(), "the peer may have?newer data");
    EXPECT_EQ(caretaker().take_refusal(), "");
}

TEST_F(CaretakerOfRed, both_copies_are_compared_when_it_is_time_and_the_result_is_shown) {
    const auto comparisons = [&] {
        return std::count_if(cluster.asked.begin(), cluster.asked.end(), [](const auto& command) {
            return command.text().starts_with("drbdadm verify");
        });
    };
    auto seen = testing::FakeMirror::connected(Role::primary);
    now = 100L * 86400;
    EXPECT_EQ(look(seen), "");
    EXPECT_THAT(cluster.asked, IsEmpty());
    plan.verify.every_days = 7;
    look(seen);
    EXPECT_THAT(cluster.asked, IsEmpty()) << "nobody watches the link";
    watched("17", "17.1000.1");
    look(seen);
    ASSERT_THAT(cluster.asked, SizeIs(2));
    EXPECT_EQ(cluster.asked[1].text(),
              "drbdadm verify --setup-option=--start=0K --setup-option=--stop=4194304K red/0");
    seen.peers[0].volumes[0].replication = Replication::verify;
    look(seen);
    seen.peers[0].volumes[0].replication = Replication::established;
    seen.peers[0].volumes[0].out_of_sync_kib = 8;
    EXPECT_THAT(look(seen), HasSubstr("verify found 8 KiB that differ"));
    EXPECT_EQ(file().load().value().verified, now);
    now += 3600;
    EXPECT_THAT(look(seen), HasSubstr("8 KiB")) << "until it was resynced";
    seen.peers[0].volumes[0].out_of_sync_kib = 0;
    EXPECT_EQ(look(seen), "");
    EXPECT_EQ(comparisons(), 1);
    now += 7L * 86400;
    look(seen);
    EXPECT_EQ(comparisons(), 2);
}

TEST_F(CaretakerOfRed, a_takeover_does_not_repeat_the_comparison_that_the_peer_made) {
    now = 100L * 86400;
    plan.verify.every_days = 7;
    watched("17", "17.1000.1");
    cluster.answer = R"(name="mirror-verified-red" host="rz2-a" value="8600000")";
    look(testing::FakeMirror::connected(Role::primary));
    EXPECT_EQ(file().load().value(), Memory{.verified = 8600000});
}

TEST_F(CaretakerOfRed, a_comparison_that_was_cut_off_does_not_count) {
    remember([&](Memory& memory) { memory.verify_begun = 900; });
    look(alone());
    EXPECT_EQ(file().load().value().verified, 0);
    EXPECT_EQ(file().load().value().verify_begun, 0);
}

TEST_F(CaretakerOfRed, a_comparison_that_was_cut_off_between_two_looks_is_made_again) {
    const auto seen = testing::FakeMirror::connected(Role::primary);
    now = 100L * 86400;
    plan.verify.every_days = 7;
    // The link healed; the watcher was replaced and has seen nothing yet; the node was up again.
    for (const auto& [watcher, note] :
         {std::pair{"17", "17.1000.3"}, std::pair{"", "17.1000.1"}, std::pair{"99", "17.1000.1"}}) {
        watched("17", "17.1000.1");
        look(seen);
        EXPECT_EQ(file().load()->verify_begun, now);
        watched(watcher, note);
        look(seen);
        EXPECT_EQ(file().load()->verified, 0) << watcher << " " << note;
        EXPECT_EQ(file().load()->verify_begun, 0);
    }
}

TEST_F(CaretakerOfRed, an_asynchronous_peer_that_is_behind_is_shown) {
    auto seen = testing::FakeMirror::connected(Role::primary);
    seen.peers[0].volumes[0].out_of_sync_kib = 5000;
    caretaker().note_options({.protocol = "A", .port = 1});
    EXPECT_EQ(look(seen), "");
    EXPECT_EQ(cluster.asked.at(0).text(),
              "attrd_updater --quiet --name=mirror-behind-red --update=5000");
    plan.most_behind_kib = 4096;
    EXPECT_THAT(look(seen), HasSubstr("5000 KiB behind"));
    caretaker().note_options({.protocol = "C", .port = 1});
    EXPECT_EQ(look(seen), "");
}

TEST_F(CaretakerOfRed, what_a_peer_was_behind_is_no_longer_told_after_a_demotion) {
    const std::string gone = "attrd_updater --quiet --name=mirror-behind-red --delete";
    caretaker().note_options({.protocol = "A", .port = 1});
    look(testing::FakeMirror::connected(Role::primary));
    cluster.asked.clear();
    cluster.reachable = false;
    look(whole());
    cluster.reachable = true;
    look(whole());
    look(whole());
    ASSERT_THAT(cluster.asked, SizeIs(2)) << "until it is gone, and not again";
    EXPECT_EQ(cluster.asked[1].text(), gone);
    look(testing::FakeMirror::connected(Role::primary));
    cluster.asked.clear();
    caretaker().withdraw(deadline);
    ASSERT_THAT(cluster.asked, SizeIs(1)) << "also at a stop without a monitor in between";
    EXPECT_EQ(cluster.asked[0].text(), gone);
}

TEST_F(CaretakerOfRed, when_the_copies_were_compared_last_is_shown_once_an_hour) {
    remember([](Memory& memory) { memory.verified = 900; });
    look(whole());
    look(whole());
    ASSERT_THAT(cluster.asked, SizeIs(1));
    EXPECT_EQ(cluster.asked[0].text(),
              "attrd_updater --quiet --name=mirror-verified-red --update=900");
    now += 3600;
    look(whole());
    EXPECT_THAT(cluster.asked, SizeIs(2)) << "the cluster may have forgotten it";
    now -= 86400;
    look(whole());
    EXPECT_THAT(cluster.asked, SizeIs(3)) << "a clock that was set back hides nothing";
}

TEST_F(CaretakerOfRed, who_uses_the_device_hears_of_a_lost_disk) {
    const auto told = [&] { return block::noted_warning(folders.devices, "147:0"); };
    look(whole());
    EXPECT_EQ(told(), "");
    auto seen = testing::FakeMirror::connected(Role::primary);
    seen.volumes[0].disk = Disk::diskless;
    look(seen);
    EXPECT_EQ(told(), "the local disk of the mirror has failed (Diskless)");
    seen.volumes[0].client = true; // without a disk on purpose
    look(seen);
    EXPECT_EQ(told(), "");
}

TEST_F(CaretakerOfRed, an_accepted_loss_is_accepted_once) {
    remember([](Memory& memory) { memory.loss_accepted = true; });
    look(alone());
    EXPECT_TRUE(file().load()->loss_accepted);
    cluster.asked.clear();
    look(whole());
    EXPECT_FALSE(file().load()->loss_accepted);
    ASSERT_THAT(cluster.asked, SizeIs(1));
    EXPECT_EQ(cluster.asked[0].text(),
              "attrd_updater --quiet --name=mirror-accept-loss-red --delete");
}

TEST_F(CaretakerOfRed, a_link_that_is_up_after_flapping_does_not_degrade_the_monitor) {
    const auto promoted = testing::FakeMirror::connected(Role::primary);
    static_cast<void>(scratch.write("run/red.link", "lost 1 5 17.1000.2\n"));
    EXPECT_EQ(look(promoted), "");
    static_cast<void>(scratch.write("run/red.link", "flapping 4 5 17.1000.9\n"));
    EXPECT_EQ(look(promoted), "") << "the node attribute reports it";
    EXPECT_EQ(look(whole()), "");
}

TEST_F(CaretakerOfRed, a_split_brain_that_follows_another_trouble_is_told_anew_once) {
    const auto told_anew = [&](const Observation& seen) {
        auto monitor = caretaker();
        monitor.look_after(seen, assess(seen, ScoreTable{}), deadline);
        return monitor.must_be_told_anew("any wording");
    };
    EXPECT_FALSE(caretaker().must_be_told_anew(""));
    EXPECT_FALSE(caretaker().must_be_told_anew("not replicated"));
    remember([](Memory& memory) { memory.split_brain = SplitBrain{.detected = 5}; });
    EXPECT_TRUE(told_anew(alone()));
    EXPECT_FALSE(told_anew(alone()));
    EXPECT_FALSE(told_anew(alone()));
    EXPECT_FALSE(caretaker().must_be_told_anew(""));
    EXPECT_FALSE(told_anew(alone())) << "the code changes by itself";

    auto suspended = alone();
    suspended.suspended = "user";
    EXPECT_TRUE(told_anew(suspended));
    EXPECT_FALSE(told_anew(suspended));
    EXPECT_TRUE(caretaker().must_be_told_anew("not replicated")) << "I/O has resumed";
}

TEST_F(CaretakerOfRed, a_record_of_a_newer_release_is_reported_and_prevents_a_takeover) {
    Observation apart = alone();
    apart.role = Role::secondary;
    for (const auto& [name, text] : {std::pair("state/red.json", R"({"version": 2})"),
                                     std::pair("run/red.peer", "version 2\n")}) {
        const auto stored = scratch.write(name, text);
        const auto refusal = ::testing::AllOf(HasSubstr(name), HasSubstr("has format version 2"));
        EXPECT_THAT(look(whole()), refusal);
        EXPECT_EQ(caretaker().held_back(whole(), deadline), "");
        EXPECT_THAT(caretaker().held_back(apart, deadline), refusal);
        std::filesystem::remove(stored);
    }
}

TEST_F(CaretakerOfRed, names_that_are_not_plain_reach_no_xml) {
    EXPECT_FALSE(place_ban("red", "clone\"/><x", new_ban("rz1-a"), cluster, deadline));
    EXPECT_FALSE(place_ban("red", "clone", new_ban("a b"), cluster, deadline));
    EXPECT_FALSE(lift_ban("red", {"a' or @node='b", "-5"}, cluster, deadline));
    EXPECT_FALSE(lift_ban("red", {"a", "-5' or '1"}, cluster, deadline));
    EXPECT_THAT(cluster.asked, IsEmpty());
}

} // namespace
} // namespace twinsite::mirror
