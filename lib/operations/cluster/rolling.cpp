#include "lib/operations/cluster/failback.hpp"
#include "lib/operations/core/records.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/path_states.hpp>
#include <twinsite/operations/rolling.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

constexpr std::chrono::seconds rolling_poll_interval{2};
constexpr Milliseconds vote_timeout{45'000};
constexpr Milliseconds shortest_drain_timeout = std::chrono::minutes(15);
/// The checkpoint key of the node that this operation has drained.
constexpr const char* visiting_key = "visiting";

bool is_out_of_service(const site::NodeState& node) {
    return node.standby || node.attributes.contains(site::drained_attribute);
}

std::string visited_key(const std::string& node) {
    return completed_prefix + node;
}

/// A node that is only settling can take VMs, and a waiting failback costs no redundancy.
std::string missing_redundancy(const site::Topology& topology, const site::ClusterState& state,
                               const std::string& leaving) {
    std::string missing = site::missing_in(site::map_sites(topology, state));
    for (const site::NodeState& node : state.nodes) {
        if (missing.empty() && node.name != leaving && topology.node(node.name) != nullptr) {
            missing = unready_message(node);
        }
    }
    return missing;
}

/// The remaining nodes would self-fence, and one of them may be running all VMs by then.
Status check_votes_without(const site::Topology& topology, const site::Quorum& quorum,
                           const site::Node& leaving) {
    std::size_t present = 0;
    std::vector<std::string> without_vote;
    for (const site::Node& node : topology.members()) {
        const auto voter = std::ranges::find(quorum.voters, node.id, &site::Voter::node_id);
        if (node.name != leaving.name && voter != quorum.voters.end()) {
            ++present;
            if (!voter->has_vote) {
                without_vote.push_back(node.name);
            }
        }
    }
    const bool vote_suffices = topology.policy.isolation == site::Isolation::arbitrated
                                   ? present > 0
                                   : present + 1 >= quorum.needed_votes;
    if (present >= quorum.needed_votes || (vote_suffices && without_vote.empty())) {
        return {};
    }
    return fail(ErrorKind::conflict,
                fmt::format("without {}, the remaining nodes would lose quorum and self-fence: {}",
                            leaving.name,
                            vote_suffices
                                ? "restore the witness's vote on " + join(without_vote, ", ")
                                : "start the missing nodes"));
}

/// The steps of one visit.
struct NodeVisit {
    Environment& env;
    std::shared_ptr<const site::Topology> topology;
    std::string node;
    Milliseconds timeout{};

    /// Waits briefly, because a node that has just rebooted gets its vote late.
    [[nodiscard]] Status check_votes() const {
        const site::Node& leaving = *topology->node(node);
        if (leaving.remote || topology->policy.isolation == site::Isolation::keep_home) {
            return {};
        }
        Status enough;
        poll_until(env.clock, env.deadline(std::min(timeout, vote_timeout)), rolling_poll_interval,
                   [&] {
                       enough = env.cluster.quorum().and_then([&](const site::Quorum& quorum) {
                           return check_votes_without(*topology, quorum, leaving);
                       });
                       return enough.has_value();
                   });
        return enough;
    }

    /// Redundancy cannot return while an interrupted run still has this node drained.
    [[nodiscard]] Status wait_until_dispensable() const {
        if (env.checkpoint.get(visiting_key) == node) {
            const auto live = TRY(read_cluster(env));
            if (const site::NodeState* own = live.state.node(node);
                own != nullptr && is_out_of_service(*own)) {
                for (const site::NodeState& other : live.state.nodes) {
                    if (&other != own && topology->node(other.name) != nullptr &&
                        (!other.online || is_out_of_service(other))) {
                        return fail(ErrorKind::conflict,
                                    fmt::format("cannot continue on {} while {} is out of service",
                                                node, other.name));
                    }
                }
                return {};
            }
        }
        return wait_for_redundancy(env, *topology, timeout, node);
    }

    [[nodiscard]] Status set_service(Service service) const {
        TRY(env.checkpoint.save(visiting_key, node));
        const Plan change = TRY(plan_drain(env, *topology, {node}, service,
                                           {.wait = std::max(timeout, shortest_drain_timeout)}));
        TRY(run_steps(env, change));
        return service == Service::all ? env.checkpoint.save(visited_key(node), "yes") : Status();
    }

    [[nodiscard]] std::string boot_key() const { return visited_key(node) + " boot ID"; }

    [[nodiscard]] Status reboot(const std::function<Status()>& start) const {
        Result<std::string> now = boot_id_of(env, node);
        if (env.checkpoint.get(boot_key()).empty()) {
            TRY(now.and_then(
                [&](const std::string& id) { return env.checkpoint.save(boot_key(), id); }));
        }
        const std::string before = env.checkpoint.get(boot_key());
        TRY(now == before ? check_votes() : Status());
        const Status started = now == before ? start() : Status();
        if (!started && started.error().kind == ErrorKind::internal) {
            return fail(started.error()); // any other error may be the node going down
        }
        if (poll_until(env.clock, env.deadline(timeout), rolling_poll_interval, [&] {
                now = boot_id_of(env, node);
                return now && *now != before;
            })) {
            return {};
        }
        const std::string cause = started ? "its boot ID is unchanged" : started.error().message;
        return fail(ErrorKind::timeout,
                    fmt::format("{} did not reboot within {} s ({})", node, timeout.count() / 1000,
                                now ? cause : now.error().message));
    }

    [[nodiscard]] Status wait_until_member() const {
        const bool member =
            poll_until(env.clock, env.deadline(timeout), rolling_poll_interval, [&] {
                const auto live = read_cluster(env);
                const site::NodeState* state = live ? live->state.node(node) : nullptr;
                return state != nullptr && state->online && !state->pending;
            });
        return member ? Status() : fail(ErrorKind::timeout, node + " did not rejoin the cluster");
    }

    [[nodiscard]] Step service_step(const char* name, Service service) const {
        return {.node = node,
                .name = name,
                .details = {fmt::format("{0}$ twinsite {1} node {0}{2} --yes", node,
                                        service == Service::all ? "undrain" : "drain",
                                        service == Service::mirrors ? " --keep-mirrors" : "")},
                .run = [*this, service] {
                    return set_service(service).map_error([&](const Error& error) {
                        return Error{error.kind,
                                     fmt::format("{} could not be {}: {}", node,
                                                 service == Service::all ? "undrained" : "drained",
                                                 error.message)};
                    });
                }};
    }
};

bool takes_node_down(const Visit& visit) {
    return visit.reboot || !visit.outages.empty();
}

std::vector<Step> steps_while_drained(const NodeVisit& on, Visit visit) {
    std::vector<Step> steps = std::move(visit.work);
    for (Step& step : steps) {
        step.once = true;
    }
    const site::Node& node = *on.topology->node(on.node);
    if (takes_node_down(visit) && node.storage) {
        steps.push_back(on.service_step("stop its mirrors", Service::none));
        for (const std::string& sentence : site::single_copies(*on.topology, {on.node})) {
            steps.back().details.push_back(sentence + ".");
        }
    }
    for (Step& step : visit.outages) {
        step.once = true;
        step.run = [on, remote = node.remote, work = step.run]() -> Status {
            TRY(remote ? Status() : on.wait_until_member());
            return on.check_votes().and_then(work);
        };
        steps.push_back(std::move(step));
    }
    if (visit.reboot) {
        visit.reboot->run = [on, start = visit.reboot->run] { return on.reboot(start); };
        steps.push_back(*std::move(visit.reboot));
    }
    if (!node.remote) { // a remote node connects when it is undrained
        steps.push_back({.node = on.node,
                         .name = "wait until it is online",
                         .effect = Effect::none,
                         .run = [on] { return on.wait_until_member(); }});
    }
    for (Step& step : steps) {
        step.run = [name = on.node, work = step.run] {
            return work().map_error([&](const Error& error) {
                return Error{error.kind,
                             fmt::format("{0}; {1} stays drained: after the repair, repeat this "
                                         "command, or run \"twinsite undrain node {1} --yes\"",
                                         error.message, name)};
            });
        };
    }
    return steps;
}

} // namespace

