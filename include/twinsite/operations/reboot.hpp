// What a host does for the cluster before it reboots.
#pragma once

#include <twinsite/operations/environment.hpp>

namespace twinsite::operations {

/// Runs just before systemd stops Pacemaker. If this host is rebooting, the VMs of its LUNs are
/// kept in their home site until it is back. Does nothing without a topology file.
Status prepare_for_reboot(Environment& env);

} // namespace twinsite::operations
