// A target of LIO is complete or absent, whatever happens in between.
#include "tests/unit/target/lio_fixture.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::target {
namespace {

using testing::FakeLioTree;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using testing::Killed;

TEST_F(LioTest, exports_exactly_what_is_wanted) {
    EXPECT_EQ(lio.observe(wanted)->presence, Presence::absent);
    ASSERT_TRUE(start());
    EXPECT_THAT(differences_now(), IsEmpty());
}

TEST_F(LioTest, a_failed_start_keeps_the_errno_value_through_added_context) {
    tree.failures["wwn/vpd_unit_serial"] = EIO;
    const Status started = start();
    ASSERT_FALSE(started);
    EXPECT_EQ(started.error().in("start").error_number, EIO);
}

TEST_F(LioTest, discard_is_enabled_on_thin_devices_unless_it_is_configured) {
    using ::testing::Contains;
    using ::testing::Not;
    devices.thin = "/dev/drbd1";
    ASSERT_TRUE(start());
    EXPECT_THAT(tree.content(), Contains(HasSubstr("lun3/attrib/emulate_tpu=1")));
    EXPECT_THAT(tree.content(), Not(Contains(HasSubstr("lun0/attrib/emulate_tpu=1"))));
    wanted.lun_attributes = {{"emulate_tpu", "0"}};
    ASSERT_TRUE(start());
    EXPECT_THAT(tree.content(), Contains(HasSubstr("lun3/attrib/emulate_tpu=0")));
}

TEST_F(LioTest, bursts_are_raised_unless_one_of_them_is_configured) {
    using ::testing::Contains;
    ASSERT_TRUE(start());
    EXPECT_THAT(tree.content(), Contains(HasSubstr("param/FirstBurstLength=262144")));
    wanted.session_parameters = {{"MaxBurstLength", "65536"}};
    ASSERT_TRUE(start());
    EXPECT_THAT(tree.content(), Contains(HasSubstr("param/MaxBurstLength=65536")));
    EXPECT_THAT(tree.content(), ::testing::Not(Contains(HasSubstr("FirstBurstLength=262144"))));
}

TEST_F(LioTest, a_thin_device_without_discard_support_is_still_exported) {
    devices.thin = "/dev/drbd1";
    tree.failures["attrib/emulate_tpu"] = ENOSYS;
    ASSERT_TRUE(start());
    EXPECT_THAT(differences_now(), IsEmpty());
}

TEST_F(LioTest, luns_join_and_leave_while_the_others_serve) {
    ASSERT_TRUE(start());
    const auto before = tree.content();
    const auto others_stay = [&] {
        for (const std::string& line : before) {
            EXPECT_THAT(tree.content(), ::testing::Contains(line));
        }
    };
    const Specification without = wanted;
    wanted.luns = parse_luns("0=/dev/drbd0 3=/dev/drbd1 4=/dev/drbd2").value();
    ASSERT_TRUE(complete_identities(wanted, "", "", ""));
    tree.after_change = others_stay;
    ASSERT_TRUE(lio.change_luns(wanted, *lio.observe(wanted), ignore));
    EXPECT_THAT(differences_now(), IsEmpty());
    wanted = without;
    ASSERT_TRUE(lio.change_luns(wanted, *lio.observe(wanted), ignore));
    tree.after_change = [] {};
    EXPECT_THAT(differences_now(), IsEmpty());
    EXPECT_EQ(tree.content(), before) << "nothing of it is left";
    ASSERT_TRUE(stop());
}

TEST_F(LioTest, a_lun_whose_device_is_not_there_does_not_join) {
    ASSERT_TRUE(start());
    wanted.luns = parse_luns("0=/dev/drbd0 3=/dev/drbd1 4=/dev/drbd2").value();
    ASSERT_TRUE(complete_identities(wanted, "", "", ""));
    const auto found = lio.observe(wanted);
    devices.gone = true;
    const int changes = tree.changes();
    EXPECT_FALSE(lio.change_luns(wanted, *found, ignore));
    EXPECT_EQ(tree.changes(), changes);
}

TEST_F(LioTest, sees_registrations_for_persistent_reservations) {
    ASSERT_TRUE(start());
    EXPECT_EQ(lio.observe(wanted)->luns.at(0).registrations, std::nullopt) << "nothing was shown";
    for (const std::string& line : tree.content()) {
        const auto end = line.find("+lun3/pr/res_pr_registered_i_pts=");
        if (end != std::string::npos) {
            tree.set(line.substr(0, line.find('=')),
                     "SPC-3 PR Registrations:\n"
                     "iSCSI Node: iqn.x:a,i,0x00023d000001 Key: 0x000000000000abcd PRgen: 0x0000\n"
                     "iSCSI Node: iqn.x:b,i,0x00023d000001 Key: 0x00000000000000ef PRgen: 0x0001");
        }
    }
    const auto found = lio.observe(wanted);
    EXPECT_EQ(found->luns.at(1).registrations, 2U);
    EXPECT_TRUE(stop());
}

TEST_F(LioTest, a_given_serial_of_another_target_is_refused) {
    wanted.luns.at(0).identity.serial = "old-serial-1";
    ASSERT_TRUE(start());
    Specification blue = wanted;
    blue.iqn = "iqn.2026-11.example:blue";
    blue.luns.at(1).identity.serial = derived_serial(blue.iqn, 3);
    const auto second = lio.start(blue, ignore);
    ASSERT_FALSE(second);
    EXPECT_EQ(second.error().kind, ErrorKind::conflict);
    EXPECT_THAT(second.error().message,
                HasSubstr("LUN 0: serial old-serial-1 is already used by core/iblock_"));
    EXPECT_EQ(lio.observe(blue)->presence, Presence::absent);
    EXPECT_TRUE(start()) << "its own serial is no conflict";
    blue.luns.at(0).identity.serial = "old-serial-10";
    EXPECT_TRUE(lio.start(blue, ignore));
}

TEST_F(LioTest, leaves_nothing_behind) {
    ASSERT_TRUE(start());
    ASSERT_TRUE(stop());
    EXPECT_EQ(tree.content(), (std::vector<std::string>{"iscsi"}));
    EXPECT_EQ(lio.observe(wanted)->presence, Presence::absent);
    EXPECT_TRUE(stop());
}

/// The kernel dies of a session that ends after its portal group or its initiator's entry.
TEST_F(LioTest, a_stop_waits_for_a_session_that_is_closing) {
    ASSERT_TRUE(start());
    const std::string target = std::string("iscsi/") + red;
    const std::string sessions = target + "/fabric_statistics/iscsi_instance/sessions";
    tree.set(sessions, "1");
    clock.on_pause = [&] {
        EXPECT_TRUE(tree.exists(target + "/tpgt_1/acls/iqn.x:a").value());
        tree.set(sessions, clock.now() < TimePoint(Milliseconds(300)) ? "1" : "0");
    };
    ASSERT_TRUE(stop());
    EXPECT_GE(clock.now(), TimePoint(Milliseconds(300)));
    EXPECT_EQ(tree.content(), (std::vector<std::string>{"iscsi"}));
}

TEST_F(LioTest, a_backing_store_without_its_target_is_left_over_not_absent) {
    ASSERT_TRUE(start());
    tree.failures["+lun3"] = EBUSY;
    EXPECT_FALSE(stop());
    tree.failures.clear();
    const auto found = lio.observe(wanted);
    EXPECT_EQ(found->presence, Presence::leftover);
    EXPECT_THAT(found->detail, HasSubstr("a backing store is left over: core/iblock_1378222224/"
                                         "iqn.2026-11.example:red+lun3"));
    ASSERT_TRUE(stop());
    EXPECT_EQ(lio.observe(wanted)->presence, Presence::absent);
}

TEST_F(LioTest, a_stop_follows_its_luns_into_other_adapters) {
    ASSERT_TRUE(start());
    // As a saved configuration is restored: the same names, other numbers.
    const std::string link = "iscsi/iqn.2026-11.example:red/tpgt_1/lun/lun_0/backstore";
    const std::string restored = "core/iblock_5/iqn.2026-11.example:red+lun0";
    ASSERT_TRUE(tree.remove_link(link));
    ASSERT_TRUE(tree.make_directory("core/iblock_5"));
    ASSERT_TRUE(tree.make_directory(restored));
    ASSERT_TRUE(tree.make_link(link, restored));
    ASSERT_TRUE(stop());
    EXPECT_EQ(tree.content(), (std::vector<std::string>{"iscsi"}));
}

TEST_F(LioTest, an_open_target_needs_no_list) {
    wanted.initiators.clear();
    ASSERT_TRUE(start());
    EXPECT_THAT(differences_now(), IsEmpty());
    EXPECT_TRUE(lio.observe(wanted)->open_to_all);
}

TEST_F(LioTest, what_somebody_turned_behind_its_back_is_noticed) {
    const std::string group = "iscsi/iqn.2026-11.example:red/tpgt_1";
    ASSERT_TRUE(start());
    tree.set(group + "/acls/iqn.x:a/lun_0/write_protect", "1");
    EXPECT_THAT(differences_now(), ::testing::ElementsAre("initiator iqn.x:a may not write LUN 0"));
    ASSERT_TRUE(start());
    const std::string link = group + "/acls/iqn.x:b/lun_0/backstore";
    ASSERT_TRUE(tree.remove_link(link));
    ASSERT_TRUE(tree.make_link(link, group + "/lun/lun_3"));
    EXPECT_THAT(differences_now(), ::testing::ElementsAre("initiator iqn.x:b sees lun_3 as LUN 0"));
    wanted.initiators.clear();
    ASSERT_TRUE(start());
    tree.set(group + "/attrib/demo_mode_write_protect", "1");
    EXPECT_THAT(differences_now(), ::testing::ElementsAre(HasSubstr("initiators may not write")));
}

TEST_F(LioTest, no_initiator_ever_reaches_an_incomplete_target) {
    int reached = 0;
    bool complete = true;
    tree.after_change = [&] {
        if (!reachable()) {
            return;
        }
        ++reached;
        Specification visible = wanted;
        visible.portals.clear(); // one portal may be open before the other
        auto found = lio.observe(wanted).value();
        found.portals.clear();
        complete = complete && differences(visible, found).empty();
    };
    ASSERT_TRUE(start());
    ASSERT_TRUE(stop());
    EXPECT_GT(reached, 1);
    EXPECT_TRUE(complete);
}

TEST_F(LioTest, a_start_killed_anywhere_is_made_good_by_the_next_start_or_stop) {
    ASSERT_TRUE(start());
    const int steps = tree.changes();
    for (int kill_at = 0; kill_at < steps; ++kill_at) {
        for (const bool then_start : {true, false}) {
            FakeLioTree fresh;
            Lio again(fresh, devices, kernel, clock, deadline);
            fresh.changes_left = kill_at;
            EXPECT_THROW(static_cast<void>(again.start(wanted, ignore)), Killed);
            fresh.changes_left.reset();
            if (then_start) {
                ASSERT_TRUE(again.start(wanted, ignore)) << "killed before change " << kill_at;
                EXPECT_THAT(differences(wanted, again.observe(wanted).value()), IsEmpty());
            }
            ASSERT_TRUE(again.stop(red, ignore)) << "killed before change " << kill_at;
            std::vector<std::string> left = fresh.content();
            std::erase(left, "iscsi");
            EXPECT_EQ(left, empty) << "killed before change " << kill_at;
        }
    }
}

TEST_F(LioTest, a_stop_killed_anywhere_is_made_good_by_the_next_stop) {
    for (int kill_at = 0;; ++kill_at) {
        FakeLioTree fresh;
        Lio again(fresh, devices, kernel, clock, deadline);
        ASSERT_TRUE(again.start(wanted, ignore));
        fresh.changes_left = kill_at;
        bool killed = false;
        try {
            ASSERT_TRUE(again.stop(red, ignore));
        } catch (const Killed&) {
            killed = true;
        }
        if (!killed) {
            EXPECT_GT(kill_at, 10);
            return;
        }
        fresh.changes_left.reset();
        ASSERT_TRUE(again.stop(red, ignore)) << "killed before change " << kill_at;
        std::vector<std::string> left = fresh.content();
        std::erase(left, "iscsi");
        EXPECT_EQ(left, empty) << "killed before change " << kill_at;
    }
}

TEST_F(LioTest, a_failed_start_undoes_itself) {
    tree.failures["np/[2001"] = EADDRINUSE;
    const auto status = start();
    ASSERT_FALSE(status);
    EXPECT_THAT(status.error().message, HasSubstr("portal [2001:db8::1]:3260"));
    EXPECT_EQ(tree.content(), (std::vector<std::string>{"iscsi"}));
}

TEST_F(LioTest, a_portal_refused_while_another_target_on_it_stops_is_waited_for) {
    tree.failures["np/192"] = EINVAL;
    clock.on_pause = [&] { tree.failures.clear(); };
    EXPECT_TRUE(start());
    EXPECT_THAT(differences_now(), IsEmpty());
}

TEST_F(LioTest, a_portal_refused_for_good_says_where_to_look) {
    tree.failures["np/192"] = EINVAL;
    const TimePoint began = clock.now();
    const auto status = start();
    ASSERT_FALSE(status);
    EXPECT_EQ(status.error().message, "portal 192.0.2.1:3260: Invalid argument (is another program "
                                      "listening there? See the kernel log)");
    EXPECT_LE(clock.now() - began, Milliseconds(6000)) << "the rest of the time is for undoing";
    EXPECT_EQ(tree.content(), (std::vector<std::string>{"iscsi"}));
}

TEST_F(LioTest, a_device_in_use_is_named) {
    tree.failures["+lun3/enable"] = EBUSY;
    const auto status = start();
    ASSERT_FALSE(status);
    EXPECT_EQ(status.error().kind, ErrorKind::conflict);
    EXPECT_THAT(status.error().message, HasSubstr("opening /dev/drbd1 for LUN 3"));
    EXPECT_THAT(status.error().message, HasSubstr("it is held open by another user"));
    devices.held = {"mounted on /srv", "dm-3 on top of it"};
    EXPECT_EQ(start().error().message, "opening /dev/drbd1 for LUN 3: Device or resource busy "
                                       "(mounted on /srv, dm-3 on top of it)");
}

/// Half-built, our own backing store has it open as well.
TEST_F(LioTest, a_device_in_use_is_looked_at_when_we_are_out_of_the_way) {
    tree.failures["+lun3/enable"] = EBUSY;
    devices.before_holders = [&] { EXPECT_EQ(tree.content(), empty); };
    EXPECT_FALSE(start());
    EXPECT_TRUE(devices.asked);
}

TEST_F(LioTest, a_read_only_device_is_not_exported_as_writable) {
    devices.read_only = true;
    EXPECT_EQ(start().error().message, "LUN 0: /dev/drbd0 is read-only on this node: make it "
                                       "writable, or list it in read_only_luns");
    EXPECT_EQ(tree.changes(), 0);
    devices.read_only = false;
    ASSERT_TRUE(start());
    devices.read_only = true;
    EXPECT_THAT(differences_now(), ::testing::Contains(HasSubstr("has become read-only")));
}

TEST_F(LioTest, blocks_smaller_than_the_devices_are_refused) {
    devices.sector = 4096;
    ASSERT_TRUE(start());
    wanted.lun_attributes = {{"block_size", "512"}};
    EXPECT_EQ(start().error().message, "LUN 0: block_size=512 is smaller than the sectors of "
                                       "/dev/drbd0, which have 4096 bytes");
}

TEST_F(LioTest, portals_that_take_each_others_port_are_refused) {
    for (const char* portals : {"0.0.0.0 192.0.2.1", "192.0.2.1 0.0.0.0", "[::] [2001:db8::1]"}) {
        wanted.portals = parse_portals(portals).value();
        const auto started = start();
        ASSERT_FALSE(started) << portals;
        EXPECT_THAT(started.error().message, HasSubstr(": remove one of them"));
    }
    EXPECT_EQ(tree.changes(), 0);
    wanted.portals = parse_portals("0.0.0.0:3260 192.0.2.1:3261").value();
    EXPECT_TRUE(start());
}

TEST_F(LioTest, a_portal_that_another_target_has_taken_names_it) {
    for (const char* folder : {"iscsi", "iscsi/iqn.x:blue", "iscsi/iqn.x:blue/tpgt_1",
                               "iscsi/iqn.x:blue/tpgt_1/np/0.0.0.0:3260"}) {
        ASSERT_TRUE(tree.make_directory(folder));
    }
    tree.failures["red/tpgt_1/np/192"] = EINVAL;
    EXPECT_EQ(
        start().error().message,
        "portal 192.0.2.1:3260: Invalid argument (target iqn.x:blue is listening on 0.0.0.0:3260)");
}

/// LIO folds the names of initiators at login.
TEST_F(LioTest, an_initiator_with_capitals_is_let_in) {
    wanted.initiators = parse_initiators("iqn.x:Host_A iqn.x:host_a").value();
    ASSERT_TRUE(start());
    EXPECT_TRUE(tree.exists("iscsi/iqn.2026-11.example:red/tpgt_1/acls/iqn.x:host_a").value());
    EXPECT_THAT(differences_now(), IsEmpty());
    wanted.initiators.front().incoming = {"other", "geheim123456"};
    EXPECT_THAT(start().error().message, HasSubstr("as the same name"));
}

TEST_F(LioTest, a_mirror_that_is_not_promoted_is_no_lack_of_permission) {
    tree.failures["+lun0/enable"] = EROFS;
    const auto status = start();
    ASSERT_FALSE(status);
    EXPECT_EQ(status.error().kind, ErrorKind::conflict);
    EXPECT_EQ(status.error().message, "opening /dev/drbd0 for LUN 0: Read-only file system (is its "
                                      "mirror promoted here?)");
}

/// drivers/target/target_core_configfs.c, emulate_tpu_store
TEST_F(LioTest, a_device_without_discards_is_named) {
    wanted.lun_attributes = {{"emulate_tpu", "1"}};
    tree.failures["attrib/emulate_tpu"] = ENOSYS;
    EXPECT_EQ(start().error().message, "emulate_tpu=1 of LUN 0: Function not implemented (the "
                                       "device does not support discard: unset this parameter)");
}

TEST_F(LioTest, one_device_under_two_names_is_refused) {
    wanted.luns = parse_luns("0=/dev/drbd0 3=/dev/drbd/by-res/red/0").value();
    const auto status = start();
    ASSERT_FALSE(status);
    EXPECT_EQ(status.error().message, "LUN 0 and 3 use the same storage: /dev/drbd/by-res/red/0");
    EXPECT_EQ(tree.changes(), 0);
}

TEST_F(LioTest, one_file_in_two_targets_is_refused) {
    devices.files = {{"/srv/a.img", "1:1"}, {"/srv/link", "1:1"}, {"/srv/b.img", "1:2"}};
    wanted.luns = parse_luns("0=/srv/a.img").value();
    ASSERT_TRUE(start());
    Specification blue = wanted;
    blue.iqn = "iqn.2026-11.example:blue";
    blue.luns = parse_luns("0=/srv/link").value();
    ASSERT_TRUE(complete_identities(blue, "", "", ""));
    const auto second = lio.start(blue, ignore);
    ASSERT_FALSE(second);
    EXPECT_THAT(second.error().message,
                HasSubstr("LUN 0: /srv/link is already exported by core/fileio_"));
    EXPECT_EQ(lio.observe(blue)->presence, Presence::absent);
    blue.luns[0].path = "/srv/b.img";
    EXPECT_TRUE(lio.start(blue, ignore));
    EXPECT_TRUE(start()) << "its own file is no conflict";
}

TEST_F(LioTest, a_missing_device_changes_nothing) {
    devices.gone = true;
    EXPECT_THAT(start().error().message, HasSubstr("LUN 0: /dev/drbd0"));
    EXPECT_EQ(tree.changes(), 0);
}

TEST_F(LioTest, a_stop_is_complete_without_the_device) {
    ASSERT_TRUE(start());
    devices.gone = true;
    EXPECT_THAT(differences_now().front(), HasSubstr("has vanished"));
    ASSERT_TRUE(stop());
    EXPECT_EQ(tree.content(), (std::vector<std::string>{"iscsi"}));
}

TEST_F(LioTest, a_device_that_was_replaced_is_noticed) {
    ASSERT_TRUE(start());
    devices.number = "147:9";
    EXPECT_THAT(differences_now().front(), HasSubstr("now a different device"));
}

TEST_F(LioTest, a_stop_takes_down_luns_that_are_no_longer_configured) {
    ASSERT_TRUE(start());
    wanted.luns.pop_back();
    EXPECT_THAT(differences_now().front(), HasSubstr("LUN 3 is exported and should not be"));
    ASSERT_TRUE(stop());
    EXPECT_EQ(tree.content(), (std::vector<std::string>{"iscsi"}));
}

TEST_F(LioTest, a_backing_store_that_another_target_uses_names_that_target) {
    ASSERT_TRUE(start());
    for (const char* folder :
         {"vhost", "vhost/naa.1", "vhost/naa.1/tpgt_1", "vhost/naa.1/tpgt_1/lun/lun_5"}) {
        ASSERT_TRUE(tree.make_directory(folder));
    }
    ASSERT_TRUE(tree.make_link("vhost/naa.1/tpgt_1/lun/lun_5/x",
                               "core/iblock_1378222224/iqn.2026-11.example:red+lun3"));
    const auto status = stop();
    ASSERT_FALSE(status);
    EXPECT_THAT(status.error().message, HasSubstr("+lun3: Device or resource busy "
                                                  "(vhost/naa.1/tpgt_1/lun/lun_5 uses it)"));
}

TEST_F(LioTest, a_delete_that_fails_is_named_and_the_rest_goes_on) {
    ASSERT_TRUE(start());
    tree.failures["+lun3"] = EBUSY;
    const auto status = stop();
    ASSERT_FALSE(status);
    EXPECT_THAT(status.error().message, HasSubstr("backing store iqn.2026-11.example:red+lun3"));
    EXPECT_FALSE(reachable());
    tree.failures.clear();
    EXPECT_TRUE(stop());
    EXPECT_EQ(tree.content(), (std::vector<std::string>{"iscsi"}));
}

TEST_F(LioTest, what_cannot_be_seen_is_not_stopped) {
    kernel.at = LioState::hidden;
    const auto found = lio.observe(wanted);
    ASSERT_FALSE(found);
    EXPECT_EQ(found.error().kind, ErrorKind::unreachable);
}

TEST_F(LioTest, a_kernel_without_lio_exports_nothing) {
    kernel.at = LioState::absent;
    kernel.can_load = false;
    EXPECT_EQ(lio.observe(wanted)->presence, Presence::absent);
    EXPECT_TRUE(stop());
    EXPECT_EQ(start().error().kind, ErrorKind::not_installed);
}

TEST_F(LioTest, every_step_is_announced_before_it_is_done_and_shows_no_secret) {
    std::vector<std::string> steps;
    ASSERT_TRUE(lio.start(wanted, [&](const std::string& step) { steps.push_back(step); }));
    EXPECT_THAT(steps.back(), HasSubstr("portal [2001:db8::1]:3260"));
    for (const std::string& step : steps) {
        EXPECT_THAT(step, ::testing::Not(HasSubstr("geheim")));
    }
}

} // namespace
} // namespace twinsite::target
