// Finds the nodes' watchdogs, and decides which of them a cluster may rely on.
#pragma once

#include <twinsite/arbiter/watchdog_devices.hpp>
#include <twinsite/deploy/preflight.hpp>
#include <twinsite/operations/environment.hpp>

namespace twinsite::operations {

/// twinsite-watchdog with ARGUMENTS.
std::vector<std::string> watchdog_command(std::vector<std::string> arguments);

/// All of NODE's devices, or only the one that the topology names.
Result<std::vector<arbiter::WatchdogInfo>> watchdogs_of(Environment& env, const site::Node& node);

/// The most suitable of DEVICES, of which there is at least one.
const arbiter::WatchdogInfo& best_watchdog(const std::vector<arbiter::WatchdogInfo>& devices);
/// The path of the best of NODE's DEVICES. Error conflict, with the remedy: it is unusable.
Result<std::string> choose_watchdog(const std::string& node,
                                    const std::vector<arbiter::WatchdogInfo>& devices,
                                    bool allow_software);

/// The problem and its remedy, without a full stop.
std::string slow_watchdog_message(const arbiter::WatchdogInfo& device);

/// The errors of the nodes that are about to start the cluster.
std::vector<deploy::Check> check_watchdogs(Environment& env, const site::Topology& topology,
                                           const deploy::Reports& reports);

} // namespace twinsite::operations
