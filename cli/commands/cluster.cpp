// The commands that change where resources run.
#include "cli/frontend/output.hpp"

#include <twinsite/operations/cluster_requests.hpp>
#include <twinsite/operations/load_history.hpp>
#include <twinsite/operations/move_disk.hpp>
#include <twinsite/operations/prediction.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

Result<Exit> show_apply_plan(Context& context) {
    const auto topology = TRY(load_topology(context.env));
    const auto prediction = TRY(predict(context.env, topology));
    if (context.json) {
        print_json(to_json(prediction));
    } else {
        report_prediction(context.env, prediction);
    }
    return prediction.changes.empty() ? Exit::fine : Exit::findings;
}

void declare_move(Command& command) {
    auto& request = command.runs<operations::MoveRequest>({.restarts = true});
    command.options = {
        {.names = "KIND",
         .target = &request.kind,
         .help = "vm, lun or disk",
         .required = true,
         .choices = {"vm", "lun", "disk"}},
        {"NAME", &request.name, "VM or LUN name. For a disk: VM, VM:DEVICE or VM:VOLUME", true},
        completing("site",
                   {"--to", &request.to, "New home site. For a disk: LUN or LUN/VOLUME", true}),
        {"--with-lun", &request.with_lun, "Also move the VM's LUN and all other VMs on it"}};
    command.operation = [&request] {
        return request.kind == "disk"
                   ? make_operation({}, operations::MoveDiskRequest{request.name, request.to})
                   : make_operation({}, request);
    };
}

void declare_drain(Command& command) {
    auto& request = command.runs<operations::DrainRequest>({.restarts = true});
    request.undrain = command.name == "undrain";
    command.options = {{.names = "KIND",
                        .target = &request.kind,
                        .help = "node or site",
                        .required = true,
                        .choices = {"node", "site"}},
                       {"NAME", &request.name, "Name in the topology", true}};
    if (!request.undrain) {
        command.options.push_back({"--keep-mirrors", &request.keep_mirrors,
                                   "Keep its mirrors replicating and available for failover"});
    }
}

void declare_maintain(Command& command) {
    auto& request = command.runs<operations::MaintainRequest>();
    command.options = {{"--each", &request.command,
                        "Program and arguments to run on each drained node, without a shell"},
                       {"--reboot", &request.reboot, "Reboot each node"},
                       {.names = "--nodes",
                        .target = &request.nodes,
                        .help = "Maintain only these nodes",
                        .commas = true}};
    command.validate = [&request](Context& /*context*/) {
        return request.command.empty() && !request.reboot
                   ? "maintain: specify --each COMMAND, --reboot or both"
                   : "";
    };
}

void declare_balance(Command& command) {
    auto& request = command.runs<operations::BalanceRequest>(
        {.yes_alias = "--apply",
         .yes_help = "Perform the recommended live migrations",
         .advisory = true});
    bool& sample = command.values<bool>();
    command.options = {{.names = "--min-hours",
                        .target = &request.min_hours,
                        .help = "Hours of load history required",
                        .range = {{0, 160}},
                        .show_default = true,
                        .incidental = true},
                       {.names = "--max-moves",
                        .target = &request.max_moves,
                        .help = "Make at most this many moves; a LUN with its VMs counts as one",
                        .range = {{1, 1000000}}},
                       {"--within-site", &request.within_site, "Move no LUN to the other site"},
                       {.names = "--scheduled",
                        .target = &request.scheduled,
                        .help = "Follow the schedule in the topology",
                        .excludes = {"--max-moves", "--within-site"}},
                       {.names = "--sample",
                        .target = &sample,
                        .help = "Only record this node's load",
                        .excludes = {"--yes", "--dry-run", "--scheduled"}}};
    // Every node's timer fires at once, so a run that is not due must not take the cluster lock.
    auto& not_due = command.values<Result<std::string>>();
    command.validate = [&](Context& context) {
        if (request.scheduled) {
            not_due = operations::why_balance_is_not_due(context.env);
        }
        return std::string();
    };
    command.read_only = [&] { return sample || !not_due || !not_due->empty(); };
    command.action = [&](Context& context) -> Result<Exit> {
        if (!sample) {
            const std::string reason = TRY(std::move(not_due));
            context.json ? print_json({{"skipped", reason}})
                         : fmt::print("No balancing is due: {}.\n", reason);
            return Exit::fine;
        }
        const auto topology = TRY(load_topology(context.env));
        TRY(sample_load(context.env, topology));
        if (context.json) {
            print_json(Json::object());
        }
        return Exit::fine;
    };
}

void declare_resolve(Command& command) {
    auto& request = command.runs<operations::ResolveRequest>();
    command.options = {
        {"LUN", &request.luns,
         "LUNs to resolve (default: those with a copy on this node; all if it has none)"},
        {"--keep", &request.keep, "The site whose copy survives"}};
}

void declare_go_live(Command& command) {
    auto& request = command.runs<operations::GoLiveRequest>(
        {.yes_help = "Confirm that you have verified that they are powered off"});
    command.options = {{"SITE", &request.site, "The surviving site"},
                       {.names = "--without",
                        .target = &request.without,
                        .help = "The failed nodes, a failed site, or \"witness\"",
                        .commas = true},
                       {"--new-witness", &request.new_witness,
                        "Install etcd on this host, in place of a witness that is lost too"},
                       {.names = "--lun",
                        .target = &request.luns,
                        .help = "Accept missing writes for these LUNs only",
                        .commas = true},
                       {.names = "--force",
                        .target = &request.force,
                        .help = "Proceed even if this partition has quorum and can fence them",
                        .incidental = true}};
    command.validate = [&request](Context& /*context*/) {
        return request.site.empty() && request.without.empty()
                   ? "go-live: specify the surviving site, or the failed nodes with --without "
                     "(\"twinsite status\" lists them)"
                   : "";
    };
}

} // namespace

void add_cluster_commands(Command& root) {
    root.command("plan", "Show what apply would change and how Pacemaker would react").action =
        show_apply_plan;
    root.command("apply", "Apply the topology to the cluster configuration")
        .runs<operations::ApplyRequest>({.restarts = true});
    declare_move(
        root.command("move", "Move a VM or LUN to the other site, or a disk to another LUN"));
    declare_drain(root.command("drain", "Evacuate a node or a site by live migration"));
    declare_drain(root.command("undrain", "Return a drained node or site to service"));
    declare_maintain(root.command(
        "maintain", "Upgrade or reboot one node at a time while the VMs keep running"));
    declare_balance(root.command("balance", "Recommend migrations that even out the load"));
    declare_resolve(root.command("resolve", "Recover from a DRBD split brain"));
    declare_go_live(
        root.command("go-live", "Confirm that missing nodes are powered off, and fail over"));
}

} // namespace twinsite::cli
