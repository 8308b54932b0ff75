// The VM agent with a fake libvirt and a fake xl.
#include "lib/hypervisor/libvirt_xen.hpp"
#include "tests/unit/vm_agent/agent_fixture.hpp"

#include <twinsite/guard/admission.hpp>
#include <twinsite/hypervisor/xen_domains.hpp>

#include <fmt/format.h>

namespace twinsite::vm {
namespace {

using hypervisor::ShutdownMode;
using ocf::ExitCode;

constexpr const char* xl_list_start =
    "Name       ID   Mem VCPUs\tState\tTime(s)   UUID      Reason-Code\tSecurity Label\n"
    "Domain-0    0  1024     1     r-----   9.7 00000000-0000-0000-0000-000000000000    -    -\n";

class XenAgent : public AgentFixture, public process::CommandRunner {
protected:
    XenAgent() {
        create_directories(scratch.path() / "sys/hypervisor/properties");
        set_features("000028f0\n");
        set("hypervisor", "xen:///system");
        set("config", scratch.write("rot.xml", domain_xml).string());
        host.cannot_be_asked = {ShutdownMode::agent, ShutdownMode::acpi};
    }

    void set_features(const char* text) {
        static_cast<void>(scratch.write("sys/hypervisor/properties/features", text));
    }

    Result<process::Output> run(const process::Command& command,
                                const Deadline& deadline) override {
        const std::string& verb = command.argv.at(1);
        if (!installed) {
            return fail(ErrorKind::not_installed, "xl is missing");
        }
        if (verb == "list") {
            const std::string row = fmt::format("rot 7 64 1 {} 1.6 {} - -\n", state, uuid);
            return process::Output{0, xl_list_start + (state.empty() ? "" : row), ""};
        }
        if (command.argv[0] == "xenstore-ls") {
            return process::Output{0, "/libxl/7/device/vbd/51712/params = \"" + disk + "\"\n", ""};
        }
        done += verb + " ";
        if (verb == "unpause") {
            state = "r-----";
        } else if (verb == "destroy" && state != "--p--d") {
            state.clear();
        } else if (verb == "shutdown" && !obeys) {
            clock.pause(deadline.left(clock));
            return fail(ErrorKind::timeout, "xl timed out");
        } else if (verb == "shutdown") {
            state = host.domain ? "" : "---s--";
            host.end_guest();
        }
        return process::Output();
    }

    ExitCode act(const std::string& action) {
        const auto request = ocf::parse_request(description(), action, environment, clock).value();
        hypervisor::XenDomains xen(
            *this, clock, request.deadline,
            [this] { return hypervisor::parse_definition(domain_xml); }, scratch.path());
        VmAgent agent(request, read_settings(request).value(),
                      {host, host, host, host, xen, host, host, clock, scratch.path() / "run"});
        return (action == "stop" ? agent.stop() : agent.monitor()).code;
    }

