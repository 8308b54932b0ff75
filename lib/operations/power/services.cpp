#include "lib/operations/power/services.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/plan.hpp>
#include <twinsite/site/drain.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations::powering {

namespace {

std::map<std::string, Result<std::string>>
outputs_of_each(Environment& env, const std::map<std::string, Names>& commands,
                Milliseconds timeout) {
    std::map<std::string, deploy::Errand> requests;
    for (const auto& [node, argv] : commands) {
        requests[node].run = deploy::Program{argv, {}, timeout};
    }
    std::map<std::string, Result<std::string>> outputs;
    for (const auto& [node, answer] :
         env.remote.ask_each(requests, timeout + std::chrono::seconds(30))) {
        if (!answer) {
            outputs[node] = fail(answer.error().in(node));
        } else if (!answer->output.ok()) {
            outputs[node] =
                fail(ErrorKind::internal,
                     fmt::format("{}: \"{}\" failed: {}", node, join(commands.at(node), " "),
                                 printable(answer->output.error_text(), 300)));
        } else {
            outputs[node] = answer->output.out;
        }
    }
    return outputs;
}

/// systemctl shows the units in the order of its arguments, and their properties in any order.
Result<Services> parse_unit_states(const std::string& text, const Names& units) {
    std::map<std::string_view, std::vector<std::string_view>> values;
    for (const std::string_view line : lines(text)) {
        if (const auto equals = line.find('='); equals != std::string_view::npos) {
            values[line.substr(0, equals)].push_back(trim(line.substr(equals + 1)));
        }
    }
    const auto& active = values["ActiveState"];
    const auto& enabled = values["UnitFileState"];
    if (active.size() != units.size() || enabled.size() != units.size()) {
        return fail(ErrorKind::protocol,
                    "systemctl did not show the state of " + join(units, ", "));
    }
    Services services;
    for (std::size_t i = 0; i < units.size(); ++i) {
        const bool runs = active[i] != "inactive" && active[i] != "failed";
        services.corosync_runs |= runs && units[i] == "corosync";
        services.pacemaker_runs |= runs && units[i] == "pacemaker";
        if (enabled[i] == "enabled") {
            services.enabled.push_back(units[i]);
        }
    }
    return services;
}

} // namespace

Result<Names> nodes_in(const Environment& env, const site::Topology& topology,
                       const std::string& site) {
    Names nodes;
    if (site.empty()) {
        std::ranges::transform(topology.nodes, std::back_inserter(nodes), &site::Node::name);
    } else {
        nodes = TRY(or_bad_request(site::drain_targets(topology, "site", site)));
    }
    std::stable_partition(nodes.begin(), nodes.end(),
                          [&](const std::string& node) { return node != env.node; });
    return nodes;
}

Names members_among(const site::Topology& topology, Names nodes) {
    std::erase_if(nodes, [&](const std::string& node) { return topology.node(node)->remote; });
    return nodes;
}

bool is_among(const Names& names, const std::string& name) {
    return std::ranges::find(names, name) != names.end();
}

Status require_member(const Environment& env, const site::Topology& topology) {
    if (!env.cluster.acts()) {
        return bad_request("this command acts on real nodes: unset CIB_file");
    }
    if (const site::Node* node = topology.node(env.node); node == nullptr || node->remote) {
        return fail(ErrorKind::conflict,
                    env.node + " is not a Corosync node of this cluster: run the command on one");
    }
    return {};
}

std::map<std::string, Result<Services>>
read_services(Environment& env, const site::Topology& topology, const Names& nodes) {
    std::map<std::string, Names> commands;
    for (const std::string& node : nodes) {
        commands[node] = systemctl("show", deploy::cluster_units(topology, node));
        commands[node].emplace_back("--property=ActiveState,UnitFileState");
    }
    std::map<std::string, Result<Services>> services;
    for (const auto& each : outputs_of_each(env, commands, std::chrono::seconds(30))) {
        services[each.first] = each.second.and_then([&](const std::string& text) {
            return parse_unit_states(text, deploy::cluster_units(topology, each.first))
                .map_error([&](const Error& error) { return error.in(each.first); });
        });
    }
    return services;
}

Status run_on_each(Environment& env, const std::map<std::string, Names>& commands) {
    Names failures;
    ErrorKind kind = ErrorKind::internal;
    for (const auto& [node, output] : outputs_of_each(env, commands, std::chrono::minutes(10))) {
        if (!output) {
            kind = output.error().kind;
            failures.push_back(output.error().message);
        }
    }
    return failures.empty() ? Status() : fail(kind, join(failures, "; "));
}

Status run_on_all(Environment& env, const Names& nodes, const Names& argv) {
    std::map<std::string, Names> commands;
    for (const std::string& node : nodes) {
        commands[node] = argv;
    }
    return run_on_each(env, commands);
}

Names systemctl(const std::string& verb, Names units) {
    units.insert(units.begin(), {"systemctl", verb});
    return units;
}

Status wait_while(Environment& env, Milliseconds timeout,
                  const std::function<Result<std::string>()>& pending) {
    const Deadline deadline = env.deadline(timeout);
    for (std::string reported;; env.clock.pause(poll_interval)) {
        const std::string now = TRY(pending());
        if (now.empty()) {
            return {};
        }
        if (deadline.passed(env.clock)) {
            return fail(ErrorKind::timeout,
                        fmt::format("timed out after {} s: {}", timeout.count() / 1000, now));
        }
        if (std::exchange(reported, now) != now) {
            env.reporter.activity("", "waiting: " + now);
        }
    }
}

} // namespace twinsite::operations::powering
