#include "lib/operations/vmware/workspace.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/vmware/machine.hpp>

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

namespace twinsite::operations {

ImportWorkspace::ImportWorkspace(Environment& env, std::filesystem::path directory,
                                 std::int64_t disk_bytes)
    : env_(env)
    , directory_(std::move(directory))
    , timeout_(std::chrono::hours(4) + std::chrono::seconds(disk_bytes >> 22)) {} // 4 MiB/s

std::filesystem::path ImportWorkspace::image(std::size_t index) const {
    return directory_ / ("guest-sd" + vmware::drive_letters(index));
}

bool ImportWorkspace::is_ours() const {
    struct stat status {};
    return ::lstat(directory_.c_str(), &status) == 0 && S_ISDIR(status.st_mode) &&
           status.st_uid == ::geteuid();
}

Status ImportWorkspace::check_space(std::uintmax_t bytes) const {
    // Pacemaker and libvirt fail on a full file system.
    constexpr std::uintmax_t reserve = std::uintmax_t{1} << 30;
    const std::string parent = directory_.parent_path();
    std::error_code error;
    const std::uintmax_t available = std::filesystem::space(parent, error).available;
    if (error) {
        return fail(error_from_errno(error.value(), "--work-dir " + one_line(parent)));
    }
    if (available < bytes + reserve) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} has {} MiB free, but at least {} MiB are required; free some "
                                "space or choose another directory with --work-dir",
                                one_line(parent), available >> 20, (bytes + reserve) >> 20));
    }
    return {};
}

Status ImportWorkspace::create() const {
    remove();
    if (::mkdir(directory_.c_str(), 0700) != 0 || ::mkdir(staging().c_str(), 0700) != 0) {
        const int number = errno;
        return fail(error_from_errno(number, "cannot create " + one_line(directory_.string())));
    }
    return {};
}

void ImportWorkspace::remove() const {
    std::error_code error;
    if (is_ours()) {
        remove_all(directory_, error);
    }
    if (error) {
        env_.reporter.warning(
            fmt::format("cannot delete {}: {}", one_line(directory_.string()), error.message()));
    }
}

Result<std::string> ImportWorkspace::run(const std::vector<std::string>& argv,
                                         const std::function<void()>& watch) const {
    // The NBD servers of virt-v2v would outlive it outside a PID namespace. With the direct
    // backend, its appliance does not appear among the node's domains. Private mounts would keep a
    // datastore's device open after it has stopped.
    process::Command command{{"setpriv", "--pdeathsig", "KILL", "unshare", "--pid", "--kill-child",
                              "--mount-proc", "--propagation=slave", "--"},
                             {},
                             {{"LIBGUESTFS_BACKEND", "direct"}, {"LC_ALL", "C.UTF-8"}}};
    command.argv.insert(command.argv.end(), argv.begin(), argv.end());
    Status space;
    Deadline next_report = env_.deadline(Milliseconds(0));
    command.in_vain = [&] {
        if (next_report.passed(env_.clock)) {
            next_report = env_.deadline(std::chrono::seconds(1));
            watch();
        }
        space = check_space(0);
        return !space;
    };
    auto output = env_.commands.run(command, env_.deadline(timeout_));
    watch();
    if (!output) {
        return fail(space ? output.error() : space.error());
    }
    if (!output->ok()) {
        const std::string cause = output->err.substr(0, output->err.find("If reporting bugs"));
        return fail(ErrorKind::internal,
                    fmt::format("{} exited with status {}: {}", argv.front(), output->exit_code,
                                one_line(join(split(cause), " "), 1200)));
    }
    return std::move(output->out);
}

} // namespace twinsite::operations
