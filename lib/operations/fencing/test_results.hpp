// Which of a node's fence devices have been seen to reset it. Each node stores its own results, so
// they do not outlast its replacement.
#pragma once

#include <twinsite/arbiter/watchdog_devices.hpp>
#include <twinsite/operations/environment.hpp>
#include <twinsite/site/finding.hpp>

namespace twinsite::operations {

/// The devices that switch a node off together: all of its PDUs, or its BMC.
struct PowerSwitch {
    std::string kind; ///< "pdu" or "bmc"
    std::string key;  ///< in FencingTests; changes with the wiring
    std::vector<std::string> resources;
};

std::vector<PowerSwitch> power_switches(const site::Topology& topology, const site::Node& node);

/// Stores a result on NODE. Without a TIME, it discards the results that a new test outdates.
Status record_fencing_test(Environment& env, const std::string& node, const std::string& key,
                           std::optional<Milliseconds> time);

/// fencing-untested, watchdog-software and watchdog-too-slow. Asks every member that is up, and
/// adds a sentence to LEFT_OUT for each that cannot tell.
std::vector<site::Finding> check_fencing_tests(Environment& env, const site::Topology& topology,
                                               std::vector<std::string>& left_out);

} // namespace twinsite::operations
