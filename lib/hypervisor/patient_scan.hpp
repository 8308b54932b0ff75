// Tells a scan that hangs from one that is slow because its host is busy.
#pragma once

#include <twinsite/base/bounded.hpp>

#include <atomic>

namespace twinsite::hypervisor {

using ScanSteps = std::atomic<unsigned>;

/// Within the usual timeout of a probe.
inline constexpr Milliseconds longest_scan{20'000};

/// SCAN counts its steps. Error timeout: it has made none for STEP_TIMEOUT, or has taken too long.
template <typename T>
Result<T> scan_patiently(const std::string& what, std::function<Result<T>(ScanSteps&)> scan,
                         Milliseconds step_timeout = file_timeout) {
    const SystemClock clock;
    const Deadline end = Deadline::after(clock, longest_scan);
    const auto steps = std::make_shared<ScanSteps>(0U);
    BackgroundCall<T> call([steps, scan = std::move(scan)] { return scan(*steps); });
    constexpr int looks = 4;
    for (int quiet = 0; quiet < looks && !end.passed(clock);) {
        const unsigned before = *steps;
        if (auto result = call.wait(clock, end.within(clock, step_timeout / looks))) {
            return *std::move(result);
        }
        quiet = *steps == before ? quiet + 1 : 0;
    }
    return fail(ErrorKind::timeout, what + " did not respond in time");
}

} // namespace twinsite::hypervisor
