#include "tests/support/fake_host.hpp"
#include "twinsited/start_retry.hpp"

#include <twinsite/base/text.hpp>

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace twinsite::daemon {
namespace {

/// The commands that change the cluster, after replacing FROM with TO in the status.
std::string start_cleanups(const std::string& from, const std::string& to) {
    std::string status = R"(<r><summary><current_dc with_quorum='true'/></summary>
        <nodes><node name='a'/><node name='b' unclean='false'/></nodes><resources>
        <resource id='vm_x' resource_agent='ocf:twinsite:vm' active='false' managed='true'/>
        <resource id='vm_y'></resource></resources><failures>
        <failure op_key='vm_x_start_0' node='a' exitreason='storage is unavailable: timeout'/>
        </failures></r>)";
    status.replace(status.find(from), from.size(), to);
    testing::FakeClock clock;
    testing::FakeHost host{clock};
    std::string calls;
    host.programs = [&](const std::vector<std::string>& words) {
        calls += words[0] == "crm_resource" ? join(words, " ") : "";
        return process::Output{0, words[0] == "crm_node" ? "a\n" : status, ""};
    };
    EXPECT_TRUE(clear_failed_starts(host, Deadline::after(clock, Milliseconds(1000))));
    return calls;
}

TEST(StartRetry, clears_the_local_start_failure_of_a_vm_that_runs_nowhere) {
    EXPECT_EQ(start_cleanups("", ""),
              "crm_resource --cleanup --resource=vm_x --node=a --operation=start");
    EXPECT_EQ(start_cleanups("storage is unavailable", "no grant"), start_cleanups("", ""));
}

TEST(StartRetry, leaves_every_other_failure) {
    for (const auto& [from, to] : std::vector<std::pair<std::string, std::string>>{
             {"quorum='true'", "quorum='false'"},
             {"unclean='false'", "unclean='true'"},
             {"active='false'", "active='true'"},
             {"managed='true'", "managed='false'"},
             {"managed=", "target_role='Stopped' managed="},
             {"twinsite:vm", "heartbeat:VirtualDomain"},
             {"'vm_y'", "'vm_y' pending='Migrating'"},
             {"</resource>", "<node/><node/></resource>"},
             {"_start_0", "_stop_0"},
             {"node='a'", "node='b'"},
             {"unavailable", "reachable only from other hosts"}}) {
        EXPECT_EQ(start_cleanups(from, to), "") << to;
    }
}

TEST(StartRetry, polls_only_after_a_failure_and_backs_off) {
    using std::chrono::seconds;
    Message start{.kind = Message::Kind::end, .agent = "vm", .action = "start"};
    StartRetrySchedule schedule;
    TimePoint now{};
    schedule.take(start, now);
    EXPECT_FALSE(schedule.is_due(now + seconds(15)));
    start.exit_code = 1;
    for (int outage = 0; outage < 2; ++outage) {
        for (const int wait : {15, 120, 240, 480}) {
            schedule.take(start, now);
            now += seconds(wait);
            EXPECT_FALSE(schedule.is_due(now - seconds(1))) << wait;
            EXPECT_TRUE(schedule.is_due(now)) << wait;
            schedule.round_ended(true, now);
        }
        now += seconds(3600);
        EXPECT_FALSE(schedule.is_due(now));
    }
}

} // namespace
} // namespace twinsite::daemon
