#include "lib/deploy/look.hpp"

#include <twinsite/base/bounded.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/text.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <nlohmann/json.hpp>

namespace twinsite::deploy {

namespace {

constexpr Milliseconds timeout{15000};
constexpr off_t mib = 1024L * 1024L;
/// A disk that was used before has something in some of these.
constexpr off_t samples = 256;

struct Content {
    std::int64_t size_mib = 0;
    bool blank = false;
};

Result<Content> read_samples(const std::string& device) {
    const FileDescriptor disk(::open(device.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    struct stat file {};
    if (!disk.valid() || ::fstat(disk.get(), &file) != 0) {
        return fail(error_from_errno(errno, device));
    }
    if (!S_ISBLK(file.st_mode)) {
        return fail(ErrorKind::conflict, device + " is no block device");
    }
    const off_t size = ::lseek(disk.get(), 0, SEEK_END);
    // DRBD's metadata come last: a bit for every 4 KiB, the activity log, and a block.
    const off_t data = std::max<off_t>(0, size - size / 32768 - mib / 8);
    std::array<char, 4096> block{};
    bool blank = true;
    for (off_t i = 0; i <= samples && blank; ++i) {
        const off_t length = std::ssize(block);
        const off_t at = std::max<off_t>(0, std::min(data / samples * i, data - length));
        const ssize_t got = ::pread(disk.get(), block.data(), block.size(), at / length * length);
        if (got < 0) {
            return fail(error_from_errno(errno, device));
        }
        blank =
            std::all_of(block.begin(), block.begin() + got, [](char each) { return each == 0; });
    }
    return Content{.size_mib = size / mib, .blank = blank};
}

/// What libblkid recognises.
Result<std::vector<std::string>> signatures(const std::string& device,
                                            process::CommandRunner& runner, const Clock& clock) {
    const std::string text = TRY(runner.run_ok(
        {.argv = {"wipefs", "--json", "--no-act", device}, .input = {}, .environment = {}},
        Deadline::after(clock, timeout)));
    std::vector<std::string> types;
    const auto json = nlohmann::json::parse(text, nullptr, false);
    const auto list = json.is_object() ? json.find("signatures") : json.end();
    if (!json.is_object() || list == json.end() || !list->is_array()) {
        return fail(ErrorKind::protocol, "wipefs does not say what is on " + device);
    }
    for (const auto& each : *list) {
        const auto type = each.is_object() ? each.find("type") : each.end();
        types.push_back(each.is_object() && type != each.end() && type->is_string()
                            ? printable(type->get<std::string>())
                            : "something");
    }
    return types;
}

/// The second where /etc/drbd.d is empty.
bool says_not_configured(const std::string& text) {
    return text.find("not defined in your config") != std::string::npos ||
           text.find("no resources defined") != std::string::npos;
}

/// 8.4 says it of each volume, a line each: "Primary/Secondary".
Promoted promotion_of(const std::string& name, process::CommandRunner& runner, const Clock& clock) {
    const auto said =
        runner.run({.argv = {"drbdadm", "role", name}, .input = {}, .environment = {}},
                   Deadline::after(clock, timeout));
    const auto roles = said && said->ok() ? lines(said->out) : std::vector<std::string_view>();
    const auto primary = std::count_if(roles.begin(), roles.end(), [](std::string_view role) {
        return role.starts_with("Primary");
    });
    return primary == 0                   ? Promoted::no
           : primary == std::ssize(roles) ? Promoted::yes
                                          : Promoted::partly;
}

} // namespace

DiskReport look_at_disk(const std::string& device, process::CommandRunner& runner, Clock& clock) {
    DiskReport report{.device = device};
    const auto content =
        bounded<Content>(clock, Deadline::after(clock, timeout), device,
                         [device]() -> Result<Content> { return read_samples(device); });
    const auto holds = content ? signatures(device, runner, clock) : fail(content.error());
    if (!holds) {
        report.missing = !content && content.error().kind == ErrorKind::not_found;
        report.error = holds.error().message;
        return report;
    }
    report.size_mib = content->size_mib;
    report.blank = content->blank;
    report.holds = *holds;
    return report;
}

MirrorReport look_at_mirror(const std::string& name, process::CommandRunner& runner, Clock& clock) {
    /// Of metadata just made (DRBD, UUID_JUST_CREATED).
    constexpr std::string_view just_created = "0000000000000004:0000000000000000:";
    MirrorReport report{.name = name};
    const auto said =
        runner.run({.argv = {"drbdadm", "get-gi", name}, .input = {}, .environment = {}},
                   Deadline::after(clock, timeout));
    if (!said) {
        report.copy =
            said.error().kind == ErrorKind::not_installed ? Copy::not_configured : Copy::unknown;
        report.error = said.error().message;
        return report;
    }
    const auto generations = lines(said->out);
    if (said->ok() && !generations.empty()) {
        const bool fresh =
            std::all_of(generations.begin(), generations.end(),
                        [&](std::string_view line) { return line.starts_with(just_created); });
        report.copy = fresh ? Copy::fresh : Copy::data;
        report.promoted = promotion_of(name, runner, clock);
    } else if (says_not_configured(said->out + said->err)) {
        report.copy = Copy::not_configured;
    } else if (trim(said->out + said->err).empty()) {
        report.copy = Copy::none;
    } else {
        report.error = printable(said->error_text(), 200);
    }
    return report;
}

} // namespace twinsite::deploy
