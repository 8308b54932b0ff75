#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/deploy/scripted_runner.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/deploy/errand.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

namespace twinsite::deploy {
namespace {

using ::testing::HasSubstr;

const Errand everything{
    .write = {{.path = "/etc/x", .content = std::string("\0\xff key\n", 7), .mode = 0400}},
    .run = Program{.argv = {"drbdadm", "up", "red"}, .input = "a\nb", .timeout = Milliseconds(5)},
    .look = Questions{.disks = {"/dev/vda"},
                      .mirrors = {"red"},
                      .addresses = {"192.0.2.1"},
                      .files = {{.path = "/a", .content = "b"}},
                      .watchdog = "/dev/watchdog"}};

TEST(Errand, arrives_as_it_was_sent) {
    const auto back = parse_errand(to_text(everything, "1.0"), "1.0");
    ASSERT_TRUE(back) << back.error().message;
    EXPECT_EQ(*back, everything);
}

TEST(Errand, needs_a_common_protocol_and_not_the_same_release) {
    EXPECT_TRUE(parse_errand(to_text(everything, "1.1"), "1.0"));
    const auto back = parse_errand(R"({"twinsite":"0.1.0","write":[],
        "protocol":{"oldest":98,"newest":99,"release":"9.0"}})",
                                   "1.0");
    ASSERT_FALSE(back);
    EXPECT_EQ(back.error().message, "the node runs twinsite 1.0 (protocol 1 to 2) and this host "
                                    "runs 9.0 (protocol 98 to 99): upgrade the older one");
}

TEST(Errand, works_with_release_0_1_0_in_both_directions) {
    EXPECT_THAT(to_text(everything, "0.2.0"), HasSubstr(R"("twinsite":"0.1.0")"));
    EXPECT_TRUE(parse_errand(R"({"twinsite":"0.1.0","write":[],"look":{"disks":[],"mirrors":[],
        "addresses":[],"files":[],"watchdog":"","hypervisors":[]}})",
                             "0.2.0"));
    const auto answer = parse_answer(R"({"exit":0,"out":"","err":"","report":{"name":"a",
        "system":"","versions":{},"time_ms":0,"zone":"","memory_mib":0,"watchdog":false,
        "cluster_runs":true,"sample_cluster":false,"cluster":"","cluster_error":"",
        "connected":false,"qdevice_certificates":false,"disks":[],"mirrors":[],"reach":[],
        "migration_error":"","differing":[]}})");
    ASSERT_TRUE(answer) << answer.error().message;
    EXPECT_EQ(answer->report.protocol, 1);
    EXPECT_TRUE(answer->report.cluster_runs);
}

TEST(Errand, that_makes_no_sense_is_an_error) {
    for (const char* text :
         {"", "{", "[]", "null", R"({"twinsite":1})", R"({"twinsite":"1.0"})",
          R"({"twinsite":"1.0","write":[{"path":"/a","mode":1,"content":"f"}]})",
          R"({"twinsite":"1.0","write":[{"path":"/a","mode":1,"content":"xx"}]})",
          R"({"twinsite":"1.0","write":[],"run":{}})"}) {
        EXPECT_FALSE(parse_errand(text, "1.0")) << text;
        EXPECT_FALSE(parse_answer(text)) << text;
    }
}

TEST(Answer, brings_the_far_ends_error) {
    const auto back = parse_answer(to_text(fail(ErrorKind::conflict, "it is \"busy\"")));
    ASSERT_FALSE(back);
    EXPECT_EQ(back.error(), (Error{ErrorKind::conflict, "it is \"busy\""}));
}

TEST(Answer, brings_report_and_output) {
    const Answer answer{.output = {.exit_code = 3, .out = "o\xff", .err = "e"},
                        .report = {.name = "rz1-a",
                                   .system = "Debian",
                                   .versions = {{"DRBD", "8.4"}},
                                   .time_ms = 5,
                                   .zone = "UTC",
                                   .memory_mib = 7,
                                   .watchdog = true,
                                   .cluster_runs = true,
                                   .sample_cluster = true,
                                   .cluster = "metro",
                                   .cluster_error = "Corosync does not answer",
                                   .qdevice_certificates = true,
                                   .disks = {{.device = "/dev/vda", .size_mib = 9, .holds = {"x"}}},
                                   .mirrors = {{.name = "red", .copy = Copy::fresh}},
                                   .reach = {{.address = "192.0.2.1"}},
                                   .differing = {"/etc/x"}}};
    const auto back = parse_answer(to_text(answer));
    ASSERT_TRUE(back) << back.error().message;
    EXPECT_EQ(back->report, answer.report);
    EXPECT_EQ(back->output.exit_code, 3);
}

class Sent : public ::testing::Test {
protected:
    testing::FakeClock clock;
    testing::ScratchDirectory scratch;
    ScriptedRunner runner;

    Result<Answer> to(const std::string& node, const Errand& errand) {
        return send(errand, node, "rz1-a", "1.0", runner, clock,
                    Deadline::after(clock, Milliseconds(1000)));
    }
};

TEST_F(Sent, nothing_but_two_words_reaches_the_far_shell) {
    runner.answers["ssh"] = {.exit_code = 0, .out = to_text(Answer{}), .err = {}};
    EXPECT_TRUE(to("rz1-b", everything));
    const auto& argv = runner.commands.at(0).argv;
    EXPECT_EQ(std::vector<std::string>(argv.end() - 4, argv.end()),
              (std::vector<std::string>{"--", "rz1-b", "twinsite", "on-node"}));
    EXPECT_THAT(argv, ::testing::Contains("BatchMode=yes"));
}

TEST_F(Sent, what_ssh_says_becomes_what_to_do) {
    struct Row {
        int exit_code;
        const char* said;
        const char* advice;
    };
    for (const Row& row :
         {Row{255, "root@rz1-b: Permission denied (publickey).", "ssh-copy-id root@rz1-b"},
          Row{255, "Host key verification failed.", "run \"ssh rz1-b\" once"},
          Row{255, "ssh: connect to host rz1-b port 22: No route to host", "No route to host"},
          Row{127, "sh: 1: twinsite: not found", "package twinsite is not installed"},
          Row{2, "twinsite: there is no command \"on-node\"", "older"}}) {
        runner.answers["ssh"] = {.exit_code = row.exit_code, .out = {}, .err = row.said};
        const auto answer = to("rz1-b", {});
        ASSERT_FALSE(answer);
        EXPECT_THAT(answer.error().message, HasSubstr(row.advice));
    }
}

TEST_F(Sent, here_it_is_done_without_ssh) {
    const auto file = scratch.path() / "new" / "key";
    EXPECT_TRUE(to(
        "rz1-a",
        {.write = {{.path = file.string(), .content = "k", .mode = 0400}}, .run = {}, .look = {}}));
    EXPECT_EQ(*read_file(file), "k");
    EXPECT_EQ(std::filesystem::status(file).permissions(), std::filesystem::perms::owner_read);
    EXPECT_TRUE(runner.commands.empty());
}

} // namespace
} // namespace twinsite::deploy
