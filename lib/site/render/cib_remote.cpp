// A remote node is in the cluster for as long as a member holds a connection to it.
#include "lib/site/render/cib_builder.hpp"
#include "lib/site/render/cib_parts.hpp"

#include <twinsite/site/ids.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

namespace twinsite::site::cib {

namespace {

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
