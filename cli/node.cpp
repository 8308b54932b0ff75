// Nodes come, get a new machine, and leave for good.
#include "cli/command.hpp"
#include "cli/commands.hpp"
#include "cli/edited_topology.hpp"
#include "cli/live.hpp"
#include "cli/machines.hpp"
#include "cli/removal.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace twinsite::cli {

namespace {

using deploy::Step;

constexpr unsigned to_empty_s = 600;

Step step(const std::string& node, std::string what, std::vector<std::string> argv) {
    return {.node = node,
            .what = std::move(what),
            .program = {.argv = std::move(argv), .input = {}, .timeout = Milliseconds(120000)}};
}

Status is_other_node(const site::Topology& topology, const std::string& name) {
    if (topology.node(name) == nullptr) {
        return fail(ErrorKind::invalid_config, fmt::format("there is no node {}", name));
    }
    if (name == own_name()) {
        return fail(ErrorKind::conflict, "run this command on another node");
    }
    return {};
}

Status may_leave(const site::Topology& topology, const std::string& name) {
    TRY(is_other_node(topology, name));
    for (const site::Lun& lun : topology.luns) {
        if (lun.mirror.tiebreaker == name) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} is the tiebreaker of {}: choose another tiebreaker first",
                                    name, lun.name));
        }
        if (lun.has_replica_on(name)) {
            return fail(
                ErrorKind::conflict,
                fmt::format(
                    "{} has a replica of {}: assign another node under that LUN's \"mirror\" first",
                    name, lun.name));
        }
    }
    return {};
}

Status may_leave(const site::Topology& topology, const RemoveNodesOptions& remove) {
    if (std::set(remove.names.begin(), remove.names.end()) !=
        std::set(remove.again.begin(), remove.again.end())) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("--confirm says {}, not {}", join(remove.again, ", "),
                                join(remove.names, ", ")));
    }
    for (const std::string& name : remove.names) {
        TRY(may_leave(topology, name));
    }
    return {};
}

/// The VMs leave, by live migration. Without YES it says which.
Exit empty(const Options& options, const std::string& node, bool yes) {
    return run_drain(
        options,
        {.kind = "node",
         .name = node,
         .away = true,
         .consent = {.yes = yes, .allow_restarts = false, .wait_s = yes ? to_empty_s : 0U}});
}

/// Where the file does not say a node's id its place does, and Corosync cannot give a node another
/// one while it runs.
Result<std::string> with_ids(std::string text, const site::Topology& topology,
                             const std::vector<std::string>& leaving) {
    std::uint32_t place = 0;
    for (const site::Node& node : topology.members()) {
        if (std::ranges::find(leaving, node.name) == leaving.end() && node.id != ++place) {
            text = TRY(config::set_member(text,
                                          std::array<std::string_view, 3>{"nodes", node.name, "id"},
                                          std::to_string(node.id)));
        }
    }
    return text;
}

Step forgetting(const std::string& node) {
    return step(own_name(), fmt::format("remove {} from Pacemaker", node),
                {"crm_node", "--force", "--remove", node});
}

Status forget(Machines& machines, const std::string& node) {
    return machines.take({forgetting(node)});
}

/// It runs nothing any more: its services end there, and the others forget it.
Status take_out(Machines& machines, const site::Topology& topology, const std::string& node,
                bool online) {
    if (online) {
        TRY(machines.take({deploy::leaving_step(topology, node)}));
    }
    return forget(machines, node);
}

/// Only when the cluster has let go of them: it would try to connect again. One that does not
/// answer has no part in it any more, whatever runs there.
Status end_remote_nodes(Machines& machines, const site::Topology& topology,
                        const std::vector<std::string>& names) {
    for (const std::string& name : names) {
        Status ended = topology.node(name)->remote
                           ? machines.take({deploy::leaving_step(topology, name)})
                           : Status();
        if (!ended && ended.error().kind != ErrorKind::unreachable) {
            return ended;
        }
    }
    return {};
}

