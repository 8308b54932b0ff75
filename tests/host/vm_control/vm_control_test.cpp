// The `vm` commands with real Pacemaker, libvirt, qemu and ssh. The checks are in the file
// "checks".
#include "tests/support/rooted_test.hpp"

namespace twinsite::testing {
namespace {

using VmControl = RootedTest;

TEST_F(VmControl, starts_migrates_attaches_and_stops_on_two_hosts) {
    const auto done =
        process::SystemCommandRunner().run({{TWINSITE_SOURCE_DIR "/tests/host/vm_control/two-hosts",
                                             TWINSITE_PROGRAMS, "tests/host/vm_control/checks"},
                                            {},
                                            {}},
                                           Deadline::after(SystemClock(), std::chrono::minutes(6)));
    ASSERT_TRUE(done) << done.error().message;
    if (!done->ok()) { // the summary of a run shows only the first line
        const std::size_t failed = done->out.rfind("\nline ");
        ADD_FAILURE() << (failed == std::string::npos ? "" : done->out.substr(failed + 1))
                      << done->out.substr(0, failed) << done->err;
    }
}

} // namespace
} // namespace twinsite::testing
