// Resources stop first, then Pacemaker on every node, and only then Corosync: a node that loses
// quorum while Pacemaker runs may self-fence.
#include "lib/operations/power/evacuation.hpp"
#include "lib/operations/vms/interrupted_guests.hpp"
#include "lib/operations/vms/migration_states.hpp"
#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/power.hpp>
#include <twinsite/operations/vm_control.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/power.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace powering {
namespace {

/// Checkpoint key: the nodes that run no resources any more, and are about to stop Pacemaker.
constexpr const char* emptied_key = "emptied";

struct Shutdown {
    Environment& env;
    site::Topology topology;
    ShutdownRequest request;
    Names scope;
    std::map<std::string, Result<Services>> services{}; ///< of all nodes
    Names nodes{};                                      ///< the reachable part of SCOPE

    [[nodiscard]] Milliseconds timeout() const {
        return env.options.wait.value_or(std::chrono::hours(1));
    }
    [[nodiscard]] bool may_interrupt() const { return request.force || env.options.allow_restarts; }
    [[nodiscard]] Names members() const { return members_among(topology, nodes); }
    [[nodiscard]] std::string startup_command() const {
        return fmt::format("\"twinsite startup {} --yes\"",
                           request.site.empty() ? "all" : "site " + request.site);
    }

    [[nodiscard]] Status check_nodes(const Live& live) const {
        for (const site::NodeState& node : live.state.nodes) {
            const auto found = services.find(node.name);
            if (node.unclean || (node.online && found == services.end())) {
                return fail(
                    ErrorKind::conflict,
                    fmt::format("{} is {}: resolve that first; see \"twinsite status\"", node.name,
                                node.unclean ? "lost and not fenced" : "not in the topology"));
            }
            if (!is_among(scope, node.name) || found->second) {
                continue;
            }
            if (node.online) {
                return fail(found->second.error().in("cannot shut down an online node"));
            }
            if (site::power_attribute(live.cib, node.name, site::shutdown_attribute).empty()) {
                env.reporter.warning(found->second.error().message +
                                     ". It is offline and is skipped; leave it powered off until "
                                     "the startup.");
            }
        }
        return {};
    }

    /// One of RESOURCES that is still active in the scope, or "". Error: Pacemaker cannot stop it.
    [[nodiscard]] Result<std::string> still_active(const Live& live, const Names& resources) const {
        std::string active;
        for (const site::ResourceState* each : site::active_in(live.cib, live.state, resources)) {
            const auto here = std::ranges::find_if(each->running, [&](const site::Instance& one) {
                return is_among(scope, one.node);
            });
            if (here == each->running.end()) {
                active = each->running.empty() ? each->id + " is starting" : active;
                continue;
            }
            active = fmt::format("{} is active on {}", each->id, here->node);
            if (each->blocked || !each->managed) {
                return fail(ErrorKind::conflict,
                            active + (each->blocked ? " and blocked: see \"twinsite status\""
                                                    : " and unmanaged: end its maintenance first"));
            }
        }
        return active;
    }

    [[nodiscard]] Status wait_until_inactive(const Names& resources) const {
        return wait_while(env, timeout(), [&] {
            return read_cluster(env).and_then(
                [&](const Live& live) { return still_active(live, resources); });
        });
    }

    [[nodiscard]] Status stop(const Names& resources) const {
        TRY(edit_between_migrations(env, [&](site::Xml& cib) {
            site::hold_stopped(cib, resources);
            return Status();
        }));
        return wait_until_inactive(resources);
    }

    [[nodiscard]] Status stop_guests(const Names& vms) const {
        if (!request.force) { // a battery may not outlast a migration, which yields to a stop
            TRY(wait_for_migrations(env));
        }
        const auto hold = [](site::Xml& cib, const std::string& vm) {
            site::hold_stopped(cib, {site::vm_id(vm)});
        };
        const Status done = shut_down_guests(
            env, topology, vms, {.power_off_at_timeout = request.force, .keep_stopped = hold});
        if (done) {
            return {};
        }
        env.step_had_no_effect = false; // VMs that were already stopped are held, too
        const std::string& cause = done.error().message;
        return fail(done.error().kind,
                    fmt::format("{}{} To cancel the shutdown, run {}.", cause,
                                cause.ends_with('.') ? "" : ".", startup_command()));
    }

