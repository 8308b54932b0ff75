#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/cluster/scheduler.hpp>
#include <twinsite/cluster/simulation.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/site/action_history.hpp>
#include <twinsite/site/cib_values.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/migration_hold.hpp>
#include <twinsite/site/xml.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::cluster {

namespace {

using site::Movement;
using site::MovementKind;
using site::Xml;

// Pacemaker's scheduler, asked through crm_simulate: what it prints is documented and the same in
// Pacemaker 2 and 3, while the library behind it has given up its interface in between.

/// TEXT is what crm_simulate printed.
Result<site::Xml> parse_answer(std::string_view text) {
    auto root = parse_xml(text);
    if (!root) {
        return fail(ErrorKind::protocol, "crm_simulate did not return XML");
    }
    const site::Xml* status = root->child("status");
    if (status == nullptr || status->get("code") != "0") {
        return fail(ErrorKind::protocol,
                    fmt::format("crm_simulate failed: {}",
                                status == nullptr ? "no status" : status->get("message")));
    }
    return root;
}

/// What it says of CIB; MORE are further options. Error protocol when it takes no such CIB.
Result<site::Xml> ask_scheduler(process::CommandRunner& runner, std::string cib,
                                const std::vector<std::string>& more, const Deadline& deadline) {
    process::Command command;
    command.argv = {"crm_simulate", "--xml-pipe", "--output-as=xml"};
    command.argv.insert(command.argv.end(), more.begin(), more.end());
    command.input = std::move(cib);
    if (::geteuid() == 0) {
        // It works on a file, by default below /var: which may be full just when somebody asks.
        command.environment = {{"CIB_shadow_dir", "/run"}};
    }
    const auto output = TRY(runner.run(command, deadline));
    if (!output.ok()) {
        return fail(ErrorKind::protocol,
                    fmt::format("crm_simulate failed: {}", output.error_text()));
    }
    return parse_answer(output.out);
}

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
    const std::string wanted = to_lower(resource.get("target_role"));
    const auto stop_all = state.properties.find("stop-all-resources");
    entry.disabled =
        entry.disabled || wanted == "stopped" || wanted == "unpromoted" || wanted == "slave" ||
        (stop_all != state.properties.end() && parse_boolean(stop_all->second).value_or(false));
    // The monitor of one clone instance must not hide the promotion of another.
    if ((entry.pending.empty() || entry.pending == "Monitoring") &&
        (resource.has("pending") || role.ends_with("ing"))) {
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

bool runs_on(const site::ResourceState& resource, const std::string& node) {
    return std::any_of(resource.running.begin(), resource.running.end(),
                       [&](const site::Instance& instance) { return instance.node == node; });
}

/// The scheduler shows a remote node as online while the connection to it is only being tried, and
/// as it was last heard of when the member that heard it is lost. Neither is a sign of life.
void doubt_remote_node(site::NodeState& node, const site::ClusterState& state) {
    const site::ResourceState* connection = state.resource(node.name);
    if (connection == nullptr) {
        return;
    }
    const bool member_is_lost =
        std::any_of(state.nodes.begin(), state.nodes.end(), [&](const site::NodeState& member) {
            return member.unclean && runs_on(*connection, member.name);
        });
    if (!member_is_lost && connection->pending != "Starting") {
        return;
    }
    node.online = false;
    node.unclean = node.unclean || member_is_lost ||
                   std::any_of(state.resources.begin(), state.resources.end(),
                               [&](const auto& each) { return runs_on(each.second, node.name); });
    node.pending = !node.unclean;
}

Result<site::ClusterState> state_of(const Xml& cib, const Xml& answer) {
    const Xml* status = answer.child("cluster_status");
    const Xml* nodes = status == nullptr ? nullptr : status->child("nodes");
    if (nodes == nullptr) {
        return fail(ErrorKind::protocol, "crm_simulate did not report the cluster's nodes");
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
    site::add_action_history(state, cib);
    site::see_held_vms(state, cib);
    return state;
}

} // namespace

Result<std::vector<Movement>> parse_simulation(std::string_view xml) {
    return movements_in(TRY(parse_answer(xml)));
}

Result<std::vector<Movement>> simulate(process::CommandRunner& runner, const site::Xml& cib,
                                       const Deadline& deadline) {
    return movements_in(TRY(ask_scheduler(runner, site::to_text(cib), {"--run"}, deadline)));
}

Result<std::vector<Movement>> simulate(process::CommandRunner& runner, site::Xml cib,
                                       const Event& event, const Deadline& deadline) {
    happen(cib, event);
    return simulate(runner, cib, deadline);
}

namespace {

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

Xml& status_entry(Xml& cib, std::string_view node) {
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
        is_not_to_be_promoted(status_entry(cib, failed.node), failed.mirror);
    }
    for (const std::string& node : event.failed_nodes) {
        if (is_remote(status_entry(cib, node))) {
            time_out_connection(cib.ensure("status"), node);
            keep_disconnected(cib, node);
        } else {
            fails(status_entry(cib, node));
        }
    }
    for (const std::string& node : event.lost_nodes) {
        is_out_of_sight(status_entry(cib, node));
        if (is_remote(status_entry(cib, node))) {
            keep_disconnected(cib, node);
        }
    }
    if (event.quorum_lost) {
        cib.set("have-quorum", "0");
    }
}

Result<site::ClusterState> parse_state(const Xml& cib, std::string_view answer) {
    return state_of(cib, TRY(parse_answer(answer)));
}

Result<site::ClusterState> interpret(process::CommandRunner& runner, const Xml& cib,
                                     const Deadline& deadline) {
    return state_of(cib, TRY(ask_scheduler(runner, site::to_text(cib), {}, deadline)));
}

/// With --run, crm_simulate prints the same state first.
Result<const Scheduler::Run*> Scheduler::run(const Xml& cib, bool with_movements) {
    std::string input = site::to_text(cib);
    for (const Run& each : runs_) {
        if (!each.expiry.passed(clock_) && (each.movements || !with_movements) &&
            each.input == input) {
            return &each;
        }
    }
    const Xml answer =
        TRY(ask_scheduler(runner_, input, std::vector<std::string>(with_movements ? 1 : 0, "--run"),
                          Deadline::after(clock_, std::chrono::minutes(2))));
    if (runs_.size() == 2) { // the CIB before and after a change
        runs_.pop_front();
    }
    runs_.push_back({std::move(input), Deadline::after(clock_, reuse_period), state_of(cib, answer),
                     with_movements ? std::optional(movements_in(answer)) : std::nullopt});
    return &runs_.back();
}

Result<site::ClusterState> Scheduler::state_in(const Xml& cib) {
    const std::scoped_lock guard(mutex_);
    return TRY(run(cib, false))->state;
}

Result<std::vector<Movement>> Scheduler::movements(const Xml& cib) {
    const std::scoped_lock guard(mutex_);
    return TRY(run(cib, true))->movements.value_or(std::vector<Movement>());
}

} // namespace twinsite::cluster
