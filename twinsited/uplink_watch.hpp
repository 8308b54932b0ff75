// Publishes the state of this host's network ports, and has the host evacuated if its guests would
// have a network elsewhere.
#pragma once

#include "twinsited/host_facts.hpp"
#include "twinsited/network_ports.hpp"

#include <optional>
#include <set>
#include <string>

namespace twinsite::daemon {

class UplinkWatch {
public:
    /// One round. Starts a program only after a change, and while an uplink is lost. Returns the
    /// bridges for HostFacts::lost_uplinks.
    std::set<std::string> look(const std::string& node, const Uplinks& uplinks,
                               const std::string& links, process::CommandRunner& runner,
                               const TimeLimit& limit);
    /// pacemaker-attrd may have lost the values.
    void forget() { bridges_ = links_ = uplink_ = std::nullopt; }
    /// When the daemon is stopped: nobody would end the evacuation.
    void withdraw(const std::string& node, process::CommandRunner& runner, const TimeLimit& limit);

private:
    // As published; none: not known.
    std::optional<std::string> bridges_;
    std::optional<std::string> links_;
    std::optional<std::string> uplink_;
    std::optional<TimePoint> worse_since_;
};

/// look() with the ports of this host.
std::set<std::string> look_at_ports(UplinkWatch& watch, const HostConfiguration& host,
                                    const HostFacts& facts, process::CommandRunner& runner,
                                    const TimeLimit& limit);

} // namespace twinsite::daemon
