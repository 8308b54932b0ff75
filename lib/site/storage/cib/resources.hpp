// The Pacemaker resources that serve a LUN above its mirror, for each kind that fails over.
#pragma once

#include "lib/site/render/cib_parts.hpp"

namespace twinsite::site::cib {

struct LunResources {
    /// Runs where the mirror is promoted.
    Xml (*group)(const Topology& topology, const Lun& lun, const Scores& scores) = nullptr;
    /// Those on the other storage node and on the compute nodes, with their constraints; may be
    /// null.
    void (*add_clones)(const Topology& topology, const Lun& lun, const Scores& scores,
                       Section& resources, Section& constraints) = nullptr;
    /// The ID of the clone that a VM starts after; may be null.
    std::string (*host_clone_id)(std::string_view lun) = nullptr;
};

const LunResources& resources_of(const Lun& lun);

extern const LunResources multipath_resources;
extern const LunResources datastore_resources;

/// ALUA_ROLE: "active" or "standby" on fixed portals.
Xml target_resource(const Lun& lun, int stickiness, const std::string& alua_role = {});
/// "rz1-a=192.0.2.1:3260,198.51.100.1:3260 rz2-a=...". Sorted, as a change restarts the target.
std::string portals_by_node(const Lun& lun);
/// A clone of MEMBER on the compute nodes.
void add_host_clone(const Topology& topology, Xml member, Section& resources, Section& constraints);

} // namespace twinsite::site::cib
