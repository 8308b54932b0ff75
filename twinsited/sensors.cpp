#include "twinsited/sensors.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <system_error>

namespace twinsite::daemon {

namespace {

namespace fs = std::filesystem;

/// Its timer runs every five minutes.
constexpr std::chrono::minutes oldest_smart{30};
constexpr std::size_t longest_smart = 16UL * 1024UL * 1024UL;

/// Sorted, so that the same trouble gets the same words each time.
std::vector<fs::path> entries_of(const fs::path& folder) {
    std::vector<fs::path> entries;
    std::error_code error;
    for (fs::directory_iterator each(folder, error); !error && each != fs::directory_iterator();
         each.increment(error)) {
        entries.push_back(each->path());
    }
    std::ranges::sort(entries);
    return entries;
}

std::optional<std::uint64_t> number_in(const fs::path& file) {
    const auto number = parse_integer(trim(read_file(file).value_or("")), 0, INT64_MAX);
    return number ? std::optional(static_cast<std::uint64_t>(*number)) : std::nullopt;
}

/// Linux, Documentation/hwmon/sysfs-interface.rst. A temperature's plain alarm is only "warm".
std::optional<Alarm::Kind> kind_of(std::string_view attribute) {
    const auto cut = attribute.find('_');
    const std::string_view type = attribute.substr(0, attribute.find_first_of("0123456789"));
    const std::string_view item = cut == std::string_view::npos ? "" : attribute.substr(cut + 1);
    if (type == "fan" && (item == "alarm" || item == "min_alarm" || item == "fault")) {
        return Alarm::Kind::fan;
    }
    if (type == "temp" && (item == "crit_alarm" || item == "emergency_alarm")) {
        return Alarm::Kind::temperature;
    }
    if ((type == "in" || type == "curr") &&
        (item == "crit_alarm" || item == "lcrit_alarm" || item == "fault")) {
        return Alarm::Kind::supply;
    }
    return std::nullopt;
}

/// A chip's number changes with the boot; its name and its device's do not.
void read_chip(const fs::path& chip, std::vector<Alarm>& alarms) {
    std::error_code none;
    const std::string device = fs::read_symlink(chip / "device", none).filename();
    const std::string name = printable(trim(read_file(chip / "name").value_or("hwmon"))) +
                             (none ? "" : "@" + printable(device));
    for (const fs::path& file : entries_of(chip)) {
        const std::string attribute = file.filename();
        const auto kind = kind_of(attribute);
        const auto value = kind ? number_in(file) : std::nullopt;
        if (kind && value) {
            alarms.push_back(
                {*kind, fmt::format("{}/{}", name, printable(attribute)), *value != 0});
        }
    }
}

void read_memory(const fs::path& controllers, Reading& reading) {
    bool all_read = true;
    for (const fs::path& controller : entries_of(controllers)) {
        if (controller.filename().native().starts_with("mc")) {
            const auto corrected = number_in(controller / "ce_count");
            const auto uncorrected = number_in(controller / "ue_count");
            reading.corrected_errors += corrected.value_or(0);
            reading.uncorrected_errors += uncorrected.value_or(0);
            all_read = all_read && corrected && uncorrected;
            reading.has_ecc = all_read;
        }
    }
}

void read_smart(const fs::path& file, Reading& reading) {
    std::error_code error;
    const auto written = fs::last_write_time(file, error);
    const auto text = read_file(file, longest_smart);
    if (error || !text ||
        std::chrono::abs(fs::file_time_type::clock::now() - written) > oldest_smart) {
        return;
    }
    std::vector<DiskReading>& disks = reading.disks.emplace();
    for (const std::string_view line : lines(*text)) {
        if (auto disk = parse_smart(line)) {
            disks.push_back(std::move(*disk));
        } else if (auto name = parse_standby_disk(line)) {
            reading.standby_disks.insert(std::move(*name));
        }
    }
}

} // namespace

std::optional<std::int64_t> pressure_value(std::string_view text, std::string_view kind,
                                           std::string_view key) {
    for (const std::string_view line : lines(text)) {
        const auto words = split(line, " =");
        const auto found = std::ranges::find(words, key);
        if (found != words.end() && found + 1 != words.end() && words.front() == kind) {
            const auto number = parse_integer(found[1].substr(0, found[1].find('.')), 0, INT64_MAX);
            return number ? std::optional(*number) : std::nullopt;
        }
    }
    return std::nullopt;
}

Reading read_sensors(const fs::path& root) {
    Reading reading{.stalled_percent = pressure_value(
                        read_file(root / "proc/pressure/memory").value_or(""), "full", "avg60")};
    read_smart(root / smart_file, reading);
    read_memory(root / "sys/devices/system/edac/mc", reading);
    for (const fs::path& chip : entries_of(root / "sys/class/hwmon")) {
        read_chip(chip, reading.alarms);
    }
    for (const fs::path& interface : entries_of(root / "sys/class/net")) {
        std::error_code virtual_one;
        const auto crc = number_in(interface / "statistics/rx_crc_errors");
        if (crc && fs::exists(interface / "device", virtual_one)) {
            reading.link_errors[printable(interface.filename().native())] =
                *crc + number_in(interface / "statistics/rx_frame_errors").value_or(0);
        }
    }
    return reading;
}

} // namespace twinsite::daemon
