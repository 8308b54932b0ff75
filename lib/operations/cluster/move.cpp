#include "lib/operations/cluster/failback.hpp"

#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/cluster_requests.hpp>
#include <twinsite/operations/kept_hosts.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/path_states.hpp>
#include <twinsite/operations/prediction.hpp>
#include <twinsite/operations/provision.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/move.hpp>
#include <twinsite/site/paths.hpp>
#include <twinsite/site/site_map.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

Result<site::Topology> parse_moved_topology(const std::string& text) {
    auto parsed = TRY(config::parse_topology(text));
    if (!parsed.topology) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("with the new home the topology is not valid: {}: {}",
                                parsed.findings.front().where, parsed.findings.front().problem));
    }
    return *std::move(parsed.topology);
}

/// TEXT with the new home sites. A preferred host in the old site is removed.
Result<std::string> text_with_homes(std::string text, const site::HomeChange& change) {
    for (const auto& [section, names] :
         {std::pair("luns", &change.luns), std::pair("vms", &change.vms)}) {
        for (const std::string& name : *names) {
            std::array<std::string_view, 3> path{section, name, "home"};
            const std::string moved = TRY(config::set_string(text, path, change.to));
            path.back() = "host";
            text = moved == text ? moved : config::remove_member(moved, path).value_or(moved);
        }
    }
    return parse_moved_topology(text).map([&](const site::Topology&) { return text; });
}

Status check_moved_topology(const site::Topology& moved) {
    const auto findings = site::check(moved);
    const auto error = std::ranges::find(findings, site::Severity::error, &site::Finding::severity);
    return error == findings.end() ? Status() : fail(ErrorKind::conflict, error->problem);
}

/// Reads the file again, because it may have been edited while the cluster was waited for.
Status store_homes(Environment& env, const Edit& edit, bool distribute) {
    const Status stored = read_topology_text(env).and_then(edit).and_then(
        [&](const std::string& text) { return write_topology(env, text); });
    if (!stored) {
        return fail(
            stored.error().in("the home site was changed in the cluster, but not in the topology "
                              "file; run the same command again, or edit \"home\" manually"));
    }
    env.reporter.result("file_changed", true);
    env.reporter.note(env.topology_file + " was updated" +
                      (distribute ? "" : "; \"twinsite sync\" copies it to the other nodes"));
    return {};
}

/// A node that is down must not prevent a move.
Status distribute_homes(Environment& env) {
    if (const Status copied = distribute_topology(env); !copied) {
        env.reporter.warning(fmt::format(
            "Not every node has the new topology ({}); run \"twinsite sync --yes\" later.",
            copied.error().message));
    }
    return {};
}

/// Pacemaker is idle while the replica in the new home site is not up to date.
std::string pending_move(const site::Topology& moved, const site::HomeChange& change,
                         const site::ClusterState& state) {
    for (const site::LunEntry& lun : site::map_sites(moved, state).luns) {
        if (moved.policy.failback == site::Failback::automatic && lun.place == site::Place::away &&
            std::ranges::count(change.luns, lun.lun->name) > 0) {
            return fmt::format("{}: promote in {}; \"twinsite status\" shows its copies",
                               lun.lun->name, change.to);
        }
    }
    return {};
}

/// Pacemaker does not know the paths, and would promote a replica that hosts cannot reach. A LUN
/// that is already unreachable for some host may always move.
Status check_paths_to_new_home(Environment& env, const site::Topology& topology,
                               const site::HomeChange& change) {
    if (std::ranges::none_of(change.luns, [&](const std::string& name) {
            return site::capabilities_of(*topology.lun(name)).several_paths;
        })) {
        return {};
    }
    auto live = TRY(read_cluster(env));
    TRY(read_path_states(env, topology, live.state));
    for (const site::LunEntry& lun : site::map_sites(topology, live.state).luns) {
        for (const std::string& node : lun.presented_on) {
            const std::string why = site::why_unreachable(lun, node);
            if (std::ranges::count(change.luns, lun.lun->name) > 0 &&
                topology.node(node)->site == change.to && !why.empty() &&
                site::why_unreachable(lun, lun.served_on).empty()) {
                return fail(ErrorKind::conflict, why + "; see \"twinsite status\"");
            }
        }
    }
    return {};
}

} // namespace

/// The cluster is changed first, because it may refuse. The file follows before any wait.
Result<Plan> plan(Environment& env, const MoveRequest& request) {
    const auto topology = TRY(load_topology(env));
    const auto found = request.kind == "lun"
                           ? site::move_lun(topology, request.name, request.to)
                           : site::move_vm(topology, request.name, request.to, request.with_lun);
    const auto change = TRY(
        found || found.error().kind == ErrorKind::conflict ? found : bad_request(found.error()));
    const std::string text = TRY(read_topology_text(env));
    const Edit edit = keeping_hosts(
        env, [change](const std::string& old) { return text_with_homes(old, change); });
    const std::string edited = TRY(edit(text));
    const bool edits = edited != text;
    const site::Topology moved = TRY(parse_moved_topology(edited));
    TRY(check_moved_topology(moved));
    TRY(check_paths_to_new_home(env, topology, change));
    const bool distribute = env.cluster.acts() && topology.node(env.node) != nullptr &&
                            env.topology_file == env.path(default_topology_file);
    TRY(distribute ? check_configuration_current(env, topology) : Status());
    Plan result = TRY(plan_apply(env, moved, {env.options.allow_restarts}));
    env.reporter.result("file_changed", false);
    for (Step& step : result.steps) {
        step.run = [&env, work = step.run] {
            return work().map_error([&](const Error& error) {
                return error.in(env.topology_file + " was not changed");
            });
        };
    }
    if (edits && !result.changes_anything()) {
        env.reporter.note(fmt::format(
            "The cluster already has the new home site; {} would be changed.", env.topology_file));
    }
    if (edits) {
        result.add({.node = env.node,
                    .name = "update " + env.topology_file,
                    .run = [&env, edit, distribute] { return store_homes(env, edit, distribute); },
                    .quiet = true});
    }
    if (distribute && (edits || env.checkpoint.resumed)) {
        result.add({.name = "copy the topology to the other nodes",
                    .run = [&env] { return distribute_homes(env); }});
    }
    result.append(TRY(plan_immediate_failback(env, moved, change.luns)));
    if (env.options.wait) {
        result.add({.name = "wait for Pacemaker",
                    .effect = Effect::none,
                    .run =
                        [&env, moved, change] {
                            return wait_for_state(env, *env.options.wait,
                                                  [&](const site::ClusterState& state) {
                                                      return pending_move(moved, change, state);
                                                  });
                        },
                    .quiet = true});
    }
    return result;
}

Result<Locks> locks(Environment& /*env*/, const MoveRequest& /*request*/) {
    return Locks{Locks::Mode::shared, {"topology"}};
}

} // namespace twinsite::operations
