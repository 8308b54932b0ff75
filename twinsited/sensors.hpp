// A host's sensors: hwmon, EDAC, the interfaces' counters and memory pressure from the kernel;
// SMART from smartctl. Some take seconds to answer.
#pragma once

#include "twinsited/health.hpp"

#include <twinsite/base/result.hpp>
#include <twinsite/process/command.hpp>

#include <filesystem>
#include <optional>
#include <string_view>

namespace twinsite::daemon {

/// Below the root: one document of smartctl's on each line.
inline constexpr const char* smart_file = "run/twinsite/smart.json";

/// All but machine_checks. ROOT has sys, proc and the smart_file; what is missing there is left
/// out.
[[nodiscard]] Reading read_sensors(const std::filesystem::path& root);

/// Asks every disk that is awake, and writes the smart_file. That takes rights which the daemon
/// does not have. Errors: smartctl could not be run; those of the file.
Status read_disks(const std::filesystem::path& root, process::CommandRunner& runner,
                  const Clock& clock);

/// Of "smartctl --json --health --attributes". Nullopt when it has no verdict.
[[nodiscard]] std::optional<DiskReading> parse_smart(std::string_view json);
/// The name of the disk, if smartctl skipped it so as not to spin it up.
[[nodiscard]] std::optional<std::string> parse_standby_disk(std::string_view text);

/// The whole number of KEY in the line KIND of a file in /proc/pressure.
[[nodiscard]] std::optional<std::int64_t>
pressure_value(std::string_view text, std::string_view kind, std::string_view key);

} // namespace twinsite::daemon
