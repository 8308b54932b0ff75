// The checks are in the file "checks".
#include "tests/support/rooted_test.hpp"

namespace twinsite::testing {
namespace {

using FirmwareVolume = RootedTest;

TEST_F(FirmwareVolume, follows_a_real_guest_between_hosts_and_volumes) {
    const auto done = process::SystemCommandRunner().run(
        {{TWINSITE_SOURCE_DIR "/tests/host/firmware/run", TWINSITE_PROGRAMS}, {}, {}},
        Deadline::after(SystemClock(), std::chrono::minutes(6)));
    ASSERT_TRUE(done) << done.error().message;
    EXPECT_TRUE(done->ok()) << done->out << done->err;
}

} // namespace
} // namespace twinsite::testing
