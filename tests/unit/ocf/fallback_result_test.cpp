#include "ocf/fallback_result.hpp"

#include <gtest/gtest.h>

#include <thread>

namespace twinsite::ocf {
namespace {

[[noreturn]] void start_late_and_hang() {
    std::this_thread::sleep_for(Milliseconds(2'000));
    exit_before_timeout(ExitCode::not_running, Milliseconds(2'000));
    std::this_thread::sleep_for(Milliseconds(1'500));
    std::_Exit(EXIT_FAILURE);
}

TEST(FallbackResult, counts_the_timeout_from_the_start_of_the_process) {
    EXPECT_EXIT(start_late_and_hang(), // NOLINT(readability-function-cognitive-complexity)
                ::testing::ExitedWithCode(7), "ran out of time");
}

} // namespace
} // namespace twinsite::ocf
