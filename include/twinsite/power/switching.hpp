// Switching outlets, with proof. Every function here is about several outlets as one: the supplies
// of one node.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/power/device.hpp>

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::power {

struct SwitchTiming {
    Deadline deadline;
    Milliseconds first_look{50};      ///< between command and first look
    Milliseconds poll_interval{1000}; ///< the longest pause between two looks
    /// How long "off" has to be read without a break before it counts: a relay that chatters, or a
    /// device that is not sure, is seen as off now and then.
    Milliseconds settle{1000};
    /// For a device that has taken every command: how long the outlets may then take to follow.
    Milliseconds to_follow = std::chrono::hours(24);
    /// Called before the first command is sent.
    std::function<void()> before_command{};
};

/// Identifiers of the outlets PLUGS mean: an identifier, or a name. Numbers are taken as such. A
/// text with names is tried as a whole before it is split at SEPARATORS. Errors: not_found,
/// conflict (a name that two outlets have, an outlet given twice is no error).
Result<std::vector<std::string>> resolve_plugs(PowerDevice& device, std::string_view plugs,
                                               std::string_view separators,
                                               const Deadline& deadline);

/// What the outlets are together: on or off only when all are. The detail names the others.
OutletReading together(std::span<const std::string> identifiers,
                       std::span<const OutletReading> readings);

/// Commands every outlet, and succeeds when all were read in the wanted state (on or off), and in
/// it together again and again for SwitchTiming::settle. Nothing is commanded when an outlet's
/// state cannot be read first, or when one that has to be switched cannot be. The error names each
/// outlet that did not follow, and says what was switched.
Status switch_outlets(PowerDevice& device, std::span<const std::string> identifiers,
                      OutletState wanted, Clock& clock, const SwitchTiming& timing);

/// Waits until all outlets were read in the wanted state together, commanding nothing.
Status await_outlets(PowerDevice& device, std::span<const std::string> identifiers,
                     OutletState wanted, Clock& clock, const SwitchTiming& timing);

/// Has the device switch every outlet off and on by itself, and succeeds when all were seen off
/// together in between. An error does not say that they were not off: it was not seen.
Status cycle_outlets(PowerDevice& device, std::span<const std::string> identifiers, Clock& clock,
                     const SwitchTiming& timing);

} // namespace twinsite::power
