#include "lib/cluster/scheduler.hpp"

#include <twinsite/cluster/simulation.hpp>
#include <twinsite/site/drain.hpp>

#include <algorithm>
#include <optional>
#include <string_view>

namespace twinsite::cluster {

namespace {

using site::Movement;
using site::MovementKind;

/// mirror_red:0 is an instance of mirror_red.
std::string base_id(std::string_view id) {
    return std::string(id.substr(0, id.find(':')));
}

std::optional<MovementKind> kind_of(std::string_view action) {
    if (action == "start") {
        return MovementKind::start;
    }
    if (action == "stop") {
        return MovementKind::stop;
    }
    if (action == "move" || action == "restart" || action == "recover" || action == "re-promote") {
        return MovementKind::restart;
    }
    if (action == "migrate") {
        return MovementKind::migrate;
    }
    if (action == "promote") {
        return MovementKind::promote;
    }
    if (action == "demote") {
        return MovementKind::demote;
    }
    return std::nullopt; // reload, noop: nothing that anybody notices
}

std::optional<Movement> movement_of(const site::Xml& action) {
    if (action.name == "node_action") {
        Movement movement;
        movement.resource = action.get("node");
        movement.kind = MovementKind::fence;
        movement.reason = action.get("reason");
        return movement;
    }
    const auto kind = kind_of(action.get("action"));
    if (action.name != "rsc_action" || !kind || action.get("blocked") == "true") {
        return std::nullopt;
    }
    Movement movement;
    movement.resource = base_id(action.get("resource"));
    movement.kind = *kind;
    movement.from = action.get("source");
    movement.to = action.get("dest");
    movement.reason = action.get("reason");
    const std::string node(action.get("node"));
    if (*kind == MovementKind::stop || *kind == MovementKind::demote) {
        movement.from = movement.from.empty() ? node : movement.from;
        movement.to.clear();
    } else if (*kind == MovementKind::start || *kind == MovementKind::promote) {
        if (movement.to.empty()) {
            movement.to = movement.from.empty() ? node : movement.from;
        }
        movement.from.clear();
    } else {
        if (movement.from.empty()) {
            movement.from = node;
        }
        if (movement.to.empty()) {
            movement.to = movement.from;
        }
    }
    return movement;
}

std::vector<Movement> movements_in(const site::Xml& answer) {
    std::vector<Movement> movements;
    if (const site::Xml* actions = answer.child("actions")) {
        for (const site::Xml& action : actions->children) {
            if (auto movement = movement_of(action)) {
                movements.push_back(*std::move(movement));
            }
        }
    }
    return movements;
}

} // namespace

Result<std::vector<Movement>> parse_simulation(std::string_view xml) {
    return movements_in(TRY(parse_answer(xml)));
}

Result<std::vector<Movement>> simulate(process::CommandRunner& runner, const site::Xml& cib,
                                       const Deadline& deadline) {
    return movements_in(TRY(ask_scheduler(runner, cib, {"--run"}, deadline)));
}

Result<std::vector<Movement>> simulate(process::CommandRunner& runner, site::Xml cib,
                                       const Event& event, const Deadline& deadline) {
    happen(cib, event);
    return simulate(runner, cib, deadline);
}

namespace {

using site::Xml;

std::string id_of(const Xml& cib, std::string_view node) {
    const Xml* configuration = cib.child("configuration");
    const Xml* nodes = configuration == nullptr ? nullptr : configuration->child("nodes");
    if (nodes != nullptr) {
        for (const Xml& each : nodes->children) {
            if (each.get("uname") == node) {
                return std::string(each.get("id"));
            }
        }
    }
    return std::string(node);
}

Xml& state_of(Xml& cib, std::string_view node) {
    const std::string id = id_of(cib, node);
    Xml& status = cib.ensure("status");
    const auto found = std::find_if(status.children.begin(), status.children.end(),
                                    [&](const Xml& state) { return state.get("uname") == node; });
    if (found != status.children.end()) {
        return *found;
    }
    return status.add({"node_state", {{"id", id}, {"uname", std::string(node)}}, {}});
}

/// It was a member and is silent now: Pacemaker fences it.
void fails(Xml& state) {
    state.set("in_ccm", "false");
    state.set("crmd", "online");
    state.set("join", "member");
    state.set("expected", "member");
}

/// Nothing is known to run there, and nothing demands that it be fenced.
void is_out_of_sight(Xml& state) {
    state.set("in_ccm", "false");
    state.set("crmd", "offline");
    state.set("join", "down");
    state.set("expected", "down");
    std::erase_if(state.children, [](const Xml& part) {
        return part.name == "lrm" || part.name == "transient_attributes";
    });
}

bool is_remote(const Xml& state) {
    return state.get("remote_node") == "true";
}

/// Below ELEMENT, the monitor of the connection to NODE has timed out.
void time_out_connection(Xml& element, const std::string& node) {
    for (Xml& child : element.children) {
        if (element.name == "lrm_resource" && element.get("id") == node &&
            child.get("operation") == "monitor" && child.get("interval") != "0") {
            child.set("op-status", "2");
            child.set("rc-code", "1");
        }
        time_out_connection(child, node);
    }
}

/// The scheduler takes for granted that a connection which it starts will work.
void keep_disconnected(Xml& cib, const std::string& node) {
    cib.ensure("configuration")
        .ensure("constraints")
        .add(site::ban_everywhere("unreachable-" + node, node));
}

/// What the mirror agent publishes then.
void is_not_to_be_promoted(Xml& state, const std::string& mirror) {
    const std::string name = "master-" + mirror;
    const std::string id(state.get("id"));
    Xml& attributes = state.ensure("transient_attributes");
    if (!attributes.has("id")) {
        attributes.set("id", id);
    }
    Xml& set = attributes.ensure("instance_attributes");
    if (!set.has("id")) {
        set.set("id", "status-" + id);
    }
    const auto found = std::find_if(set.children.begin(), set.children.end(),
                                    [&](const Xml& pair) { return pair.get("name") == name; });
    if (found != set.children.end()) {
        found->set("value", "-INFINITY");
        return;
    }
    set.add({"nvpair",
             {{"id", "status-" + id + "-" + name}, {"name", name}, {"value", "-INFINITY"}},
             {}});
}

} // namespace

void happen(Xml& cib, const Event& event) {
    for (const FailedMirror& failed : event.failed_mirrors) {
        is_not_to_be_promoted(state_of(cib, failed.node), failed.mirror);
    }
    for (const std::string& node : event.failed_nodes) {
        if (is_remote(state_of(cib, node))) {
            time_out_connection(cib.ensure("status"), node);
            keep_disconnected(cib, node);
        } else {
            fails(state_of(cib, node));
        }
    }
    for (const std::string& node : event.lost_nodes) {
        is_out_of_sight(state_of(cib, node));
        if (is_remote(state_of(cib, node))) {
            keep_disconnected(cib, node);
        }
    }
    if (event.quorum_lost) {
        cib.set("have-quorum", "0");
    }
}

} // namespace twinsite::cluster
