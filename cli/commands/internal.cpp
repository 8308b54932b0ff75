// Commands for other nodes, systemd and the shell completion, and the hand-over to twinsite-lab.
#include "cli/frontend/output.hpp"

#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/connections.hpp>
#include <twinsite/operations/catch_up.hpp>
#include <twinsite/operations/cluster_requests.hpp>
#include <twinsite/operations/history.hpp>
#include <twinsite/operations/inspection.hpp>
#include <twinsite/operations/locks.hpp>
#include <twinsite/operations/reboot.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

template <typename Items>
void print_names(const Items& items) {
    for (const auto& item : items) {
        fmt::print("{}\n", item.name);
    }
}

Exit list_names(const Context& context, const std::string& kind) {
    const auto loaded = config::load_topology(context.env.topology_file);
    if (!loaded || !loaded->topology) {
        return Exit::usage; // silent: it would disturb the line that is being completed
    }
    const site::Topology& topology = *loaded->topology;
    if (kind == "site") {
        for (const std::string& site : topology.sites) {
            fmt::print("{}\n", site);
        }
    } else if (kind == "storage") {
        for (const site::Node& node : topology.nodes) {
            if (node.storage) {
                fmt::print("{}\n", node.name);
            }
        }
    } else if (kind == "node") {
        print_names(topology.nodes);
    } else if (kind == "pdu") {
        print_names(topology.pdus);
    } else if (kind == "volume") {
        for (const site::Lun& lun : topology.luns) {
            for (const site::Volume& volume : lun.volumes) {
                if (lun.has_named_volumes()) {
                    fmt::print("{}/{}\n", lun.name, volume.name);
                }
            }
        }
    } else if (kind == "network") {
        print_names(topology.networks);
    } else if (kind == "lun") {
        print_names(topology.luns);
    } else {
        print_names(topology.vms);
    }
    return Exit::fine;
}

Exit start_rehearsal(Context& context) {
    std::vector<std::string>& words = context.words;
    namespace fs = std::filesystem;
    const fs::path installed = TWINSITE_REHEARSE;
    std::error_code none;
    const fs::path built =
        fs::read_symlink("/proc/self/exe", none).replace_filename(installed.filename());
    words.insert(words.begin(), built.is_absolute() && fs::exists(built, none) ? built : installed);
    Error error = process::hand_over_to(words.front(), words);
    if (error.kind == ErrorKind::not_found) {
        error = {ErrorKind::not_installed, "a rehearsal needs the package twinsite-lab: install it "
                                           "on a workstation, not on a node of the cluster"};
    }
    return report(context, error, Exit::usage);
}

void declare_on_node(Command& command) {
    bool& stream = command.values<bool>();
    command.options = {{"--stream", &stream, "Answer requests until the input ends"}};
    command.action = [&stream](Context&) {
        deploy::serve_requests(stream, TWINSITE_VERSION);
        return Exit::fine;
    };
}

void declare_busy(Command& command) {
    using Mode = operations::Locks::Mode;
    auto& objects = command.values<std::vector<std::string>>();
    auto& owner = command.values<std::string>();
    bool& shared = command.values<bool>();
    bool& objects_only = command.values<bool>();
    command.options = {{"OBJECT", &objects, "Objects that the caller locks"},
                       {"--owner", &owner, "Identifies the caller's own locks"},
                       {"--shared", &shared, "The caller shares the cluster lock"},
                       {"--objects-only", &objects_only, "The caller takes no cluster lock"}};
    command.action = [&](Context& context) {
        const Mode mode = shared ? Mode::shared : Mode::exclusive;
        const std::string reply =
            conflicting_lock(context.env, {objects_only ? Mode::none : mode, objects}, owner);
        fmt::print("{}{}", reply, reply.empty() ? "" : "\n");
        return Exit::fine;
    };
}

} // namespace

void add_internal_commands(Command& root) {
    root.command("rehearse", "Simulate failures on a scaled-down local copy of the cluster")
        .action = start_rehearsal;
    declare_on_node(root.command("on-node", ""));
    declare_busy(root.command("busy", ""));
    root.command("unfinished", "").action = [](Context& context) -> Result<Exit> {
        print_json(TRY(describe_unfinished(context.env)));
        return Exit::fine;
    };

    Command& catch_up = root.command("catch-up", "");
    auto& returned = catch_up.runs<operations::CatchUpRequest>().node;
    catch_up.options = {{"NODE", &returned, "A node that has missed changes", true}};
    root.command("await-nodes", "").action = [](Context& context) {
        // The service is started again while it is needed, and then with an upgraded program.

        operations::await_outdated_nodes(context.env, std::chrono::hours(1));
        return Exit::fine;
    };
    root.command("lock-holders", "").action = [](Context& context) {
        print_json(describe_lock_holders(context.env));
        return Exit::fine;
    };
    root.command("logins", "").action = [](Context& context) -> Result<Exit> {
        print_json(TRY(describe_logins(context.env)));
        return Exit::fine;
    };
    root.command("before-reboot", "").action = [](Context& context) {
        return operations::prepare_for_reboot(context.env).map([] { return Exit::fine; });
    };

    Command& copies = root.command("copies", "");
    auto& luns = copies.values<std::vector<std::string>>();
    copies.options = {{"LUN", &luns, "LUNs whose DRBD state is printed"}};
    copies.action = [&luns](Context& context) {
        print_json(describe_copies(context.env, luns));
        return Exit::fine;
    };

    Command& names = root.command("names", "");
    auto& kind = names.values<std::string>();
    names.options = {
        {.names = "KIND",
         .target = &kind,
         .help = "What to list",
         .required = true,
         .choices = {"site", "node", "storage", "pdu", "lun", "volume", "vm", "network"}}};
    names.action = [&kind](Context& context) { return list_names(context, kind); };
}

} // namespace twinsite::cli
