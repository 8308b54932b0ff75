#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/cluster_requests.hpp>
#include <twinsite/operations/edited_topology.hpp>
#include <twinsite/operations/effects.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/load_history.hpp>
#include <twinsite/operations/prediction.hpp>
#include <twinsite/operations/provision.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/manual_moves.hpp>
#include <twinsite/site/move.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

struct BalanceAdvice {
    site::Load load;
    double hours = 0; ///< of history
    site::Balance plan{};
    std::vector<std::string> hints{};
    site::Topology current{}; ///< with manually moved VMs where they are
};

site::BalanceLimits balance_limits(Environment& env, const site::Topology& topology,
                                   const BalanceRequest& how) {
    site::BalanceLimits limits{.within_site = how.within_site || how.scheduled};
    if (how.scheduled) {
        limits.max_moves = static_cast<std::size_t>(topology.balance.max_moves);
    } else if (how.max_moves > 0) {
        limits.max_moves = how.max_moves;
    }
    // Advice needs no cluster. Performing the moves checks it again.
    if (const auto live = read_cluster(env)) {
        limits.moved = site::manually_moved(topology, live->state);
    }
    return limits;
}

Result<bool> is_in_balance_window(const std::string& window, std::int64_t unix_time) {
    if (window.empty()) {
        return true;
    }
    const auto hours = TRY(value_rules::time_window(window));
    const std::tm local = fmt::localtime(unix_time);
    const int now = local.tm_hour * 60 + local.tm_min;
    return hours.begin < hours.end ? now >= hours.begin && now < hours.end
                                   : now >= hours.begin || now < hours.end;
}

Result<BalanceAdvice> balance_advice(Environment& env, const site::Topology& topology,
                                     const BalanceRequest& how) {
    if (std::ranges::count(site::check(topology), site::Severity::error, &site::Finding::severity) >
        0) {
        return fail(ErrorKind::conflict, "the topology has errors: see \"twinsite check\"");
    }
    BalanceAdvice advice;
    advice.load = TRY(collect_load(env, topology));
    for (const auto& [vm, load] : advice.load.vms) {
        advice.hours = std::max(advice.hours, load.cpus.seconds / 3600);
    }
    if (advice.hours < how.min_hours) {
        return fail(
            ErrorKind::conflict,
            fmt::format("only {:.1f} hours of load are recorded: wait for {}, or lower --min-hours",
                        advice.hours, how.min_hours));
    }
    advice.hints = site::sizing_hints(topology, advice.load, how.min_hours * 3600.0);
    if (const auto unseen = site::estimate_unseen(topology, advice.load); !unseen.empty()) {
        advice.hints.push_back(
            fmt::format("No load is recorded for these VMs, so the average is assumed: {}.",
                        join(unseen, ", ")));
    }
    const site::BalanceLimits limits = balance_limits(env, topology, how);
    advice.current = site::with_hosts(topology, limits.moved);
    advice.plan = site::balance_within(topology, advice.load, limits);
    return advice;
}

Json advice_to_json(const site::Topology& topology, const BalanceAdvice& advice) {
    Json json{{"hours", advice.hours},
              {"imbalance", site::imbalance(topology, advice.load)},
              {"written_mib_s", advice.load.written},
              {"hosts", Json::array()},
              {"traffic", Json::array()},
              {"moves", Json::array()},
              {"hints", advice.hints}};
    for (const site::HostLoad& host : site::host_loads(topology, advice.load)) {
        json["hosts"].push_back({{"node", host.node},
                                 {"cpu", host.cpu ? Json(*host.cpu) : Json()},
                                 {"memory", host.memory ? Json(*host.memory) : Json()}});
    }
    for (const auto& [pair, rate] : advice.load.traffic) {
        json["traffic"].push_back(
            {{"vms", Json::array({pair.first, pair.second})}, {"mib_s", rate}});
    }
    for (const site::Balance::Move& move : advice.plan.moves) {
        json["moves"].push_back({{"luns", move.luns},
                                 {"vms", move.vms},
                                 {"to", move.to},
                                 {"imbalance", move.imbalance}});
    }
    return json;
}

Cell load_cell(std::optional<double> now, std::optional<double> then) {
    const auto text = [](auto load) {
        return load ? fmt::format("{:.0f}%", *load * 100) : "not stated";
    };
    return {text(now) == text(then) ? text(now) : text(now) + " -> " + text(then)};
}

