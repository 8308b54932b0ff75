// A mirror under the policy "arbitrated": its handler and its agent do what this host's arbiter
// says.
#include "agents/mirror/caretaker.hpp"
#include "agents/mirror/handler/handler.hpp"
#include "arbiter/server.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/mirror/fake_cluster.hpp"
#include "tests/unit/mirror/fake_mirror.hpp"

#include <twinsite/arbiter/local_activity.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <mutex>

namespace twinsite::mirror {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

/// Answers at a socket, in a thread of its own.
class FakeArbiter {
public:
    explicit FakeArbiter(const std::filesystem::path& file)
        : server_(arbiter::Server::listen(file).value())
        , thread_([this] { serve(); }) {}
    FakeArbiter(const FakeArbiter&) = delete;
    FakeArbiter& operator=(const FakeArbiter&) = delete;
    FakeArbiter(FakeArbiter&&) = delete;
    FakeArbiter& operator=(FakeArbiter&&) = delete;
    ~FakeArbiter() {
        over_ = true;
        thread_.join();
    }

    void says(const std::string& question, std::string reply) {
        const std::scoped_lock lock(mutex_);
        replies_[question] = std::move(reply);
    }
    std::vector<std::string> asked() {
        const std::scoped_lock lock(mutex_);
        return asked_;
    }

private:
    void serve() {
        SystemClock clock;
        while (!over_) {
            server_.serve([this](const std::vector<std::string>& words) {
                const std::scoped_lock lock(mutex_);
                asked_.push_back(fmt::format("{}", fmt::join(words, " ")));
                const auto reply = replies_.find(words.empty() ? "" : words[0]);
                return (reply == replies_.end() ? "refused 0 no" : reply->second) + "\n";
            });
            clock.pause(Milliseconds(1));
        }
    }

    arbiter::Server server_;
    std::mutex mutex_;
    std::map<std::string, std::string> replies_;
    std::vector<std::string> asked_;
    std::atomic<bool> over_ = false;
    std::thread thread_;
};

class Arbitrated : public ::testing::Test {
protected:
    Arbitrated() {
        drbd.now = testing::FakeMirror::disconnected(Role::primary);
        folders = {.state = scratch.path() / "state",
                   .run = scratch.path() / "run",
                   .devices = scratch.path() / "devices"};
        folders.corosync =
            scratch.write("corosync.conf", "quorum {\n device {\n  model: arbiter\n");
        folders.arbiter = scratch.path() / "arbiter-socket";
    }

