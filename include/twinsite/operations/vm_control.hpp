// Starting, stopping and migrating VMs through Pacemaker. Each operation waits for its result. None
// is resumable: a separate process cleans up after one that is killed.
#pragma once

#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

struct StartVmRequest {
    std::string name{};

    [[nodiscard]] static bool resumable() { return false; }
};
Result<Plan> plan(Environment& env, const StartVmRequest& request);
Result<Locks> locks(Environment& env, const StartVmRequest& request);

struct StopVmRequest {
    std::string name{};
    bool restart = false;
    bool force = false;
    std::int64_t timeout_s = 0; ///< 0: from the topology

    [[nodiscard]] static bool resumable() { return false; }
};
Result<Plan> plan(Environment& env, const StopVmRequest& request);
Result<Locks> locks(Environment& env, const StopVmRequest& request);

struct MigrateVmRequest {
    std::string name{};
    std::string to{}; ///< "": the host in its site with the most free memory

    [[nodiscard]] static bool resumable() { return false; }
};
Result<Plan> plan(Environment& env, const MigrateVmRequest& request);
Result<Locks> locks(Environment& env, const MigrateVmRequest& request);

struct GuestShutdown {
    std::optional<Milliseconds> timeout{}; ///< default: the longest of the VMs' timeouts
    bool force = false;                    ///< power off at once
    /// As Pacemaker's stop does, each guest after its own timeout.
    bool power_off_at_timeout = false;
    /// Edits the CIB so that Pacemaker stops a VM. Default: sets its target-role.
    std::function<void(site::Xml& cib, const std::string& vm)> keep_stopped{};
};
/// Shuts down VMS in parallel, and waits until Pacemaker has recorded them as stopped. KEEP_STOPPED
/// is also applied to those that were not running. The error names the guests that keep running.
Status shut_down_guests(Environment& env, const site::Topology& topology,
                        const std::vector<std::string>& vms, const GuestShutdown& how);

/// Removes the CIB entries of the lease TOKEN, after waiting for its migration if it has one.
Status end_lease(Environment& env, const std::string& token);

} // namespace twinsite::operations
