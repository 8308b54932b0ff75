#include <twinsite/arbiter/watchdog_devices.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <system_error>

namespace twinsite::arbiter {

namespace {

namespace fs = std::filesystem;

/// Belongs to watchdog0 or, without that, to a driver that bypasses the kernel's watchdog core.
constexpr const char* first_device = "/dev/watchdog";
/// See 60-twinsite-watchdog.rules.
constexpr const char* links_by_driver = "dev/twinsite-watchdog";

std::vector<fs::path> entries_of(const fs::path& directory) {
    std::vector<fs::path> entries;
    std::error_code error;
    for (fs::directory_iterator entry(directory, error);
         !error && entry != fs::directory_iterator(); entry.increment(error)) {
        entries.push_back(entry->path());
    }
    std::ranges::sort(entries);
    return entries;
}

/// The name of the device node that FILE leads to.
std::string node_name(const fs::path& file) {
    std::error_code error;
    return fs::canonical(file, error).filename();
}

/// By the name of the device node. Reads only the links: an open file may be on a dead server.
std::map<std::string, std::string> find_holders(const fs::path& root) {
    std::map<std::string, std::string> holders;
    for (const fs::path& process : entries_of(root / "proc")) {
        for (const fs::path& descriptor : entries_of(process / "fd")) {
            std::error_code closed;
            const fs::path file = fs::read_symlink(descriptor, closed);
            if (file.native().starts_with(first_device)) {
                holders[file.filename()] =
                    printable(trim(read_file(process / "comm").value_or("a process")));
            }
        }
    }
    return holders;
}

struct Device {
    std::vector<std::string> nodes; ///< the preferred name first
    std::string driver{};
};

std::vector<Device> find_devices(const fs::path& root) {
    std::vector<Device> devices;
    bool has_first = false;
    for (const fs::path& entry : entries_of(root / "sys/class/watchdog")) {
        Device device{{entry.filename()},
                      printable(trim(read_file(entry / "identity").value_or("")))};
        if (entry.filename() == "watchdog0") {
            device.nodes.insert(device.nodes.begin(), "watchdog");
            has_first = true;
        }
        devices.push_back(std::move(device));
    }
    if (!has_first && !node_name(root / "dev/watchdog").empty()) {
        devices.push_back({{"watchdog"}});
    }
    return devices;
}

/// The kernel numbers several devices in the order in which their drivers happen to load.
std::string lasting_path(const Device& device, bool only_one, const fs::path& root) {
    for (const fs::path& link : entries_of(root / links_by_driver)) {
        if (!only_one && node_name(link) == device.nodes.back()) {
            return "/" / fs::path(links_by_driver) / link.filename();
        }
    }
    return "/dev/" + device.nodes.front();
}

std::string or_dash(const std::string& field) {
    return field.empty() ? "-" : field;
}

} // namespace

// A line for each: milliseconds, a space, and the key.
std::string text_of(const FencingTests& tests) {
    std::string text;
    for (const auto& [key, time] : tests) {
        text += fmt::format("{} {}\n", time.count(), key);
    }
    return text;
}

Result<FencingTests> parse_fencing_tests(std::string_view text) {
    FencingTests tests;
    for (const std::string_view whole : lines(TRY(skip_version_line(text, fencing_tests_file)))) {
        const std::string_view line = trim(whole);
        const std::size_t space = line.find(' ');
        const auto time = parse_integer(line.substr(0, space), 0, INT32_MAX);
        if (time && space != std::string_view::npos) {
            tests[std::string(line.substr(space + 1))] = Milliseconds(*time);
        } else if (!line.empty()) {
            return fail(ErrorKind::protocol,
                        fmt::format("{} is damaged: remove it, and test the fencing again",
                                    fencing_tests_file));
        }
    }
    return tests;
}

Result<std::vector<WatchdogInfo>> find_watchdogs(const std::string& device, const fs::path& root) {
    const auto stored = read_file(root / fs::path(fencing_tests_file).relative_path());
    if (!stored && stored.error().kind != ErrorKind::not_found) {
        return fail(stored.error());
    }
    const FencingTests tests = TRY(parse_fencing_tests(stored.value_or("")));
    const std::string wanted = node_name(root / fs::path(device).relative_path());
    const auto devices = find_devices(root);
    auto holders = find_holders(root);
    std::vector<WatchdogInfo> found;
    for (const Device& each : devices) {
        if (!device.empty() && std::ranges::count(each.nodes, wanted) == 0) {
            continue;
        }
        WatchdogInfo info{lasting_path(each, devices.size() == 1, root), each.driver};
        for (const std::string& node : each.nodes) {
            info.holder = info.holder.empty() ? holders[node] : info.holder;
        }
        if (const auto test = tests.find(info.test_key()); test != tests.end()) {
            info.reset_time = test->second;
        }
        found.push_back(std::move(info));
    }
    return found;
}

std::string text_of(const std::vector<WatchdogInfo>& devices) {
    std::string text;
    for (const WatchdogInfo& each : devices) {
        text +=
            fmt::format("{}\t{}\t{}\t{}\n", each.path, or_dash(each.driver), or_dash(each.holder),
                        each.reset_time ? std::to_string(each.reset_time->count()) : "-");
    }
    return text;
}

Result<std::vector<WatchdogInfo>> parse_watchdogs(std::string_view text) {
    std::vector<WatchdogInfo> devices;
    for (const std::string_view line : lines(text)) {
        auto fields = split(line, "\t");
        std::ranges::replace(fields, std::string("-"), std::string());
        if (fields.size() < 4) {
            return fail(ErrorKind::protocol, "cannot parse the list of watchdogs");
        }
        WatchdogInfo info{fields[0], fields[1], fields[2]};
        if (!fields[3].empty()) {
            info.reset_time = Milliseconds(TRY(parse_integer(fields[3], 0, INT32_MAX)));
        }
        devices.push_back(std::move(info));
    }
    return devices;
}

} // namespace twinsite::arbiter
