// Compares the qemu processes of this host with Pacemaker's placement and the targets' grants. It
// reads libvirt's status files, so it also works while libvirt is unresponsive.
#pragma once

#include "twinsited/instances.hpp"

#include <twinsite/guard/managed_vms.hpp>

#include <sys/types.h>

#include <functional>
#include <map>
#include <set>
#include <vector>

namespace twinsite::daemon {

/// The guests that Pacemaker's recurring monitors have recently seen, by process.
using MonitoredGuests = std::map<pid_t, guard::ManagedVm>;

using Instance = hypervisor::DomainInstance;

/// The host and its storage, as the survey uses them.
struct InstanceHost {
    std::function<std::vector<Instance>()> running;
    std::function<Result<grant::Standing>(const Instance&, const guard::ManagedVm&)> grant_of;
    /// Kills exactly that process, and no successor.
    std::function<Status(const Instance&)> kill;
    std::function<bool()> is_overridden;
};
[[nodiscard]] InstanceHost local_instance_host();

/// This node's name in the cluster, or the host name if Pacemaker does not answer.
[[nodiscard]] std::string cluster_node_name(process::CommandRunner& runner, const Clock& clock);

/// "STATE:RESOURCE". STATE is InstanceHistory::problem() or "ended". Also "override:host".
using InstanceProblems = std::set<std::string>;

class InstanceSurvey {
public:
    static constexpr Milliseconds ended_shown_for{120'000};

    InstanceSurvey(InstanceHost host, process::CommandRunner& runner, const Clock& clock)
        : host_(std::move(host))
        , runner_(runner)
        , clock_(clock) {}

    /// Checks the instances that are due, and kills superseded ones. May block for a minute.
    InstanceProblems run(const MonitoredGuests& monitored);
    [[nodiscard]] std::uint64_t ended_count() const { return ended_count_; }

private:
    struct Tracked {
        Instance instance{};
        std::string resource{}; ///< "": not a managed VM
        InstanceHistory history{};
        TimePoint due{};
    };
    struct View {
        std::string node;
        Placement placement; ///< if unknown: not online, and nothing is managed
    };

    std::vector<Tracked*> refresh();
    void observe(Tracked& tracked, const MonitoredGuests& monitored, guard::ManagedVms& vms);
    [[nodiscard]] bool runs_monitored(const std::string& resource,
                                      const MonitoredGuests& monitored) const;
    const View& view();
    void end_if_permitted(Tracked& tracked);
    InstanceProblems problems();

    InstanceHost host_;
    process::CommandRunner& runner_;
    const Clock& clock_;
    std::map<std::pair<std::string, pid_t>, Tracked> tracked_; ///< by UUID and process
    std::optional<View> view_;
    std::map<std::string, TimePoint> ended_; ///< by resource
    std::uint64_t ended_count_ = 0;
};

} // namespace twinsite::daemon
