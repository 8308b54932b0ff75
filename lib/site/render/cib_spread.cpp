// Pacemaker assumes that resources which are colocated at INFINITY need one node, whatever the
// node-attribute. If some host could hold all of them that are not yet assigned, it bans the hosts
// that could not (pcmk__ban_insufficient_capacity), and VMs migrate back and forth. So each LUN
// gets one more dependent, which is assigned last and fits nowhere. No host can hold them all then,
// and Pacemaker considers each VM alone.
#include "lib/site/render/cib_spread.hpp"

#include "lib/site/model/empty_clones.hpp"

#include <twinsite/site/ids.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

namespace twinsite::site::cib {

void add_spread_clones(const Topology& topology, const Scores& scores, Section& resources,
                       Section& constraints) {
    for (const Lun& lun : topology.luns) {
        if (!scores.vm_with_lun_infinite || !capabilities_of(lun).fails_over) {
            continue;
        }
        const std::string id = std::string(spread_prefix) + lun.name;
        resources.add(empty_clone(id, {{"twinsite-unavailable", "1"}}, "-1000000"));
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
