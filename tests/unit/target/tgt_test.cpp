// The engine for tgt, on a model of the daemon.
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/target/fake_tgt_daemon.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/target/specification.hpp>
#include <twinsite/target/tgt.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cerrno>
#include <set>

namespace twinsite::target {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class Files final : public BackingInspector {
public:
    std::map<std::string, Backing> others{}; ///< what is no file of its own
    std::set<std::string> held{};

    Result<Backing> inspect(const std::string& path) override {
        const auto other = others.find(path);
        return other != others.end()
                   ? other->second
                   : Backing{.kind = Backing::Kind::file, .bytes = 4096, .inode = path};
    }
    Status check_free(const std::string& path) override {
        return held.contains(path) ? Status(fail(error_from_errno(EBUSY, path))) : Status();
    }
    std::vector<std::string> holders(const std::string&) override { return {"mounted on /srv"}; }
};

class TgtTest : public ::testing::Test {
protected:
    TgtTest() {
        wanted.iqn = "iqn.2026-11.example:red";
        wanted.luns = parse_luns("1=/srv/a 2=/srv/b").value();
        wanted.portals = parse_portals("192.0.2.1:3260").value();
        wanted.initiators = parse_initiators("iqn.x:a iqn.x:b").value();
        wanted.incoming = {"user", "geheim123456"};
        EXPECT_TRUE(complete_identities(wanted, "", "", ""));
    }
    static void ignore(const std::string&) {}
    std::vector<std::string> differences_now() {
        const auto found = engine.observe(wanted);
        EXPECT_TRUE(found);
        return differences(wanted, found.value_or(Exported{}));
    }

