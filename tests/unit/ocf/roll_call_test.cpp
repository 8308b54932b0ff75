#include "ocf/stale_state.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::ocf {
namespace {

using ::testing::ElementsAre;

/// Pacemaker has a history of a, b and c.
class RollCalls : public ::testing::Test, public process::CommandRunner {
public:
    Result<process::Output> run(const process::Command& command,
                                const Deadline& /*deadline*/) override {
        ++commands;
        const auto& words = command.argv;
        const std::string& program = words[words[0] == "env" ? 2 : 0];
        process::Output output;
        if (program == silent) {
            return fail(ErrorKind::timeout, "no answer");
        }
        if (program == "crm_resource") {
            refreshed.push_back(words.back());
        } else if (words.back() == "--name=twinsite-auto-reprobe") {
            output.out = property;
        } else if (program == "cibadmin") {
            output.out = own_history;
            for (const std::string node : {"a", "b", "c"}) {
                output.out += R"(  <node_state id="1" uname=")" + node + "\" join=\"member\"/>\n";
            }
        } else if (words[3] == "--private") {
            values[words[5].substr(words[5].find('=') + 1)] = "1";
        }
        for (const auto& [node, value] : program == "attrd_updater" ? values : Values()) {
            output.out +=
                R"(name="twinsite-monitors" host=")" + node + "\" value=\"" + value + "\"\n";
        }
        return output;
    }

protected:
    using Values = std::map<std::string, std::string>;

    /// A monitor on a, every second.
    void pass(int seconds) {
        for (int i = 0; i < seconds; ++i) {
            const RollCall call{"a", scratch.path() / "roll", *this, clock};
            call.answer("mirror_red");
            static_cast<void>(call.take(Deadline(clock.now())));
            clock.pause(Milliseconds(1000));
        }
    }

    testing::ScratchDirectory scratch;
    testing::FakeClock clock;
    Values values{{"b", "1"}, {"c", ""}};
    std::string property = "true\n";
    std::string silent;
    std::vector<std::string> refreshed;
    std::string own_history = "<lrm_resource id=\"mirror_red:0\"/>\n";
    int commands = 0;
};

TEST_F(RollCalls, a_cluster_property_disables_reprobing) {
    for (const char* value : {"false\n", "flase\n"}) {
        property = value;
        pass(200);
    }
    property = "true\n";
    silent = "crm_attribute";
    pass(200);
    EXPECT_THAT(refreshed, ElementsAre());
    silent.clear();
    pass(200);
    EXPECT_THAT(refreshed, ElementsAre("--node=c"));
}

TEST_F(RollCalls, a_node_without_agents_is_probed_once) {
    pass(75);
    EXPECT_THAT(refreshed, ElementsAre());
    pass(300);
    EXPECT_THAT(refreshed, ElementsAre("--node=c"));
}

TEST_F(RollCalls, a_node_that_runs_only_some_of_its_monitors_has_itself_probed) {
    values["c"] = "1";
    own_history += "<lrm_resource id=\"vm_rot\"/>\n";
    pass(100);
    EXPECT_THAT(refreshed, ElementsAre("--node=a"));
}

TEST_F(RollCalls, one_that_answers_late_is_left_alone_at_little_cost) {
    pass(70);
    values["c"] = "1";
    pass(130);
    EXPECT_THAT(refreshed, ElementsAre());
    EXPECT_EQ(commands, 29);
}

TEST_F(RollCalls, a_cluster_that_does_not_answer_proves_nothing) {
    for (const char* program : {"attrd_updater", "cibadmin"}) {
        silent.clear();
        pass(50);
        silent = program;
        pass(200);
    }
    EXPECT_THAT(refreshed, ElementsAre());
}

} // namespace
} // namespace twinsite::ocf
