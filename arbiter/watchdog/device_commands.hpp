// What `init` and the fencing test ask of a host's watchdogs.
#pragma once

#include <twinsite/base/result.hpp>

#include <string>

namespace twinsite::arbiter {

/// DEVICE: only that one.
Status list_watchdogs(const std::string& device);
/// Arms DEVICE and leaves it unfed, with no other timer. Refuses a host that runs anything.
Status begin_watchdog_test(const std::string& device);
/// Tells the arbiter whether DEVICE has been measured as too slow.
void review_watchdog(const std::string& device);

} // namespace twinsite::arbiter