    /// Those of VMS whose migration has failed to every host that Pacemaker can use.
    [[nodiscard]] Status restart_stranded(const Live& live, const Names& vms) const {
        Names stranded;
        for (const site::ResourceState* each : site::active_in(live.cib, live.state, vms)) {
            const auto hold = current_hold(env, live.cib, *each);
            if (!hold || !hold->insisted || !is_among(scope, hold->host)) {
                continue;
            }
            if (!may_interrupt()) {
                return fail(ErrorKind::conflict,
                            fmt::format("{} Correct that or add --allow-restarts, and repeat the "
                                        "command. To cancel the shutdown, run {}.",
                                        hold_in_words(each->id, *hold), startup_command()));
            }
            stranded.push_back(each->id);
        }
        const auto release = [&](const HeldGuests& held) {
            return edit_cib(env, [&](site::Xml& cib) {
                held.release(cib);
                return Status();
            });
        };
        return stranded.empty() ? Status() : with_guests_shut_down(env, stranded, release);
    }

    [[nodiscard]] Status move_away(const site::ShutdownStages& stages) const {
        TRY(evacuate(env, topology, scope, "shutdown", may_interrupt()));
        const auto remaining = [&]() -> Result<std::string> {
            const Live live = TRY(read_cluster(env));
            TRY(restart_stranded(live, stages.vms));
            return still_active(live, stages.vms);
        };
        TRY(wait_while(env, timeout(), remaining));
        return wait_until_settled(env, timeout());
    }

    [[nodiscard]] Status stop_replicas(const Names& resources) const {
        const auto standby = [&](site::Xml& cib) -> Status {
            const auto state = TRY(env.cluster.state_in(cib));
            TRY(check_replicas(topology, state, scope));
            cib = TRY(site::with_standby(cib, scope, true)).cib;
            return {};
        };
        TRY(edit_between_migrations(env, standby));
        TRY(wait_until_inactive(resources));
        if (topology.has_remote_nodes()) {
            TRY(edit_between_migrations(env, [&](site::Xml& cib) {
                return env.cluster.state_in(cib).map([&](const site::ClusterState& state) {
                    cib = site::with_disconnected(cib, state, scope);
                });
            }));
        }
        return wait_for_state(env, timeout(), [&](const site::ClusterState& state) {
            return site::still_connected(topology, state, scope);
        });
    }

    /// Otherwise the first nodes to boot would gain quorum and fence the slower ones.
    [[nodiscard]] Status disable_services() const {
        std::map<std::string, Names> commands;
        TRY(edit_between_migrations(env, [&](site::Xml& cib) {
            if (request.site.empty()) {
                site::protect_disconnected_nodes(cib, topology);
            }
            for (const std::string& node : members()) {
                const Names& enabled = services.at(node)->enabled;
                Names units = split(site::power_attribute(cib, node, site::shutdown_attribute));
                std::erase_if(units, [&](const std::string& unit) {
                    return unit == "none" || is_among(enabled, unit);
                });
                units.insert(units.end(), enabled.begin(), enabled.end());
                site::set_power_attribute(cib, node, site::shutdown_attribute,
                                          units.empty() ? "none" : join(units, " "));
                if (!enabled.empty()) {
                    commands[node] = systemctl("disable", enabled);
                }
            }
            return Status();
        }));
        TRY(run_on_each(env, commands));
        TRY(run_on_all(env, members(), {"sync", "--file-system", "/etc"}));
        if (const Status saved = env.checkpoint.save(emptied_key, join(nodes, " ")); !saved) {
            env.reporter.warning(saved.error().message); // a full disk must not prevent a shutdown
        }
        return {};
    }

