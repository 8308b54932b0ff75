#include "lib/hypervisor/patient_scan.hpp"
#include "lib/hypervisor/process_folder.hpp"
#include "lib/hypervisor/resource_mark.hpp"
#include "lib/hypervisor/status_files.hpp"

#include <twinsite/base/bounded.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/hypervisor/guest_process.hpp>

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <set>
#include <system_error>
#include <vector>

namespace twinsite::hypervisor {

namespace {

namespace fs = std::filesystem;

std::vector<std::string_view> arguments_of(std::string_view command_line) {
    std::vector<std::string_view> arguments;
    while (!command_line.empty()) {
        const auto end = command_line.find('\0');
        arguments.push_back(command_line.substr(0, end));
        if (end == std::string_view::npos) {
            break;
        }
        command_line.remove_prefix(end + 1);
    }
    return arguments;
}

/// qemu's -name is "guest=NAME,further=..." with commas in NAME doubled.
std::string_view guest_name(std::string_view value, std::string& storage) {
    if (!value.starts_with("guest=")) {
        return value.substr(0, value.find(','));
    }
    value.remove_prefix(6);
    for (std::size_t i = 0; i < value.size(); ++i) {
        if (value[i] == ',') {
            if (i + 1 >= value.size() || value[i + 1] != ',') {
                break;
            }
            ++i;
        }
        storage += value[i];
    }
    return storage;
}

/// A guest of any name, as libvirt starts it.
bool is_some_guest(std::string_view command_line) {
    const auto arguments = arguments_of(command_line);
    for (std::size_t i = 0; i + 1 < arguments.size(); ++i) {
        if (arguments[i] == "-name" && arguments[i + 1].starts_with("guest=")) {
            return true;
        }
    }
    return false;
}

std::optional<pid_t> pid_in(const std::string& text) {
    const auto number = parse_integer(trim(text), 2, INT32_MAX);
    return number ? std::optional(static_cast<pid_t>(*number)) : std::nullopt;
}

using Found = std::optional<GuestProcess>;

/// Whose processes can be guests at all.
GuestOwners owners_by(const GuestFolders& folders) {
    GuestOwners owners{0};
    // libvirtd gives the second one to the user that qemu.conf names.
    for (const fs::path& folder : {folders.pid_files, folders.state}) {
        struct stat info {};
        if (::stat(folder.c_str(), &info) == 0) {
            owners.insert(info.st_uid);
        }
    }
    return owners;
}

/// With whom this very domain runs as.
GuestOwners owners_by(const GuestFolders& folders, const DomainIdentity& identity) {
    GuestOwners owners = owners_by(folders);
    const auto entry = read_status_file(folders.pid_files / (identity.name + ".xml"));
    if (entry && entry->process_owner) {
        owners.insert(*entry->process_owner);
    }
    return owners;
}

Result<Found> named_by(const fs::path& pid_file, const fs::path& proc, const IsWanted& wanted,
                       const GuestOwners& owners) {
    const auto text = read_file(pid_file, 64);
    const auto pid = text ? pid_in(*text) : std::nullopt;
    return pid ? ProcessFolder(proc, *pid).match(wanted, owners) : Result<Found>(std::nullopt);
}

/// Not those in OTHERS, which are known to be something else.
Result<Found> among_all(const fs::path& proc, const IsWanted& wanted, const GuestOwners& owners,
                        ScanSteps& steps, const std::set<pid_t>& others = {}) {
    std::error_code error;
    Status all_readable;
    for (fs::directory_iterator entry(proc, error); !error && entry != fs::directory_iterator();
         entry.increment(error)) {
        const auto pid = pid_in(entry->path().filename().string());
        if (!pid || others.contains(*pid)) {
            continue;
        }
        auto found = ProcessFolder(proc, *pid).match(wanted, owners);
        ++steps;
        if (found && *found) {
            return found;
        }
        if (!found) {
            all_readable = fail(found.error()); // it may be the one
        }
    }
    if (error) {
        return fail(error_from_errno(error.value(), proc.string()));
    }
    return all_readable ? Result<Found>(std::nullopt) : fail(all_readable.error());
}

Status signal_process(const fs::path& proc, pid_t pid, const IsWanted& wanted,
                      const GuestOwners& owners, KillMode mode) {
    // A handle first, then a second look through it: the number may belong to another by now.
    const FileDescriptor handle(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
    if (!handle.valid()) {
        if (errno == ESRCH) {
            return {};
        }
        return fail(error_from_errno(errno, fmt::format("process {}", pid)));
    }
    const auto again = TRY(ProcessFolder(proc, pid).match(wanted, owners));
    const int number = mode == KillMode::kill ? SIGKILL : SIGTERM;
    if (again && ::syscall(SYS_pidfd_send_signal, handle.get(), number, nullptr, 0) != 0 &&
        errno != ESRCH) {
        return fail(error_from_errno(errno, fmt::format("signal to process {}", pid)));
    }
    return {};
}

IsWanted guest_of(const DomainIdentity& identity) {
    return [identity](std::string_view command_line) { return is_guest(command_line, identity); };
}

/// Processes that only files of domains name for which IS_OTHER holds: the file of one that died
/// may name a process that is another domain's by now.
template <typename IsOther>
std::set<pid_t> processes_of_others(const std::vector<StatusEntry>& entries, IsOther is_other) {
    std::set<pid_t> others;
    for (const StatusEntry& entry : entries) {
        if (is_other(entry)) {
            others.insert(entry.process);
        }
    }
    for (const StatusEntry& entry : entries) {
        if (!is_other(entry)) {
            others.erase(entry.process);
        }
    }
    return others;
}

} // namespace

bool is_guest(std::string_view command_line, const DomainIdentity& identity) {
    bool same_name = false;
    const auto arguments = arguments_of(command_line);
    for (std::size_t i = 0; i + 1 < arguments.size(); ++i) {
        if (arguments[i] == "-uuid" && !identity.uuid.empty()) {
            return to_lower(arguments[i + 1]) == identity.uuid;
        }
        if (arguments[i] == "-name") {
            std::string storage;
            same_name = guest_name(arguments[i + 1], storage) == identity.name;
        }
    }
    return same_name;
}

bool is_meant_to_live(const fs::path& status_file, pid_t process) {
    const auto entry = read_status_file(status_file);
    return entry && entry->process == process && entry->at_rest;
}

// What hangs in the kernel may hold its command line locked: each look has its time.

std::optional<GuestProcess> QemuProcesses::glance(const DomainIdentity& identity) {
    return bounded_by_files<Found>(folders_.proc.string(),
                                   [folders = folders_, identity] {
                                       return named_by(folders.pid_files / (identity.name + ".pid"),
                                                       folders.proc, guest_of(identity),
                                                       owners_by(folders));
                                   })
        .value_or(std::nullopt);
}

Result<std::optional<GuestProcess>> QemuProcesses::find(const DomainIdentity& identity) {
    // The pid file is the short way; only a look at every process proves that there is none.
    if (auto found = glance(identity); found) {
        return found;
    }
    auto found = scan_patiently<Found>(
        folders_.proc.string(), [folders = folders_, identity](ScanSteps& steps) {
            return among_all(folders.proc, guest_of(identity), owners_by(folders, identity), steps);
        });
    if (found || found.error().kind != ErrorKind::timeout) {
        return found;
    }
    // Another guest that hangs says nothing about this one.
    return scan_patiently<Found>(
        folders_.proc.string(), [folders = folders_, identity](ScanSteps& steps) {
            const auto others = processes_of_others(
                read_status_files(folders.pid_files),
                [&](const StatusEntry& entry) { return !same_domain(entry.identity, identity); });
            return among_all(folders.proc, guest_of(identity), owners_by(folders, identity), steps,
                             others);
        });
}

Status QemuProcesses::signal(const DomainIdentity& identity, KillMode mode) {
    const auto found = TRY(find(identity));
    if (!found) {
        return {};
    }
    return bounded_by_files<void>(folders_.proc.string(),
                                  [folders = folders_, pid = found->pid, identity, mode] {
                                      return signal_process(folders.proc, pid, guest_of(identity),
                                                            owners_by(folders, identity), mode);
                                  });
}

Result<bool> QemuProcesses::any(std::string_view resource) {
    return scan_patiently<Found>(
               folders_.proc.string(),
               [folders = folders_, name = mark_name(resource)](ScanSteps& steps) {
                   GuestOwners owners = owners_by(folders);
                   const auto entries = read_status_files(folders.pid_files);
                   for (const StatusEntry& entry : entries) {
                       if (entry.process_owner) {
                           owners.insert(*entry.process_owner);
                       }
                   }
                   const auto others = processes_of_others(entries, [&](const StatusEntry& entry) {
                       return !entry.marked_for.empty() && entry.marked_for != name;
                   });
                   return among_all(folders.proc, is_some_guest, owners, steps, others);
               })
        .map([](const Found& found) { return found.has_value(); });
}

std::optional<DomainIdentity> QemuProcesses::find_marked(std::string_view resource) {
    return marked_in_status_files(folders_.pid_files, resource);
}

std::optional<Definition> QemuProcesses::copied_from(const DomainIdentity& identity,
                                                     std::string_view resource) {
    return copied_in_status_files(folders_.pid_files, identity, resource);
}

Result<std::optional<GuestProcess>> NoGuestProcesses::find(const DomainIdentity&) {
    return fail(ErrorKind::not_installed, "guests of this driver do not run as host processes");
}

std::optional<GuestProcess> NoGuestProcesses::glance(const DomainIdentity&) {
    return std::nullopt;
}

Result<bool> NoGuestProcesses::any(std::string_view) {
    return fail(ErrorKind::not_installed, "guests of this driver do not run as host processes");
}

std::optional<DomainIdentity> NoGuestProcesses::find_marked(std::string_view) {
    return std::nullopt;
}

std::optional<Definition> NoGuestProcesses::copied_from(const DomainIdentity&, std::string_view) {
    return std::nullopt;
}

Status NoGuestProcesses::signal(const DomainIdentity&, KillMode) {
    return fail(ErrorKind::not_installed, "guests of this driver do not run as host processes");
}

} // namespace twinsite::hypervisor