    std::string uuid = rot.uuid;
    std::string domain_xml =
        "<domain type='xen'><name>rot</name><uuid>" + uuid +
        "</uuid><memory>65536</memory><devices><disk type='block'>"
        "<source dev='/dev/example'/><target dev='xvda'/></disk></devices></domain>";
    std::string state = "-b----"; ///< "": Xen has no such domain
    std::string disk = "/dev/example";
    bool installed = true;
    bool obeys = true;
    std::string done;
};

TEST_F(XenAgent, the_default_stop_asks_the_guest) {
    host.run_guest(rot);
    EXPECT_EQ(act("monitor"), ExitCode::success);
    EXPECT_EQ(act("stop"), ExitCode::success);
    EXPECT_EQ(done, "shutdown ");
    EXPECT_EQ(act("monitor"), ExitCode::not_running);
}

TEST_F(XenAgent, the_default_stop_does_not_rely_on_the_power_button_of_a_pvh_guest) {
    host.cannot_be_asked = {ShutdownMode::agent};
    host.run_guest(rot);
    set("shutdown_timeout", "40");
    const TimePoint began = clock.now();
    EXPECT_EQ(act("stop"), ExitCode::success);
    EXPECT_EQ(done, "shutdown ");
    EXPECT_LT(clock.now() - began, std::chrono::seconds(1));
}

TEST_F(XenAgent, a_guest_that_a_failed_migration_left_suspended_is_destroyed_at_once) {
    host.run_guest(rot);
    state = "---ss-";
    obeys = false;
    set("shutdown_timeout", "40");
    const TimePoint began = clock.now();
    EXPECT_EQ(act("stop"), ExitCode::success);
    EXPECT_EQ(done, "destroy ");
    EXPECT_LT(clock.now() - began, std::chrono::seconds(5));
}

TEST_F(XenAgent, a_guest_that_xl_has_paused_is_degraded_and_resumed_for_its_shutdown) {
    host.run_guest(rot);
    state = "--p---";
    EXPECT_EQ(act("monitor"), ExitCode::degraded);
    EXPECT_EQ(act("stop"), ExitCode::success);
    EXPECT_EQ(done, "unpause shutdown ");
}

TEST_F(XenAgent, a_guest_that_libvirt_does_not_know_has_failed) {
    EXPECT_EQ(act("monitor"), ExitCode::error);
    EXPECT_EQ(act("stop"), ExitCode::success);
    EXPECT_EQ(done, "shutdown destroy ");
}

TEST_F(XenAgent, under_another_uuid_the_disk_identifies_the_guest) {
    uuid.front() = 'f';
    EXPECT_EQ(act("monitor"), ExitCode::error);
    disk = "aio:/dev/example";
    EXPECT_EQ(act("monitor"), ExitCode::error);
    disk = "/dev/example2";
    EXPECT_EQ(act("monitor"), ExitCode::not_running);
    EXPECT_EQ(act("stop"), ExitCode::success);
    EXPECT_EQ(done, "");
}

TEST_F(XenAgent, without_libvirt_the_guest_is_seen_and_shut_down) {
    host.daemon = testing::Daemon::down;
    EXPECT_EQ(act("monitor"), ExitCode::degraded);
    EXPECT_EQ(act("stop"), ExitCode::success);
    EXPECT_EQ(done, "shutdown destroy ");
    EXPECT_EQ(act("monitor"), ExitCode::not_running);
}

TEST_F(XenAgent, without_libvirt_a_paused_guest_is_never_resumed) {
    host.daemon = testing::Daemon::down;
    state = "--p---";
    EXPECT_EQ(act("stop"), ExitCode::success);
    EXPECT_EQ(done, "destroy ");
}

TEST_F(XenAgent, a_guest_that_does_not_acknowledge_gets_its_full_time) {
    obeys = false;
    set("shutdown_timeout", "40");
    const TimePoint began = clock.now();
    EXPECT_EQ(act("stop"), ExitCode::success);
    EXPECT_EQ(done, "shutdown destroy ");
    EXPECT_GE(clock.now() - began, std::chrono::seconds(40));
}

TEST_F(XenAgent, a_dying_domain_is_not_stopped) {
    state = "--p--d";
    EXPECT_EQ(act("monitor"), ExitCode::error);
    EXPECT_EQ(act("stop"), ExitCode::error);
}

TEST_F(XenAgent, without_xl_the_state_is_unknown_but_only_on_dom0) {
    installed = false;
    EXPECT_EQ(act("monitor"), ExitCode::error);
    EXPECT_EQ(act("stop"), ExitCode::error);
    host.daemon = testing::Daemon::down;
    set_features("00002705\n");
    EXPECT_EQ(act("monitor"), ExitCode::not_running);
    remove_all(scratch.path() / "sys");
    EXPECT_EQ(act("stop"), ExitCode::success);
}

TEST_F(XenAgent, validation_refuses_what_libxl_cannot_do_in_a_migration) {
    EXPECT_EQ(perform("validate-all").code, ExitCode::success);
    set("migration_tls", "true");
    EXPECT_EQ(perform("validate-all").reason,
              "parameter migration_tls is not supported by libvirt's Xen driver");
}

TEST_F(XenAgent, the_hook_admits_a_reboot_without_a_query_only_until_the_stop) {
    auto domain = hypervisor::parse_live_domain(domain_xml).value();
    domain.marked_for = "vm_rot";
    const auto is_admitted_at_once = [&] {
        int queries = 0;
        host.programs = [&](const std::vector<std::string>&) {
            return process::Output{++queries, "", ""};
        };
        const auto refusal = guard::hook_refusal(guard::HookOperation::prepare, domain, host, clock,
                                                 scratch.path() / "run");
        host.programs = nullptr;
        return refusal && !*refusal && queries == 0;
    };
    host.run_guest(rot);
    ASSERT_EQ(act("monitor"), ExitCode::success);
    EXPECT_TRUE(is_admitted_at_once());
    ASSERT_EQ(act("stop"), ExitCode::success);
    EXPECT_FALSE(is_admitted_at_once());
}

TEST_F(XenAgent, the_hook_admits_the_agents_migration_without_a_ticket) {
    auto domain = hypervisor::parse_live_domain(domain_xml).value();
    domain.marked_for = "vm_rot";
    domain.in_migration = true;
    host.programs = [](const std::vector<std::string>& argv) {
        ADD_FAILURE() << "ran " << argv.front();
        return process::Output{1, "", ""};
    };
    const auto refusal = guard::hook_refusal(guard::HookOperation::prepare, domain, host, clock,
                                             scratch.path() / "run");
    EXPECT_TRUE(refusal && !*refusal);
}

TEST(XenListing, keeps_spaces_in_names_and_rejects_incomplete_output) {
    const std::string listing =
        std::string(xl_list_start) +
        "web  2     12 64 1 ---sc- 1.6 11111111-2222-3333-4444-555555555555 3 -\n";
    const auto domains = hypervisor::parse_xen_domains(listing).value();
    ASSERT_EQ(domains.size(), 1U);
    EXPECT_EQ(domains[0].identity.name, "web  2");
    EXPECT_EQ(domains[0].guest.xen_id, 12);
    EXPECT_EQ(domains[0].guest.state, 'Z');
    for (const std::size_t length : {std::size_t{0}, listing.find('\n'), listing.size() - 9}) {
        EXPECT_FALSE(hypervisor::parse_xen_domains(listing.substr(0, length))) << length;
    }
}

TEST(XenMigration, names_the_destination_by_its_address) {
    hypervisor::MigrationRequest request;
    request.daemon_uri = "xen+ssh://root@localhost:22/system";
    EXPECT_EQ(hypervisor::xen_migration_uri(request), "tcp://127.0.0.1");
    request.migration_uri = "tcp://localhost:49200";
    EXPECT_EQ(hypervisor::xen_migration_uri(request), "tcp://127.0.0.1:49200");
    request.migration_uri = "tcp://[2001:db8::1]";
    EXPECT_EQ(hypervisor::xen_migration_uri(request), request.migration_uri);
}

} // namespace
} // namespace twinsite::vm
