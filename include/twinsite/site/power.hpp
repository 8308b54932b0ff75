// Decisions and CIB records for a planned shutdown, and for a site on battery. Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/marks.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

// Permanent node attributes. `twinsite startup` removes them along with shutdown_attribute.

/// "shutdown" or "ups". A node that an administrator has drained does not have it.
inline constexpr const char* drained_by_attribute = "twinsite-drained-by";
inline constexpr const char* battery_attribute = "twinsite-on-battery";

/// "" if it is not set.
std::string power_attribute(const Xml& cib, const std::string& node, std::string_view name);
/// An empty VALUE removes it.
void set_power_attribute(Xml& cib, const std::string& node, std::string_view name,
                         const std::string& value);

/// Groups of VMs that can stop together. Each VM stops before those that it starts after.
std::vector<std::vector<std::string>> vm_shutdown_order(const Topology& topology);

/// Top-level resources, in the order in which they stop. Fence devices and connections to remote
/// nodes run until Pacemaker exits: at startup, it fences a remote node that it may not connect to.
struct ShutdownStages {
    std::vector<std::string> vms{};
    std::vector<std::string> others{};
    std::vector<std::string> luns{};
};
ShutdownStages shutdown_stages(const Topology& topology, const Xml& cib);

/// Keeps RESOURCES stopped with constraints, which leave the administrator's target-role alone.
void hold_stopped(Xml& cib, const std::vector<std::string>& resources);
/// Turns off startup fencing if a remote node was disconnected by an earlier shutdown of its site.
/// All resources must be held.
void protect_disconnected_nodes(Xml& cib, const Topology& topology);
/// Undoes both, except for the resources in KEPT.
void release_held(Xml& cib, const std::vector<std::string>& kept = {});

/// The primitives in RESOURCES that are active, or being started. They point into STATE.
std::vector<const ResourceState*> active_in(const Xml& cib, const ClusterState& state,
                                            const std::vector<std::string>& resources);

/// Whether a site that runs alone needs Corosync's expected votes lowered.
bool lowers_expected_votes(const Topology& topology);
/// Error conflict: the other nodes would have no quorum without SITE.
Status check_quorum_without(const Topology& topology, const Quorum& quorum,
                            const std::string& site);

} // namespace twinsite::site
