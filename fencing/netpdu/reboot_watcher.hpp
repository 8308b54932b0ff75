// The background process that runs complete_reboot() after the agent has exited.
#pragma once

#include "interrupted_reboot.hpp"
#include "settings.hpp"

namespace twinsite::fencing {

/// Both do nothing unless Pacemaker's fencer has called the agent. There is at most one watcher
/// for each node and PDU.
Status start_reboot_watcher(const Settings& settings, const ReadOutlets& read_outlets);
Status stop_reboot_watcher(const Settings& settings);

} // namespace twinsite::fencing
