#include "ocf/stale_state.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::ocf {
namespace {

using ::testing::ElementsAre;

std::string cib(int admin_epoch, int epoch, int updates) {
    return fmt::format(R"(<cib admin_epoch="{}" epoch="{}" num_updates="{}" dc-uuid="2"/>)",
                       admin_epoch, epoch, updates);
}

/// This is node a; b is the DC.
class CibComparisons : public ::testing::Test, public process::CommandRunner {
public:
    Result<process::Output> run(const process::Command& command,
                                const Deadline& deadline) override {
        ++commands;
        clock.pause(std::min(command_time, deadline.left(clock)));
        if (deadline.passed(clock) || (command.argv[1] == "--modify" && refusals-- > 0)) {
            return fail(ErrorKind::timeout, "no answer");
        }
        const auto& words = command.argv;
        if (words[0] == "crmadmin") {
            return process::Output{0, dc + "\n", ""};
        }
        if (words.back() == "--name=twinsite-auto-cib-sync") {
            return process::Output{0, property, ""};
        }
        if (words[1] == "--modify") {
            written.push_back(words.back());
            own = of_dc = words.back();
            return process::Output{};
        }
        const std::string& answer = words[4] == "a" ? own : of_dc;
        return process::Output{answer.empty() ? 105 : 0, answer, ""};
    }

protected:
    /// A monitor every ten seconds.
    void pass(int seconds) {
        for (int i = 0; i < seconds; i += 10) {
            clock.pause(Milliseconds(10000));
            static_cast<void>(CibComparison{"a", scratch.path(), *this, clock}.make(
                Deadline::after(clock, Milliseconds(10000))));
        }
    }

    testing::ScratchDirectory scratch;
    testing::FakeClock clock;
    std::string dc = "b";
    std::string property = "true\n";
    std::string own;
    std::string of_dc = cib(1, 60, 200);
    std::vector<std::string> written;
    Milliseconds command_time{900};
    int refusals = 0;
    int commands = 0;
};

TEST_F(CibComparisons, a_cluster_property_disables_raising_the_epoch) {
    own = cib(1, 63, 0);
    property = "false\n";
    pass(300);
    EXPECT_THAT(written, ElementsAre());
    property = "true\n";
    pass(300);
    EXPECT_EQ(written.size(), 1U);
}

TEST_F(CibComparisons, a_copy_that_stays_ahead_is_levelled_once) {
    const std::vector<std::pair<std::string, std::string>> table{
        {cib(1, 60, 201), R"(<cib admin_epoch="1" epoch="61" num_updates="0"/>)"},
        {cib(1, 63, 0), R"(<cib admin_epoch="1" epoch="64" num_updates="0"/>)"},
        {cib(2, 5, 0), R"(<cib admin_epoch="2" epoch="61" num_updates="0"/>)"}};
    for (const auto& [ahead, level] : table) {
        written.clear();
        own = ahead;
        of_dc = cib(1, 60, 200);
        pass(300);
        EXPECT_THAT(written, ElementsAre(level));
    }
}

TEST_F(CibComparisons, a_repair_that_fails_is_repeated_after_the_next_look) {
    own = cib(1, 63, 0);
    refusals = 1;
    pass(130);
    EXPECT_EQ(written.size(), 1U);
}

TEST_F(CibComparisons, a_look_that_hangs_does_not_take_the_time_of_a_repair) {
    command_time = std::chrono::hours(1);
    const TimePoint began = clock.now();
    pass(10);
    EXPECT_EQ(clock.now() - began, Milliseconds(10000) + look_timeout);
}

TEST_F(CibComparisons, one_that_pacemaker_can_replace_or_that_is_unreadable_is_left_alone) {
    for (const std::string& copy : {cib(1, 60, 200), cib(1, 60, 190), cib(1, 59, 999),
                                    cib(0, 99, 0), std::string("<cib epoch=\"99\"/>")}) {
        own = copy;
        pass(300);
    }
    EXPECT_THAT(written, ElementsAre());
    EXPECT_LE(commands, 3 * 25);
}

TEST_F(CibComparisons, a_node_that_joins_or_is_ahead_for_a_moment_is_left_alone) {
    own = cib(1, 70, 0);
    for (const std::string& answer : {cib(1, 60, 200), std::string(), cib(1, 60, 200), own}) {
        of_dc = answer;
        pass(60);
    }
    dc = "";
    of_dc = cib(1, 60, 200);
    pass(300);
    EXPECT_THAT(written, ElementsAre());
}

} // namespace
} // namespace twinsite::ocf
