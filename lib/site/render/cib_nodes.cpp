// What a CIB says of nodes: their health, and the connections to remote ones.
#include "lib/site/render/cib_parts.hpp"

#include <twinsite/base/copy_scores.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/storage.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

namespace twinsite::site::cib {

// A host whose health is red is left for a better one, and never for none: the rules only add to
// the scores of the others.

namespace {

/// It also holds where the attribute is not set.
Xml unless_red(const std::string& id, int score) {
    return {"rule",
            {{"id", id + "-rule"}, {"score", std::to_string(score)}},
            {{"expression",
              {{"id", id + "-rule-expr"},
               {"attribute", std::string(health_attribute)},
               {"operation", "ne"},
               {"value", "red"}},
              {}}}};
}

/// Health must not lift a worse copy above a better one.
Xml promoted_where_healthy(const Lun& lun, const Scores& scores) {
    const std::string id = fmt::format("{}{}", health_prefix, mirror_clone_id(lun.name));
    Xml rule = unless_red(id, scores.lun_healthy);
    rule.set("role", "Promoted");
    rule.set("boolean-op", "and");
    rule.add({"expression",
              {{"id", id + "-rule-good"},
               {"attribute", "master-" + mirror_id(lun.name)},
               {"operation", "gte"},
               {"type", "number"},
               {"value", std::to_string(CopyScores().good)}},
              {}});
    return {"rsc_location", {{"id", id}, {"rsc", mirror_clone_id(lun.name)}}, {std::move(rule)}};
}

Xml connection(const Topology& topology, const Node& node, const Scores& scores) {
    const std::string timeout = fmt::format("{}s", times(topology).remote_timeout_s());
    Xml xml = primitive(node.name, "ocf", "pacemaker", "remote");
    add_pairs(xml, "instance_attributes", fmt::format("{}-instance_attributes", node.name),
              {{"server", node.cluster_addresses.empty() ? "" : node.cluster_addresses.front()},
               {"reconnect_interval", fmt::format("{}s", remote_reconnect_s)}});
    add_operations(
        xml,
        // Else every member would try a dead node in turn, and nothing is planned meanwhile.
        {{.name = "start", .timeout = timeout, .on_fail = "stop"},
         {.name = "monitor",
          .interval = fmt::format("{}s", remote_interval_s),
          .timeout = timeout}});
    add_pairs(xml, "meta_attributes", fmt::format("{}-meta_attributes", node.name),
              {{"resource-stickiness", std::to_string(scores.connection_stickiness)}});
    return xml;
}

} // namespace

void add_health_rules(const Topology& topology, const Scores& scores, Section& constraints) {
    if (!topology.policy.drain_unhealthy) {
        return;
    }
    for (const Lun& lun : topology.luns) {
        if (capabilities_of(lun).fails_over) {
            constraints.add(promoted_where_healthy(lun, scores));
        }
    }
    for (const Vm& vm : topology.vms) {
        const std::string id = fmt::format("{}{}", health_prefix, vm_id(vm.name));
        constraints.add({"rsc_location",
                         {{"id", id}, {"rsc", vm_id(vm.name)}},
                         {unless_red(id, scores.vm_healthy)}});
    }
}

// A remote node is in the cluster for as long as a member holds a connection to it.

void add_remote_nodes(const Topology& topology, const Scores& scores, Section& resources,
                      Section& constraints) {
    for (const Node& node : topology.nodes) {
        if (node.remote) {
            resources.add(connection(topology, node, scores));
            // So that a cut between the sites does not take the node away. No ban: it outlives the
            // members of its site.
            constraints.add(at_home({node.name, "", node.site, scores.connection_home}));
        }
    }
}

} // namespace twinsite::site::cib
