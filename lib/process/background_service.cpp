#include <twinsite/process/background_service.hpp>
#include <twinsite/process/service.hpp>

#include <syslog.h>

#include <utility>

namespace twinsite::process {

BackgroundService::BackgroundService(std::string name, std::initializer_list<int> capabilities)
    : session_({.name = std::move(name), .use_stderr = false, .use_syslog = true}) {
    ::closelog(); // the inherited descriptor is closed, and its number is about to be reused
    if (const Status dropped = keep_only({capabilities.begin(), capabilities.end()}); !dropped) {
        log::warning("cannot drop privileges: {}", dropped.error().message);
    }
}

} // namespace twinsite::process
