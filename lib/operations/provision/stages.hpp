// The parts from which the provisioning operations build their plans.
#pragma once

#include <twinsite/deploy/migration.hpp>
#include <twinsite/operations/edited_topology.hpp>
#include <twinsite/operations/machines.hpp>
#include <twinsite/operations/names.hpp>
#include <twinsite/operations/prediction.hpp>
#include <twinsite/operations/provision.hpp>
#include <twinsite/site/domain_check.hpp>

namespace twinsite::operations {

/// The details of a step that writes the files of MACHINES and reloads them, after earlier steps
/// have added or removed any volumes. Error conflict: a mirror or Corosync would be interrupted.
Result<std::vector<std::string>> preview_distribution(Machines& machines);
/// The step that brings TARGET and PENDING to all nodes once earlier steps have written them here.
/// Whatever would prevent that is the plan's refusal.
Plan plan_distribution(Environment& env, const EditedTopology& target, PendingFiles pending = {});

/// Names the absent nodes, once for each operation.
void report_absence(const Machines& machines);
/// For an operation that is also meant for nodes on which only the cluster is stopped.
void await_reachable_nodes(Environment& env, const site::Topology& topology);
/// A step for each node with a backlog that MACHINES has reached. The files are written before.
Plan plan_catch_up(Environment& env, const Machines& machines);
/// The step that lets all members log in to all nodes, or ends that, as the policy says; none if
/// nothing is to be done.
Result<Plan> plan_trust(Environment& env, const site::Topology& topology);
/// Withdraws from NODE, which is no longer in the topology, its key and its trust in the others.
Status end_trust_on(Environment& env, const std::string& node);

/// Whether an unfinished run of this request has changed the topology. DONE: it shows that change.
inline bool is_continued(const Environment& env, bool done) {
    return done && (env.checkpoint.resumed || topology_committed(env));
}

struct Rollout {
    std::vector<std::string> use_disks{};
    Edit addition{}; ///< none: the whole topology is deployed, and every check is shown
    std::vector<site::VmDomain> later_vms{}; ///< the hosts must also suit these
    Plan tests{};                            ///< run once the topology is applied
    std::string new_lun{};                   ///< one that ADDITION creates
    bool is_recovery = false;                ///< unrelated faults do not prevent it
};
struct NodesPlan {
    Plan plan;
    bool cluster_runs = false; ///< before the plan is executed
};
/// Checks the nodes, and plans whatever they lack before the topology can be applied.
Result<NodesPlan> plan_nodes(Environment& env, const EditedTopology& target, const Rollout& how);
/// plan_nodes(), then apply_step() and verification_step().
Result<Plan> plan_rollout(Environment& env, const Rollout& how);
Step apply_step(Environment& env, const site::Topology& topology, bool allow_restarts = false);
/// In a preview, reports what applying TOPOLOGY would do, if the cluster can tell already.
void preview_apply(Environment& env, const site::Topology& topology);
Step verification_step(Environment& env, const site::Topology& topology);

/// The steps after which live migration works. MACHINES has probed libvirt on every node.
Result<std::vector<deploy::Step>> plan_migration_setup(const Machines& machines,
                                                       deploy::Renewal renewal);
/// Stores in libvirt the CHAP passwords that DOMAINS refer to.
Plan plan_chap_secrets(Environment& env, const site::Topology& topology,
                       const std::vector<site::VmDomain>& domains);

Result<Edit> adding_volume(const site::Topology& topology, const AddVolumeRequest& request);
Status check_not_grant_volume(const NamedDisk& disk);
Result<Plan> plan_volume_growth(Environment& env, const site::Topology& topology,
                                const NamedDisk& old, const GrowRequest& request);
/// DISK points into TOPOLOGY.
Result<Plan> plan_volume_removal(Environment& env, const std::shared_ptr<site::Topology>& topology,
                                 const NamedDisk& disk, const RemoveRequest& request);

/// Removes from Pacemaker what EDIT removes from BEFORE, runs CLEAN_UP, and only then changes the
/// file, so that an interrupted run still finds the object.
Result<Plan> plan_removal(Environment& env, const site::Topology& before, const Edit& edit,
                          Plan clean_up = {});
/// What remains of it once the file has changed.
Plan finish_removal(Environment& env);
Status check_confirmation(const std::vector<std::string>& names,
                          const std::vector<std::string>& confirm);

} // namespace twinsite::operations