    /// Whether an interrupted run got as far as stopping Pacemaker, with no startup since.
    [[nodiscard]] bool was_emptied() const {
        const Names emptied = split(env.checkpoint.get(emptied_key));
        return std::ranges::all_of(members(),
                                   [&](const std::string& node) {
                                       return is_among(emptied, node) &&
                                              services.at(node)->enabled.empty();
                                   }) &&
               is_among(nodes, env.node);
    }

    /// A reachable member that keeps running.
    [[nodiscard]] Result<std::string> survivor() const {
        for (const auto& [node, its] : services) {
            if (its && its->pacemaker_runs && !is_among(scope, node)) {
                return node;
            }
        }
        return fail(ErrorKind::conflict,
                    fmt::format("no reachable node outside {} runs Pacemaker: to stop the whole "
                                "cluster, run \"twinsite shutdown all\"",
                                request.site));
    }

    [[nodiscard]] Status check_remaining_quorum() const {
        TRY(survivor());
        const site::Quorum quorum = TRY(env.cluster.quorum());
        return site::check_quorum_without(topology, quorum, request.site);
    }

    /// Corosync rejects the new number until it has seen the last node leave.
    [[nodiscard]] Status keep_quorum(std::size_t votes) const {
        const std::string node = TRY(survivor());
        return wait_while(env, std::chrono::minutes(1), [&] {
            Status done =
                site::lowers_expected_votes(topology)
                    ? run_on_all(env, {node}, {"corosync-quorumtool", "-e", std::to_string(votes)})
                    : Status();
            if (done) {
                done = run_on_all(env, {node}, {"corosync-quorumtool", "-s"});
            }
            return done ? "" : "quorum is not confirmed: " + done.error().message;
        });
    }

    [[nodiscard]] Status stop_corosync() const {
        if (request.site.empty()) {
            return run_on_all(env, members(), systemctl("stop", {"corosync"}));
        }
        Names leaving = members();
        std::erase_if(leaving, [&](const auto& node) { return !services.at(node)->corosync_runs; });
        std::size_t votes =
            topology.members().size() - members_among(topology, scope).size() + leaving.size();
        for (const std::string& node : leaving) {
            TRY(check_remaining_quorum()); // the witness may have failed during the evacuation
            TRY(run_on_all(env, {node}, systemctl("stop", {"corosync"})));
            TRY(keep_quorum(--votes));
        }
        return leaving.empty() ? keep_quorum(votes) : Status();
    }