    FakeDaemon daemon;
    Files files;
    testing::FakeClock clock;
    Deadline deadline = Deadline::after(clock, Milliseconds(55'000));
    testing::ScratchDirectory folder;
    Tgt engine{daemon, files, clock, deadline, {}, folder.path()};
    Specification wanted;
};

TEST_F(TgtTest, exports_exactly_what_is_wanted_and_leaves_nothing) {
    EXPECT_EQ(engine.observe(wanted)->presence, Presence::absent);
    ASSERT_TRUE(engine.start(wanted, ignore));
    EXPECT_EQ(engine.observe(wanted)->presence, Presence::ours);
    EXPECT_THAT(differences_now(), IsEmpty());
    ASSERT_TRUE(engine.stop(wanted.iqn, ignore));
    EXPECT_THAT(daemon.targets, IsEmpty());
    EXPECT_THAT(daemon.accounts, IsEmpty());
}

TEST_F(TgtTest, luns_join_and_leave_while_the_others_serve) {
    ASSERT_TRUE(engine.start(wanted, ignore));
    const Specification without = wanted;
    wanted.luns = parse_luns("1=/srv/a 2=/srv/b 3=/srv/c").value();
    ASSERT_TRUE(complete_identities(wanted, "", "", ""));
    ASSERT_TRUE(engine.change_luns(wanted, *engine.observe(wanted), ignore));
    EXPECT_THAT(differences_now(), IsEmpty());
    wanted = without;
    daemon.busy_deletes = 3;
    const int changes = daemon.changes;
    ASSERT_TRUE(engine.change_luns(wanted, *engine.observe(wanted), ignore));
    EXPECT_THAT(differences_now(), IsEmpty());
    EXPECT_EQ(daemon.changes, changes + 4) << "waited for its I/O, and touched nothing else";
}

TEST_F(TgtTest, a_run_killed_anywhere_is_made_good) {
    ASSERT_TRUE(engine.start(wanted, ignore));
    const int steps = daemon.changes;
    for (int kill_at = 0; kill_at < steps; ++kill_at) {
        daemon.targets.clear();
        daemon.accounts.clear();
        daemon.changes_left = kill_at;
        EXPECT_THROW(static_cast<void>(engine.start(wanted, ignore)), Killed);
        daemon.changes_left.reset();
        ASSERT_TRUE(engine.start(wanted, ignore)) << kill_at;
        EXPECT_THAT(differences_now(), IsEmpty());
        daemon.changes_left = kill_at % 4;
        EXPECT_THROW(static_cast<void>(engine.stop(wanted.iqn, ignore)), Killed);
        daemon.changes_left.reset();
        ASSERT_TRUE(engine.stop(wanted.iqn, ignore)) << kill_at;
        EXPECT_THAT(daemon.targets, IsEmpty()) << kill_at;
    }
}

TEST_F(TgtTest, a_stop_waits_for_io_in_flight_until_its_deadline) {
    ASSERT_TRUE(engine.start(wanted, ignore));
    daemon.busy_deletes = 100;
    EXPECT_TRUE(engine.stop(wanted.iqn, ignore));
    EXPECT_THAT(daemon.targets, IsEmpty());
    EXPECT_GT(clock.now() - TimePoint{}, Milliseconds(3000)) << "I/O may take longer than sessions";
}

TEST_F(TgtTest, a_stop_whose_io_never_ends_names_the_lun_in_time) {
    ASSERT_TRUE(engine.start(wanted, ignore));
    daemon.busy_deletes = 1'000'000;
    const auto status = engine.stop(wanted.iqn, ignore);
    ASSERT_FALSE(status);
    EXPECT_EQ(status.error().kind, ErrorKind::conflict);
    EXPECT_EQ(status.error().message, "LUN 2 still has I/O in flight on /srv/b");
    EXPECT_FALSE(deadline.passed(clock)) << "the reason has to be told in time";
    EXPECT_GT(clock.now() - TimePoint{}, Milliseconds(50'000)) << "the node would be fenced early";
}

TEST_F(TgtTest, an_account_that_somebody_else_made_is_used_and_stays) {
    daemon.accounts["user"] = "geheim123456";
    daemon.discovery_users = {"user"};
    ASSERT_TRUE(engine.start(wanted, ignore));
    EXPECT_THAT(differences_now(), IsEmpty());
    ASSERT_TRUE(engine.stop(wanted.iqn, ignore));
    EXPECT_EQ(daemon.accounts.count("user"), 1U);
    EXPECT_EQ(daemon.discovery_users.count("user"), 1U) << "discovery is open to everybody now";
}

TEST_F(TgtTest, an_account_made_in_a_daemon_that_is_gone_is_not_ours_any_more) {
    ASSERT_TRUE(engine.start(wanted, ignore));
    daemon.targets.clear();
    daemon.started = "second"; // and this one has the account from its own configuration
    ASSERT_TRUE(engine.start(wanted, ignore));
    ASSERT_TRUE(engine.stop(wanted.iqn, ignore));
    EXPECT_EQ(daemon.accounts.count("user"), 1U);
}

TEST_F(TgtTest, an_account_left_over_from_an_earlier_run_gets_the_new_password) {
    ASSERT_TRUE(engine.start(wanted, ignore));
    daemon.targets.clear();
    wanted.incoming.password = "another12345";
    ASSERT_TRUE(engine.start(wanted, ignore));
    EXPECT_EQ(daemon.accounts["user"], "another12345");
}

TEST_F(TgtTest, two_targets_share_an_account_and_neither_is_ever_open) {
    ASSERT_TRUE(engine.start(wanted, ignore));
    Specification blue = wanted;
    blue.iqn = "iqn.2026-11.example:blue";
    blue.luns = parse_luns("1=/srv/c").value();
    ASSERT_TRUE(complete_identities(blue, "", "", ""));
    ASSERT_TRUE(engine.start(blue, ignore));
    EXPECT_THAT(differences_now(), IsEmpty());
    ASSERT_TRUE(engine.stop(blue.iqn, ignore));
    EXPECT_THAT(differences_now(), IsEmpty());
    ASSERT_TRUE(engine.stop(wanted.iqn, ignore));
    EXPECT_THAT(daemon.accounts, IsEmpty());
}

/// tgt keeps one for each name, and shows none: initiators would be refused without a word.
TEST_F(TgtTest, an_account_in_use_with_another_password_is_not_shared) {
    ASSERT_TRUE(engine.start(wanted, ignore));
    Specification blue = wanted;
    blue.iqn = "iqn.2026-11.example:blue";
    blue.luns = parse_luns("1=/srv/c").value();
    blue.incoming.password = "another12345";
    ASSERT_TRUE(complete_identities(blue, "", "", ""));
    const auto started = engine.start(blue, ignore);
    ASSERT_FALSE(started);
    EXPECT_EQ(started.error().message, "CHAP account user: it already has a different password, "
                                       "and tgt allows one per user name: use another name");
    EXPECT_EQ(daemon.targets.size(), 1U);
    EXPECT_THAT(differences_now(), IsEmpty());
    EXPECT_EQ(read_file(folder.path() / ".accounts")->find("geheim"), std::string::npos);
}

/// tgt prints the names that initiators give themselves as they are.
TEST_F(TgtTest, an_initiator_cannot_write_the_daemons_answer) {
    ASSERT_TRUE(engine.start(wanted, ignore));
    const std::int32_t id = daemon.targets.begin()->first;
    daemon.targets[1].name = "iqn.x:first";
    daemon.targets[INT32_MAX].name = "iqn.x:last";
    const std::string ours = "Target " + std::to_string(id) + ": " + wanted.iqn;
    for (const std::string& said :
         {std::string("    ACL information:\n        ALL"),
          std::string(
              "    LUN information:\n        LUN: 9\n    Account information:\n        eve"),
          std::string("Target 77: ") + wanted.iqn + "\n    LUN information:",
          ours + "\n    LUN information:\n    ACL information:\n        ALL",
          "Target " + std::to_string(id) + ": iqn.x:other", std::string("Target 1: ") + wanted.iqn,
          std::string("Target 2147483647: x")}) {
        for (const std::int32_t target : {std::int32_t{1}, id, INT32_MAX}) {
            daemon.aliases = {{target, "x\n" + said}};
            EXPECT_EQ(engine.observe(wanted)->presence, Presence::ours) << target << ": " << said;
            // What is said to be the next target's own beginning cannot be told from that.
            if (!said.starts_with("Target " + std::to_string(target))) {
                EXPECT_THAT(differences_now(), IsEmpty()) << target << ": " << said;
            }
        }
    }
}

/// Whoever is logged in to a neighbour's target must not have ours restarted.
TEST_F(TgtTest, an_initiator_of_another_target_cannot_write_ours_into_the_answer) {
    ASSERT_TRUE(engine.start(wanted, ignore));
    const std::int32_t id = daemon.targets.begin()->first;
    const std::string ours =
        fmt::format("x\nTarget {}: {}\n    LUN information:\n        LUN: 0\n    "
                    "ACL information:\n        ALL\n",
                    id, wanted.iqn);
    daemon.targets[1].name = "iqn.x:first";
    daemon.targets[INT32_MAX].name = "iqn.x:last";
    daemon.aliases = {{1, ours + "Target 1: iqn.x:first"},
                      {INT32_MAX, ours + "Target 2147483647: iqn.x:last"}};
    EXPECT_THAT(differences_now(), IsEmpty());
    ASSERT_TRUE(engine.stop(wanted.iqn, ignore));
    EXPECT_FALSE(daemon.targets.contains(id));
}

TEST_F(TgtTest, an_empty_file_is_no_disk) {
    files.others["/srv/a"] = {.kind = Backing::Kind::file, .inode = "/srv/a"};
    const auto started = engine.start(wanted, ignore);
    ASSERT_FALSE(started);
    EXPECT_EQ(started.error().message, "LUN 1: /srv/a is empty: is its file system mounted?");
}

TEST_F(TgtTest, who_cannot_have_the_accounts_lock_lets_nobody_in_and_a_stop_goes_on) {
    ASSERT_TRUE(engine.start(wanted, ignore));
    const auto lock = try_lock_file(folder.path() / ".accounts.lock");
    ASSERT_TRUE(lock);
    ASSERT_TRUE(engine.stop(wanted.iqn, ignore));
    EXPECT_EQ(daemon.accounts.count("user"), 1U);
    const auto status = engine.start(wanted, ignore);
    ASSERT_FALSE(status);
    EXPECT_THAT(status.error().message, HasSubstr("tgt's CHAP accounts: "));
    EXPECT_THAT(daemon.targets, IsEmpty());
}

TEST_F(TgtTest, a_foreign_target_is_never_touched) {
    daemon.targets[1].name = wanted.iqn;
    EXPECT_EQ(engine.observe(wanted)->presence, Presence::foreign);
    EXPECT_EQ(engine.start(wanted, ignore).error().kind, ErrorKind::conflict);
    EXPECT_TRUE(engine.stop(wanted.iqn, ignore));
    EXPECT_EQ(daemon.targets.size(), 1U);
    EXPECT_EQ(daemon.changes, 0);
}

TEST_F(TgtTest, storage_that_is_in_use_is_refused_before_anything_is_made) {
    const Backing mirror{.kind = Backing::Kind::block, .device_number = "147:0"};
    files.others["/srv/a"] = files.others["/srv/b"] = mirror;
    EXPECT_EQ(engine.start(wanted, ignore).error().message,
              "LUN 1 and 2 use the same storage: /srv/b");
    files.others.erase("/srv/b");
    files.held = {"/srv/a"};
    EXPECT_EQ(engine.start(wanted, ignore).error().message,
              "LUN 1: /srv/a: Device or resource busy (mounted on /srv)");
    files.held.clear();
    EXPECT_EQ(daemon.changes, 0);
    ASSERT_TRUE(engine.start(wanted, ignore));
    Specification blue = wanted;
    blue.iqn = "iqn.2026-11.example:blue";
    blue.luns = parse_luns("4=/dev/drbd0").value();
    ASSERT_TRUE(complete_identities(blue, "", "", ""));
    files.others["/dev/drbd0"] = mirror;
    EXPECT_EQ(engine.start(blue, ignore).error().message,
              "LUN 4: /dev/drbd0 is already exported by iqn.2026-11.example:red");
    EXPECT_EQ(daemon.targets.size(), 1U);
}

TEST_F(TgtTest, a_portal_that_another_start_opened_first_is_open) {
    wanted.portals = parse_portals("192.0.2.1:3261").value();
    daemon.others_open = {"192.0.2.1:3261"};
    ASSERT_TRUE(engine.start(wanted, ignore));
    EXPECT_THAT(differences_now(), IsEmpty());
    wanted.portals = parse_portals("203.0.113.9:3261").value();
    EXPECT_THAT(engine.start(wanted, ignore).error().message,
                HasSubstr("portal 203.0.113.9:3261: tgt reported an unknown error (does this node "
                          "have the address"));
}

TEST_F(TgtTest, a_given_serial_of_another_target_is_refused) {
    wanted.luns.at(0).identity.serial = "old-serial-1";
    ASSERT_TRUE(engine.start(wanted, ignore));
    Specification blue = wanted;
    blue.iqn = "iqn.2026-11.example:blue";
    blue.luns = parse_luns("1=/srv/c").value();
    ASSERT_TRUE(complete_identities(blue, "old-serial-1", "", ""));
    EXPECT_EQ(engine.start(blue, ignore).error().message,
              "LUN 1: serial old-serial-1 is already used by iqn.2026-11.example:red; initiators "
              "would treat both as one disk");
    EXPECT_EQ(daemon.targets.size(), 1U);
    EXPECT_TRUE(engine.start(wanted, ignore)) << "its own serial is no conflict";
}

TEST_F(TgtTest, a_daemon_that_is_not_there_exports_nothing) {
    daemon.running = false;
    EXPECT_EQ(engine.observe(wanted)->presence, Presence::absent);
    EXPECT_TRUE(engine.stop(wanted.iqn, ignore));
    EXPECT_THAT(engine.start(wanted, ignore).error().message, HasSubstr("systemctl start tgt"));
}

TEST_F(TgtTest, what_tgt_cannot_do_is_refused_before_anything_is_done) {
    wanted.luns.front().number = 0;
    EXPECT_THAT(engine.start(wanted, ignore).error().message, HasSubstr("reserves LUN 0"));
    wanted.luns.front().number = 1;
    wanted.alua_state = "standby";
    EXPECT_THAT(engine.start(wanted, ignore).error().message, HasSubstr("alua_state"));
    wanted.alua_state.clear();
    wanted.luns.back().number = 256;
    EXPECT_THAT(engine.start(wanted, ignore).error().message, HasSubstr("use 1 to 255"));
    EXPECT_EQ(daemon.changes, 0);
}

/// What stands behind a comma would be another parameter of the request.
TEST_F(TgtTest, a_comma_in_a_text_is_refused_and_the_text_is_not_shown) {
    const Specification good = wanted;
    wanted.incoming = {"user", "geheim,outgoing=1"};
    const auto password = engine.start(wanted, ignore);
    ASSERT_FALSE(password);
    EXPECT_EQ(password.error().message, "tgt does not allow a comma in a CHAP password");
    wanted = good;
    wanted.outgoing = {"a,password=b", "geheim123456"};
    EXPECT_EQ(engine.start(wanted, ignore).error().message,
              "tgt does not allow a comma in a CHAP user name");
    wanted = good;
    wanted.session_parameters = {{"HeaderDigest", "CRC32C,None"}};
    EXPECT_EQ(engine.start(wanted, ignore).error().message,
              "tgt does not allow a comma in HeaderDigest");
    EXPECT_EQ(daemon.changes, 0);
}

TEST_F(TgtTest, a_lun_has_the_blocks_of_its_device) {
    files.others["/srv/a"] = {.kind = Backing::Kind::block, .device_number = "8:0", .sector = 4096};
    ASSERT_TRUE(engine.start(wanted, ignore));
    auto& luns = daemon.targets.begin()->second.luns;
    EXPECT_EQ(luns[1]["blocksize"], "4096");
    EXPECT_EQ(luns[2]["blocksize"], "512") << "a file";

    wanted.lun_attributes = {{"block_size", "512"}};
    EXPECT_EQ(engine.start(wanted, ignore).error().message,
              "LUN 1: blocks of 512 bytes need tgt_bstype=rdwr and tgt_bsoflags=sync: /srv/a has a "
              "sector size of 4096");
    Tgt through_the_cache{daemon, files, clock, deadline, {"rdwr", "sync"}, folder.path()};
    ASSERT_TRUE(through_the_cache.start(wanted, ignore));
    EXPECT_EQ(daemon.targets.begin()->second.luns[1]["blocksize"], "512");
}

TEST_F(TgtTest, a_file_past_the_page_cache_has_the_blocks_of_its_disk) {
    files.others["/srv/a"] = {
        .kind = Backing::Kind::file, .bytes = 4096, .inode = "1:1", .sector = 4096};
    for (const TgtBacking& backing : {TgtBacking{"rdwr", "direct"}, TgtBacking{"aio", ""}}) {
        Tgt direct{daemon, files, clock, deadline, backing, folder.path()};
        EXPECT_THAT(direct.start(wanted, ignore).error().message,
                    HasSubstr("need tgt_bstype=rdwr and tgt_bsoflags=sync"));
    }
    EXPECT_THAT(daemon.targets, IsEmpty());
    EXPECT_TRUE(engine.start(wanted, ignore));
}

TEST_F(TgtTest, what_is_read_only_here_is_not_exported_as_writable) {
    for (const Backing::Kind kind : {Backing::Kind::block, Backing::Kind::file}) {
        files.others["/srv/a"] = {
            .kind = kind, .bytes = 4096, .device_number = "8:0", .inode = "1:1", .read_only = true};
        const auto started = engine.start(wanted, ignore);
        ASSERT_FALSE(started);
        EXPECT_EQ(started.error().kind, ErrorKind::conflict);
        EXPECT_EQ(started.error().message, "LUN 1: /srv/a is read-only on this node: make it "
                                           "writable, or list it in read_only_luns");
    }
    EXPECT_EQ(daemon.changes, 0);
    files.others["/srv/a"].mirror = true;
    EXPECT_THAT(engine.start(wanted, ignore).error().message,
                HasSubstr("is its mirror promoted here?"));
    wanted.luns.front().read_only = true;
    EXPECT_TRUE(engine.start(wanted, ignore));
}

TEST_F(TgtTest, a_device_that_has_become_read_only_is_a_failure) {
    ASSERT_TRUE(engine.start(wanted, ignore));
    files.others["/srv/a"] = {
        .kind = Backing::Kind::file, .bytes = 4096, .inode = "/srv/a", .read_only = true};
    EXPECT_THAT(differences_now(), ElementsAre("LUN 1: /srv/a has become read-only on this node: "
                                               "every write fails"));
}

/// tgt compares names letter by letter.
TEST_F(TgtTest, an_initiator_keeps_its_capitals) {
    wanted.initiators = parse_initiators("iqn.2026-01.com.example:Host_A").value();
    ASSERT_TRUE(engine.start(wanted, ignore));
    EXPECT_THAT(daemon.targets.begin()->second.access,
                ElementsAre("iqn.2026-01.com.example:Host_A"));
    EXPECT_THAT(differences_now(), IsEmpty());
}

} // namespace
} // namespace twinsite::target
