// Upgrades and reboots of all nodes while every VM keeps running.
#include <twinsite/base/text.hpp>
#include <twinsite/operations/cluster_requests.hpp>
#include <twinsite/operations/rolling.hpp>
#include <twinsite/site/what_if.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

/// Inside a word, as in s|old|new|, these characters are the program's own syntax.
bool has_shell_syntax(const std::vector<std::string>& words) {
    bool in_find_action = false; // it ends with ";"
    for (const std::string& word : words) {
        if (word == ";" && std::exchange(in_find_action, false)) {
            continue;
        }
        in_find_action |= word.starts_with("-exec");
        const char first = word[word.starts_with("2>") || word.starts_with("1>") ? 1 : 0];
        if (std::string_view("|&;<>`$'\"").find(first) != std::string_view::npos ||
            std::string_view(";`'\"").find(word.back()) != std::string_view::npos ||
            word.find("&&") != std::string::npos) {
            return true;
        }
    }
    return !words.empty() && words.front().find('=') != std::string::npos;
}

/// Refuses what is meant for a shell, before a node is drained for it.
Status check_plain_command(const std::string& command) {
    const auto words = split(command);
    if (words.empty() && !command.empty()) {
        return fail(ErrorKind::invalid_config, "--each needs a command");
    }
    if (command.find('\n') != std::string::npos || has_shell_syntax(words)) {
        return fail(ErrorKind::invalid_config,
                    "--each runs one program without a shell, so operators, quotes and variables "
                    "do not work: put the commands in a script on each node, and pass its path");
    }
    return {};
}

/// Those that were named, or all: this host last, and not at all where it would end this command.
Result<std::vector<std::string>> maintenance_order(const Environment& env,
                                                   const site::Topology& topology,
                                                   const MaintainRequest& maintain) {
    for (const std::string& name : maintain.nodes) {
        if (topology.node(name) == nullptr) {
            return fail(ErrorKind::invalid_config, fmt::format("there is no node {}", name));
        }
        if (std::ranges::count(maintain.nodes, name) > 1) {
            return fail(ErrorKind::invalid_config, fmt::format("--nodes names {} twice", name));
        }
        if (maintain.reboot && name == env.node) {
            return fail(ErrorKind::conflict, name + " is this host, and rebooting it would abort "
                                                    "the command: run it on another node");
        }
    }
    std::vector<std::string> names = maintain.nodes;
    if (names.empty()) {
        for (const site::Node& node : topology.nodes) {
            names.push_back(node.name);
        }
        std::stable_partition(names.begin(), names.end(),
                              [&](const auto& name) { return name != env.node; });
        if (maintain.reboot && names.back() == env.node) {
            names.pop_back();
        }
    }
    return names;
}

/// The VMs that the loss of a node would move are those that a drain moves, there and back.
std::string maintenance_estimate(const site::Topology& topology,
                                 const std::vector<std::string>& nodes,
                                 const MaintainRequest& maintain) {
    constexpr std::int64_t usual_speed_mib = 100;
    constexpr std::int64_t reboot_minutes = 5;
    std::int64_t migrations = 0;
    std::int64_t mib = 0;
    for (const std::string& node : nodes) {
        for (const site::VmOutcome& vm : site::what_if(topology, {.nodes = {node}}).vms) {
            if (vm.from != vm.to) {
                migrations += 2;
                mib += 2 * std::ranges::find(topology.vms, vm.vm, &site::Vm::name)->memory_mib;
            }
        }
    }
    const auto speed =
        topology.migration.speed_mib > 0 ? topology.migration.speed_mib : usual_speed_mib;
    const auto minutes =
        mib / speed / 60 + std::ssize(nodes) * (1 + (maintain.reboot ? reboot_minutes : 0));
    return fmt::format("Estimate: {} min{}; {} live migrations, {} MiB at {} MiB/s{}.", minutes,
                       maintain.command.empty() ? "" : " plus the command's run time", migrations,
                       mib, speed,
                       maintain.reboot ? fmt::format(", {} min per reboot", reboot_minutes) : "");
}

Step maintenance_step(Environment& env, const std::string& node, const std::string& name,
                      const deploy::Program& program) {
    return {.node = node,
            .name = name,
            .details = {node + "$ " + join(program.argv, " ")},
            .run = [&env, node, program] {
                return env.remote.run_ok(node, program).map([](const std::string&) {});
            }};
}

} // namespace

Result<Plan> plan(Environment& env, const MaintainRequest& request) {
    constexpr std::chrono::hours longest_upgrade{4};
    TRY(or_bad_request(check_plain_command(request.command)));
    const auto topology = TRY(load_topology(env));
    const auto nodes = TRY(or_bad_request(maintenance_order(env, topology, request)));
    std::vector<Visit> visits;
    for (const std::string& node : nodes) {
        Visit& visit = visits.emplace_back(Visit{node});
        if (!request.command.empty()) {
            visit.work = {maintenance_step(env, node, request.command,
                                           {split(request.command), {}, longest_upgrade})};
        }
        if (request.reboot) {
            visit.reboot = maintenance_step(env, node, "reboot", {{"systemctl", "reboot"}, {}});
            visit.reboot->effect = Effect::destructive;
        }
    }
    env.reporter.note(maintenance_estimate(topology, nodes, request));
    Plan result = plan_rolling(env, topology, std::move(visits),
                               env.options.wait.value_or(std::chrono::hours(1)));
    result.summary = request.nodes.empty() && nodes.size() < topology.nodes.size()
                         ? fmt::format("Maintenance is complete except on {0}. Run on another "
                                       "node: twinsite maintain --nodes {0} ...",
                                       env.node)
                         : "Maintenance is complete.";
    return result;
}

} // namespace twinsite::operations
