// Adds, replaces and removes nodes.
#include "lib/operations/provision/stages.hpp"
#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/kept_hosts.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/rolling.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

Status check_other_node(const Environment& env, const site::Topology& topology,
                        const std::string& name) {
    if (topology.node(name) == nullptr) {
        return fail(ErrorKind::invalid_config, "there is no node " + name);
    }
    return name == env.node ? fail(ErrorKind::conflict, "run this command on another node")
                            : Status();
}

Status check_in_no_mirror(const site::Topology& topology, const std::string& name) {
    for (const site::Lun& lun : topology.luns) {
        if (lun.has_member(name)) {
            return fail(
                ErrorKind::conflict,
                fmt::format("{} {} of {}: assign another node under that LUN's \"mirror\" first",
                            name, lun.has_replica_on(name) ? "has a replica" : "is the tiebreaker",
                            lun.name));
        }
    }
    return {};
}

/// A node's ID defaults to its position in the file, and must not change while Corosync runs.
Edit removing_nodes(const site::Topology& topology, const std::vector<std::string>& names) {
    std::vector<Edit> edits;
    std::uint32_t position = 0;
    for (const site::Node& node : topology.nodes) {
        if (std::ranges::count(names, node.name) > 0) {
            edits.push_back(removing({"nodes", node.name}));
        } else if (!node.remote && node.id != ++position) {
            edits.push_back(setting({"nodes", node.name, "id"}, std::to_string(node.id)));
        }
    }
    for (const site::Vm& vm : topology.vms) {
        if (std::ranges::count(names, vm.host) > 0) {
            edits.push_back(removing({"vms", vm.name, "host"}));
        }
        auto allowed = vm.allowed_hosts;
        if (std::erase_if(allowed, [&](const auto& host) {
                return std::ranges::count(names, host) > 0;
            }) > 0) {
            edits.push_back(setting({"vms", vm.name, "allowed_hosts"}, Json(allowed).dump()));
        }
    }
    return in_sequence(std::move(edits));
}

deploy::Step node_purge(const Environment& env, const std::string& name, const char* from) {
    return {env.node,
            fmt::format("remove {} from {}", name, from),
            {{"crm_node", "--force", "--remove", name}, {}, std::chrono::minutes(2)}};
}

Status revoke_trust(Environment& env, const std::vector<std::string>& names) {
    for (const std::string& name : names) {
        if (const Status ended = env.remote.may_answer(name)
                                     ? end_trust_on(env, name)
                                     : fail(ErrorKind::unreachable, name + " does not answer");
            !ended) {
            env.reporter.warning(fmt::format(
                "warning: {} has lost its access, but still lets the other nodes log in ({})", name,
                ended.error().message));
        }
    }
    const site::Topology topology = TRY(load_topology(env));
    const Plan revocation = TRY(plan_trust(env, topology));
    return run_steps(env, revocation);
}

Result<Plan> plan_departure(Environment& env, const site::Topology& topology,
                            const std::vector<std::string>& names) {
    for (const std::string& name : names) {
        TRY(check_other_node(env, topology, name));
        TRY(check_in_no_mirror(topology, name));
    }
    const Live live = TRY(read_cluster(env));
    std::vector<std::string> known; // an earlier run may have removed some
    Plan members;
    Plan remote_nodes; // stopped last, because the cluster would reconnect
    for (const std::string& name : names) {
        const site::NodeState* state = live.state.node(name);
        if (state != nullptr) {
            known.push_back(name);
        }
        if (topology.node(name)->remote) {
            add_commands(remote_nodes, env, {deploy::leaving_step(topology, name)});
            remote_nodes.steps.back().run = [stop = remote_nodes.steps.back().run] {
                const Status stopped = stop();
                return stopped || stopped.error().kind == ErrorKind::unreachable ? Status()
                                                                                 : stopped;
            };
        } else if (state != nullptr) {
            if (state->online) {
                add_commands(members, env, {deploy::leaving_step(topology, name)},
                             Effect::destructive);
            }
            add_commands(members, env, {node_purge(env, name, "Pacemaker")});
        }
    }
    members.append(
        TRY(plan_removal(env, topology, keeping_hosts(env, removing_nodes(topology, names)),
                         std::move(remote_nodes))));
    const ChangeOptions options{.wait = env.options.wait.value_or(std::chrono::minutes(10))};
    Plan result =
        TRY(known.empty() ? Plan() : plan_drain(env, topology, known, Service::none, options));
    if (!site::quorum_warning(topology, live.state, known).empty()) {
        env.reporter.note("A removal needs neither: quorum returns when Corosync is reloaded.");
    }
    result.append(std::move(members));
    return result;
}

} // namespace

Result<Plan> plan(Environment& env, const AddNodesRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    std::vector<Edit> edits;
    if (request.nodes.empty() ||
        !is_continued(env, topology.node(request.nodes.front()) != nullptr)) {
        const auto nodes = TRY(or_bad_request(site::new_nodes(topology, request.nodes)));
        for (const site::Node& node : nodes) {
            edits.push_back(setting({"nodes", node.name}, config::to_text(node)));
        }
    }
    env.awaited.insert(request.nodes.begin(), request.nodes.end());
    return plan_rollout(env, {.addition = keeping_hosts(env, in_sequence(std::move(edits)))});
}

Result<Plan> plan(Environment& env, const ReplaceNodeRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    TRY(check_other_node(env, topology, request.name));
    const Live live = TRY(read_cluster(env));
    for (const site::LunEntry& entry : site::map_sites(topology, live.state).luns) {
        if (entry.lun->has_replica_on(request.name) && entry.promoted_on.empty()) {
            return fail(
                ErrorKind::conflict,
                fmt::format("{} is not promoted on any node, so the old disks of {} may have its "
                            "newest data: keep them, and check \"twinsite status\"",
                            entry.lun->name, request.name));
        }
    }
    env.awaited.insert(request.name);
    return plan_rollout(env, {.use_disks = request.use_disks, .is_recovery = true});
}

Result<Plan> plan(Environment& env, const RemoveNodesRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    TRY(check_confirmation(request.names, request.confirm));
    const bool removed = std::ranges::none_of(
        request.names, [&](const std::string& name) { return topology.node(name) != nullptr; });
    Plan result = TRY(is_continued(env, removed) ? finish_removal(env)
                                                 : plan_departure(env, topology, request.names));
    for (const std::string& name : request.names) {
        // Until Corosync was reloaded, its node list brought the node back as a lost one.
        add_commands(result, env, {node_purge(env, name, "the membership caches")});
    }
    const site::Backlogs backlogs = read_backlogs(env);
    if (std::ranges::any_of(request.names, [&](const auto& n) { return backlogs.contains(n); })) {
        const auto forget = [names = request.names](site::Xml& cib) {
            std::ranges::for_each(names, [&](const auto& n) { site::set_backlog(cib, n, {}); });
            return Status();
        };
        result.add({.name = "forget what the removed nodes have missed",
                    .run = [&env, forget] { return edit_cib(env, forget); }});
    }
    if (topology.policy.ssh_trust) {
        result.add({.name = "revoke the ssh keys of " + join(request.names, ", "),
                    .run = [&env, names = request.names] { return revoke_trust(env, names); }});
    }
    return result;
}

} // namespace twinsite::operations
