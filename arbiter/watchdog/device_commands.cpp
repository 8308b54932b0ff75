#include "arbiter/watchdog/device_commands.hpp"

#include "arbiter/watchdog/host.hpp"

#include <twinsite/arbiter/local_activity.hpp>
#include <twinsite/arbiter/watchdog_devices.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::arbiter {

Status list_watchdogs(const std::string& device) {
    fmt::print("{}", text_of(TRY(find_watchdogs(device))));
    return {};
}

Status begin_watchdog_test(const std::string& device) {
    if (NamedProcess("pacemaker-execd").runs() || !is_idle(LocalActivity().read())) {
        return fail(ErrorKind::conflict,
                    "this would reset the host, but Pacemaker or a guest is running on it");
    }
    return TRY(WatchdogDevice::arm(device, static_cast<int>(site::sbd_watchdog_timeout_s))).feed();
}

void review_watchdog(const std::string& device) {
    const auto found = find_watchdogs(device);
    if (found && std::ranges::none_of(*found, &WatchdogInfo::is_too_slow)) {
        remove_file(slow_watchdog_file);
        return;
    }
    log::error("other hosts will not presume this one dead: {}",
               found ? device + " resets it too slowly" : found.error().message);
    if (const auto noted = write_note(slow_watchdog_file, ""); !noted) {
        log::error("{}", noted.error().message);
    }
}

} // namespace twinsite::arbiter
