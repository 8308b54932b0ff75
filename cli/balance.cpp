#include "cli/commands.hpp"
#include "cli/edited_topology.hpp"
#include "cli/live.hpp"
#include "cli/load_history.hpp"
#include "cli/output.hpp"

#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/move.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

constexpr std::size_t most_moves = 10;
constexpr double hour = 3600;

struct Advice {
    site::Load load;
    double hours = 0; ///< of history
    site::Balance plan{};
    std::vector<std::string> hints{};
};

Result<Advice> advice_for(const site::Topology& topology, const BalanceOptions& how) {
    if (std::ranges::count(site::check(topology), site::Severity::error, &site::Finding::severity) >
        0) {
        return fail(ErrorKind::conflict, "the topology has errors: see \"twinsite check\"");
    }
    Advice advice;
    advice.load = TRY(collect_load(topology));
    for (const auto& [vm, load] : advice.load.vms) {
        advice.hours = std::max(advice.hours, load.cpus.seconds / hour);
    }
    if (advice.hours < how.min_hours) {
        return fail(
            ErrorKind::conflict,
            fmt::format("only {:.1f} hours of load are recorded: wait for {}, or lower --min-hours",
                        advice.hours, how.min_hours));
    }
    advice.hints = site::sizing_hints(topology, advice.load, how.min_hours * hour);
    if (const auto unseen = site::estimate_unseen(topology, advice.load); !unseen.empty()) {
        advice.hints.push_back(
            fmt::format("No load is recorded for these VMs, so the average is assumed: {}.",
                        join(unseen, ", ")));
    }
    advice.plan = site::balance(topology, advice.load, most_moves);
    return advice;
}

Json to_json(const site::Topology& topology, const Advice& advice) {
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

Cell percent(std::optional<double> now, std::optional<double> then) {
    const auto text = [](auto load) {
        return load ? fmt::format("{:.0f}%", *load * 100) : "not stated";
    };
    return {text(now) == text(then) ? text(now) : text(now) + " -> " + text(then)};
}

void print(const site::Topology& topology, const Advice& advice) {
    const auto now = site::host_loads(topology, advice.load);
    const auto then = site::host_loads(advice.plan.after, advice.load);
    std::vector<Row> rows{{{"host"}, {"CPU"}, {"memory"}}};
    for (std::size_t i = 0; i < now.size(); ++i) {
        rows.push_back({{now[i].node},
                        percent(now[i].cpu, then[i].cpu),
                        percent(now[i].memory, then[i].memory)});
    }
    fmt::print("Averages over the last {:.0f} hours, with all resources in their home sites:\n{}\n",
               advice.hours, join(table_lines(rows, false), "\n"));
    for (const auto& [lun, rate] : advice.load.written) {
        fmt::print("LUN {} is written at {:.1f} MiB/s.\n", lun, rate);
    }
    for (const auto& [pair, rate] : advice.load.traffic) {
        fmt::print("{} and {} exchange {:.1f} MiB/s.\n", pair.first, pair.second, rate);
    }
    fmt::print("{}{}\n", join(advice.hints, "\n"), advice.hints.empty() ? "" : "\n");
    double imbalance = site::imbalance(topology, advice.load);
    for (const site::Balance::Move& move : advice.plan.moves) {
        fmt::print("Move {}{} to {}: imbalance {:.2f} -> {:.2f}\n",
                   move.luns.empty() ? "" : fmt::format("LUN {} with ", join(move.luns, ", ")),
                   join(move.vms, ", "), move.to, std::exchange(imbalance, move.imbalance),
                   move.imbalance);
    }
}

Result<std::string> with_places(std::string text, const site::Topology& before,
                                const site::Topology& after) {
    const auto change = [&](std::array<std::string_view, 3> path, const std::string& from,
                            const std::string& to) -> Status {
        if (from != to) {
            text = TRY(to.empty() ? config::remove_member(text, path)
                                  : config::set_member(text, path, Json(to).dump()));
        }
        return {};
    };
    for (std::size_t i = 0; i < before.luns.size(); ++i) {
        TRY(change({"luns", before.luns[i].name, "home"}, before.luns[i].home, after.luns[i].home));
    }
    for (std::size_t i = 0; i < before.vms.size(); ++i) {
        TRY(change({"vms", before.vms[i].name, "home"}, before.vms[i].home, after.vms[i].home));
        TRY(change({"vms", before.vms[i].name, "host"}, before.vms[i].host, after.vms[i].host));
    }
    return text;
}

/// The proof is about a whole cluster that is as its file says. And a timer that runs this must not
/// apply what somebody is still editing.
Status write_places(const Options& options, const site::Topology& before,
                    const site::Topology& after) {
    const auto live = TRY(look_at_cluster());
    if (const auto missing = site::missing_in(site::map_sites(before, live.state));
        !missing.empty()) {
        return fail(ErrorKind::conflict, "cannot balance while " + missing);
    }
    if (run_plan(options) != Exit::fine || run_sync(options, false) != Exit::fine) {
        return fail(ErrorKind::conflict, "cannot balance until the topology is synced and applied");
    }
    const auto edited = TRY(edit_topology(options.topology, [&](const std::string& text) {
        return with_places(text, before, after);
    }));
    return put_topology(options, edited.text, true).map([](const Options&) {});
}

Status recommend(const Options& options, const site::Topology& topology,
                 const BalanceOptions& how) {
    const Advice advice = TRY(advice_for(topology, how));
    const bool balanced = advice.plan.moves.empty();
    if (options.json) {
        print_json(to_json(topology, advice));
    } else {
        print(topology, advice);
        if (balanced || !how.apply) {
            fmt::print("{}\n", balanced ? "No move is both safe and worthwhile."
                                        : "Add --apply to perform these moves.");
        }
    }
    return how.apply && !balanced ? write_places(options, topology, advice.plan.after) : Status();
}

} // namespace

Exit run_balance(const Options& options, const BalanceOptions& how) {
    const Exit advised =
        is_unfinished(options) ? Exit::fine : with_topology(options, [&](const auto& topology) {
            return how.sample ? sample_load(topology) : recommend(options, topology, how);
        });
    if (!is_unfinished(options)) { // the file has not changed
        return advised;
    }
    const Exit synced = run_sync(options, true);
    return synced == Exit::fine ? run_apply(options, {{.yes = true}}) : synced;
}

} // namespace twinsite::cli
