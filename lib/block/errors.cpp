#include <twinsite/base/file.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/block/errors.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <system_error>

namespace twinsite::block {

namespace {

/// A record never is longer (CONSOLE_EXT_LOG_MAX, kernel/printk/printk.c of 6.1).
constexpr std::size_t longest_record = 8192;
/// A log that grows faster than it is read.
constexpr int most_records = 200'000;

/// What the kernel itself says has facility 0 (Linux Documentation/ABI/testing/dev-kmsg).
bool is_kernels(std::string_view priority) {
    const auto number = parse_integer(priority, 0, INT32_MAX);
    return number && *number / 8 == 0;
}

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
    const auto head = record.find(';');
    if (head == std::string_view::npos) {
        return;
    }
    const auto fields = split(record.substr(0, head), ",");
    const auto at = fields.size() < 3 ? fail(ErrorKind::protocol, "no time")
                                      : parse_integer(fields[2], 0, INT64_MAX);
    if (!at || static_cast<std::uint64_t>(*at) < since_ || !is_kernels(fields[0])) {
        return;
    }
    // What follows the first line are the record's keys.
    const std::string_view body = record.substr(head + 1);
    const std::string_view text = body.substr(0, body.find('\n'));
    if (std::any_of(names_.begin(), names_.end(),
                    [&](const std::string& name) { return tells_error_of(text, name); })) {
        ++errors_.count;
        errors_.last = printable(text, 200);
    }
}

Result<DeviceErrors> recent_errors(std::span<const std::string> names, Milliseconds period) {
    const FileDescriptor log(::open("/dev/kmsg", O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    if (!log.valid()) {
        return fail(error_from_errno(errno, "/dev/kmsg"));
    }
    timespec now{};
    ::clock_gettime(CLOCK_MONOTONIC, &now);
    const auto uptime = static_cast<std::uint64_t>(now.tv_sec) * 1'000'000 +
                        static_cast<std::uint64_t>(now.tv_nsec) / 1000;
    const auto length = static_cast<std::uint64_t>(period.count()) * 1000;
    ErrorCount counted(names, uptime > length ? uptime - length : 0);
    std::array<char, longest_record> record{};
    for (int i = 0; i < most_records; ++i) {
        const ssize_t size = ::read(log.get(), record.data(), record.size());
        if (size > 0) {
            counted.take({record.data(), static_cast<std::size_t>(size)});
        } else if (size == 0 || errno == EAGAIN) {
            break;
        } else if (errno != EPIPE && errno != EINTR) { // EPIPE: records were overwritten meanwhile
            return fail(error_from_errno(errno, "/dev/kmsg"));
        }
    }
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
