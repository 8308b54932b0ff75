// The read-only commands `status`, `check` and `inventory`.
#pragma once

#include <twinsite/operations/environment.hpp>
#include <twinsite/operations/rvtools.hpp>
#include <twinsite/site/assessment.hpp>
#include <twinsite/site/capacity.hpp>
#include <twinsite/site/vm_list.hpp>

#include <memory>
#include <string>
#include <vector>

namespace twinsite::operations {

struct StatusReport {
    site::SiteMap map;
    std::vector<site::Finding> findings; ///< sorted
    bool all_nodes = false;
    std::vector<std::string> not_compared{}; ///< a sentence for each check that was not possible
    /// Only without a topology file: what MAP refers to.
    std::shared_ptr<const site::Topology> derived{};
};
/// Whether the default topology file is meant and does not exist.
bool lacks_topology(const Environment& env);
/// From the CIB alone.
Result<StatusReport> read_status_without_topology(Environment& env);
/// ALL_NODES: also asks the other nodes, over ssh. TOPOLOGY must outlive the report.
Result<StatusReport> read_status(Environment& env, const site::Topology& topology,
                                 bool all_nodes = false);
Json to_json(const StatusReport& report);

/// Adds the progress of running resyncs, which takes a second if there are any.
void add_resync_progress(Environment& env, StatusReport& report);
/// Then adds the detached disks and lost connections of other degraded replicas, if known.
void add_replica_faults(Environment& env, StatusReport& report);

struct CheckRequest {
    bool live = false;
    std::string vm_config_dir{}; ///< copies of the domain XMLs, for a host that is not a node
    RvtoolsInput rvtools{};
};
struct CheckReport {
    std::vector<site::Finding> findings;            ///< sorted
    std::optional<site::CapacityReport> capacity{}; ///< nothing if the topology is invalid
    std::vector<std::string> not_compared{};
    std::optional<vmware::Sizing> rvtools{};
};
Result<CheckReport> check_topology(Environment& env, const CheckRequest& request);
Json to_json(const CheckReport& report);

/// The nodes that this one cannot log in to.
Result<Json> describe_logins(Environment& env);
/// Asks every member for that.
std::vector<site::Finding> check_logins(Environment& env, const site::Topology& topology);

/// RATES: with last week's load, from all nodes.
Result<std::vector<site::ListedVm>> read_inventory(Environment& env, bool rates);
Json to_json(const std::vector<site::ListedVm>& vms);

} // namespace twinsite::operations
