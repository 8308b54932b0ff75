#include "tests/unit/grant/fake_service.hpp"
#include "tests/unit/vm_agent/agent_fixture.hpp"

#include <twinsite/grant/domain.hpp>

#include <gmock/gmock.h>

namespace twinsite::vm {
namespace {

using ocf::ExitCode;
using ::testing::HasSubstr;

class VmGrants : public AgentFixture {
protected:
    VmGrants() {
        grants = &service;
        set("grant_targets", "iqn.2026-11.example:red");
    }
    std::string new_instance() {
        return grant::acquire_for_domain(service, xml,
                                         {{"iqn.2026-11.example:red", grant::default_port}}, clock,
                                         Deadline(clock.now()))
            .value();
    }
    void run_with_grant() {
        host.run_guest(rot);
        host.live_xml = new_instance();
    }
    void make_service_unreachable(Milliseconds duration) {
        service.reach = [this, end = clock.now() + duration](const grant::Endpoint&) {
            return clock.now() < end ? fail(ErrorKind::unreachable, "refused") : Status();
        };
    }

    testing::FakeGrantService service;
};

TEST_F(VmGrants, start_waits_for_a_lun_failover) {
    make_service_unreachable(Milliseconds(20000));
    EXPECT_EQ(perform("start").code, ExitCode::success);
    EXPECT_EQ(service.grants().size(), 1U);
}

TEST_F(VmGrants, start_fails_without_a_grant_and_stop_succeeds) {
    service.lose_record();
    const auto damaged = perform("start");
    EXPECT_EQ(damaged.code, ExitCode::error);
    EXPECT_THAT(damaged.reason, HasSubstr("no grant: the grant record is damaged"));
    make_service_unreachable(std::chrono::hours(1));
    EXPECT_THAT(perform("start").reason, HasSubstr("no grant: refused"));
    EXPECT_FALSE(host.did("create"));
    EXPECT_EQ(perform("stop").code, ExitCode::success);
}

TEST_F(VmGrants, a_running_guest_keeps_its_grant_and_needs_no_service) {
    run_with_grant();
    const auto before = service.grants();
    EXPECT_EQ(perform("start").code, ExitCode::success);
    EXPECT_EQ(service.grants(), before);
    make_service_unreachable(std::chrono::hours(1));
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
}

TEST_F(VmGrants, a_superseded_guest_fails_and_is_killed_without_being_saved) {
    set("snapshot", scratch.path().string());
    set("snapshot_local", "true");
    run_with_grant();
    new_instance();
    EXPECT_EQ(perform("monitor").code, ExitCode::error);
    EXPECT_THAT(perform("start").reason, HasSubstr("lost its grant"));
    EXPECT_EQ(perform("stop").code, ExitCode::success);
    EXPECT_LT(took, Milliseconds(2000));
    EXPECT_FALSE(host.did("save"));
}

TEST_F(VmGrants, a_damaged_record_never_restarts_the_guest) {
    run_with_grant();
    service.lose_record();
    host.silence_of_disks = std::nullopt;
    EXPECT_THAT(perform("monitor").reason, HasSubstr("twinsite grant recover"));
    clock.pause(std::chrono::minutes(5));
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
}

} // namespace
} // namespace twinsite::vm
