#include "agents/nfs/server.hpp"
#include "tests/support/scratch_directory.hpp"

#include <twinsite/base/file.hpp>

#include <gmock/gmock.h>

#include <filesystem>
#include <string>

namespace twinsite::testing {
namespace {

TEST(DatastoreLayout, without_a_version_is_marked_as_the_first) {
    const ScratchDirectory directory;
    EXPECT_TRUE(nfs::check_layout_version(directory.path()));
    EXPECT_EQ(read_file(directory.path() / "version").value(), "1\n");
    EXPECT_TRUE(nfs::check_layout_version(directory.path()));
}

TEST(DatastoreLayout, of_a_newer_or_invalid_version_is_refused_and_kept) {
    const ScratchDirectory directory;
    for (const std::string version : {"2\n", "", "one\n"}) {
        ASSERT_TRUE(replace_file(directory.path() / "version", version));
        const Status checked = nfs::check_layout_version(directory.path());
        ASSERT_FALSE(checked) << version;
        EXPECT_THAT(checked.error().message, ::testing::HasSubstr("format version"));
        EXPECT_EQ(read_file(directory.path() / "version").value(), version);
    }
}

class NfsLeases : public ::testing::Test, public process::CommandRunner {
protected:
    Result<process::Output> run(const process::Command& /*command*/,
                                const Deadline& /*deadline*/) override {
        return fenced;
    }

    bool expires(const std::string& name, const std::string& silence) {
        const ScratchDirectory clients;
        const std::filesystem::path client = clients.path() / "3";
        std::filesystem::create_directory(client);
        EXPECT_TRUE(replace_file(client / "ctl", ""));
        EXPECT_TRUE(
            replace_file(client / "info", "status: confirmed\nseconds from last renew: " + silence +
                                              "\nname: \"Linux NFSv4.2 " + name + "\"\n"));
        SystemClock clock;
        const nfs::Host host{*this, clock, Deadline::after(clock, Milliseconds(9000))};
        EXPECT_EQ(nfs::expire_silent_hosts("store", clients.path(), host).has_value(), fenced.ok());
        return read_file(client / "ctl").value() == "expire\n";
    }

    process::Output fenced{0, R"(<node_state id="2" uname="host1" expected="down"/>)", ""};
};

TEST_F(NfsLeases, of_a_silent_and_fenced_host_are_ended) {
    for (const char* name : {"host1", "Host1.example.org", "c0ffee/host1"}) {
        EXPECT_TRUE(expires(name, "8")) << name;
    }
}

TEST_F(NfsLeases, of_other_hosts_are_kept) {
    EXPECT_FALSE(expires("host1", "7"));
    EXPECT_FALSE(expires("host1", ""));
    EXPECT_FALSE(expires("host10", "20"));
    EXPECT_FALSE(expires("vhost1", "20"));
    fenced = {102, "", "Could not connect to the CIB"};
    EXPECT_FALSE(expires("host1", "20"));
}

} // namespace
} // namespace twinsite::testing