/// DONE: how it went with Corosync's new list.
Exit forget_for_good(const Options& options, Machines& machines, const RemoveNodesOptions& remove,
                     Exit done) {
    for (const std::string& name : remove.names) {
        // Until now Corosync's list brought it back, as a lost one.
        if (const auto gone = forget(machines, name); done == Exit::fine && !gone) {
            return report(options, gone.error(), Exit::findings);
        }
    }
    return done;
}

/// The old machine's disks must not be the only ones with the newest data.
Status may_be_replaced(const site::Topology& topology, const site::ClusterState& state,
                       const std::string& name) {
    for (const site::LunEntry& entry : site::map_sites(topology, state).luns) {
        if (entry.lun->has_replica_on(name) && entry.promoted_on.empty()) {
            return fail(
                ErrorKind::conflict,
                fmt::format("{0} is not promoted on any node, so the old disks of {1} may have its "
                            "newest data: keep them, and check \"twinsite status\"",
                            entry.lun->name, name));
        }
    }
    return {};
}

} // namespace

Exit run_node_add(const Options& options, const AddNodesOptions& add) {
    if (is_unfinished(options)) {
        return finish_addition(options);
    }
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    const auto nodes = site::new_nodes(*loaded.topology, add.nodes);
    if (!nodes) {
        return report(options, nodes.error(), Exit::usage);
    }
    const Edit with_nodes = [&](std::string text) -> Result<std::string> {
        for (const site::Node& node : *nodes) {
            text = TRY(setting("nodes", node.name, config::to_text(node))(text));
        }
        return text;
    };
    return add_and_deploy(options, with_nodes, add.yes);
}

Exit run_node_replace(const Options& options, const std::string& name, const DeployOptions& how) {
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    if (const auto other = is_other_node(*loaded.topology, name); !other) {
        return report(options, other.error(), Exit::findings);
    }
    const auto live = look_at_cluster();
    if (!live) {
        return report(options, live.error(), Exit::cluster);
    }
    const auto may = may_be_replaced(*loaded.topology, live->state, name);
    return may ? run_deploy(options, how) : report(options, may.error(), Exit::findings);
}

Exit run_node_remove(const Options& options, const RemoveNodesOptions& remove) {
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    const site::Topology& topology = *loaded.topology;
    Machines machines(options, topology);
    if (is_unfinished(options)) {
        return forget_for_good(options, machines, remove, run_sync(options, true));
    }
    if (const auto may = may_leave(topology, remove); !may) {
        return report(options, may.error(), Exit::findings);
    }
    const Removal removal{
        .section = "nodes",
        .names = remove.names,
        .prepare =
            [&](std::string text) { return with_ids(std::move(text), topology, remove.names); },
        .clean_up = [&] { return end_remote_nodes(machines, topology, remove.names); }};
    if (const auto possible = try_removal(options, topology, removal); !possible) {
        return report(options, possible.error(), Exit::findings);
    }
    const auto live = look_at_cluster();
    if (!live) {
        return report(options, live.error(), Exit::cluster);
    }
    for (const std::string& name : remove.names) {
        const site::NodeState* state = live->state.node(name);
        if (state == nullptr) {
            continue; // an earlier run took it out
        }
        // A preview exits with `findings` when it has something to show.
        if (const Exit emptied = empty(options, name, remove.yes);
            emptied != Exit::fine && (remove.yes || emptied != Exit::findings)) {
            return emptied;
        }
        if (!remove.yes || topology.node(name)->remote) {
            continue;
        }
        if (const auto gone = take_out(machines, topology, name, state->online); !gone) {
            return report(options, gone.error().in("not finished, run it again"), Exit::findings);
        }
    }
    if (!remove.yes) {
        for (const std::string& name : remove.names) {
            machines.preview({deploy::leaving_step(topology, name), forgetting(name)});
        }
        machines.progress().end(
            fmt::format("{} would be removed from the cluster and from {}. Add --yes to do it.",
                        join(remove.names, ", "), options.topology));
        return Exit::findings;
    }
    return forget_for_good(options, machines, remove, take_away(options, topology, removal, true));
}

} // namespace twinsite::cli
