#include "agents/nfs/server.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

namespace twinsite::nfs {

namespace {

constexpr Milliseconds unmount_poll{100};

/// Only reads links. fuser(1) would hang on this host's own NFS mount.
void kill_users_of(const std::string& directory) {
    const auto leads_there = [&](const std::filesystem::path& link) {
        std::error_code closed;
        return (read_symlink(link, closed).string() + "/").starts_with(directory + "/");
    };
    for (const std::filesystem::path& process : directory_entries("/proc")) {
        const auto id = parse_integer(process.filename().string(), 2, INT32_MAX);
        if (id && *id != ::getpid() &&
            (leads_there(process / "cwd") ||
             std::ranges::any_of(directory_entries(process / "fd"), leads_there))) {
            log::warning("killing process {}, which uses {}", *id, directory);
            ::kill(static_cast<pid_t>(*id), SIGKILL);
        }
    }
}

/// 0 if nothing is mounted there.
dev_t device_mounted_on(const std::string& directory) {
    struct stat own {};
    struct stat parent {};
    return ::stat(directory.c_str(), &own) == 0 &&
                   ::stat(std::filesystem::path(directory).parent_path().c_str(), &parent) == 0 &&
                   own.st_dev != parent.st_dev
               ? own.st_dev
               : 0;
}

bool is_device_mounted(const Server& server) {
    struct stat device {};
    return ::stat(server.device.c_str(), &device) == 0 && S_ISBLK(device.st_mode) &&
           device.st_rdev == device_mounted_on(server.directory);
}

} // namespace

std::vector<std::filesystem::path> directory_entries(const std::filesystem::path& directory) {
    std::vector<std::filesystem::path> entries;
    std::error_code error;
    for (std::filesystem::directory_iterator at(directory, error), end; !error && at != end;
         at.increment(error)) {
        entries.push_back(at->path());
    }
    return entries;
}

Status mount_file_system(const Server& server, const Host& host) {
    if (server.device.empty() || is_device_mounted(server)) {
        return {};
    }
    if (device_mounted_on(server.directory) != 0) {
        return fail(ErrorKind::conflict, "another file system is mounted on " + server.directory);
    }
    const auto output = TRY(
        host.runner.run({{"mount", "--mkdir", "--rw", "-t", "ext4", "-o",
                          "noatime,nodev,nosuid,noexec,discard", server.device, server.directory},
                         {},
                         {}},
                        host.deadline));
    return output.ok() ? Status() : fail(ErrorKind::internal, one_line(trim(output.err)));
}

Status unmount_file_system(const Server& server, const Host& host) {
    Status last;
    const bool unmounted = poll_until(host.clock, host.deadline, unmount_poll, [&] {
        if (is_device_mounted(server)) {
            if (!last) {
                std::error_code unresolved;
                const auto real = std::filesystem::canonical(server.directory, unresolved);
                kill_users_of(unresolved ? server.directory : real.string());
            }
            last = host.run({"umount", server.directory});
            return last.has_value();
        }
        return true;
    });
    // A private mount namespace keeps its copy of the mount, and so prevents the mirror's demotion,
    // until the mount point is removed.
    if (unmounted && !server.device.empty()) {
        ::rmdir(server.directory.c_str());
    }
    return unmounted ? Status() : last;
}

Result<struct statvfs> examine_file_system(const std::string& directory) {
    struct statvfs usage {};
    if (device_mounted_on(directory) == 0 || ::statvfs(directory.c_str(), &usage) != 0) {
        return fail(ErrorKind::conflict, "no file system is mounted on " + directory);
    }
    // After an error, newer kernels refuse writes without setting the flag. Opening writes nothing.
    const FileDescriptor records(
        ::open((directory + "/clients/main.sqlite").c_str(), O_WRONLY | O_CLOEXEC));
    if ((!records.valid() && (errno == EIO || errno == EROFS)) || (usage.f_flag & ST_RDONLY) != 0) {
        return fail(ErrorKind::conflict, directory + " is read-only; see the kernel log");
    }
    return usage;
}

Status check_layout_version(const std::filesystem::path& directory) {
    const std::filesystem::path file = directory / "version";
    const auto version = read_file(file);
    if (version) {
        return check_format_version(trim(*version), file.string());
    }
    if (version.error().kind != ErrorKind::not_found) {
        return fail(version.error());
    }
    if (const Status marked = replace_file(file, "1\n"); !marked) { // a full datastore must start
        log::warning("{}", marked.error().message);
    }
    return {};
}

} // namespace twinsite::nfs
