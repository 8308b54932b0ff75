// `witness add`. The order keeps every intermediate state safe in a network partition: Pacemaker
// asks the arbiter before it fences, and the agents before they write alone, and only then does a
// partition get a vote. No watchdog is armed without that vote.
#include "lib/operations/cluster/partial_change.hpp"
#include "lib/operations/fencing/watchdogs.hpp"
#include "lib/operations/provision/stages.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/witness_setup.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr Milliseconds witness_step_timeout = std::chrono::minutes(5);
/// Checkpoint key: all nodes have the new files, so the rest can do without one that is down.
constexpr const char* distributed_key = "distributed";

Status check_can_gain_witness(const site::Topology& topology, const std::string& host) {
    const bool arbitrated = topology.policy.isolation == site::Isolation::arbitrated;
    if (topology.policy.isolation == site::Isolation::majority) {
        return bad_request("this cluster has the policy \"majority\", and thus a witness");
    }
    if (host.empty() && !arbitrated) {
        return bad_request("specify a Debian host at a third site");
    }
    if (!host.empty() && arbitrated && host != topology.arbitration.host) {
        return bad_request("the topology has another witness; to replace it, see \"Witness "
                           "outages\" in the manual");
    }
    return {};
}

Result<std::vector<site::Node>> online_members(Environment& env, const site::Topology& topology) {
    const Live live = TRY(read_cluster(env));
    std::vector<site::Node> online;
    for (const site::Node& node : topology.members()) {
        if (const site::NodeState* state = live.state.node(node.name);
            state != nullptr && state->online) {
            online.push_back(node);
        } else if (env.checkpoint.get(distributed_key).empty()) {
            return fail(ErrorKind::conflict,
                        node.name + " is offline, but all nodes must change their policy together");
        }
    }
    return online;
}

Result<Edit> gaining_witness(Environment& env, const site::Topology& topology,
                             const std::vector<site::Node>& nodes,
                             const AddWitnessRequest& request) {
    std::vector<Edit> edits;
    if (topology.policy.isolation != site::Isolation::arbitrated) {
        const auto witness = TRY(with_witness(env, topology, request.host)).arbitration;
        edits = {setting({"witness"}, Json{{"host", witness.host}, {"etcd", witness.urls}}.dump()),
                 setting({"policy", "isolation"}, R"("arbitrated")")};
    }
    for (const site::Node& node : nodes) {
        const auto found = TRY(watchdogs_of(env, node));
        const std::string device = TRY(
            choose_watchdog(node.name, found, request.software_watchdog || !node.watchdog.empty()));
        if (node.watchdog.empty()) {
            edits.push_back(setting({"nodes", node.name, "watchdog"}, Json(device).dump()));
        }
    }
    return in_sequence(std::move(edits));
}

/// All of the new configuration but the fencing levels that presume a host dead.
Status configure_arbitration(Environment& env, const site::Topology& topology) {
    Prediction change = TRY(predict(env, topology));
    if (site::is_arbitrated(change.before)) {
        return {};
    }
    std::erase_if(change.after.ensure("configuration").ensure("fencing-topology").children,
                  [](const site::Xml& level) { return level.get("devices") == "arbiter-dead"; });
    return make_partial_change(env, std::move(change.before), std::move(change.after),
                               change_options(env));
}

/// Until PENDING returns "".
Step waiting_step(Environment& env, std::string name, std::function<std::string()> pending) {
    const auto wait = [&env, pending = std::move(pending)] {
        std::string reason;
        return poll_until(env.clock, env.deadline(env.options.wait.value_or(witness_step_timeout)),
                          Milliseconds(500), [&] { return (reason = pending()).empty(); })
                   ? Status()
                   : fail(ErrorKind::timeout,
                          reason + ": see \"journalctl -u twinsite-arbiter -u twinsite-watchdog\"");
    };
    return {.name = std::move(name), .effect = Effect::none, .run = wait};
}

std::string missing_votes(Environment& env) {
    const auto quorum = env.cluster.quorum();
    if (!quorum) {
        return quorum.error().message;
    }
    return !quorum->voters.empty() && std::ranges::all_of(quorum->voters, &site::Voter::has_vote)
               ? ""
               : "not every node has the witness's vote";
}

