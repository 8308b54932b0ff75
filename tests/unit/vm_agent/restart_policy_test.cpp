#include "agents/vm/restart_policy.hpp"
#include "tests/unit/vm_agent/agent_fixture.hpp"

namespace twinsite::vm {
namespace {

using ocf::ExitCode;

class RestartPolicyTest : public AgentFixture {
protected:
    RestartPolicyTest() {
        environment["PCMK_service"] = "pacemaker-execd";
        set("force_stop", "true");
        host.programs = [this](const std::vector<std::string>& words) {
            if (words.size() > 5 && words[3] == "--meta") {
                if (cib_fails) {
                    return process::Output{1, "", "no CIB"};
                }
                set("CRM_meta_" + words[5], words[4] == "--set-parameter" ? words.back() : "");
            }
            return process::Output{};
        };
    }
    void start_without(const std::string& parameter) {
        set(parameter, "false");
        ASSERT_EQ(perform("start").code, ExitCode::success);
    }
    void guest_ends(const std::string& reason) {
        host.end_guest();
        static_cast<void>(scratch.write(
            "rot.log", std::string(9000, '\n') + "12:00: shutting down, reason=" + reason + "\n"));
    }
    bool stays_stopped() {
        EXPECT_EQ(perform("stop").code, ExitCode::success);
        return environment["OCF_RESKEY_CRM_meta_target-role"] == "Stopped";
    }
    void host_fails() {
        host.end_guest();
        std::filesystem::remove_all(scratch.path() / "run");
    }

    bool cib_fails = false;
};

TEST_F(RestartPolicyTest, a_shutdown_disables_the_resource_without_a_failure) {
    start_without("restart_on_shutdown");
    guest_ends("shutdown");
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
    EXPECT_EQ(perform("monitor").code, ExitCode::not_running) << "if Pacemaker does not stop it";
    EXPECT_TRUE(stays_stopped());
}

TEST_F(RestartPolicyTest, a_crash_is_not_a_shutdown) {
    start_without("restart_on_shutdown");
    guest_ends("crashed");
    EXPECT_EQ(perform("monitor").code, ExitCode::not_running);
    EXPECT_FALSE(stays_stopped());
}

TEST_F(RestartPolicyTest, a_shutdown_is_not_a_failure) {
    start_without("restart_on_failure");
    guest_ends("shutdown");
    EXPECT_EQ(perform("monitor").code, ExitCode::not_running);
    EXPECT_FALSE(stays_stopped());
    EXPECT_EQ(perform("start").code, ExitCode::success);
}

TEST_F(RestartPolicyTest, a_panic_disables_the_resource) {
    start_without("restart_on_failure");
    host.pause_guest(hypervisor::PauseReason::guest_panicked);
    EXPECT_EQ(perform("monitor").code, ExitCode::error);
    EXPECT_TRUE(stays_stopped());
}

TEST_F(RestartPolicyTest, the_start_after_a_host_failure_is_refused_once) {
    start_without("restart_on_failure");
    host_fails();
    EXPECT_EQ(perform("start").code, ExitCode::error);
    EXPECT_FALSE(host.process);
    EXPECT_TRUE(stays_stopped());
    EXPECT_EQ(perform("start").code, ExitCode::success);
}

TEST_F(RestartPolicyTest, applies_to_a_running_guest_after_a_reload) {
    ASSERT_EQ(perform("start").code, ExitCode::success);
    set("restart_on_failure", "false");
    EXPECT_EQ(perform("reload-agent").code, ExitCode::success);
    host_fails();
    EXPECT_FALSE(stays_stopped()) << "as on the source of a migration, which must keep the mark";
    EXPECT_EQ(perform("start").code, ExitCode::error);
}

TEST_F(RestartPolicyTest, a_guest_that_ends_in_maintenance_mode_starts_again) {
    set("restart_on_shutdown", "false");
    for (const char* reason : {"shutdown", "destroyed"}) {
        start_without("restart_on_failure");
        guest_ends(reason);
        EXPECT_FALSE(stays_stopped()) << reason;
    }
}

TEST_F(RestartPolicyTest, an_unreachable_cib_fails_no_stop) {
    start_without("restart_on_failure");
    guest_ends("crashed");
    EXPECT_EQ(perform("monitor").code, ExitCode::not_running);
    cib_fails = true;
    EXPECT_FALSE(stays_stopped());
    EXPECT_EQ(perform("start").code, ExitCode::error);
}

TEST(DomainLog, tells_a_shutdown_from_a_signal_and_from_an_earlier_run) {
    const std::string end = "12:00: shutting down, reason=shutdown\n";
    const std::string signal = "qemu-system-x86_64: terminating on signal 15 from pid 7 ";
    EXPECT_TRUE(ends_with_guest_shutdown(signal + "(/usr/sbin/libvirtd)\n" + end));
    EXPECT_FALSE(ends_with_guest_shutdown(signal + "(-bash)\n" + end));
    EXPECT_FALSE(ends_with_guest_shutdown(end + "12:01: starting up libvirt version: 9.0.0\n"));
    EXPECT_FALSE(ends_with_guest_shutdown(""));
}

} // namespace
} // namespace twinsite::vm
