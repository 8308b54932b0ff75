#include "lib/operations/vms/resource.hpp"

#include "lib/operations/vms/lease.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/site/change.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::operations {

namespace {

constexpr Milliseconds vm_poll_interval{100};
/// The scheduler is consulted only after the resources have been idle for this long.
constexpr Milliseconds vm_idle_period{3000};

bool asks_arbiter(const Environment& env, const site::Topology& topology) {
    return env.cluster.acts() && topology.policy.isolation == site::Isolation::arbitrated;
}

Error vm_not_configured(const std::string& resource) {
    return {ErrorKind::conflict,
            fmt::format("the cluster has no resource {}: run \"twinsite apply\"", resource)};
}

Result<bool> any_in_transition(const site::ClusterState& state,
                               const std::vector<std::string>& resources) {
    bool any = false;
    for (const std::string& id : resources) {
        const site::ResourceState* resource = state.resource(id);
        if (resource == nullptr) {
            return fail(vm_not_configured(id));
        }
        any = any || is_in_transition(*resource);
    }
    return any;
}

Result<bool> any_scheduled(Environment& env, const site::Xml& cib,
                           const std::vector<std::string>& resources) {
    const auto movements = TRY(env.cluster.simulate(cib));
    return std::ranges::any_of(movements, [&](const site::Movement& each) {
        return std::ranges::count(resources, each.resource) > 0;
    });
}

/// Reads the cluster unless its revision is still SEEN. Retries, as an election may require.
Status refresh_live(Environment& env, Live& live, std::string& seen) {
    const auto attempt = [&]() -> Status {
        if (std::string revision = TRY(env.cluster.revision()); revision != seen) {
            live.cib = TRY(env.cluster.read());
            live.state = TRY(quick_state(env, live.cib));
            seen = std::move(revision);
        }
        return {};
    };
    Status done;
    poll_until(env.clock, env.deadline(std::chrono::seconds(40)), std::chrono::seconds(1), [&] {
        done = attempt();
        return done.has_value();
    });
    return done;
}

bool is_negative_probe(const site::Xml& action) {
    return action.get("operation") == "monitor" && action.get("interval") == "0" &&
           action.get("rc-code") == "7" && action.get("op-status") == "0" &&
           action.get("id").ends_with("_last_0");
}

/// Most of the history says that a VM was not found on a node, which matters to its state only if
/// that node took part in a migration.
void drop_negative_probes(site::Xml& status) {
    std::map<std::string, site::Xml*> histories;
    std::set<std::pair<std::string, std::string>> needed; // resources with nodes
    for (site::Xml& node : status.children) {
        if (site::Xml* lrm = node.child("lrm")) {
            site::Xml& history = lrm->ensure("lrm_resources");
            histories.emplace(node.get("uname"), &history);
            for (const site::Xml& resource : history.children) {
                for (const site::Xml& action : resource.children) {
                    if (action.has("migrate_target")) {
                        needed.emplace(resource.get("id"), action.get("migrate_source"));
                        needed.emplace(resource.get("id"), action.get("migrate_target"));
                    }
                }
            }
        }
    }
    for (const auto& each : histories) {
        std::erase_if(each.second->children, [&](const site::Xml& resource) {
            return resource.get("type") == "vm" &&
                   std::ranges::all_of(resource.children, is_negative_probe) &&
                   !needed.contains({std::string(resource.get("id")), each.first});
        });
    }
}

} // namespace

Result<site::ClusterState> quick_state(Environment& env, site::Xml cib) {
    // Constraints decide what happens next, not what is running.
    cib.ensure("configuration").ensure("constraints").children.clear();
    drop_negative_probes(cib.ensure("status"));
    return env.cluster.state_in(cib);
}

Result<site::ClusterState> quick_state(Environment& env) {
    return quick_state(env, TRY(env.cluster.read()));
}

site::SiteMap quick_map(Environment& env, const site::Topology& topology,
                        const site::ClusterState& state) {
    site::SiteMap map = site::map_sites(topology, state);
    if (asks_arbiter(env, topology)) {
        map.arbiter = env.cluster.arbiter();
        std::vector<site::Finding> unused;
        site::see_beyond_cut(map, unused);
    }
    return map;
}

Result<ControlledVm> read_controlled_vm(Environment& env, const std::string& name) {
    auto topology = TRY(load_topology(env));
    site::Vm vm = *TRY(find_vm(topology, name));
    auto cib = TRY(env.cluster.read());
    auto state = TRY(quick_state(env, cib));
    const site::ResourceState* found = state.resource(site::vm_id(name));
    if (found == nullptr) {
        return fail(vm_not_configured(site::vm_id(name)));
    }
    if (!state.quorate) {
        return fail(conflict(ErrorCode::no_quorum,
                             "this partition has no quorum: see \"twinsite status\""));
    }
    if (const auto why = asks_arbiter(env, topology)
                             ? site::change_may_be_lost(env.cluster.arbiter(), state)
                             : std::nullopt) {
        return fail(ErrorKind::conflict, *why);
    }
    if (!found->managed) {
        return fail(ErrorKind::conflict,
                    name + " is unmanaged, blocked or in maintenance mode, so Pacemaker would not "
                           "act: see \"twinsite status\"");
    }
    for (const site::Instance& instance : found->running) {
        if (!is_node_online(state, instance.node)) {
            return fail(ErrorKind::conflict,
                        fmt::format("the state of {} is unknown until {} has been fenced: see "
                                    "\"twinsite status\"",
                                    name, instance.node));
        }
    }
    site::ResourceState resource = *found;
    return ControlledVm{std::move(topology),
                        std::move(vm),
                        {std::move(cib), std::move(state)},
                        std::move(resource)};
}