std::string missing_promises(Environment& env, const site::Topology& topology) {
    const site::Arbiter state = env.cluster.arbiter();
    for (const site::Node& node : topology.members()) {
        if (!state.witness || !state.hosts.contains(node.name) ||
            !state.hosts.at(node.name).lease) {
            return node.name + " is not present at the witness";
        }
    }
    const auto reply =
        arbiter::ask({std::string(arbiter::question::unarmed)}, env.clock,
                     env.deadline(Milliseconds(3'000)), env.path(arbiter::socket_file));
    if (!reply) {
        return reply.error().message;
    }
    return reply->reason.empty() ? "" : "these nodes are not armed: " + reply->reason;
}

std::string unproven_luns(Environment& env) {
    const site::Arbiter state = env.cluster.arbiter();
    return !state.answers           ? state.reason
           : state.unproven.empty() ? ""
                                    : "not yet seen in sync: " + join(state.unproven, ", ");
}

Plan on_each_node(Environment& env, const std::vector<site::Node>& nodes, const char* what,
                  const std::vector<std::string>& argv) {
    Plan result;
    for (const site::Node& node : nodes) {
        add_commands(result, env, {{node.name, what, {argv, {}, witness_step_timeout}}});
    }
    return result;
}

Plan plan_switch(Environment& env, const EditedTopology& target, const Edit& edit) {
    Plan result;
    result.add(
        {.name = "make fencing depend on the witness",
         .run = [&env, next = target.topology] { return configure_arbitration(env, next); }});
    result.add(commit_step(env, "update the topology", edit));
    result.append(plan_distribution(env, target));
    result.steps.back().run = [&env, distribute = result.steps.back().run] {
        return distribute().and_then([&] { return env.checkpoint.save(distributed_key, "yes"); });
    };
    return result;
}

Plan plan_activation(Environment& env, const site::Topology& next,
                     const std::vector<site::Node>& nodes) {
    Plan result =
        on_each_node(env, nodes, "enable the arbiter", {"systemctl", "enable", "twinsite-arbiter"});
    // The unit would bring the watchdog daemon with it.
    result.append(
        on_each_node(env, nodes, "start the arbiter",
                     {"systemctl", "start", "--job-mode=ignore-dependencies", "twinsite-arbiter"}));
    result.add(waiting_step(env, "wait for the votes", [&env] { return missing_votes(env); }));
    result.append(
        on_each_node(env, nodes, "arm the watchdog", {"systemctl", "start", "twinsite-watchdog"}));
    for (const char* device : {"arbiter-contained", "arbiter-allowed", "arbiter-noted",
                               "arbiter-dead"}) { // they could not start without an arbiter
        add_commands(
            result, env,
            {{env.node,
              fmt::format("start {}", device),
              {{"crm_resource", "--cleanup", "--resource", device}, {}, witness_step_timeout}}});
    }
    result.add(waiting_step(env, "wait until all nodes are armed",
                            [&env, next] { return missing_promises(env, next); }));
    result.add(apply_step(env, next, env.options.allow_restarts));
    result.steps.back().name = "enable fencing by time";
    result.add(waiting_step(env, "wait until the LUNs can fail over",
                            [&env] { return unproven_luns(env); }));
    return result;
}

} // namespace

Result<Plan> plan(Environment& env, const AddWitnessRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    TRY(check_can_gain_witness(topology, request.host));
    const auto nodes = TRY(online_members(env, topology));
    const Edit edit = TRY(gaining_witness(env, topology, nodes, request));
    const EditedTopology target = TRY(edit_topology(env, edit));
    const site::Topology& next = target.topology;
    Plan result;
    if (env.checkpoint.get(distributed_key).empty()) {
        result = TRY(plan_witness(env, next, deploy::Renewal::when_due));
        result.append(plan_switch(env, target, edit));
        const Prediction prediction = TRY(predict(env, next));
        if (!prediction.interruptions.empty() && !env.options.allow_restarts) {
            report_prediction(env, prediction);
            result.refusal = {ErrorKind::conflict,
                              "VMs must run in the site of their LUN from now on, which would "
                              "interrupt some; nothing was changed. Move them first, or add "
                              "--allow-restarts."};
        }
    }
    result.append(plan_activation(env, next, nodes));
    result.summary = "Site failover is now automatic. Next, test the watchdogs with \"twinsite "
                     "deploy --yes --test-fencing\".";
    return result;
}

} // namespace twinsite::operations
