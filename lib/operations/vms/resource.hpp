// A VM as a Pacemaker resource: reading it, changing it and waiting for it.
#pragma once

#include <twinsite/operations/live.hpp>
#include <twinsite/site/site_map.hpp>

namespace twinsite::operations {

/// Like Cluster::state_in(), but faster.
Result<site::ClusterState> quick_state(Environment& env, site::Xml cib);
Result<site::ClusterState> quick_state(Environment& env);
/// With the arbiter's view of a network partition. TOPOLOGY must outlive the map.
site::SiteMap quick_map(Environment& env, const site::Topology& topology,
                        const site::ClusterState& state);

struct ControlledVm {
    site::Topology topology;
    site::Vm vm;
    Live live;
    site::ResourceState resource;
};
/// Error conflict: Pacemaker would not act on a change to the VM, or the change could be lost.
Result<ControlledVm> read_controlled_vm(Environment& env, const std::string& name);

/// An action other than a monitor is in progress.
bool is_in_transition(const site::ResourceState& resource);
/// "" unless it runs on one node, and is neither failed nor in transition.
std::string steady_node(const site::ResourceState& resource);
bool is_node_online(const site::ClusterState& state, const std::string& node);

/// Error conflict: the cluster does not have it.
Result<site::Xml*> vm_primitive(site::Xml& cib, const std::string& resource);
/// An empty VALUE removes the attribute. Sets with a rule or a score are not touched.
void set_vm_meta(site::Xml& primitive, const std::string& name, const std::string& value);
/// Applies EDIT to the current CIB, again after a concurrent change. Also removes expired leases.
Status edit_cib(Environment& env, const std::function<Status(site::Xml&)>& edit);
Status run_cluster_tool(Environment& env, std::vector<std::string> argv);

/// Refuses MOVEMENTS, which AFTER causes, if they interrupt other resources without permission.
Status check_side_effects(Environment& env, const ControlledVm& subject, const site::Xml& after,
                          std::vector<site::Movement> movements);

/// Returns the state in which DONE holds or, failing that, in which Pacemaker has no actions left
/// for RESOURCES. All of them exist in the states that DONE sees. Error timeout.
Result<Live> wait_for_vms(Environment& env, const std::vector<std::string>& resources,
                          Milliseconds timeout, const std::function<bool(const Live&)>& done);

/// The VM's domain XML, from this node or else from HOST.
Result<site::Xml> configured_domain(Environment& env, const site::Vm& vm, const std::string& host);

} // namespace twinsite::operations
