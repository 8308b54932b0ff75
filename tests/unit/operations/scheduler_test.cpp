#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/cluster/scheduler.hpp>

#include <gtest/gtest.h>

namespace twinsite::cluster {
namespace {

TEST(Scheduler, reuses_only_a_recent_result_for_the_same_cib) {
    testing::FakeNodes tools;
    testing::FakeClock clock;
    int exit_code = 0;
    tools.on_program = [&](const std::string&, const deploy::Program& program) {
        const std::string actions =
            program.argv.back() == "--run" ? "<rsc_action action='stop' resource='vm_a'/>" : "";
        return process::Output{exit_code,
                               "<result><cluster_status><nodes/></cluster_status><actions>" +
                                   actions + "</actions><status code='0'/></result>",
                               ""};
    };
    Scheduler scheduler(tools, clock);
    site::Xml cib{"cib", {{"have-quorum", "1"}}, {}};
    EXPECT_TRUE(scheduler.state_in(cib).value().quorate);
    EXPECT_EQ(scheduler.movements(cib).value().size(), 1U);
    cib.set("have-quorum", "0");
    EXPECT_EQ(scheduler.movements(cib).value().size(), 1U);
    EXPECT_FALSE(scheduler.state_in(cib).value().quorate);
    EXPECT_EQ(tools.log.size(), 3U);

    clock.pause(2 * Scheduler::reuse_period);
    exit_code = 1;
    EXPECT_FALSE(scheduler.state_in(cib));
    exit_code = 0;
    EXPECT_TRUE(scheduler.state_in(cib));
}

} // namespace
} // namespace twinsite::cluster
