#include "lib/hypervisor/process_folder.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/text.hpp>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <system_error>

namespace twinsite::hypervisor {

namespace {

namespace fs = std::filesystem;

/// libvirt puts name and UUID at the beginning of a command line, which may be megabytes long.
constexpr std::size_t command_line_start = 65536;

Result<std::string> read_start(const fs::path& path) {
    const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    std::string text(command_line_start, '\0');
    std::size_t size = 0;
    while (file.valid() && size < text.size()) {
        const ssize_t got = ::read(file.get(), text.data() + size, text.size() - size);
        if (got == 0) {
            text.resize(size);
            return text;
        }
        if (got < 0 && errno != EINTR) {
            return fail(error_from_errno(errno, path.string()));
        }
        size += got > 0 ? static_cast<std::size_t>(got) : 0;
    }
    if (!file.valid()) {
        return fail(error_from_errno(errno, path.string()));
    }
    return text;
}

/// The state letter stands behind the last ')' of /proc/PID/stat; the name before may hold any.
char state_in(const std::string& stat) {
    const auto close = stat.rfind(')');
    return close == std::string::npos || close + 2 >= stat.size() ? '?' : stat[close + 2];
}

/// PF_KTHREAD in the ninth field. A storage host has hundreds of them.
bool is_kernel_thread(const std::string& stat) {
    constexpr std::int64_t flag = 0x200000;
    const auto fields = split(std::string_view(stat).substr(stat.rfind(')') + 1));
    return fields.size() > 6 && (parse_integer(fields[6], 0, INT64_MAX).value_or(0) & flag) != 0;
}

bool gone(const Error& error) {
    return error.kind == ErrorKind::not_found || error.error_number == ESRCH;
}

Result<std::optional<GuestProcess>> absent_or(const Error& error) {
    if (gone(error)) {
        return std::nullopt;
    }
    return fail(error);
}

} // namespace

Result<GuestProcess> process_with_id(pid_t process) {
    return GuestProcess{
        process, state_in(TRY(read_file(fs::path("/proc") / std::to_string(process) / "stat")))};
}

ProcessFolder::ProcessFolder(fs::path proc, pid_t pid)
    : proc_(std::move(proc))
    , folder_(proc_ / std::to_string(pid))
    , pid_(pid) {}

Result<std::optional<GuestProcess>> ProcessFolder::match(const IsWanted& wanted,
                                                         const GuestOwners& owners) const {
    const bool usual = belongs_to(owners);
    if (!usual && !is_in_libvirts_group()) {
        return std::nullopt;
    }
    const auto command_line = read_start(folder_ / "cmdline");
    if (!command_line) {
        return absent_or(command_line.error());
    }
    if (!command_line->empty() && !wanted(*command_line)) {
        return std::nullopt;
    }
    const auto stat = read_file(folder_ / "stat");
    if (!stat) {
        return absent_or(stat.error());
    }
    if (is_kernel_thread(*stat) || is_in_a_container() || (usual && acts_for_another(owners))) {
        return std::nullopt;
    }
    if (command_line->empty()) {
        return match_threads(wanted);
    }
    return GuestProcess{pid_, state_in(*stat)};
}

bool ProcessFolder::belongs_to(const GuestOwners& owners) const {
    struct stat info {};
    // The folder itself is always its effective user's (proc(5)).
    return ::stat(folder_.c_str(), &info) == 0 && owners.contains(info.st_uid);
}

bool ProcessFolder::is_in_libvirts_group() const {
    const std::string groups = read_file(folder_ / "cgroup").value_or("");
    for (const std::string_view line : lines(groups)) {
        // "NUMBER:CONTROLLERS:PATH" (cgroups(7)); libvirt, src/util/vircgroup.c
        const auto path = line.find(":/");
        if (path != std::string_view::npos &&
            (line.substr(path + 1).starts_with("/machine.slice/machine-qemu") ||
             line.substr(path + 1).starts_with("/machine/qemu-"))) {
            return true;
        }
    }
    return false;
}

bool ProcessFolder::is_in_a_container() const {
    std::error_code error;
    const auto ours = fs::read_symlink(proc_ / "self/ns/pid", error);
    const auto its = error ? ours : fs::read_symlink(folder_ / "ns/pid", error);
    return !error && its != ours;
}

bool ProcessFolder::acts_for_another(const GuestOwners& owners) const {
    struct stat program {};
    if (::stat((folder_ / "exe").c_str(), &program) == 0 && (program.st_mode & S_ISUID) != 0) {
        return true;
    }
    // "Uid:" real, effective, saved, of the file system (proc(5)).
    const std::string status = read_file(folder_ / "status").value_or("");
    for (const std::string_view line : lines(status)) {
        const auto words = split(line);
        if (words.size() > 1 && words[0] == "Uid:") {
            const auto real = parse_integer(words[1], 0, UINT32_MAX);
            return real && !owners.contains(static_cast<uid_t>(*real));
        }
    }
    return false;
}

/// A killed process whose other threads hang in the kernel has no command line any more, and may
/// still write to its disks.
std::optional<GuestProcess> ProcessFolder::match_threads(const IsWanted& wanted) const {
    std::error_code error;
    for (fs::directory_iterator entry(folder_ / "task", error);
         !error && entry != fs::directory_iterator(); entry.increment(error)) {
        const auto command_line = read_start(entry->path() / "cmdline");
        if (command_line && wanted(*command_line)) {
            return GuestProcess{pid_, 'D'};
        }
    }
    return std::nullopt;
}

} // namespace twinsite::hypervisor