    int fence_peer() {
        const HandlerCall call{.event = "fence-peer",
                               .resource = "red",
                               .peer = "rz2-a",
                               .mirror = "mirror_red",
                               .own_node = "rz1-a"};
        return Handler(call, {drbd, cluster, clock, [] { return UnixTime{1000}; }, folders}).run();
    }
    LocalCaretaker caretaker() {
        return {"red", folders, drbd, cluster, clock, [] { return UnixTime{1000}; }};
    }
    [[nodiscard]] Deadline soon() const { return Deadline::after(clock, Milliseconds(5'000)); }

    testing::ScratchDirectory scratch;
    Folders folders;
    testing::FakeClock clock;
    testing::FakeMirror drbd;
    testing::FakeCluster cluster{clock};
};

TEST_F(Arbitrated, a_promoted_copy_goes_on_when_the_witness_has_noted_it) {
    FakeArbiter arbiter(folders.arbiter);
    arbiter.says("go-on", "not-yet 0 Corosync has not noticed yet");
    int looks = 0;
    clock.on_pause = [&] {
        if (++looks == 3) {
            arbiter.says("go-on", "given 0 this part of the cluster goes on");
        }
    };
    EXPECT_EQ(fence_peer(), 4);
    EXPECT_THAT(arbiter.asked(), Contains(StartsWith("go-on red ")));
    EXPECT_FALSE(cluster.banned()) << "the witness keeps the other copy from promotion, not a ban";
}

TEST_F(Arbitrated, without_an_arbiter_writes_wait) {
    EXPECT_EQ(fence_peer(), 1);
    EXPECT_GT(cluster.asked_for + clock.now().time_since_epoch(), Milliseconds(500'000));
}

TEST_F(Arbitrated, a_copy_is_promoted_as_the_witness_says) {
    drbd.now.role = Role::secondary;
    FakeArbiter arbiter(folders.arbiter);
    arbiter.says("promote", "given 0 rz2-a is dead, and had written nothing alone");
    EXPECT_EQ(fence_peer(), 4);
    arbiter.says("promote", "refused 0 rz2 wrote it alone");
    EXPECT_EQ(fence_peer(), 1);
    EXPECT_THAT(arbiter.asked(), Not(Contains(StartsWith("seize"))));
    cluster.accepted_loss = "999";
    arbiter.says("seize", "given 0 an operator accepts the loss");
    EXPECT_EQ(fence_peer(), 4) << "twinsite go-live has been here";
}

TEST_F(Arbitrated, a_copy_that_has_to_wait_is_held_back_and_not_degraded) {
    drbd.now.role = Role::secondary;
    FakeArbiter arbiter(folders.arbiter);
    arbiter.says("would-promote", "refused 0 rz2 wrote it alone");
    auto care = caretaker();
    EXPECT_THAT(care.held_back(drbd.now, soon()), HasSubstr("not promoted: rz2 wrote it alone"));
    EXPECT_TRUE(care.hold_may_pass(drbd.now));
    EXPECT_FALSE(care.hold_is_undecided());
    arbiter.says("would-promote", "not-yet 0 the witness is unavailable");
    EXPECT_NE(care.held_back(drbd.now, soon()), "");
    EXPECT_TRUE(care.hold_is_undecided()) << "a promotion waits instead of failing";
    arbiter.says("would-promote", "given 0 rz2-a is dead");
    EXPECT_EQ(care.held_back(drbd.now, soon()), "");
}

TEST_F(Arbitrated, a_copy_that_follows_one_beyond_a_cut_is_held_back) {
    drbd.now = testing::FakeMirror::connected(Role::secondary);
    drbd.now.peers.front().role = Role::primary;
    FakeArbiter arbiter(folders.arbiter);
    arbiter.says("apart", "given 0 rz2-a is in another partition");
    auto care = caretaker();
    EXPECT_EQ(care.held_back(drbd.now, soon()),
              "not promoted: rz2-a is in another partition and holds the promoted role");
    drbd.now.peers.front().role = Role::secondary;
    EXPECT_EQ(care.held_back(drbd.now, soon()), "") << "one of the two has to be";
    drbd.now.peers.front().role = Role::primary;
    arbiter.says("apart", "refused 0 no copy of it lives beyond a cut");
    EXPECT_EQ(care.held_back(drbd.now, soon()), "") << "a planned move needs the score";
}

TEST_F(Arbitrated, copies_that_are_the_same_again_end_what_was_noted_before_they_were_looked_at) {
    drbd.now = testing::FakeMirror::connected(Role::primary);
    FakeArbiter arbiter(folders.arbiter);
    arbiter.says("solo", "given 17 rz1");
    auto care = caretaker();
    care.look_after(drbd.now, assess(drbd.now, ScoreTable{}), soon());
    EXPECT_THAT(arbiter.asked(), Contains("end-solo red 17"));
}

TEST_F(Arbitrated, only_a_promoted_replica_asks_to_end_the_solo_of_the_other_site) {
    FakeArbiter arbiter(folders.arbiter);
    arbiter.says("solo", "given 17 rz2");
    for (const Role role : {Role::secondary, Role::primary}) {
        drbd.now = testing::FakeMirror::connected(role);
        caretaker().look_after(drbd.now, assess(drbd.now, ScoreTable{}), soon());
        EXPECT_EQ(arbiter.asked().back(),
                  role == Role::primary ? "end-solo red promoted 17" : "end-solo red 17");
    }
}

TEST_F(Arbitrated, a_connected_replica_waits_for_the_vms_of_another_partition) {
    drbd.now = testing::FakeMirror::connected(Role::secondary);
    drbd.now.peers.front().role = Role::secondary;
    EXPECT_THAT(caretaker().held_back(drbd.now, soon()), HasSubstr("unreachable"));
    FakeArbiter arbiter(folders.arbiter);
    arbiter.says("occupied", "given 0 active on rz2-b");
    EXPECT_EQ(caretaker().held_back(drbd.now, soon()), "not promoted: active on rz2-b");
}

TEST_F(Arbitrated, a_current_replica_keeps_its_score_while_fencing_is_scheduled) {
    drbd.now.role = Role::secondary;
    PeerRecord record;
    record.contact =
        Contact{.seen = clock.now(), .at = 1000, .peer = Role::primary, .disk = Disk::up_to_date};
    static_cast<void>(scratch.write("run/red.peer", text_of(record)));
    FakeArbiter arbiter(folders.arbiter);
    EXPECT_FALSE(caretaker().awaits_fencing(drbd.now, soon()));
    arbiter.says("current", "given 0 no site has unreplicated writes");
    EXPECT_TRUE(caretaker().awaits_fencing(drbd.now, soon()));
    clock.pause(Milliseconds(20'000));
    EXPECT_FALSE(caretaker().awaits_fencing(drbd.now, soon()));
}

TEST_F(Arbitrated, a_lun_is_active_from_before_its_promotion_until_its_demotion) {
    const arbiter::LocalActivity activity(folders.arbiter);
    ASSERT_TRUE(caretaker().prepare_promotion(drbd.now, false, soon()));
    EXPECT_THAT(activity.read().luns, Contains("red"));
    caretaker().note_role(Role::secondary, soon());
    EXPECT_TRUE(activity.read().luns.empty());
}

} // namespace
} // namespace twinsite::mirror
