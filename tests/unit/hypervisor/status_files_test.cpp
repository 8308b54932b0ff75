#include "lib/hypervisor/status_files.hpp"
#include "tests/support/scratch_directory.hpp"

#include <gtest/gtest.h>

#include <string>

namespace twinsite::hypervisor {
namespace {

bool handed_over(const std::string& state, const std::string& job,
                 const std::string& devices = {}) {
    const testing::ScratchDirectory scratch;
    const auto file = scratch.write(
        "db.xml", "<domstatus state='" + state + "' pid='300'>" + job +
                      "<domain><name>db</name><uuid>11111111-2222-3333-4444-555555555555</uuid>" +
                      devices + "</domain></domstatus>");
    return read_status_file(file).value().handed_over;
}

std::string outgoing(const std::string& phase) {
    return "<job type='none' async='migration out' phase='" + phase + "'/>";
}

TEST(StatusFile, only_a_committed_migration_hands_the_guest_over) {
    EXPECT_TRUE(handed_over("paused", outgoing("confirm3")));
    for (const char* phase : {"", "begin3", "perform3", "perform3_done", "confirm3_cancelled"}) {
        EXPECT_FALSE(handed_over("paused", outgoing(phase))) << phase;
    }
    EXPECT_FALSE(handed_over("paused", ""));
    EXPECT_FALSE(handed_over("paused", "<job async='save' phase='confirm3'/>"));
    EXPECT_FALSE(handed_over("running", outgoing("confirm3")));
}

TEST(StatusFile, a_guest_with_firmware_state_must_exit_first) {
    EXPECT_FALSE(handed_over("paused", outgoing("confirm3"), "<os><nvram>/vars</nvram></os>"));
    EXPECT_FALSE(handed_over("paused", outgoing("confirm3"), "<devices><tpm/></devices>"));
}

} // namespace
} // namespace twinsite::hypervisor
