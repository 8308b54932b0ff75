#include "fencing/netpdu/interrupted_reboot.hpp"
#include "tests/support/fake_clock.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace twinsite::fencing {
namespace {

using power::OutletState;

std::string fence_event(const char* action, const char* status, const char* target = "b",
                        const std::string& client = "pacemaker-controld.7") {
    return fmt::format(R"(<fence_event action="{}" status="{}" target="{}" client="{}"/>)", action,
                       status, target, client);
}

/// A cluster that has fenced node b, and a PDU that does not answer the first requests.
struct FencedNode final : process::CommandRunner {
    std::string history = fence_event("off", "success", "c") + fence_event("reboot", "success");
    std::string node = R"(online="false" unclean="false")";
    std::string summary = R"(<current_dc with_quorum="true"/>)";
    OutletState outlet = OutletState::off;
    OutletState after_reboot = OutletState::on;
    int unanswered = 5;
    int reboots = 0;

    Result<process::Output> run(const process::Command& command,
                                const Deadline& /*deadline*/) override {
        process::Output output{};
        if (command.argv.front() == "crm_mon") {
            output.out = fmt::format(R"(<r><summary>{}</summary><nodes><node name="b" {}/></nodes>
                                          <fence_history>{}</fence_history></r>)",
                                     summary, node, history);
            return output;
        }
        EXPECT_EQ(command.argv.at(1) + " " + command.argv.at(2), "--reboot b");
        EXPECT_LT(unanswered, 0);
        history.insert(0, fence_event("reboot", "success", "b", command.argv.back()));
        outlet = after_reboot;
        ++reboots;
        return output;
    }

    bool completes() {
        testing::FakeClock clock;
        const auto read = [&]() -> Result<std::vector<power::OutletReading>> {
            if (--unanswered >= 0) {
                return fail(ErrorKind::unreachable, "no response");
            }
            return std::vector<power::OutletReading>{{outlet}, {outlet}};
        };
        return static_cast<bool>(complete_reboot("b", read, *this, clock));
    }
};

TEST(InterruptedReboot, is_repeated_when_the_pdu_answers_again) {
    FencedNode fenced;
    EXPECT_TRUE(fenced.completes());
    EXPECT_EQ(fenced.reboots, 1);
}

TEST(InterruptedReboot, is_repeated_at_most_three_times) {
    FencedNode fenced;
    fenced.after_reboot = OutletState::off;
    EXPECT_FALSE(fenced.completes());
    EXPECT_EQ(fenced.reboots, 3);
}

TEST(InterruptedReboot, needs_outlets_that_are_known_to_be_off) {
    for (const auto state : {OutletState::on, OutletState::unknown, OutletState::pending}) {
        FencedNode fenced;
        fenced.outlet = state;
        EXPECT_EQ(fenced.completes(), state == OutletState::on);
        EXPECT_EQ(fenced.reboots, 0);
    }
}

TEST(InterruptedReboot, leaves_a_node_off_unless_a_reboot_was_the_last_request) {
    const std::string rebooted = fence_event("reboot", "success");
    for (const std::string& history :
         {std::string(), fence_event("off", "success") + rebooted,
          fence_event("off", "failed") + rebooted,
          fence_event("reboot", "failed") + fence_event("off", "success") + rebooted}) {
        FencedNode fenced;
        fenced.history = history;
        EXPECT_TRUE(fenced.completes()) << history;
        EXPECT_EQ(fenced.reboots, 0) << history;
    }
}

TEST(InterruptedReboot, does_not_interfere_with_the_cluster) {
    for (const auto& [part, text] : std::vector<std::pair<std::string FencedNode::*, std::string>>{
             {&FencedNode::node, R"(online="true")"},
             {&FencedNode::node, R"(online="false" unclean="true")"},
             {&FencedNode::node, R"(online="false" pending="true")"},
             {&FencedNode::node, R"(online="false" maintenance="true")"},
             {&FencedNode::summary, R"(<current_dc with_quorum="false"/>)"},
             {&FencedNode::summary, "<truncated"},
             {&FencedNode::history,
              fence_event("off", "pending") + fence_event("reboot", "success")}}) {
        FencedNode fenced;
        fenced.*part = text;
        EXPECT_FALSE(fenced.completes()) << text;
        EXPECT_EQ(fenced.reboots, 0) << text;
    }
}

} // namespace
} // namespace twinsite::fencing
