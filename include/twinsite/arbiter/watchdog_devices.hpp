// A host's watchdog devices, and the fence devices that are known to have reset that host.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::arbiter {

inline constexpr const char* fencing_tests_file = "/var/lib/twinsite/fencing-tests";
/// Exists while the device in use is known to be too slow. The host is then not armed.
inline constexpr const char* slow_watchdog_file = "/run/twinsite/watchdog.slow";

/// The device's timeout of 10 s, and what the measurement adds to it.
inline constexpr Milliseconds slowest_reset{11'000};

/// How long each device took to reset the host. A key is the kind of device, followed by its wiring
/// or driver.
using FencingTests = std::map<std::string, Milliseconds, std::less<>>;

std::string text_of(const FencingTests& tests);
/// Error: protocol.
Result<FencingTests> parse_fencing_tests(std::string_view text);

struct WatchdogInfo {
    std::string path{};   ///< the same after a reboot, where udev provides such a name
    std::string driver{}; ///< "" if sysfs does not identify it
    std::string holder{}; ///< the process that has it open
    std::optional<Milliseconds> reset_time{};

    [[nodiscard]] bool is_software() const {
        return driver.empty() || driver == "Software Watchdog";
    }
    [[nodiscard]] bool is_too_slow() const { return reset_time && *reset_time > slowest_reset; }
    [[nodiscard]] std::string test_key() const {
        return "watchdog " + (driver.empty() ? path : driver);
    }
    friend bool operator==(const WatchdogInfo&, const WatchdogInfo&) = default;
};

/// Opens no device, which would arm it. DEVICE: only that one. Error: the tests cannot be read.
Result<std::vector<WatchdogInfo>> find_watchdogs(const std::string& device = "",
                                                 const std::filesystem::path& root = "/");

/// The output of "twinsite-watchdog list".
std::string text_of(const std::vector<WatchdogInfo>& devices);
/// Error: protocol.
Result<std::vector<WatchdogInfo>> parse_watchdogs(std::string_view text);

} // namespace twinsite::arbiter
