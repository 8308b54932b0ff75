#include <twinsite/base/kernel_log.hpp>
#include <twinsite/base/text.hpp>

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>

namespace twinsite {

namespace {

constexpr const char* device = "/dev/kmsg";
/// A record never is longer (CONSOLE_EXT_LOG_MAX, kernel/printk/printk.c of 6.1).
constexpr std::size_t longest_record = 8192;
/// What the kernel itself says has facility 0, so only the three bits of the level are set.
constexpr int last_priority_of_the_kernel = 7;

} // namespace

/// "PRIORITY,NUMBER,TIME,FLAGS;TEXT", and then a line for each of its keys.
std::optional<KernelMessage> parse_kernel_record(std::string_view record) {
    const auto head = record.find(';');
    const auto fields = split(record.substr(0, head), ",");
    if (head == std::string_view::npos || fields.size() < 3 ||
        !parse_integer(fields[0], 0, last_priority_of_the_kernel)) {
        return std::nullopt;
    }
    const auto at = parse_integer(fields[2], 0, INT64_MAX);
    if (!at) {
        return std::nullopt;
    }
    const std::string_view body = record.substr(head + 1);
    return KernelMessage{static_cast<std::uint64_t>(*at), body.substr(0, body.find('\n'))};
}

Result<FileDescriptor> open_kernel_log() {
    FileDescriptor log(::open(device, O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    if (!log.valid()) {
        return fail(error_from_errno(errno, device));
    }
    return log;
}

Status read_kernel_log(const FileDescriptor& log, int most,
                       const std::function<void(std::string_view)>& take) {
    std::array<char, longest_record> record{};
    for (int i = 0; i < most; ++i) {
        const ssize_t size = ::read(log.get(), record.data(), record.size());
        if (size > 0) {
            take({record.data(), static_cast<std::size_t>(size)});
        } else if (size == 0 || errno == EAGAIN) {
            break;
        } else if (errno != EPIPE && errno != EINTR) { // EPIPE: records were overwritten meanwhile
            return fail(error_from_errno(errno, device));
        }
    }
    return {};
}

} // namespace twinsite