void report_advice(Reporter& reporter, const site::Topology& topology,
                   const BalanceAdvice& advice) {
    const auto now = site::host_loads(topology, advice.load);
    const auto then = site::host_loads(advice.plan.after, advice.load);
    std::vector<Row> rows{{{"host"}, {"CPU"}, {"memory"}}};
    for (std::size_t i = 0; i < now.size(); ++i) {
        rows.push_back({{now[i].node},
                        load_cell(now[i].cpu, then[i].cpu),
                        load_cell(now[i].memory, then[i].memory)});
    }
    reporter.note(fmt::format(
        "Averages over the last {:.0f} hours, with all resources in their home sites:\n{}",
        advice.hours, join(table_lines(rows, false), "\n")));
    for (const auto& [lun, rate] : advice.load.written) {
        reporter.note(fmt::format("LUN {} is written at {:.1f} MiB/s.", lun, rate));
    }
    for (const auto& [pair, rate] : advice.load.traffic) {
        reporter.note(
            fmt::format("{} and {} exchange {:.1f} MiB/s.", pair.first, pair.second, rate));
    }
    for (const std::string& hint : advice.hints) {
        reporter.note(hint);
    }
    double imbalance = site::imbalance(topology, advice.load);
    constexpr std::size_t most_lines = 20;
    std::vector<PlanEffect> effects;
    std::vector<std::string> details;
    for (const site::Balance::Move& move : advice.plan.moves) {
        const std::string text =
            fmt::format("Move {}{} to {}",
                        move.luns.empty() ? "" : fmt::format("LUN {} with ", join(move.luns, ", ")),
                        join(move.vms, ", "), move.to);
        effects.push_back({text + "."});
        details.push_back(fmt::format("{}: imbalance {:.2f} -> {:.2f}", text,
                                      std::exchange(imbalance, move.imbalance), move.imbalance));
    }
    if (details.size() > most_lines) {
        details.resize(most_lines);
        details.push_back(fmt::format("{} more moves follow; --output json lists all.",
                                      effects.size() - most_lines));
    }
    report_effects(reporter, effects, details);
    const Json json = advice_to_json(topology, advice);
    for (const auto& member : json.items()) {
        reporter.result(member.key(), member.value());
    }
}

Edit placement_edit(const site::Topology& before, const site::Topology& after) {
    std::vector<config::MemberEdit> edits;
    const auto change = [&](std::vector<std::string> path, const std::string& from,
                            const std::string& to) {
        if (from != to) {
            edits.push_back({std::move(path), to.empty() ? "" : Json(to).dump()});
        }
    };
    for (std::size_t i = 0; i < before.luns.size(); ++i) {
        change({"luns", before.luns[i].name, "home"}, before.luns[i].home, after.luns[i].home);
    }
    for (std::size_t i = 0; i < before.vms.size(); ++i) {
        change({"vms", before.vms[i].name, "home"}, before.vms[i].home, after.vms[i].home);
        change({"vms", before.vms[i].name, "host"}, before.vms[i].host, after.vms[i].host);
    }
    return [edits](const std::string& text) { return config::edit_members(text, edits); };
}

/// The moves are safe only in a healthy cluster that matches its file. Also, a timer that runs this
/// must not apply an edit that is still in progress.
Status check_ready_to_balance(Environment& env, const site::Topology& topology) {
    const auto live = TRY(read_cluster(env));
    if (const auto missing = site::missing_in(site::map_sites(topology, live.state));
        !missing.empty()) {
        return fail(ErrorKind::conflict, "cannot balance while " + missing);
    }
    const Plan sync = TRY(plan(env, SyncRequest{}));
    if (sync.changes_anything() || sync.refusal || env.findings_remain ||
        !TRY(changes_by(env, topology)).empty()) {
        return fail(ErrorKind::conflict, "cannot balance until the topology is synced and applied");
    }
    return {};
}

} // namespace

Result<std::string> why_balance_is_not_due(Environment& env) {
    const auto topology = TRY(load_topology(env));
    if (topology.balance.max_moves == 0) {
        return "the topology does not set \"balance.max_moves\"";
    }
    if (!TRY(is_in_balance_window(topology.balance.window, env.unix_time_ms() / 1000))) {
        return "the window is " + topology.balance.window;
    }
    // No other node needs to take over, because a run requires all nodes to be online.
    const auto first = std::ranges::find(topology.nodes, false, &site::Node::remote);
    if (first != topology.nodes.end() && first->name != env.node) {
        return first->name + " runs the schedule";
    }
    const auto live = TRY(read_cluster(env));
    return site::missing_in(site::map_sites(topology, live.state));
}

Result<Plan> plan(Environment& env, const BalanceRequest& request) {
    Plan result;
    if (!topology_committed(env)) {
        const auto topology = TRY(load_topology(env));
        const BalanceAdvice advice = TRY(balance_advice(env, topology, request));
        report_advice(env.reporter, advice.current, advice);
        if (advice.plan.moves.empty()) {
            env.reporter.note("No move is both safe and worthwhile.");
            return result;
        }
        if (!env.options.yes) {
            env.reporter.note("Add --yes to perform these moves.");
        }
        result.add({.name = "verify that the cluster is healthy and matches the topology",
                    .effect = Effect::none,
                    .run = [&env, topology] { return check_ready_to_balance(env, topology); }});
        result.add(commit_step(env, "write the new placement to the topology",
                               placement_edit(topology, advice.plan.after)));
    }
    result.add({.name = "copy the topology to the other nodes",
                .run = [&env] { return distribute_topology(env); }});
    result.add({.name = "migrate the VMs", .run = [&env]() -> Status {
                    return apply_topology(env, TRY(load_topology(env)), {.wait = env.options.wait});
                }});
    return result;
}

} // namespace twinsite::operations
