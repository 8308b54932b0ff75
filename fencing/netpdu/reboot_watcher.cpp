#include "reboot_watcher.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/process/background.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

namespace twinsite::fencing {

namespace {

bool is_called_by_fencer(const Settings& settings) {
    const auto parent = read_file(fmt::format("/proc/{}/comm", ::getppid()));
    return !settings.node_name.empty() && parent && parent->starts_with("pacemaker-fence");
}

std::filesystem::path watcher_file(const Settings& settings) {
    std::string name =
        fmt::format("{}@{}:{}", settings.node_name, settings.target.address, settings.target.port);
    std::ranges::replace(name, '/', '_');
    return std::filesystem::path("/run/fence_netpdu") / name;
}

} // namespace

Status start_reboot_watcher(const Settings& settings, const ReadOutlets& read_outlets) {
    if (!is_called_by_fencer(settings)) {
        return {};
    }
    TRY(stop_reboot_watcher(settings));
    const auto file = watcher_file(settings);
    TRY(make_state_folder(file.parent_path()));
    SystemClock clock;
    return process::LockedBackground(file, clock).begin([&] {
        const log::Session session(
            {.name = "fence_netpdu", .use_stderr = false, .use_syslog = true});
        process::SystemCommandRunner runner;
        if (const auto done = complete_reboot(settings.node_name, read_outlets, runner, clock);
            !done) {
            log::warning("outlets of {} on {} may still be off: {}", printable(settings.node_name),
                         printable(settings.target.address), done.error().message);
        }
    });
}

Status stop_reboot_watcher(const Settings& settings) {
    if (!is_called_by_fencer(settings)) {
        return {};
    }
    SystemClock clock;
    return process::LockedBackground(watcher_file(settings), clock)
        .end(Deadline::after(clock, std::chrono::seconds(1)), Milliseconds(0));
}

} // namespace twinsite::fencing
