// The resources of a LUN with fixed portals, and their constraints.
#include "lib/site/render/cib_rules.hpp"
#include "lib/site/storage/cib/resources.hpp"

#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

namespace twinsite::site::cib {

namespace {

void add_path_clone(const std::string& id, Xml member, const std::vector<std::string>& nodes,
                    Section& resources, Section& constraints) {
    Xml clone{"clone", {{"id", id}}, {}};
    clone.add(std::move(member));
    add_pairs(clone, "meta_attributes", id + "-meta_attributes",
              {{"clone-max", std::to_string(nodes.size())}, {"interleave", "true"}});
    resources.add(std::move(clone));
    constraints.add(only_on(fmt::format("{}nodes-{}", constraint_prefix, id), id, nodes));
}

/// With influence, Pacemaker 2.1 restarts both instances of the portals when one fails.
Xml colocation_with_portals(const std::string& resource, const Lun& lun, const std::string& score) {
    return {"rsc_colocation",
            {{"id", fmt::format("{}portals-{}", constraint_prefix, resource)},
             {"rsc", resource},
             {"with-rsc", portals_clone_id(lun.name)},
             {"score", score},
             {"influence", "false"}},
            {}};
}

/// The colocation with the portals alone would promote a replica that has no promotion score. The
/// home site is exempt, as for other LUNs: a Primary there survives a brief loss of its score.
Xml unscored_unpromoted(const Lun& lun) {
    const std::string id = std::string(unscored_prefix) + mirror_clone_id(lun.name);
    Xml rule{
        "rule",
        {{"id", id + "-rule"}, {"role", "Promoted"}, {"boolean-op", "and"}, {"score", "-INFINITY"}},
        {}};
    rule.add({"expression",
              {{"id", id + "-rule-expr"},
               {"attribute", "master-" + mirror_id(lun.name)},
               {"operation", "not_defined"}},
              {}});
    rule.add({"expression",
              {{"id", id + "-rule-expr-1"},
               {"attribute", std::string(site_attribute)},
               {"operation", "ne"},
               {"value", lun.home}},
              {}});
    return {"rsc_location", {{"id", id}, {"rsc", mirror_clone_id(lun.name)}}, {rule}};
}

Xml initiator_resource(const Lun& lun) {
    const std::string id = initiator_id(lun.name);
    Xml xml = primitive(id, "ocf", "twinsite", "iscsi-initiator");
    add_pairs(
        xml, "instance_attributes", id + "-instance_attributes",
        {{"iqn", lun.target.iqn},
         {"alua_portals", portals_by_node(lun)},
         {"incoming_username", lun.target.chap_secret_file.empty() ? "" : lun.target.chap_user},
         {"incoming_password_file", lun.target.chap_secret_file},
         {"grants", lun.has_grants() ? "true" : "false"},
         {"grant_port", custom_grant_port(lun)},
         {"attribute", paths_attribute(lun.name)}});
    add_operations(xml, {{.name = "start", .timeout = "30s"},
                         {.name = "stop", .timeout = "30s"},
                         {.name = "monitor", .interval = "10s", .timeout = "30s"}});
    add_pairs(xml, "meta_attributes", id + "-meta_attributes", member_meta(1));
    return xml;
}

/// Clones the standby target, ties the promotion and the group to it, and clones the initiator.
void add_path_clones(const Topology& topology, const Lun& lun, const Scores& scores,
                     Section& resources, Section& constraints) {
    const std::string portals = portals_clone_id(lun.name);
    const std::string mirror = mirror_clone_id(lun.name);
    const std::string group = lun_group_id(lun.name);
    std::vector<std::string> nodes = lun.members();
    std::erase(nodes, lun.mirror.tiebreaker);
    add_path_clone(portals, target_resource(lun, 1, "standby"), nodes, resources, constraints);
    // The standby target reads the size of the local DRBD device.
    constraints.add(path_order(mirror, portals, "Mandatory"));
    constraints.add(path_order(portals, group, "Mandatory"));
    constraints.add(
        by_site_if_possible(topology, lun, colocation_with_portals(group, lun, "INFINITY")));
    // At INFINITY, Pacemaker would also stop the unpromoted replica on a node without portals.
    Xml promotion = colocation_with_portals(mirror, lun, std::to_string(scores.lun_with_portals));
    promotion.set("rsc-role", "Promoted");
    constraints.add(by_site_if_possible(topology, lun, std::move(promotion)));
    constraints.add(unscored_unpromoted(lun));
    add_host_clone(topology, initiator_resource(lun), resources, constraints);
}

Xml active_target_group(const Topology& /*topology*/, const Lun& lun, const Scores& scores) {
    // The only member must be as sticky as an address and a target together.
    return {"group",
            {{"id", lun_group_id(lun.name)}},
            {target_resource(lun, 2 * scores.lun_member_stickiness, "active")}};
}

} // namespace

const LunResources multipath_resources{active_target_group, add_path_clones, initiator_clone_id};

Xml path_order(const std::string& first, const std::string& then, const char* kind) {
    return {"rsc_order",
            {{"id", fmt::format("{}order-{}-{}", constraint_prefix, then, first)},
             {"first", first},
             {"then", then},
             {"kind", kind}},
            {}};
}

void add_host_clone(const Topology& topology, Xml member, Section& resources,
                    Section& constraints) {
    std::vector<std::string> hosts;
    for (const Node& node : topology.nodes) {
        if (node.compute) {
            hosts.push_back(node.name);
        }
    }
    if (!hosts.empty()) {
        const std::string id = fmt::format("{}-clone", member.get("id"));
        add_path_clone(id, std::move(member), hosts, resources, constraints);
    }
}

} // namespace twinsite::site::cib