Result<std::string> boot_id_of(Environment& env, const std::string& node) {
    const std::string id = TRY(env.remote.run_ok(
        node, {{"cat", "/proc/sys/kernel/random/boot_id"}, {}, Milliseconds(10'000)}));
    if (trim(id).empty()) {
        return fail(ErrorKind::protocol, node + ": cannot read the boot ID");
    }
    return std::string(trim(id));
}

Status wait_for_redundancy(Environment& env, const site::Topology& topology, Milliseconds timeout,
                           const std::string& leaving) {
    const auto deadline = env.deadline(timeout);
    for (std::string reported;; env.clock.pause(rolling_poll_interval)) {
        const auto live = read_cluster(env).and_then([&](Live now) -> Result<Live> {
            TRY(read_path_states(env, topology, now.state));
            return now;
        });
        if (live) {
            const auto drained = std::ranges::find_if(live->state.nodes, is_out_of_service);
            if (drained != live->state.nodes.end()) {
                return fail(ErrorKind::conflict,
                            fmt::format("{0} is drained or in standby: run \"twinsite undrain node "
                                        "{0} --yes\" first",
                                        drained->name));
            }
        }
        const std::string missing =
            live ? missing_redundancy(topology, live->state, leaving) : live.error().message;
        if (missing.empty()) {
            return {};
        }
        if (deadline.passed(env.clock)) {
            return fail(ErrorKind::timeout,
                        fmt::format("timed out after {} s: {}; no further node was changed",
                                    timeout.count() / 1000, missing));
        }
        if (std::exchange(reported, missing) != missing) {
            env.reporter.note("Waiting: " + missing);
        }
    }
}

Plan plan_rolling(Environment& env, const site::Topology& topology, std::vector<Visit> visits,
                  Milliseconds timeout) {
    const auto shared = std::make_shared<const site::Topology>(topology);
    const char* const wait = "wait for full redundancy";
    // No other node can be drained before the one that an interrupted run left drained is back.
    std::stable_partition(visits.begin(), visits.end(), [&](const Visit& visit) {
        return visit.node == env.checkpoint.get(visiting_key);
    });
    Plan result;
    for (Visit& visit : visits) {
        if (!env.checkpoint.get(visited_key(visit.node)).empty()) {
            env.reporter.note(visit.node + " is skipped, because the unfinished run completed it.");
            continue;
        }
        const NodeVisit on{env, shared, visit.node, timeout};
        const auto is_dispensable = [on, reboots = takes_node_down(visit)] {
            return on.wait_until_dispensable().and_then(
                [&] { return reboots ? on.check_votes() : Status(); });
        };
        result.add({.name = wait, .effect = Effect::none, .run = is_dispensable});
        // Never skipped: the operator may have undrained the node since the interruption. Once a
        // reboot has been requested, its mirrors must not start again.
        const bool rebooting =
            topology.node(on.node)->storage && !env.checkpoint.get(on.boot_key()).empty();
        result.add(on.service_step("drain", rebooting ? Service::none : Service::mirrors));
        result.append({steps_while_drained(on, std::move(visit))});
        result.add(on.service_step("undrain", Service::all));
    }
    result.add({.name = wait, .effect = Effect::none, .run = [&env, shared, timeout] {
                    return wait_for_redundancy(env, *shared, timeout);
                }});
    return result;
}

} // namespace twinsite::operations
