// Pacemaker assumes that resources which are colocated at INFINITY need one node, whatever the
// node-attribute. If some host could hold all of them that are not yet assigned, it bans the hosts
// that could not (pcmk__ban_insufficient_capacity), and VMs migrate back and forth. So each LUN
// gets one more dependent, which is assigned last and fits nowhere. No host can hold them all then,
// and Pacemaker considers each VM alone.
#include "lib/site/render/cib_spread.hpp"

#include "lib/site/model/spread.hpp"

#include <twinsite/site/ids.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

namespace twinsite::site::cib {

namespace {

/// Without instances, its agent is never called, not even for a probe.
Xml spread_clone(const std::string& id) {
    Xml member = primitive(id, "ocf", "pacemaker", "Dummy");
    // pcs would add a monitor of its own.
    add_operations(member, {{.name = "monitor", .interval = "10s", .timeout = "20s"}});
    add_pairs(member, "utilization", id + "-utilization", {{"twinsite-unavailable", "1"}});
    Xml clone{"clone", {{"id", id + "-clone"}}, {}};
    clone.add(std::move(member));
    add_pairs(clone, "meta_attributes", id + "-clone-meta_attributes",
              {{"clone-max", "0"}, {"priority", "-1000000"}});
    return clone;
}

} // namespace

void add_spread_clones(const Topology& topology, const Scores& scores, Section& resources,
                       Section& constraints) {
    for (const Lun& lun : topology.luns) {
        if (!scores.vm_with_lun_infinite || !capabilities_of(lun).fails_over) {
            continue;
        }
        const std::string id = std::string(spread_prefix) + lun.name;
        resources.add(spread_clone(id));
        constraints.add({"rsc_colocation",
                         {{"id", fmt::format("{}-with-{}", id, lun_group_id(lun.name))},
                          {"rsc", id + "-clone"},
                          {"with-rsc", lun_group_id(lun.name)},
                          {"node-attribute", std::string(site_attribute)},
                          {"score", "INFINITY"},
                          {"influence", "false"}},
                         {}});
    }
}

} // namespace twinsite::site::cib
