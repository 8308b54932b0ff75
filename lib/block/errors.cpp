#include <twinsite/base/file.hpp>
#include <twinsite/base/kernel_log.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/block/errors.hpp>

#include <fmt/format.h>
#include <time.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <system_error>

namespace twinsite::block {

namespace {

/// A log that grows faster than it is read.
constexpr int most_records = 200'000;

/// Takes WORDS from the front of TEXT. The kernel's other sentences quote what users and
/// initiators say; so a sentence counts from its first word on, never from somewhere inside.
bool take(std::string_view& text, std::string_view words) {
    if (!text.starts_with(words)) {
        return false;
    }
    text.remove_prefix(words.size());
    return true;
}

/// NAME, and then something that is no part of a name.
bool take_name(std::string_view& text, std::string_view name, char then) {
    return take(text, name) && text.starts_with(then);
}

/// blk_errors of block/blk-core.c, as far as they lose data.
constexpr std::array<std::string_view, 12> request_errors{"I/O",
                                                          "timeout",
                                                          "critical space allocation",
                                                          "recoverable transport",
                                                          "critical target",
                                                          "critical nexus",
                                                          "reservation conflict",
                                                          "critical medium",
                                                          "protection",
                                                          "kernel resource",
                                                          "device resource",
                                                          "device offline"};

/// block/blk-mq.c: "I/O error, dev sda, sector 8 op 0x0:(READ) ..."; READ, WRITE and FLUSH touch
/// data, a discard that is refused does not. Older kernels do not name the operation.
bool tells_failed_request(std::string_view text, std::string_view name) {
    static_cast<void>(take(text, "blk_update_request: ") || take(text, "print_req_error: "));
    const bool known = std::any_of(request_errors.begin(), request_errors.end(),
                                   [&](std::string_view error) { return take(text, error); });
    if (!known || !take(text, " error, dev ") || !take_name(text, name, ',')) {
        return false;
    }
    const auto operation = text.find(" op 0x");
    const std::string_view number =
        operation == std::string_view::npos ? "0:" : text.substr(operation + 6);
    return number.starts_with("0:") || number.starts_with("1:") || number.starts_with("2:");
}

/// drivers/block/drbd/drbd_req.c: "block drbd0: local READ IO error sector 8+8 on sda"; version 9
/// says "drbd RESOURCE/VOLUME drbd0:" in front.
bool tells_failed_disk(std::string_view text, std::string_view name) {
    if (take(text, "drbd ")) {
        const auto blank = text.find(' ');
        if (text.substr(0, blank).find('/') == std::string_view::npos) {
            return false;
        }
        text.remove_prefix(std::min(blank, text.size() - 1) + 1);
    } else if (!take(text, "block ")) {
        return false;
    }
    return take_name(text, name, ':') && take(text, ": local ") &&
           (take(text, "READ") || take(text, "WRITE")) && take(text, " IO error sector ");
}

bool tells_error_of(std::string_view text, std::string_view name) {
    std::string_view buffer = text; // fs/buffer.c
    return tells_failed_request(text, name) || tells_failed_disk(text, name) ||
           (take(buffer, "Buffer I/O error on dev ") && take_name(buffer, name, ','));
}

} // namespace

void ErrorCount::take(std::string_view record) {
    const auto message = parse_kernel_record(record);
    if (!message || message->at_us < since_) {
        return;
    }
    const std::string_view text = message->text;
    if (std::any_of(names_.begin(), names_.end(),
                    [&](const std::string& name) { return tells_error_of(text, name); })) {
        ++errors_.count;
        errors_.last = printable(text, 200);
    }
}

Result<DeviceErrors> recent_errors(std::span<const std::string> names, Milliseconds period) {
    const auto log = TRY(open_kernel_log());
    timespec now{};
    ::clock_gettime(CLOCK_MONOTONIC, &now);
    const auto uptime = static_cast<std::uint64_t>(now.tv_sec) * 1'000'000 +
                        static_cast<std::uint64_t>(now.tv_nsec) / 1000;
    const auto length = static_cast<std::uint64_t>(period.count()) * 1000;
    ErrorCount counted(names, uptime > length ? uptime - length : 0);
    TRY(read_kernel_log(log, most_records, [&](std::string_view record) { counted.take(record); }));
    return counted.errors();
}

Status note_warning(const std::filesystem::path& folder, const std::string& number,
                    std::string_view warning) {
    if (warning.empty()) {
        remove_file(folder / number);
        return {};
    }
    return make_state_folder(folder).and_then(
        [&] { return replace_file(folder / number, warning); });
}

std::string noted_warning(const std::filesystem::path& folder, const std::string& number) {
    std::error_code failed;
    const auto noted = std::filesystem::last_write_time(folder / number, failed);
    if (failed || std::filesystem::file_time_type::clock::now() - noted > warning_lasts) {
        return {};
    }
    const auto text = read_file(folder / number, 4096);
    return text ? printable(trim(*text), 200) : std::string();
}

} // namespace twinsite::block
