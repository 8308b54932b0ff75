// A host that lost its way to the disks of its guests.
#include "tests/unit/vm_agent/agent_fixture.hpp"

#include <algorithm>

namespace twinsite::vm {
namespace {

using ocf::ExitCode;

TEST(StorageLossStep, needs_time_and_another_host_that_reaches_them) {
    struct Row {
        int lasted;
        unsigned looks;
        int timeout;
        LossStep step;
    };
    const TimePoint now = TimePoint() + std::chrono::hours(1);
    for (const Row& row : {Row{5, 0, 30, LossStep::wait},
                           {15, 0, 30, LossStep::look_elsewhere},
                           {15, 2, 30, LossStep::look_elsewhere},
                           {30, 2, 30, LossStep::give_up},
                           {31, 1, 30, LossStep::look_elsewhere},
                           {3600, 0, 30, LossStep::look_elsewhere},
                           {3600, 9, 0, LossStep::wait}}) {
        const StorageLoss loss{.since = now - std::chrono::seconds(row.lasted),
                               .reached_elsewhere = row.looks};
        EXPECT_EQ(next_loss_step(loss, now, Milliseconds(row.timeout * 1000)), row.step)
            << row.lasted << " s, " << row.looks << " looks";
    }
}

class StorageWatch : public AgentFixture {
protected:
    StorageWatch() {
        set("CRM_meta_on_node", "rz1-a");
        set("migration_transport", "tcp");
        host.command_output.out = "rz1-a rz1-b\n";
        host.run_guest(rot);
    }
    void cut() {
        host.disks_answer = false;
        host.silence_of_disks = Milliseconds(10000);
    }
    /// Monitors every ten seconds, until one is not content or TIME is over.
    ocf::Outcome watch(Milliseconds time) {
        const TimePoint end = clock.now() + time;
        ocf::Outcome seen = perform("monitor");
        while (seen.code != ExitCode::error && clock.now() < end) {
            clock.pause(Milliseconds(10000));
            seen = perform("monitor");
        }
        return seen;
    }
    [[nodiscard]] bool looked_elsewhere() const {
        return std::any_of(host.done.begin(), host.done.end(), [](const std::string& done) {
            return done.starts_with("open disks by ");
        });
    }
};

TEST_F(StorageWatch, a_guest_whose_disks_open_elsewhere_leaves) {
    cut();
    host.disks_open_on = {"rz1-b"};
    const TimePoint began = clock.now();
    const auto seen = watch(Milliseconds(60000));
    EXPECT_EQ(seen.code, ExitCode::error);
    EXPECT_NE(seen.reason.find("restarting the guest elsewhere"), std::string::npos) << seen.reason;
    EXPECT_GE(clock.now() - began, Milliseconds(20000)) << "10 s had passed before";
    EXPECT_LE(clock.now() - began, Milliseconds(45000));
    EXPECT_TRUE(host.did("open disks by qemu+tcp://rz1-b/system"));
    EXPECT_FALSE(host.did("open disks by qemu+tcp://rz1-a/system"));

    host.survives_destroy = true;
    EXPECT_EQ(perform("stop").code, ExitCode::success);
    EXPECT_LT(took, Milliseconds(5000)) << "nobody in there can end well";
    EXPECT_TRUE(host.did("SIGKILL"));
    EXPECT_FALSE(host.did("ask by agent"));
    const auto refused = perform("start");
    EXPECT_EQ(refused.code, ExitCode::error);
    EXPECT_LT(took, Milliseconds(5000));
    host.disks_answer = true;
    EXPECT_EQ(perform("start").code, ExitCode::success);
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
}

TEST_F(StorageWatch, a_lun_that_is_down_or_moving_is_waited_for) {
    cut();
    const auto seen = watch(Milliseconds(600000));
    EXPECT_EQ(seen.code, ExitCode::degraded);
    EXPECT_TRUE(looked_elsewhere());
    // It comes back to the other host first.
    host.disks_open_on = {"rz1-b"};
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    host.disks_answer = true;
    host.silence_of_disks = Milliseconds(0);
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
    cut();
    EXPECT_EQ(perform("monitor").code, ExitCode::success) << "a new loss has its own time";
}

/// The host that exports the LUN has lost its network: it alone still reaches it.
TEST_F(StorageWatch, the_word_of_one_host_among_several_is_not_enough) {
    host.command_output.out = "rz1-a rz1-b rz2-a rz2-b\n";
    cut();
    host.disks_open_on = {"rz1-b"};
    EXPECT_EQ(watch(Milliseconds(600000)).code, ExitCode::degraded);
    EXPECT_TRUE(looked_elsewhere());
    host.disks_open_on = {"rz1-b", "rz2-b"};
    EXPECT_EQ(watch(Milliseconds(180000)).code, ExitCode::error);
}

TEST_F(StorageWatch, off_by_a_word) {
    set("storage_loss_timeout", "0");
    cut();
    host.disks_open_on = {"rz1-b"};
    EXPECT_EQ(watch(Milliseconds(600000)).code, ExitCode::degraded);
    EXPECT_FALSE(looked_elsewhere());
}

TEST_F(StorageWatch, a_guest_paused_by_the_loss_leaves_as_well) {
    cut();
    host.pause_guest(hypervisor::PauseReason::io_error);
    host.disks_open_on = {"rz1-b"};
    EXPECT_EQ(watch(Milliseconds(60000)).code, ExitCode::error);
}

/// Found by the campaign: the clock was set back by two hours while the guest was about to connect
/// again, and it stood still for two hours.
TEST_F(StorageWatch, a_guest_that_does_not_connect_to_disks_that_answer_is_restarted_here) {
    host.live_xml = xml;
    host.silence_of_disks.reset();
    EXPECT_EQ(watch(Milliseconds(50000)).code, ExitCode::success) << "it may be about to try again";
    const auto seen = watch(Milliseconds(20000));
    EXPECT_EQ(seen.code, ExitCode::error);
    EXPECT_NE(seen.reason.find("although this host can reach it"), std::string::npos)
        << seen.reason;

    EXPECT_EQ(perform("stop").code, ExitCode::success);
    EXPECT_FALSE(host.did("ask by agent")) << "its disk hangs: it cannot end well";
    EXPECT_LT(took, Milliseconds(5000));
    host.silence_of_disks = Milliseconds(0);
    EXPECT_EQ(perform("start").code, ExitCode::success);
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
}

TEST_F(StorageWatch, one_that_connects_in_time_is_stopped_as_any_other) {
    host.live_xml = xml;
    host.silence_of_disks.reset();
    EXPECT_EQ(watch(Milliseconds(70000)).code, ExitCode::error);
    host.silence_of_disks = Milliseconds(0);
    EXPECT_EQ(perform("stop").code, ExitCode::success);
    EXPECT_TRUE(host.did("ask by agent"));
}

/// Only the daemon knows whether a disk is there at all.
TEST_F(StorageWatch, a_disk_that_the_guest_may_not_have_is_no_reason) {
    host.silence_of_disks.reset();
    host.live_xml = "";
    EXPECT_EQ(watch(Milliseconds(200000)).code, ExitCode::success);
}

TEST_F(StorageWatch, without_the_policy_it_is_only_told) {
    set("storage_loss_timeout", "0");
    host.live_xml = xml;
    host.silence_of_disks.reset();
    EXPECT_EQ(watch(Milliseconds(70000)).code, ExitCode::degraded);
}

TEST_F(StorageWatch, an_outage_ends_only_when_the_guest_has_logged_in) {
    host.live_xml = xml;
    cut();
    EXPECT_EQ(watch(Milliseconds(40000)).code, ExitCode::degraded);
    host.disks_answer = true;
    host.silence_of_disks.reset();
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    cut();
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    host.disks_answer = true;
    host.silence_of_disks = Milliseconds(0);
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
}

TEST_F(StorageWatch, an_outage_does_not_end_because_the_disks_cannot_be_listed) {
    cut();
    EXPECT_EQ(watch(Milliseconds(40000)).code, ExitCode::degraded);
    host.live_xml = "";
    host.disks_answer = true;
    host.silence_of_disks.reset();
    EXPECT_EQ(watch(Milliseconds(200000)).code, ExitCode::degraded);
}

TEST_F(StorageWatch, a_target_that_accepts_connections_but_never_responds_is_reported) {
    host.live_xml = xml;
    host.silence_of_disks = Milliseconds(10000);
    EXPECT_EQ(watch(Milliseconds(200000)).code, ExitCode::degraded);
}

/// The agent has no password, so its own probe ends at the portal.
class RefusedLogin : public StorageWatch {
protected:
    RefusedLogin() {
        host.live_xml = xml;
        host.live_xml.insert(host.live_xml.find("<source protocol"),
                             "<auth username='red'><secret type='iscsi' usage='red'/></auth>");
        set("config", scratch.write("rot.xml", host.live_xml).string());
        host.silence_of_disks.reset();
    }
};

TEST_F(RefusedLogin, is_reported_but_restarts_no_guest_that_could_not_start) {
    const auto seen = watch(Milliseconds(600000));
    EXPECT_EQ(seen.code, ExitCode::degraded);
    EXPECT_NE(seen.reason.find("refuses the login"), std::string::npos) << seen.reason;

    host.disks_open_on = {"qemu:///system"};
    EXPECT_EQ(watch(Milliseconds(50000)).code, ExitCode::degraded)
        << "it may be about to try again";
    host.silence_of_disks = Milliseconds(0);
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
}

TEST_F(RefusedLogin, restarts_a_guest_with_an_outdated_password) {
    host.disks_open_on = {"qemu:///system"};
    EXPECT_EQ(watch(Milliseconds(130000)).code, ExitCode::error);
}

TEST_F(RefusedLogin, of_one_host_moves_its_guest) {
    host.disks_open_on = {"rz1-b"};
    EXPECT_EQ(watch(Milliseconds(130000)).code, ExitCode::error);
}

TEST_F(StorageWatch, a_silence_that_a_login_breaks_is_none) {
    host.silence_of_disks.reset();
    host.disks_open_on = {"rz1-b"};
    EXPECT_EQ(watch(Milliseconds(50000)).code, ExitCode::success);
    EXPECT_FALSE(looked_elsewhere());
}

} // namespace
} // namespace twinsite::vm
