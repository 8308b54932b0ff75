// Arming /dev/null, whose ioctl(2) behaves like a driver with a pretimeout in this program.
#include "arbiter/watchdog/host.hpp"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <linux/ioctl.h>
#include <linux/watchdog.h>
#include <unistd.h>

#include <array>

namespace twinsite::arbiter {
namespace {

struct Driver {
    int pretimeout = 9;
    bool can_clear = true;
    bool knows_pretimeouts = true;
};

Driver& driver() {
    static Driver state;
    return state;
}

TEST(WatchdogDevice, is_armed_without_a_pretimeout) {
    driver() = {};
    EXPECT_TRUE(WatchdogDevice::arm("/dev/null", 10));
    EXPECT_EQ(driver().pretimeout, 0);
    driver() = {.knows_pretimeouts = false};
    EXPECT_TRUE(WatchdogDevice::arm("/dev/null", 10));
}

TEST(WatchdogDevice, is_prepared_for_sbd) {
    driver() = {};
    EXPECT_TRUE(WatchdogDevice::prepare("/dev/null"));
    EXPECT_EQ(driver().pretimeout, 0);
    EXPECT_TRUE(WatchdogDevice::prepare("/no/such/device")) << "sbd reports that itself";
}

TEST(WatchdogDevice, is_refused_if_it_keeps_its_pretimeout) {
    driver() = {.can_clear = false};
    const auto armed = WatchdogDevice::arm("/dev/null", 10);
    ASSERT_FALSE(armed);
    EXPECT_THAT(armed.error().message, ::testing::HasSubstr("pretimeout=0"));
    EXPECT_FALSE(WatchdogDevice::prepare("/dev/null"));
}

TEST(WatchdogDevice, is_closed_when_it_is_disarmed) {
    driver() = {};
    std::array<int, 2> ends{};
    ASSERT_EQ(::pipe2(ends.data(), O_NONBLOCK | O_CLOEXEC), 0);
    const FileDescriptor reader(ends[0]);
    FileDescriptor writer(ends[1]);
    auto device = WatchdogDevice::arm("/proc/self/fd/" + std::to_string(writer.get()), 10);
    writer.reset();
    ASSERT_TRUE(device);
    ASSERT_TRUE(device->disarm());
    char written = 0;
    EXPECT_EQ(::read(reader.get(), &written, 1), 1);
    EXPECT_EQ(written, 'V');
    EXPECT_EQ(::read(reader.get(), &written, 1), 0) << "the timer runs until the device is closed";
}

} // namespace
} // namespace twinsite::arbiter

// NOLINTNEXTLINE(*-reserved-identifier,cert-dcl*,readability-identifier-naming)
extern "C" int __wrap_ioctl(int /*file*/, unsigned long request, int* value) {
    auto& state = twinsite::arbiter::driver();
    if (request != WDIOC_GETPRETIMEOUT && request != WDIOC_SETPRETIMEOUT) {
        return 0;
    }
    if (!state.knows_pretimeouts) {
        return -1;
    }
    if (request == WDIOC_GETPRETIMEOUT) {
        *value = state.pretimeout;
    } else if (state.can_clear) {
        state.pretimeout = *value;
    }
    return 0;
}