    /// The delay lets each node answer, and this command record its result.
    [[nodiscard]] Status power_off() const {
        const Names command{"systemd-run", "--on-active=3", "--timer-property=AccuracySec=100ms",
                            "systemctl", "poweroff"};
        Names others = nodes;
        const bool local = std::erase(others, env.node) > 0;
        TRY(run_on_all(env, others, command));
        return local ? run_on_all(env, {env.node}, command) : Status();
    }
};

using SharedShutdown = std::shared_ptr<const Shutdown>;

Plan steps_to_stop_resources(const SharedShutdown& work, const site::ShutdownStages& stages) {
    Plan result;
    const auto groups = site::vm_shutdown_order(work->topology);
    for (std::size_t i = 0; i < groups.size(); ++i) {
        result.add({.name = groups.size() == 1
                                ? "shut down the guests"
                                : fmt::format("shut down the guests, group {}", i + 1),
                    .effect = Effect::destructive,
                    .details = {join(groups[i], ", ")},
                    .run = [work, vms = groups[i]] { return work->stop_guests(vms); }});
    }
    if (!stages.others.empty()) {
        result.add({.name = "stop the resources that are not in the topology",
                    .effect = Effect::destructive,
                    .details = {join(stages.others, ", ")},
                    .run = [work, others = stages.others] { return work->stop(others); }});
    }
    result.add({.name = "stop the LUNs",
                .effect = Effect::destructive,
                .run = [work, luns = stages.luns] { return work->stop(luns); }});
    return result;
}

Result<Plan> steps_while_pacemaker_runs(const SharedShutdown& work, const Live& live) {
    Environment& env = work->env;
    const std::string& name = work->request.site;
    TRY(work->check_nodes(live));
    TRY(name.empty() ? Status() : work->check_remaining_quorum());
    const auto has_left = [&](const std::string& node) {
        const site::NodeState* state = live.state.node(node);
        return state != nullptr && !state->online &&
               !site::power_attribute(live.cib, node, site::shutdown_attribute).empty();
    };
    if (!live.state.quorate &&
        std::ranges::all_of(members_among(work->topology, work->scope), has_left)) {
        return Plan(); // the expected votes have yet to be lowered
    }
    TRY(check_writable(env, work->topology, live));
    const auto stages = site::shutdown_stages(work->topology, live.cib);
    Names resources = stages.luns;
    resources.insert(resources.end(), stages.others.begin(), stages.others.end());
    resources.insert(resources.end(), stages.vms.begin(), stages.vms.end());
    TRY(work->still_active(live, resources));
    Plan result;
    if (name.empty()) {
        result = steps_to_stop_resources(work, stages);
    } else {
        Names movements =
            TRY(preview_evacuation(env, work->topology, live, work->scope, work->may_interrupt()));
        if (work->may_interrupt()) {
            movements.emplace_back("a guest whose migration fails is restarted in the other site");
        }
        result.add({.name = "evacuate " + name,
                    .effect = work->may_interrupt() ? Effect::destructive : Effect::change,
                    .details = std::move(movements),
                    .run = [work, stages] { return work->move_away(stages); }});
        result.add({.name = "stop the replicas in " + name,
                    .run = [work, resources] { return work->stop_replicas(resources); }});
    }
    result.add({.name = "keep the cluster services from starting at boot",
                .run = [work] { return work->disable_services(); }});
    return result;
}

Plan steps_to_stop_nodes(const SharedShutdown& work) {
    Plan result;
    result.add({.name = "stop Pacemaker", .details = {join(work->members(), ", ")}, .run = [work] {
                    return run_on_all(work->env, work->members(), systemctl("stop", {"pacemaker"}));
                }});
    const bool lowers = !work->request.site.empty() && site::lowers_expected_votes(work->topology);
    result.add({.name = lowers ? "stop Corosync and lower the expected votes" : "stop Corosync",
                .run = [work] { return work->stop_corosync(); }});
    if (!work->request.no_poweroff && !work->nodes.empty()) {
        result.add({.name = "power off " + join(work->nodes, ", "),
                    .effect = Effect::destructive,
                    .run = [work] { return work->power_off(); }});
    }
    return result;
}

} // namespace
} // namespace powering

Result<Plan> plan(Environment& env, const ShutdownRequest& request) {
    const auto topology = TRY(load_topology(env));
    const auto scope = TRY(powering::nodes_in(env, topology, request.site));
    TRY(powering::require_member(env, topology));
    const auto work =
        std::make_shared<powering::Shutdown>(powering::Shutdown{env, topology, request, scope});
    work->services = powering::read_services(env, topology, *powering::nodes_in(env, topology, ""));
    std::ranges::copy_if(scope, std::back_inserter(work->nodes), [&](const std::string& node) {
        return work->services.at(node).has_value();
    });
    Plan result;
    if (const auto live = read_cluster(env)) {
        result = TRY(powering::steps_while_pacemaker_runs(work, *live));
    } else if (!work->was_emptied()) {
        return fail(live.error());
    } else {
        for (const std::string& node : split(env.checkpoint.get(powering::emptied_key))) {
            if (!powering::is_among(work->nodes, node)) {
                env.reporter.warning(node + " is unreachable: verify that it is powered off.");
            }
        }
    }
    result.append(powering::steps_to_stop_nodes(work));
    result.summary = fmt::format("{} To resume service, run {}.",
                                 request.no_poweroff ? "The cluster services are stopped."
                                                     : "The nodes are powering off.",
                                 work->startup_command());
    return result;
}

Result<Locks> locks(Environment& /*env*/, const ShutdownRequest& /*request*/) {
    return Locks{Locks::Mode::exclusive, {powering::lock_object}};
}

} // namespace twinsite::operations
