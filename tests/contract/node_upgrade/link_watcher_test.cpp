// The link watcher of another release is replaced. Real processes; drbdsetup is a mock.
#include "agents/mirror/link_watcher.hpp"
#include "tests/support/scratch_directory.hpp"

#include <twinsite/base/file.hpp>

#include <gtest/gtest.h>
#include <sys/wait.h>

#include <cstdlib>
#include <fstream>

namespace twinsite::mirror {
namespace {

constexpr std::string_view connected_state =
    "exists resource name:red role:Secondary\n"
    "exists connection name:red conn-name:peer connection:Connected role:Primary\n"
    "exists device name:red volume:0 minor:0 disk:UpToDate\n"
    "exists peer-device name:red conn-name:peer volume:0 replication:Established "
    "peer-disk:UpToDate\n";
constexpr std::string_view end_of_state = "exists -\n";

class WatcherUpgrade : public ::testing::Test {
protected:
    void SetUp() override {
        const char* path = std::getenv("PATH");
        original_path = path == nullptr ? "/usr/bin:/bin" : path;
        ::setenv("PATH", (directory.string() + ":" + original_path).c_str(), 1);
        static_cast<void>(scratch.write("attrd_updater", "#!/bin/sh\n", 0755));
        static_cast<void>(scratch.write(
            "drbdsetup",
            "#!/bin/sh\n[ \"$2\" = red ] && exec tail -n +1 -f --pid=$PPID \"$0.events\"\n", 0755));
        report(connected_state);
    }
    void TearDown() override {
        EXPECT_TRUE(holder.end(soon(), Milliseconds::zero()));
        EXPECT_TRUE(children_exit());
        ::setenv("PATH", original_path.c_str(), 1);
    }

    [[nodiscard]] Deadline soon() const { return Deadline::after(clock, Milliseconds(20'000)); }
    bool eventually(const std::function<bool()>& condition) {
        return poll_until(clock, soon(), Milliseconds(10), condition);
    }
    bool children_exit() {
        return eventually([] { return ::waitpid(-1, nullptr, WNOHANG) < 0; });
    }
    void report(std::string_view events) const {
        std::ofstream(directory / "drbdsetup.events", std::ios::app) << events;
    }
    bool link_becomes(std::string_view state) {
        return eventually([&] { return read_link(folders, "red").state == state; });
    }
    bool records_contact() {
        const TimePoint since = clock.now();
        return eventually([&] {
            const auto contact = read_contact(directory, "red");
            return contact && contact->seen > since && contact->peer == Role::primary;
        });
    }
    void start_earlier(const std::string& mode) {
        process::SystemCommandRunner runner;
        EXPECT_TRUE(runner.run_ok({{EARLIER_LINK_WATCHER, directory, mode}, {}, {}}, soon()));
        EXPECT_TRUE(eventually([&] { return holder.id().has_value(); }));
        earlier = holder.id().value_or(0);
    }
    bool is_replaced() {
        return eventually([&] { return holder.id().value_or(earlier) != earlier; });
    }
    bool survives_a_monitor() {
        return watcher.keep_watching() && children_exit() && holder.id() == earlier;
    }

    testing::ScratchDirectory scratch;
    std::filesystem::path directory = scratch.path();
    Folders folders{.state = directory, .run = directory};
    SystemClock clock;
    process::LockedBackground holder{directory / "red.watcher", clock};
    BackgroundLinkWatcher watcher{{"red", folders}, clock};
    std::string original_path;
    pid_t earlier = 0;
};

TEST_F(WatcherUpgrade, one_that_writes_no_peer_record_is_replaced_once) {
    report(end_of_state);
    start_earlier("without-record");
    ASSERT_TRUE(watcher.keep_watching());
    EXPECT_TRUE(is_replaced());
    EXPECT_TRUE(records_contact());
    EXPECT_EQ(holder.outdated(), std::nullopt);
    EXPECT_FALSE(holder.take_over(earlier, soon())) << "a second successor comes too late";
}

TEST_F(WatcherUpgrade, the_old_one_works_until_the_new_one_receives_events) {
    start_earlier("with-record");
    ASSERT_TRUE(records_contact());
    ASSERT_TRUE(watcher.keep_watching());
    EXPECT_TRUE(records_contact());
    EXPECT_EQ(holder.id(), earlier);
    report(std::string(end_of_state) + "change connection name:red connection:NetworkFailure\n");
    EXPECT_TRUE(is_replaced());
    EXPECT_TRUE(eventually([&] {
        const LinkNote note = read_link(folders, "red");
        return note.state == "lost" && !note.mark.empty(); // written by the holder of the lock
    }));
    EXPECT_EQ(read_contact(directory, "red").value().peer, Role::primary);
}

TEST_F(WatcherUpgrade, the_one_that_saw_the_peer_last_stays_while_the_link_is_down) {
    report("change connection name:red connection:NetworkFailure\n");
    start_earlier("with-record");
    ASSERT_TRUE(link_becomes("lost"));
    ASSERT_TRUE(replace_file(directory / "drbdsetup.events",
                             "exists connection name:red connection:Connecting\nexists -\n"));
    EXPECT_TRUE(survives_a_monitor());
}

TEST_F(WatcherUpgrade, the_old_one_stays_if_the_new_one_cannot_read_events) {
    start_earlier("without-record");
    static_cast<void>(scratch.write("drbdsetup", "#!/bin/sh\nexit 20\n", 0755));
    EXPECT_TRUE(survives_a_monitor());
}

TEST_F(WatcherUpgrade, the_old_one_stays_during_a_verification) {
    report(end_of_state);
    start_earlier("with-record");
    ASSERT_TRUE(records_contact());
    static_cast<void>(scratch.write("red.json", R"({"verify-begun": 5})"));
    EXPECT_TRUE(survives_a_monitor());
}

TEST_F(WatcherUpgrade, a_newer_peer_record_is_not_overwritten) {
    const auto file = scratch.write("red.peer", "version 2\n");
    ASSERT_TRUE(watcher.keep_watching());
    ASSERT_TRUE(link_becomes("up"));
    EXPECT_EQ(read_file(file), "version 2\n");
    std::filesystem::remove(file);
    EXPECT_TRUE(records_contact());
}

TEST(WatcherSuccessor, must_know_as_much_as_its_predecessor) {
    const TimePoint now(Milliseconds(10'000));
    const quorum::Ring ring{.members = {{1, 1}, {2, 1}}, .expected = 2};
    PeerRecord stored;
    stored.members.take(ring, now - Milliseconds(500));
    PeerRecord own = stored;
    own.contact = Contact{.seen = now};
    EXPECT_FALSE(supersedes(own, stored, now, now)) << "it cannot reach Corosync";
    own.members.take(ring, now);
    EXPECT_TRUE(supersedes(own, stored, now, now));
    EXPECT_FALSE(supersedes(own, parse_record("version 2\n"), now, now));
    stored.contacts["rz2-b"] = Contact{};
    EXPECT_FALSE(supersedes(own, stored, now, now)) << "it has not seen the third replica";
}

} // namespace
} // namespace twinsite::mirror
