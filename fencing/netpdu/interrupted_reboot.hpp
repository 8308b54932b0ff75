// Completes a reboot that has left a node's outlets off.
//
// Pacemaker never repeats the "on" of a reboot, and skips it if the level fails after "off" and a
// later level succeeds. The outlets are not switched on directly: that could undo a concurrent
// fencing operation. Pacemaker is asked for another reboot instead.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/power/outlet.hpp>
#include <twinsite/process/command.hpp>

#include <functional>
#include <string>
#include <vector>

namespace twinsite::fencing {

using ReadOutlets = std::function<Result<std::vector<power::OutletReading>>()>;

/// Call this after the outlets of NODE were commanded off. It returns when they are on or meant to
/// stay off. Error: they may still be off.
Status complete_reboot(const std::string& node, const ReadOutlets& read_outlets,
                       process::CommandRunner& runner, Clock& clock);

} // namespace twinsite::fencing
