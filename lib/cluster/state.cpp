#include "lib/cluster/scheduler.hpp"

#include <twinsite/cluster/simulation.hpp>
#include <twinsite/site/cib_values.hpp>

namespace twinsite::cluster {

namespace {

using site::Xml;

bool is_true(const Xml& element, std::string_view attribute) {
    return element.get(attribute) == "true";
}

/// While something is done to a resource, that stands in the place of its role (Starting,
/// Demoting). A copy on its way up or down may act as promoted.
bool is_promoted(std::string_view role) {
    return role == "Promoted" || role == "Master" || role == "Promoting" || role == "Demoting";
}

site::NodeState node_state(const Xml& node) {
    site::NodeState state;
    state.name = node.get("name");
    state.online = is_true(node, "online");
    state.unclean = is_true(node, "unclean");
    state.standby = is_true(node, "standby");
    state.maintenance = is_true(node, "maintenance");
    state.pending = is_true(node, "pending");
    state.dc = is_true(node, "is_dc");
    return state;
}

/// Each instance of a clone is a resource of its own.
void add_resource(const Xml& resource, site::ClusterState& state) {
    const std::string_view full = resource.get("id"); // a unique clone's are mirror:0, mirror:1
    const std::string id(full.substr(0, full.find(':')));
    const std::string_view role = resource.get("role");
    site::ResourceState& entry = state.resources[id];
    entry.id = id;
    for (const Xml& node : resource.children) {
        if (node.name == "node") {
            entry.running.push_back({std::string(node.get("name")), is_promoted(role)});
        }
    }
    entry.failed = entry.failed || is_true(resource, "failed");
    entry.blocked = entry.blocked || is_true(resource, "blocked");
    entry.managed = entry.managed && is_true(resource, "managed");
    if (resource.has("pending") || role.ends_with("ing")) {
        entry.pending = resource.has("pending") ? resource.get("pending") : role;
    }
}

/// Below PARENT, in groups, clones and bundles too.
void add_resources(const Xml& parent, site::ClusterState& state) {
    for (const Xml& child : parent.children) {
        if (child.name == "resource") {
            add_resource(child, state);
        } else {
            add_resources(child, state);
        }
    }
}

/// The scheduler shows a remote node as it was last heard of, also when the member that heard it is
/// lost.
void doubt_remote_node(site::NodeState& node, const site::ClusterState& state) {
    if (const site::ResourceState* connection = state.resource(node.name)) {
        for (const site::Instance& instance : connection->running) {
            const site::NodeState* member = state.node(instance.node);
            if (member != nullptr && member->unclean) {
                node.online = false;
                node.unclean = true;
            }
        }
    }
}

Result<site::ClusterState> state_of(const Xml& cib, const Xml& answer) {
    const Xml* status = answer.child("cluster_status");
    const Xml* nodes = status == nullptr ? nullptr : status->child("nodes");
    if (nodes == nullptr) {
        return fail(ErrorKind::protocol, "crm_simulate says nothing of the cluster's nodes");
    }
    site::ClusterState state;
    state.quorate = cib.get("have-quorum") == "1";
    state.properties = site::cluster_options(cib);
    const auto attributes = site::node_attributes(cib);
    for (const Xml& node : nodes->children) {
        site::NodeState& added = state.nodes.emplace_back(node_state(node));
        if (added.dc) {
            state.dc = added.name;
        }
        if (const auto its = attributes.find(added.name); its != attributes.end()) {
            added.attributes.insert(its->second.begin(), its->second.end());
        }
    }
    if (const Xml* resources = status->child("resources")) {
        add_resources(*resources, state);
    }
    for (std::size_t i = 0; i < state.nodes.size(); ++i) {
        if (nodes->children[i].get("type") == "remote") {
            doubt_remote_node(state.nodes[i], state);
        }
    }
    return state;
}

} // namespace

Result<site::ClusterState> parse_state(const Xml& cib, std::string_view answer) {
    return state_of(cib, TRY(parse_answer(answer)));
}

Result<site::ClusterState> interpret(process::CommandRunner& runner, const Xml& cib,
                                     const Deadline& deadline) {
    return state_of(cib, TRY(ask_scheduler(runner, cib, {}, deadline)));
}

} // namespace twinsite::cluster
