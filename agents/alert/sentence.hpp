// From Pacemaker's alert to what people are told.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/site/topology.hpp>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::alert {

// What Pacemaker tells an alert agent, in CRM_alert_* ("Pacemaker Administration", Alert Agents).

enum class EventKind {
    node,
    fencing,
    resource,
    other,    ///< changes of node attributes, and what later versions may tell
    instance, ///< from twinsited; the task is the instance's state
};

struct Event {
    EventKind kind = EventKind::node;
    std::string node;        ///< that it is about
    std::string description; ///< Pacemaker's words
    std::string task;        ///< fencing: off, reboot, on; resource: start, monitor, promote ...
    std::string resource;
    int exit_code = 0;
    int expected = 0;           ///< the exit code that Pacemaker wanted
    int execution = 0;          ///< 0: the action ran to its end
    bool recurring = false;     ///< a monitor of every so many seconds
    std::int64_t timestamp = 0; ///< seconds since 1970
};

/// The value of an environment variable, "" when it is not set.
using Environment = std::function<std::string(const char*)>;

/// Error invalid_config: Pacemaker has not started this.
Result<Event> read_event(const Environment& environment);

// Pacemaker tells alert agents that something failed, and not why: that stands in the cluster's
// status.

/// The reason that belongs to EVENT in STATUS, the <lrm_resource> of its resource on its node; an
/// older failure's does not count. Error not_found: it is not there yet.
Result<std::string> reason_in(const Event& event, std::string_view status);

/// Asks until the failure has reached the status; "" when it does not before the deadline.
std::string failure_reason(const Event& event, process::CommandRunner& runner, Clock& clock,
                           const Deadline& deadline);

// The one sentence that an admin reads on a phone at night. Pure.

/// What the agent that EVENT is about gave as its reason is worth asking for.
bool has_reason(const Event& event);

/// Every node is told of nodes and of fencing, and one of them speaks: the first by name of
/// MEMBERS, the nodes that LOCAL is connected with. Where they are not known everybody speaks.
bool speaks(const std::string& local, const std::vector<std::string>& members);

/// Nothing when nobody has to be woken. TOPOLOGY may be missing (nullptr): then nothing is told of
/// LUNs and VMs that are away from home. REASON is the resource agent's, or "".
std::optional<std::string> sentence(const Event& event, const site::Topology* topology,
                                    const std::string& reason);

} // namespace twinsite::alert
