#include "tests/support/ocf_agent_run.hpp"
#include "tests/support/scratch_directory.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/datastore/client.hpp>

#include <gmock/gmock.h>

namespace twinsite::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;

TEST(NfsAgents, have_valid_metadata) {
    expect_valid_metadata("nfs-server");
    expect_valid_metadata("nfs-mount");
}

TEST(NfsAgents, refuse_invalid_parameters) {
    const Settings good{{"datastore", "contract-test"},
                        {"ip", "192.0.2.111"},
                        {"directory", "/srv/store"},
                        {"clients", "192.0.2.1 2001:db8::1"}};
    for (const char* agent : {"nfs-server", "nfs-mount"}) {
        EXPECT_EQ(run_agent(agent, "validate-all", good).exit_code, 0);
        EXPECT_EQ(run_agent(agent, "monitor", good).exit_code, 7);
    }
    const std::multimap<std::string, std::string> bad{
        {"datastore", "a/b"},      {"datastore", ".."}, {"ip", "store"},  {"directory", "srv"},
        {"directory", "/srv/a b"}, {"clients", "*"},    {"clients", " "}, {"nic", "a b"},
        {"threads", "0"}};
    for (const auto& [name, value] : bad) {
        Settings settings = good;
        settings[name] = value;
        const AgentRun run = run_agent("nfs-server", "validate-all", settings);
        EXPECT_EQ(run.exit_code, 6) << value;
        EXPECT_THAT(run.reason, HasSubstr(name));
    }
}

/// Only the datastore "up" responds.
class PendingWrites : public ::testing::Test, public process::CommandRunner {
protected:
    void SetUp() override {
        ASSERT_TRUE(replace_file(table, "/dev/drbd4 /srv/twinsite/.server/up ext4 rw 0 0\n"
                                        "192.0.2.9:/home /home nfs4 rw 0 0\n"
                                        "192.0.2.111:/ /srv/twinsite/up nfs4 rw 0 0\n"
                                        "[2001:db8::1]:/ /srv/twinsite/down nfs4 rw 0 0\n"));
    }

    Result<process::Output> run(const process::Command& command,
                                const Deadline& /*deadline*/) override {
        if (command.argv[0] == "umount") {
            forced.push_back(command.argv.back());
            return process::Output{32, "", umount_error};
        }
        return command.argv.back().ends_with("/up") ? Result<process::Output>()
                                                    : fail(ErrorKind::timeout, "timed out");
    }

    Status cancel(const std::vector<std::string>& paths) {
        return datastore::cancel_pending_writes(
            paths, *this, Deadline::after(SystemClock(), Milliseconds(9000)), table);
    }

    ScratchDirectory directory;
    std::filesystem::path table = directory.path() / "mounts";
    std::string umount_error = "umount: /srv/twinsite/down: target is busy.";
    std::vector<std::string> forced;
};

TEST_F(PendingWrites, are_cancelled_only_on_the_guests_silent_datastores) {
    EXPECT_THAT(datastore::mounted_datastores(table).value(),
                ElementsAre(Pair("down", "2001:db8::1"), Pair("up", "192.0.2.111")));
    EXPECT_TRUE(cancel({"/srv/twinsite/up/a.qcow2", "/home/a.qcow2", "/srv/twinsite/down2/a"}));
    EXPECT_THAT(forced, ElementsAre());
    EXPECT_TRUE(cancel({"/srv//twinsite/down/a.qcow2"}));
    EXPECT_THAT(forced, ElementsAre("/srv/twinsite/down"));
}

TEST_F(PendingWrites, that_may_remain_are_an_error) {
    umount_error = "umount: /srv/twinsite/down: must be superuser to unmount.";
    EXPECT_FALSE(cancel({}));
}

} // namespace
} // namespace twinsite::testing