bool is_in_transition(const site::ResourceState& resource) {
    return (resource.migrating && !resource.failed) ||
           (!resource.pending.empty() && resource.pending != "Monitoring");
}

std::string steady_node(const site::ResourceState& resource) {
    return resource.running.size() == 1 && !resource.failed && !is_in_transition(resource)
               ? resource.running.front().node
               : "";
}

bool is_node_online(const site::ClusterState& state, const std::string& node) {
    const site::NodeState* found = state.node(node);
    return found != nullptr && found->online && !found->unclean;
}

Result<site::Xml*> vm_primitive(site::Xml& cib, const std::string& resource) {
    site::Xml* found = cib.ensure("configuration").ensure("resources").child_with_id(resource);
    return found != nullptr ? Result<site::Xml*>(found) : fail(vm_not_configured(resource));
}

void set_vm_meta(site::Xml& primitive, const std::string& name, const std::string& value) {
    site::Xml* first = nullptr;
    for (site::Xml& set : primitive.children) {
        if (set.name == "meta_attributes" && set.has("id") && !set.has("score") &&
            set.child("rule") == nullptr) {
            std::erase_if(set.children, [&](const auto& pair) { return pair.get("name") == name; });
            first = first == nullptr ? &set : first;
        }
    }
    if (value.empty()) {
        return;
    }
    if (first == nullptr) {
        const std::string id = fmt::format("{}-meta_attributes", primitive.get("id"));
        first = &primitive.add({"meta_attributes", {{"id", id}}, {}});
    }
    const std::string id = fmt::format("{}-{}", first->get("id"), name);
    first->add({"nvpair", {{"id", id}, {"name", name}, {"value", value}}, {}});
}

Status edit_cib(Environment& env, const std::function<Status(site::Xml&)>& edit) {
    const Deadline deadline = env.deadline(std::chrono::minutes(1));
    for (;; env.clock.pause(vm_poll_interval)) {
        const site::Xml before = TRY(env.cluster.read());
        site::Xml after = before;
        remove_leased(after,
                      [&](const Lease& each) { return each.expiry <= env.unix_time_ms() / 1000; });
        TRY(edit(after));
        Status done = after == before ? Status() : env.cluster.change(before, after);
        if (done || done.error().kind != ErrorKind::conflict || deadline.passed(env.clock)) {
            return done;
        }
    }
}

Status run_cluster_tool(Environment& env, std::vector<std::string> argv) {
    return env.commands.run_ok({std::move(argv), {}, {}}, env.deadline(std::chrono::seconds(90)))
        .map([](const std::string& /*output*/) {});
}

Status check_side_effects(Environment& env, const ControlledVm& subject, const site::Xml& after,
                          std::vector<site::Movement> movements) {
    std::erase_if(movements,
                  [&](const site::Movement& each) { return each.resource == subject.resource.id; });
    if (movements.empty()) {
        return {};
    }
    const auto anyway = TRY(env.cluster.simulate(subject.live.cib));
    for (const site::Movement& each : movements) {
        if (std::ranges::count(anyway, each) == 0) {
            env.reporter.note("Also affected: " + site::to_text(each));
        }
    }
    const auto interrupted = site::interruptions(movements, anyway, subject.live.cib, after);
    if (interrupted.empty() || env.options.allow_restarts) {
        return {};
    }
    return fail(
        conflict(ErrorCode::restarts_not_allowed,
                 fmt::format("Pacemaker would interrupt another resource ({}), for lack of memory "
                             "or because of a constraint; nothing was changed. Add "
                             "--allow-restarts to proceed.",
                             site::to_text(interrupted.front()))));
}

Result<Live> wait_for_vms(Environment& env, const std::vector<std::string>& resources,
                          Milliseconds timeout, const std::function<bool(const Live&)>& done) {
    const Deadline deadline = env.deadline(timeout);
    Deadline idle = env.deadline(vm_idle_period);
    std::string seen;
    for (Live live;; env.clock.pause(vm_poll_interval)) {
        TRY(refresh_live(env, live, seen));
        const bool busy = TRY(any_in_transition(live.state, resources));
        if (done(live)) {
            return live;
        }
        if (busy || (!resources.empty() && idle.passed(env.clock))) {
            if (!busy && !TRY(any_scheduled(env, live.cib, resources))) {
                return live;
            }
            idle = env.deadline(vm_idle_period);
        }
        if (deadline.passed(env.clock)) {
            return fail(ErrorKind::timeout,
                        fmt::format("Pacemaker has not finished after {} s, and continues: see "
                                    "\"twinsite status\"",
                                    timeout.count() / 1000));
        }
    }
}

Result<site::Xml> configured_domain(Environment& env, const site::Vm& vm, const std::string& host) {
    auto local = read_domain(vm);
    if (local || host.empty() || host == env.node) {
        return local;
    }
    auto domain =
        TRY(env.remote.run_ok(host, {{"cat", "--", vm.config}, {}}).and_then(cluster::parse_xml));
    return domain.child("name") != nullptr ? Result<site::Xml>(std::move(domain)) : local;
}

} // namespace twinsite::operations
