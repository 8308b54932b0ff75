// Draining nodes, and working on one node at a time while its VMs and LUNs run elsewhere.
#pragma once

#include <twinsite/operations/prediction.hpp>

#include <memory>

namespace twinsite::operations {

/// What a node still runs.
enum class Service { all, mirrors, none };

/// Drains or undrains NODES together, based on the current CIB.
Result<Plan> plan_drain(Environment& env, const site::Topology& topology,
                        const std::vector<std::string>& nodes, Service service,
                        const ChangeOptions& options);

struct Visit {
    std::string node;
    std::vector<Step> work{};
    /// Run after WORK, with the node's mirrors stopped. It must make the node boot again.
    std::optional<Step> reboot{};
    /// Also run with its mirrors stopped. Each may take the node out of the cluster for a while.
    std::vector<Step> outages{};
};

Result<std::string> boot_id_of(Environment& env, const std::string& node);

/// For each visit: wait for full redundancy, drain, work, reboot, undrain. Ends with another wait.
/// Planning does not read the cluster. A resumed run skips the completed steps.
/// TIMEOUT: for each reboot and each resynchronization.
Plan plan_rolling(Environment& env, const site::Topology& topology, std::vector<Visit> visits,
                  Milliseconds timeout);

/// Until all nodes, replicas and VMs are available, and no node but LEAVING is unready.
Status wait_for_redundancy(Environment& env, const site::Topology& topology, Milliseconds timeout,
                           const std::string& leaving = {});

} // namespace twinsite::operations
