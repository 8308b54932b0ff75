// Upgrades and reboots of all nodes, while every VM runs.
#include "cli/command.hpp"
#include "cli/commands.hpp"
#include "cli/rolling.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/what_if.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::cli {

namespace {

using deploy::Step;

/// An upgrade of a whole system.
constexpr std::chrono::hours longest_work{4};

/// Words only: who needs a shell's grammar names a script.
Step work_on(const std::string& node, const std::string& command) {
    std::vector<std::string> argv;
    for (const std::string_view word : split(command)) {
        argv.emplace_back(word);
    }
    return {.node = node,
            .what = command,
            .program = {.argv = std::move(argv), .input = {}, .timeout = longest_work}};
}

/// Refuses what a shell would interpret, before a node is drained for it.
Status check_plain_command(const std::string& command) {
    const auto words = split(command);
    if (words.empty() && !command.empty()) {
        return fail(ErrorKind::invalid_config, "--each needs a command");
    }
    if (command.find_first_of("|&;<>`$'\"\n") != std::string::npos ||
        (!words.empty() && words.front().find('=') != std::string::npos)) {
        return fail(ErrorKind::invalid_config,
                    "--each runs one program without a shell, so operators, quotes and variables "
                    "do not work: put the commands in a script on each node, and pass its path");
    }
    return {};
}

Step reboot_of(const std::string& node) {
    return {
        .node = node, .what = "reboot", .program = {.argv = {"systemctl", "reboot"}, .input = {}}};
}

/// Those that were named, or all: this host last, and not at all where it would end this command.
Result<std::vector<std::string>> order(const site::Topology& topology,
                                       const MaintainOptions& maintain) {
    for (const std::string& name : maintain.nodes) {
        if (topology.node(name) == nullptr) {
            return fail(ErrorKind::invalid_config, fmt::format("there is no node {}", name));
        }
        if (maintain.reboot && name == own_name()) {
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
                              [](const auto& name) { return name != own_name(); });
        if (maintain.reboot && names.back() == own_name()) {
            names.pop_back();
        }
    }
    return names;
}

/// The VMs that the loss of a node would move are those that a drain moves, there and back.
std::string estimate(const site::Topology& topology, const std::vector<std::string>& nodes,
                     const MaintainOptions& maintain) {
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

void show_plan(const Progress& progress, const site::Topology& topology,
               const std::vector<std::string>& nodes, const MaintainOptions& maintain) {
    for (const std::string& node : nodes) {
        progress.would(node, fmt::format("twinsite drain node {} --keep-mirrors --yes", node));
        if (!maintain.command.empty()) {
            progress.would(node, maintain.command);
        }
        if (maintain.reboot) {
            if (topology.node(node)->storage) {
                progress.would(node, fmt::format("twinsite drain node {} --yes", node));
            }
            for (const std::string& sentence : site::single_copies(topology, {node})) {
                progress.end(sentence + ".");
            }
            progress.would(node, "systemctl reboot");
        }
        progress.would(node, fmt::format("twinsite undrain node {} --yes", node));
    }
    progress.end(estimate(topology, nodes, maintain));
    progress.end("This is what would be done, one node after the other. Add --yes to do it.");
}

} // namespace

Exit run_maintain(const Options& options, const MaintainOptions& maintain) {
    if (const auto plain = check_plain_command(maintain.command); !plain) {
        return report(options, plain.error(), Exit::usage);
    }
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    const site::Topology& topology = *loaded.topology;
    const auto nodes = order(topology, maintain);
    if (!nodes) {
        return report(options, nodes.error(), Exit::usage);
    }
    Machines machines(options, topology);
    if (!maintain.yes) {
        show_plan(machines.progress(), topology, *nodes, maintain);
        return Exit::fine;
    }
    Rolling rolling(options, topology, machines, std::chrono::seconds(maintain.wait_s));
    for (const std::string& node : *nodes) {
        const auto done = rolling.visit(node, [&]() -> Status {
            if (!maintain.command.empty()) {
                TRY(machines.take({work_on(node, maintain.command)}));
            }
            return maintain.reboot ? rolling.reboot(node, reboot_of(node)) : Status();
        });
        if (!done) {
            return report(options, done.error(), Exit::findings);
        }
    }
    if (const auto whole = rolling.await_whole(); !whole) {
        return report(options, whole.error(), Exit::findings);
    }
    if (maintain.reboot && maintain.nodes.empty()) {
        machines.progress().end(fmt::format("Maintenance is complete except on {}. Run on another "
                                            "node: twinsite maintain --nodes {} ...",
                                            own_name(), own_name()));
    } else {
        machines.progress().end("Maintenance is complete.");
    }
    return Exit::fine;
}

} // namespace twinsite::cli
