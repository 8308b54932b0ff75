#include "cli/arguments.hpp"

#include "cli/common_arguments.hpp"
#include "cli/disks/arguments.hpp"
#include "cli/disks/volume_arguments.hpp"
#include "cli/help.hpp"
#include "cli/load_history.hpp"
#include "cli/setup/arguments.hpp"
#include "cli/vm/arguments.hpp"

#include <twinsite/base/table.hpp>

#include <unistd.h>

#include <cstdlib>

namespace twinsite::cli {

namespace {

void describe_file_commands(CLI::App& app, Arguments& all) {
    auto* check =
        app.add_subcommand("check", "Check the topology for errors and missing failover capacity");
    check->add_flag("--live", all.check.live, "Also compare the running cluster with the topology");
    check->add_option("--vm-config-dir", all.check.vm_config_dir,
                      "Directory with copies of the domain XMLs, as VM.xml");
    check->callback([&all] { all.action = [&all] { return run_check(all.options, all.check); }; });

    auto* render =
        app.add_subcommand("render", "Print the configuration generated from the topology");
    render->add_option("--format", all.render.format, "cib, pcs, crmsh, drbd, corosync or sbd")
        ->required()
        ->check(CLI::IsMember({"cib", "pcs", "crmsh", "drbd", "corosync", "sbd"}));
    render->add_option("--output-dir", all.render.output_dir,
                       "With drbd: write LUN.res files into this directory");
    render->add_option("--node", all.render.node,
                       "With sbd: the node to render for (default: this node)");
    render->add_option("--for", all.render.pacemaker,
                       "Use the syntax of this Pacemaker version, such as 3.0.2 (default: syntax "
                       "that all versions accept)");
    render->callback(
        [&all] { all.action = [&all] { return run_render(all.options, all.render); }; });

    auto* whatif = app.add_subcommand("whatif", "Predict where VMs and LUNs run after a failure");
    whatif->add_option("--fail", all.whatif.fail,
                       "node:NAME, power:NAME, site:NAME, storage:NAME or link; may be repeated");
    whatif->add_option("--add-vm", all.whatif.add_vms,
                       "Simulate an additional VM: memory_mib=N,home=SITE[,name=NAME][,lun=LUN]");
    whatif->add_flag("--live", all.whatif.live,
                     "Run Pacemaker's scheduler on the current cluster state");
    whatif->callback(
        [&all] { all.action = [&all] { return run_whatif(all.options, all.whatif); }; });

    describe_rehearse(app, all.rehearse)->callback([&all] {
        all.action = [&all] { return run_rehearse(all.options, all.words); };
    });
}

void describe_import(CLI::App& app, Arguments& all) {
    auto* importer = app.add_subcommand("import", "Generate a topology from an existing cluster");
    importer->add_option(
        "--cib", all.import_.cib,
        "Read the CIB from this file, or \"-\" for standard input (default: the live cluster)");
    importer->add_option("--site", all.import_.sites,
                         "SITE=NODE,NODE for nodes without a site attribute; may be repeated");
    importer
        ->add_option("--site-attribute", all.import_.site_attribute,
                     "The node attribute that names a node's site")
        ->capture_default_str();
    importer->add_option("--corosync", all.import_.corosync,
                         "Read the cluster name, addresses and witness from this corosync.conf");
    importer->add_option("--drbd", all.import_.drbd,
                         "Read devices, disks and ports from this DRBD resource file or directory");
    importer->callback(
        [&all] { all.action = [&all] { return run_import(all.options, all.import_); }; });
}

void describe_explain(CLI::App& app, Arguments& all) {
    auto* explain = app.add_subcommand("explain", "Explain a finding and how to fix it");
    explain->add_option("CODE", all.explain.code,
                        "The code in brackets after a finding (default: list all codes)");
    explain->add_flag("--markdown", all.explain.markdown, "Print all codes as a Markdown page");
    explain->callback(
        [&all] { all.action = [&all] { return run_explain(all.options, all.explain); }; });
}

void describe_balance(CLI::App& app, Arguments& all) {
    auto* balance = app.add_subcommand("balance", "Recommend migrations that even out the load");
    auto* apply =
        balance->add_flag("--apply", all.balance.apply, "Perform the recommended live migrations");
    balance->add_option("--min-hours", all.balance.min_hours, "Hours of load history required")
        ->capture_default_str()
        ->check(CLI::Range(0U, 160U));
    balance->add_flag("--sample", all.balance.sample, "Only record this node's load")
        ->excludes(apply);
    runs(balance, all, run_balance, all.balance);
    app.add_subcommand("load-history")->group("")->callback([&all] {
        all.action = run_load_history;
    });
}

void describe_cluster_commands(CLI::App& app, Arguments& all) {
    auto* plan =
        app.add_subcommand("plan", "Show what apply would change and how Pacemaker would react");
    plan->callback([&all] { all.action = [&all] { return run_plan(all.options); }; });

    auto* apply = app.add_subcommand("apply", "Apply the topology to the cluster configuration");
    add_consent(apply, all.apply.consent);
    apply->callback([&all] { all.action = [&all] { return run_apply(all.options, all.apply); }; });

    auto* status = app.add_subcommand("status", "Show what runs where, and any problems");
    auto* watch = status->add_flag("--watch", all.status.watch, "Refresh every two seconds");
    status
        ->add_flag("--nodes", all.status.nodes,
                   "Also compare the files and clocks of all nodes over ssh")
        ->excludes(watch);
    status
        ->add_option("--write", all.status.file,
                     "Write the HTML page or the metrics to this file atomically")
        ->type_name("FILE");
    status->callback([&all] {
        all.status_given = true;
        all.action = [&all] { return run_status(all.options, all.status); };
    });

    auto* inventory = app.add_subcommand(
        "inventory", "List all VMs with their hosts, memory, disks and networks");
    inventory->add_flag("--csv", all.inventory_csv, "Print CSV");
    inventory->add_flag("--json", all.inventory_json, "Same as --output json")->excludes("--csv");
    inventory->add_flag("--rates", all.inventory_rates,
                        "Include last week's CPU, disk and network usage");
    inventory->callback([&all] {
        all.action = [&all] {
            return run_inventory(all.options, all.inventory_csv, all.inventory_rates);
        };
    });

    auto* move =
        app.add_subcommand("move", "Move a VM or LUN to the other site, or a disk to another LUN");
    move->add_option("KIND", all.move.kind, "vm, lun or disk")
        ->required()
        ->check(CLI::IsMember({"vm", "lun", "disk"}));
    move->add_option("NAME", all.move.name,
                     "VM or LUN name. For a disk: VM, VM:DEVICE or VM:VOLUME")
        ->required();
    move->add_option("--to", all.move.to, "New home site. For a disk: LUN or LUN/VOLUME")
        ->required();
    move->add_flag("--with-lun", all.move.with_lun,
                   "Also move the VM's LUN and all other VMs on it");
    add_consent(move, all.move.consent);
    move->callback([&all] {
        all.action = [&all] {
            return all.move.kind == "disk" ? run_move_disk(all.options, all.move)
                                           : run_move(all.options, all.move);
        };
    });
}

void describe_drain(CLI::App& app, Arguments& all, const char* name, const char* what, bool away) {
    auto* command = app.add_subcommand(name, what);
    command->add_option("KIND", all.drain.kind, "node or site")
        ->required()
        ->check(CLI::IsMember({"node", "site"}));
    command->add_option("NAME", all.drain.name, "Name in the topology")->required();
    if (away) {
        command->add_flag("--keep-mirrors", all.drain.keep_mirrors,
                          "Keep its mirrors replicating and available for failover");
    }
    add_consent(command, all.drain.consent);
    command->callback([&all, away] {
        all.drain.away = away;
        all.action = [&all] { return run_drain(all.options, all.drain); };
    });
}

void describe_bad_day(CLI::App& app, Arguments& all) {
    auto* resolve = app.add_subcommand("resolve", "Recover from a DRBD split brain");
    resolve->add_option("LUN", all.resolve.luns,
                        "LUNs to resolve (default: all with a copy on this node)");
    resolve->add_option("--keep", all.resolve.keep, "The site whose copy survives");
    resolve->add_flag("--yes", all.resolve.yes, "Run the commands");
    resolve->callback(
        [&all] { all.action = [&all] { return run_resolve(all.options, all.resolve); }; });

    auto* go_live =
        app.add_subcommand("go-live", "Confirm that missing nodes are powered off, and fail over");
    site::GoLiveWish& wish = all.go_live.wish;
    go_live->add_option("SITE", wish.site, "The surviving site");
    go_live
        ->add_option("--without", wish.without, "The failed nodes, a failed site, or \"witness\"")
        ->delimiter(',')
        ->allow_extra_args(false);
    go_live->add_option("--lun", wish.luns, "Accept missing writes for these LUNs only")
        ->delimiter(',')
        ->allow_extra_args(false);
    go_live->add_flag("--yes", all.go_live.yes,
                      "Confirm that you have verified that they are powered off");
    go_live->add_flag("--force", wish.force,
                      "Proceed even if this partition has quorum and can fence them");
    go_live->callback([&all] {
        if (all.go_live.wish.site.empty() && all.go_live.wish.without.empty()) {
            throw CLI::ValidationError("go-live",
                                       "specify the surviving site, or the failed nodes with "
                                       "--without (\"twinsite status\" lists them)");
        }
        all.action = [&all] { return run_go_live(all.options, all.go_live); };
    });
}

/// For the shell's completion; in no group, so that --help does not show it.
void describe_names(CLI::App& app, Arguments& all) {
    auto* names = app.add_subcommand("names", "Names of one kind, one per line")->group("");
    names->add_option("KIND", all.names_kind, "site, node, storage, lun, volume or vm")
        ->required()
        ->check(CLI::IsMember({"site", "node", "storage", "lun", "volume", "vm"}));
    names->callback(
        [&all] { all.action = [&all] { return run_names(all.options, all.names_kind); }; });
}

} // namespace

void describe(CLI::App& app, Arguments& arguments) {
    app.name("twinsite");
    app.formatter_fn([](const CLI::App* command, const std::string& /*name*/,
                        CLI::AppFormatMode /*mode*/) { return help_text(*command); });
    app.require_subcommand(1);
    app.fallthrough();
    app.set_version_flag("--version", TWINSITE_VERSION);
    app.add_option("--topology", arguments.options.topology, "The topology file")
        ->capture_default_str();
    app.add_option("--output", arguments.output, "text or json; for status also html or prometheus")
        ->check(CLI::IsMember({"text", "json", "html", "prometheus"}))
        ->capture_default_str();
    describe_file_commands(app, arguments);
    describe_import(app, arguments);
    describe_explain(app, arguments);
    describe_deploy(app, arguments);
    describe_luns(app, arguments);
    describe_volumes(app, arguments);
    describe_vms(app, arguments);
    describe_nodes(app, arguments);
    describe_maintain(app, arguments);
    describe_cluster_commands(app, arguments);
    describe_drain(app, arguments, "drain", "Evacuate a node or a site by live migration", true);
    describe_drain(app, arguments, "undrain", "Return a drained node or site to service", false);
    describe_balance(app, arguments);
    describe_snapshots(app, arguments);
    describe_backups(app, arguments);
    describe_far_ends(app, arguments);
    describe_bad_day(app, arguments);
    describe_names(app, arguments);
    app.footer(
        "Run \"twinsite COMMAND --help\" for options and examples.\nExit status: 0 success, 1 "
        "findings or a refused action, 2 usage error or\nunreadable input, 3 cluster unreachable.");
}

void Arguments::settle() {
    options.json = output == "json" || inventory_json;
    options.colour =
        colour_wanted(::isatty(STDOUT_FILENO) == 1, std::getenv("NO_COLOR"), std::getenv("TERM"));
    if (options.json && inventory_csv) {
        throw CLI::ValidationError("--csv", "cannot be combined with --output json");
    }
    status.format = output;
    if (output == "html" || output == "prometheus") {
        // Only status has pages and metrics; action is set by its callback.
        if (!status_given) {
            throw CLI::ValidationError("--output", output + " is for status only");
        }
    } else if (!status.file.empty()) {
        throw CLI::ValidationError("--write", "needs --output html or --output prometheus");
    }
}

} // namespace twinsite::cli
