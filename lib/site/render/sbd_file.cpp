#include <twinsite/site/render.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

namespace twinsite::site {

std::string render_sbd(const Node& node) {
    // Without a delay at the start: it would hold back Corosync, too, on every boot.
    // Debian builds sbd with the handshake on and Pacemaker with it off. Unless this file tells
    // both, sbd takes a Pacemaker that was stopped for one that crashed, and resets the host.
    return fmt::format("SBD_PACEMAKER=yes\n"
                       "SBD_STARTMODE=always\n"
                       "SBD_DELAY_START=no\n"
                       "SBD_SYNC_RESOURCE_STARTUP=yes\n"
                       "SBD_WATCHDOG_DEV={}\n"
                       "SBD_WATCHDOG_TIMEOUT={}\n",
                       node.watchdog.empty() ? "/dev/watchdog" : node.watchdog,
                       sbd_watchdog_timeout_s);
}

} // namespace twinsite::site
