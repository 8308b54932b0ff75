// The example cluster with everything at home, and ways to disturb it.
#pragma once

#include "tests/support/topologies.hpp"

#include <twinsite/site/assessment.hpp>
#include <twinsite/site/render.hpp>

#include <algorithm>

namespace twinsite::testing {

struct HealthyCluster {
    site::Topology topology = example_topology();
    site::ClusterSnapshot snapshot;

    HealthyCluster() { reset(); }

    void reset() {
        snapshot = {.cib = site::render_cib(topology), .now = 1'800'000'000};
        snapshot.state.quorate = true;
        snapshot.state.dc = "rz1-a";
        for (const site::Node& each : topology.nodes) {
            site::NodeState& live = snapshot.state.nodes.emplace_back();
            live.name = each.name;
            live.online = true;
            live.attributes = {{"site", each.site},
                               {"master-mirror_red", "10000"},
                               {"master-mirror_blue", "10000"}};
            const std::string device = "fence_" + each.name;
            place({device}, each.name);
            snapshot.cib.ensure("status")
                .add({"node_state", {{"id", std::to_string(each.id)}, {"uname", each.name}}, {}})
                .ensure("lrm")
                .ensure("lrm_resources")
                .add({"lrm_resource", {{"id", device}}, {}})
                .add({"lrm_rsc_op", {{"operation", "start"}, {"rc-code", "0"}}, {}});
        }
        resource("mirror_red").running = {{"rz1-a", true}, {"rz2-a", false}};
        resource("mirror_blue").running = {{"rz1-a", false}, {"rz2-a", true}};
        place({"address_red", "target_red", "vm_rot"}, "rz1-a");
        place({"address_blue", "target_blue", "vm_blau"}, "rz2-a");
        place({"vm_rosa"}, "rz1-b");
        place({"vm_cyan"}, "rz2-b");
    }

    site::ResourceState& resource(const std::string& id) {
        site::ResourceState& found = snapshot.state.resources[id];
        found.id = id;
        return found;
    }
    site::NodeState& node(const std::string& name) {
        return *std::ranges::find(snapshot.state.nodes, name, &site::NodeState::name);
    }
    void place(const std::vector<std::string>& ids, const std::string& host) {
        for (const std::string& id : ids) {
            resource(id).running = {{host, false}};
        }
    }
    void degrade(const std::string& id, const std::string& host, const std::string& reason) {
        resource(id).failures = {{host, "monitor", reason, true, true}};
    }
    void evacuate_rz1() {
        resource("mirror_red").running = resource("mirror_blue").running = {{"rz2-a", true}};
        place({"address_red", "target_red", "vm_rot", "vm_rosa"}, "rz2-a");
    }
};

} // namespace twinsite::testing
