#include "lib/operations/cluster/failback.hpp"
#include "lib/operations/cluster/partial_change.hpp"
#include "lib/operations/vms/migration_states.hpp"
#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/cluster_requests.hpp>
#include <twinsite/operations/effects.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/path_states.hpp>
#include <twinsite/operations/rolling.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

/// A remote node that shuts down while it is connected is fenced.
Status disconnect_remote_nodes(Environment& env, const site::Topology& topology,
                               const std::vector<std::string>& nodes, Milliseconds timeout) {
    TRY(wait_until_settled(env, timeout));
    const auto live = TRY(read_cluster(env));
    const site::Xml after = site::with_disconnected(live.cib, live.state, nodes);
    if (after != live.cib) {
        TRY(env.cluster.change(live.cib, after));
        TRY(wait_until_settled(env, timeout));
    }
    if (!env.cluster.acts()) {
        return {};
    }
    const std::string why = site::still_connected(topology, TRY(read_cluster(env)).state, nodes);
    return why.empty() ? Status{} : fail(ErrorKind::conflict, why);
}

Step disconnect_step(Environment& env, const site::Topology& topology,
                     const std::vector<std::string>& nodes, const ChangeOptions& options) {
    const auto timeout =
        std::max<Milliseconds>(options.wait.value_or(Milliseconds()), std::chrono::minutes(15));
    return {.name = "disconnect the remote nodes",
            .run =
                [&env, topology, nodes, timeout] {
                    return disconnect_remote_nodes(env, topology, nodes, timeout)
                        .map_error([](Error error) {
                            error.source = ErrorSource::cluster;
                            return error.in("the node is still connected and would be fenced if it "
                                            "shut down; run the command again");
                        });
                },
            .quiet = true};
}

/// Pacemaker is idle while a returning replica resynchronizes, and fails back only afterwards.
std::string pending_return(const site::Topology& topology, const site::ClusterState& state,
                           const std::vector<std::string>& nodes) {
    for (const std::string& name : nodes) {
        if (const site::NodeState* node = state.node(name); node == nullptr || !node->online) {
            return name + ": join the cluster";
        }
    }
    for (const site::LunEntry& lun : site::map_sites(topology, state).luns) {
        const bool has_peer = std::ranges::count(lun.copies, true, &site::CopyEntry::running) > 1;
        for (const site::CopyEntry& copy : lun.copies) {
            if (has_peer && copy.running && copy.state != site::CopyState::good &&
                std::ranges::count(nodes, copy.node) > 0) {
                return fmt::format("{}: resynchronize on {}", lun.lun->name, copy.node);
            }
        }
    }
    return {};
}

Result<Plan> plan_undrain(Environment& env, const site::Topology& topology,
                          const std::vector<std::string>& nodes, const ChangeOptions& options) {
    site::Xml cib = TRY(env.cluster.read());
    auto change = TRY(site::with_standby(cib, nodes, false));
    std::vector<std::string> returning = nodes;
    for (const std::string& node : change.left) {
        env.reporter.note(fmt::format("{0} was not put into standby by twinsite, and remains in "
                                      "standby; to end it: crm_standby --node {0} --delete",
                                      node));
        env.findings_remain = true;
        std::erase(returning, node);
    }
    env.reporter.result("left_in_standby", change.left);
    env.reporter.result("single_copies", Json::array());
    Plan result =
        plan_change(env, TRY(predict_change(env, std::move(cib), std::move(change.cib))), options);
    if (options.wait) {
        Step& wait = result.steps.back();
        wait.run = [&env, topology, returning, timeout = *options.wait, verify = wait.run] {
            return wait_for_state(env, timeout,
                                  [&](const site::ClusterState& state) {
                                      return pending_return(topology, state, returning);
                                  })
                .and_then(verify);
        };
    }
    return result;
}

Result<Live> read_if_drainable(Environment& env, const site::Topology& topology,
                               const std::vector<std::string>& nodes) {
    auto live = TRY(read_cluster(env));
    TRY(read_path_states(env, topology, live.state));
    if (std::string why = site::last_copy_on(topology, live.state, nodes); !why.empty()) {
        return fail(ErrorKind::conflict, std::move(why));
    }
    return live;
}

bool can_move_luns_first(const site::Topology& topology, const Live& live,
                         const std::vector<std::string>& nodes) {
    const auto is_drained = [&](const std::string& node) {
        return std::ranges::count(nodes, node) > 0;
    };
    const auto is_served_there = [&](const site::Lun& lun) {
        const site::ResourceState* target = live.state.resource(site::target_id(lun.name));
        return target != nullptr &&
               std::ranges::any_of(target->running, is_drained, &site::Instance::node);
    };
    // with_mirrors_only() would end an existing standby.
    return std::ranges::none_of(site::nodes_in_standby(live.cib), is_drained) &&
           std::ranges::any_of(topology.luns, is_served_there);
}

Status enter_standby(Environment& env, const site::Topology& topology,
                     const std::vector<std::string>& nodes, const ChangeOptions& options) {
    const auto live = TRY(read_if_drainable(env, topology, nodes));
    auto change = TRY(site::with_standby(live.cib, nodes, true));
    return make_partial_change(
        env, live.cib, site::with_disconnected(std::move(change.cib), live.state, nodes), options);
}

