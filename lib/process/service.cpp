#include <twinsite/base/handle.hpp>
#include <twinsite/process/service.hpp>

#include <fmt/format.h>
#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <system_error>

namespace twinsite::process {

namespace {

// capset(2) is not in the C library.
using Sets = std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3>;

bool exchange(long call, Sets& sets) {
    __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
    return ::syscall(call, &header, sets.data()) == 0;
}

} // namespace

Status keep_only(std::span<const int> kept) {
    if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) {
        return fail(error_from_errno(errno, "no_new_privs"));
    }
    Sets wanted{};
    for (const int each : kept) {
        wanted.at(CAP_TO_INDEX(each)).permitted |= CAP_TO_MASK(each);
    }
    Sets sets{};
    if (!exchange(SYS_capget, sets)) {
        return fail(error_from_errno(errno, "capget"));
    }
    for (std::size_t i = 0; i < sets.size(); ++i) {
        // In a container some of KEPT may be missing: what they are for fails then, and says so.
        sets.at(i).permitted &= wanted.at(i).permitted;
        sets.at(i).effective = sets.at(i).permitted;
        sets.at(i).inheritable = 0;
    }
    if (!exchange(SYS_capset, sets)) {
        return fail(error_from_errno(errno, "capset"));
    }
    return {};
}

void guard_secrets() {
    static_cast<void>(::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0));
}

void tell_systemd(std::string_view text) {
    const char* place = std::getenv("NOTIFY_SOCKET");
    sockaddr_un address{};
    if (place == nullptr || std::strlen(place) >= sizeof address.sun_path) {
        return;
    }
    address.sun_family = AF_UNIX;
    std::memcpy(address.sun_path, place, std::strlen(place));
    const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + std::strlen(place));
    if (address.sun_path[0] == '@') {
        address.sun_path[0] = '\0';
    }
    const FileDescriptor socket(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast): the sockets API is made so.
    static_cast<void>(::sendto(socket.get(), text.data(), text.size(), MSG_NOSIGNAL,
                               reinterpret_cast<const sockaddr*>(&address), size));
}

bool stderr_is_journal() {
    const char* stream = std::getenv("JOURNAL_STREAM");
    struct stat own {};
    return stream != nullptr && ::fstat(STDERR_FILENO, &own) == 0 &&
           fmt::format("{}:{}", own.st_dev, own.st_ino) == stream;
}

bool program_was_replaced() {
    std::error_code unknown;
    return std::filesystem::read_symlink("/proc/self/exe", unknown)
        .native()
        .ends_with(" (deleted)");
}

} // namespace twinsite::process
