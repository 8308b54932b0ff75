#include "agents/mirror/files.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/mirror/fake_mirror.hpp"

#include <twinsite/base/file.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

namespace twinsite::mirror {
namespace {

using ::testing::HasSubstr;

class Drbdadm final : public process::CommandRunner {
public:
    process::Output answer{0, "resource red { }\n", ""};
    unsigned asked = 0;

    Result<process::Output> run(const process::Command& command,
                                const Deadline& /*deadline*/) override {
        ++asked;
        EXPECT_EQ(command.text(), "drbdadm dump red");
        return answer;
    }
};

class HandlerFile : public ::testing::Test {
protected:
    HandlerFile() {
        std::filesystem::create_directories(folders.run);
        std::filesystem::create_directories(folders.drbd.registry);
        static_cast<void>(scratch.write("drbd.conf", "include \"drbd.d/*.res\";\n"));
        change("drbd.d/red.res", -std::chrono::hours(1));
        // As drbdadm leaves it.
        std::filesystem::create_symlink(folders.drbd.main, registered());
    }

    void change(const std::string& name, std::chrono::seconds when) {
        static_cast<void>(scratch.write(name, "..."));
        const auto now = std::filesystem::file_time_type::clock::now();
        for (const auto& each :
             {scratch.path() / name, scratch.path() / "drbd.conf", folders.drbd.folder}) {
            std::filesystem::last_write_time(each, now + when);
        }
    }
    std::string keep() {
        return keep_handler_file(testing::FakeMirror::connected(), "red", folders, drbdadm,
                                 deadline);
    }
    [[nodiscard]] std::filesystem::path registered() const {
        return folders.drbd.registry / "drbd-resource-red.conf";
    }
    [[nodiscard]] std::string read_by_the_handler() const {
        return read_file(registered()).value_or("nothing");
    }

    testing::ScratchDirectory scratch;
    Folders folders{.state = scratch.path() / "state",
                    .run = scratch.path() / "run",
                    .devices = scratch.path() / "devices",
                    .drbd = {.main = scratch.path() / "drbd.conf",
                             .folder = scratch.path() / "drbd.d",
                             .registry = scratch.path() / "registry"}};
    testing::FakeClock clock;
    Deadline deadline = Deadline::after(clock, Milliseconds(5000));
    Drbdadm drbdadm;
};

TEST_F(HandlerFile, holds_this_resource_alone) {
    EXPECT_EQ(keep(), "");
    EXPECT_EQ(read_by_the_handler(), "resource red { }\n");
    EXPECT_TRUE(std::filesystem::is_symlink(folders.drbd.registry / "drbd-minor-0.conf"));
    EXPECT_EQ(keep(), "");
    EXPECT_EQ(drbdadm.asked, 1U) << "nothing has changed";
}

TEST_F(HandlerFile, outlives_a_typing_error_in_another_resources_file) {
    EXPECT_EQ(keep(), "");
    change("drbd.d/blue.res", std::chrono::seconds(10));
    drbdadm.answer = {10, "", "drbd.d/blue.res:1: Parse error: 'global | common' expected"};
    EXPECT_THAT(keep(), HasSubstr("blue.res:1: Parse error"));
    EXPECT_EQ(read_by_the_handler(), "resource red { }\n");
}

TEST_F(HandlerFile, follows_what_an_admin_changes) {
    EXPECT_EQ(keep(), "");
    change("drbd.d/red.res", std::chrono::seconds(10));
    drbdadm.answer.out = "resource red { handlers { } }\n";
    EXPECT_EQ(keep(), "");
    EXPECT_EQ(read_by_the_handler(), "resource red { handlers { } }\n");
}

TEST_F(HandlerFile, is_no_matter_where_drbd_has_no_files) {
    std::filesystem::remove(folders.drbd.main);
    EXPECT_EQ(keep(), "");
    EXPECT_EQ(drbdadm.asked, 0U);
}

} // namespace
} // namespace twinsite::mirror