/// In standby, Pacemaker would stop each replica between its demotion and the peer's promotion,
/// while the guests wait for their LUN.
Status move_luns_then_enter_standby(Environment& env, const site::Topology& topology,
                                    const std::vector<std::string>& nodes, const site::Xml& cib,
                                    const ChangeOptions& options) {
    env.step_had_no_effect = true;
    auto first = TRY(site::with_mirrors_only(cib, topology, nodes));
    TRY(make_partial_change(env, cib, std::move(first.cib), options));
    Status moved = wait_until_settled(env, options.wait.value_or(Milliseconds()));
    TRY(enter_standby(env, topology, nodes, options).map_error([&](const Error& error) {
        env.step_had_no_effect = false;
        return error.in("the drain has begun, but standby was not entered (repeat the command or "
                        "run \"twinsite undrain\")");
    }));
    report_effects(env.reporter, {}, {"applied"});
    return moved;
}

bool runs_on_any(const site::ResourceState& resource, const std::vector<std::string>& nodes) {
    return std::ranges::any_of(resource.running, [&](const site::Instance& instance) {
        return std::ranges::count(nodes, instance.node) > 0;
    });
}

std::vector<std::string> held_vms_on(const Environment& env, const Live& live,
                                     const std::vector<std::string>& nodes) {
    std::vector<std::string> held;
    for (const auto& [id, resource] : live.state.resources) {
        if (runs_on_any(resource, nodes) && current_hold(env, live.cib, resource)) {
            held.push_back(id);
        }
    }
    return held;
}

/// An explicit request does not wait for a back-off. Pacemaker is idle while a guest stays on a
/// drained node, so the wait of PLAN has to look for them.
void retry_and_await_held_vms(Environment& env, Plan& plan, const std::vector<std::string>& held,
                              const std::vector<std::string>& nodes, const ChangeOptions& options) {
    if (options.wait) {
        Step& wait = plan.steps.back();
        wait.run = [&env, nodes, timeout = *options.wait, settle = wait.run] {
            const Deadline deadline = env.deadline(timeout);
            return settle().and_then([&] {
                return wait_for_held_vms(
                    env, deadline.left(env.clock),
                    [&](const site::ResourceState& each) { return runs_on_any(each, nodes); });
            });
        };
    }
    if (held.empty()) {
        return;
    }
    const auto end_holds = [held](site::Xml& cib) {
        for (const std::string& id : held) {
            site::remove_leased(cib, site::hold_token(id));
        }
        return Status();
    };
    plan.steps.insert(plan.steps.end() - (options.wait ? 1 : 0),
                      {.name = "retry the migration of " + join(held, ", "),
                       .run = [&env, end_holds] { return edit_cib(env, end_holds); }});
}

} // namespace

Result<Plan> plan_drain(Environment& env, const site::Topology& topology,
                        const std::vector<std::string>& nodes, Service service,
                        const ChangeOptions& options) {
    if (service == Service::all) {
        return plan_undrain(env, topology, nodes, options);
    }
    auto live = TRY(read_if_drainable(env, topology, nodes));
    auto change =
        TRY(service == Service::mirrors ? site::with_mirrors_only(live.cib, topology, nodes)
                                        : site::with_standby(live.cib, nodes, true));
    change.cib = site::with_disconnected(std::move(change.cib), live.state, nodes);
    const auto single = service == Service::none ? site::single_copies(topology, nodes)
                                                 : std::vector<std::string>{};
    for (const std::string& node : change.left) {
        env.reporter.note(node + " was not put into standby by twinsite, and remains in standby");
    }
    for (const std::string& sentence : single) {
        report_effects(env.reporter, {{sentence + ".", true}}, {sentence + "."});
    }
    env.reporter.result("left_in_standby", change.left);
    env.reporter.result("single_copies", single);
    const std::string quorum = site::quorum_warning(topology, live.state, nodes);
    env.reporter.result("quorum_warning", quorum);
    if (!quorum.empty()) {
        report_effects(env.reporter, {{quorum + ".", true}}, {quorum + "."});
    }
    Plan result =
        plan_change(env, TRY(predict_change(env, live.cib, std::move(change.cib))), options);
    retry_and_await_held_vms(env, result, held_vms_on(env, live, nodes), nodes, options);
    const bool moves_luns = service == Service::none && env.cluster.acts() &&
                            can_move_luns_first(topology, live, nodes);
    if (moves_luns && options.wait) {
        result.steps.front().run = [&env, topology, nodes, cib = std::move(live.cib), options] {
            return move_luns_then_enter_standby(env, topology, nodes, cib, options);
        };
    } else if (moves_luns) {
        env.reporter.note("With --wait SECONDS, the LUNs move before their replicas stop, which "
                          "shortens the pause in the guests' I/O.");
    }
    if (!site::still_connected(topology, live.state, nodes).empty()) {
        result.add(disconnect_step(env, topology, nodes, options));
    }
    return result;
}

Result<Plan> plan(Environment& env, const DrainRequest& request) {
    const auto topology = TRY(load_topology(env));
    const auto nodes =
        TRY(or_bad_request(site::drain_targets(topology, request.kind, request.name)));
    const Service drained = request.keep_mirrors ? Service::mirrors : Service::none;
    const ChangeOptions options = change_options(env);
    Plan result =
        TRY(plan_drain(env, topology, nodes, request.undrain ? Service::all : drained, options));
    if (request.undrain && options.wait) {
        // Rolling operations do not wait for this: their next drain may move the same VMs again.
        Step& wait = result.steps.back();
        wait.run = [&env, topology, nodes, timeout = *options.wait, returned = wait.run] {
            return returned().and_then(
                [&] { return wait_for_failback(env, topology, nodes, timeout); });
        };
    }
    return result;
}

Result<Locks> locks(Environment& /*env*/, const DrainRequest& /*request*/) {
    return Locks{Locks::Mode::shared};
}

} // namespace twinsite::operations
