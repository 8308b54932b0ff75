// fence_netpdu against walks of devices, played by the simulator: what was recorded is read, and
// what a command does is seen at the relays. Agents that are slow or have small buffers too.
#include "tests/support/pdu_simulation.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite {
namespace {

using ::testing::HasSubstr;
using testing::PduSimulation;

std::vector<std::string> walk(const std::string& name, std::vector<std::string> more = {}) {
    more.insert(more.end(), {"--walk", fmt::format("{}/{}.walk", TWINSITE_TEST_WALKS, name)});
    return more;
}

TEST(Walk, the_right_outlet_of_linked_units_is_switched) {
    const PduSimulation pdu("auto", walk("apc-two-linked-units"));
    EXPECT_EQ(pdu.fence("action=list-status").out,
              "1,mail,ON\n2,web,OFF\n2.1,mail,ON\n2.2,disk,ON\n");
    EXPECT_EQ(pdu.fence("action=off\nplug=2.1").exit_code, 0);
    EXPECT_TRUE(pdu.is_on(1));
    EXPECT_FALSE(pdu.is_on(3));
    EXPECT_TRUE(pdu.is_on(4));
    EXPECT_EQ(pdu.fence("action=off\nplug=disk\nsnmp_version=1").exit_code, 0);
    EXPECT_FALSE(pdu.is_on(4));
}

TEST(Walk, a_write_has_the_type_that_the_device_wants) {
    const PduSimulation pdu("auto", walk("geist-relay-sticks"));
    EXPECT_EQ(pdu.fence("action=status\nplug=1").exit_code, 0) << "its feedback says that it is on";
    const auto run = pdu.fence("action=off\nplug=3");
    EXPECT_EQ(run.exit_code, 0) << run.err;
    EXPECT_FALSE(pdu.is_on(3));
}

TEST(Walk, monitor_says_which_outlets_cannot_be_switched) {
    const PduSimulation pdu("auto", walk("eaton-metered-outlets"));
    const auto any = pdu.fence("action=monitor");
    EXPECT_EQ(any.exit_code, 0);
    EXPECT_THAT(any.err, HasSubstr("outlets 2, 1.2 cannot be switched (its switchability is 2)"));
    EXPECT_EQ(pdu.fence("action=monitor\nplug=1").exit_code, 0);
    const auto mine = pdu.fence("action=monitor\nplug=1,2");
    EXPECT_EQ(mine.exit_code, 1);
    EXPECT_THAT(mine.err, HasSubstr("outlet 2 cannot be switched (its switchability is 2)"));
    const auto off = pdu.fence("action=off\nplug=1,2");
    EXPECT_EQ(off.exit_code, 1);
    EXPECT_THAT(off.err, HasSubstr("outlet 2 is on and cannot be switched"));
    EXPECT_TRUE(pdu.is_on(1));
    const PduSimulation metered("auto", walk("raritan-metered"));
    EXPECT_EQ(metered.fence("action=monitor").exit_code, 1);
}

TEST(Walk, one_odd_outlet_does_not_take_the_device_away) {
    const PduSimulation pdu("auto", walk("sentry3-all-states"));
    EXPECT_EQ(pdu.fence("action=monitor").exit_code, 0);
    EXPECT_EQ(pdu.fence("action=off\nplug=3").exit_code, 0);
    EXPECT_FALSE(pdu.is_on(3));
    EXPECT_EQ(pdu.fence("action=status\nplug=7").exit_code, 1);
}

TEST(Walk, a_family_that_is_named_wrongly_is_refused) {
    const PduSimulation pdu("auto", walk("ibm-lenovo-firmware"));
    const auto run = pdu.fence("action=off\nplug=1\nmodel=ibm-ipdu");
    EXPECT_EQ(run.exit_code, 1);
    EXPECT_THAT(run.err, HasSubstr("the device belongs to another family"));
    EXPECT_EQ(pdu.fence("action=off\nplug=1").exit_code, 0);
    EXPECT_FALSE(pdu.is_on(1));
}

TEST(SlowAgent, that_answers_one_question_after_the_other_is_waited_for) {
    const PduSimulation pdu("apc-rpdu2", {"--fault", "serial=600", "--outlets", "24"});
    const auto run = pdu.fence("action=off\nplug=2\nsnmp_version=1\npower_timeout=40");
    EXPECT_EQ(run.exit_code, 0) << run.err;
    EXPECT_FALSE(pdu.is_on(2));
}

TEST(SmallAgent, is_asked_in_parts) {
    for (const char* fault : {"small=3", "deaf=4"}) {
        const PduSimulation pdu("apc-rpdu2", {"--fault", fault, "--outlets", "12"});
        for (const char* version : {"1", "2c"}) {
            const auto run = pdu.fence(
                fmt::format("action=list-status\npower_timeout=50\nsnmp_version={}", version));
            EXPECT_EQ(run.exit_code, 0) << fault << ": " << run.err;
            EXPECT_THAT(run.out, HasSubstr("12,Outlet_12,ON\n")) << fault;
        }
    }
}

} // namespace
} // namespace twinsite
