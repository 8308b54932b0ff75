#include "agents/mirror/files.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/drbd.hpp>
#include <twinsite/mirror/run_state.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <system_error>

namespace twinsite::mirror {

namespace {

namespace fs = std::filesystem;

/// Of the files, and of the folder: a file that has gone changes that.
fs::file_time_type last_change(const DrbdFiles& files) {
    std::error_code ignored;
    auto newest = std::max(fs::last_write_time(files.main, ignored),
                           fs::last_write_time(files.folder, ignored));
    for (const auto& entry : fs::directory_iterator(files.folder, ignored)) {
        newest = std::max(newest, entry.last_write_time(ignored));
    }
    return newest;
}

bool is_current(const fs::path& own, const DrbdFiles& files) {
    std::error_code missing;
    const auto written = fs::last_write_time(own, missing);
    return !missing && written > last_change(files);
}

/// Replaces the link as a whole: the kernel may call at any moment.
Status point(const fs::path& link, const fs::path& target) {
    std::error_code error;
    if (fs::read_symlink(link, error) == target) {
        return {};
    }
    const fs::path next = link.string() + ".new";
    fs::remove(next, error);
    fs::create_symlink(target, next, error);
    if (!error) {
        fs::rename(next, link, error);
    }
    return error ? fail(error_from_errno(error.value(), link.string())) : Status{};
}

Status enter(const Observation& seen, std::string_view resource, const fs::path& own,
             const fs::path& registry) {
    auto done = point(registry / fmt::format("drbd-resource-{}.conf", resource), own);
    for (const Volume& volume : seen.volumes) {
        if (done) {
            done = point(registry / fmt::format("drbd-minor-{}.conf", volume.minor), own);
        }
    }
    return done;
}

} // namespace

std::string keep_handler_file(const Observation& seen, std::string_view resource,
                              const Folders& folders, process::CommandRunner& runner,
                              const Deadline& deadline) {
    std::error_code missing;
    if (!fs::exists(folders.drbd.main, missing)) {
        return {};
    }
    const fs::path own = RunState(folders.run, resource).configuration();
    std::string unreadable;
    if (!is_current(own, folders.drbd)) {
        const auto dump = runner.run(
            {.argv = {"drbdadm", "dump", std::string(resource)},
             .input = {},
             .environment = {{"DRBD_DONT_WARN_ON_VERSION_MISMATCH", "1"}, {"LC_ALL", "C"}}},
            deadline);
        if (!dump) {
            log::warning("{}: {}", resource, dump.error().message);
            return {};
        }
        if (!dump->ok()) {
            unreadable = fmt::format(
                "the DRBD configuration is invalid, so a start on this node would fail: {}",
                what_went_wrong(*dump));
        } else if (const auto written = replace_file(own, dump->out, 0600); !written) {
            log::warning("{}", written.error().message);
            return {};
        }
    }
    if (fs::exists(own, missing)) {
        if (const auto entered = enter(seen, resource, own, folders.drbd.registry); !entered) {
            log::warning("{}: {}", resource, entered.error().message);
        }
    }
    return unreadable;
}

} // namespace twinsite::mirror
