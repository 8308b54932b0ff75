// Pacemaker's executor on this node, which runs the agents: one action of a resource after the
// other.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::cluster {

struct Action {
    std::string resource;
    std::string name;
    std::map<std::string, std::string, std::less<>> parameters;
    Milliseconds timeout{};
    /// The result goes to the controller, and so into the CIB, as if Pacemaker had asked for it.
    bool recorded = false;
};

struct ActionResult {
    int call = 0;
    std::optional<int> exit_code; ///< none: the agent did not run to its end
    std::string reason;
};

/// One run of an alert agent.
struct Alert {
    std::string id;
    std::string agent; ///< its path
    std::map<std::string, std::string> environment;
};

/// It connects when it is asked, and again after Pacemaker has gone. A daemon of Pacemaker's that
/// is stopped by a signal may hold a call for as long. Errors: unreachable, timeout.
class Executor {
public:
    Executor() = default;
    Executor(const Executor&) = delete;
    Executor& operator=(const Executor&) = delete;
    virtual ~Executor() = default;

    /// Whether a recurring monitor of RESOURCE is scheduled. The controller cancels it before it
    /// stops, migrates, promotes or demotes, and in maintenance.
    virtual Result<bool> is_monitored(const std::string& resource) = 0;
    /// False as well when anything in the CIB may mean is-managed=false or maintenance for it.
    virtual Result<bool> is_managed(const std::string& resource, const std::string& node) = 0;
    /// The number of the call. After the error timeout it may run all the same.
    virtual Result<int> begin(const Action& action) = 0;
    /// The actions, whoever's, that have ended since the last time. Waits for none.
    virtual std::vector<ActionResult> take_results() = 0;
    /// Starts the agent as the user hacluster, and does not wait for it.
    virtual Status alert(const Alert& /*alert*/) {
        return fail(ErrorKind::not_installed, "this executor does not run alert agents");
    }
};

/// One in a process, on one thread: it turns GLib's default main context.
std::unique_ptr<Executor> open_executor();

} // namespace twinsite::cluster
