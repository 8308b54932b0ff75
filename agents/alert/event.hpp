// What Pacemaker tells an alert agent, in CRM_alert_* ("Pacemaker Administration", Alert Agents).
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/process/command.hpp>

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace twinsite::alert {

enum class EventKind {
    node,
    fencing,
    resource,
    other, ///< changes of node attributes, and what later versions may tell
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

} // namespace twinsite::alert
