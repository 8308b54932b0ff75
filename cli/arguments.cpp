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
    auto* check = app.add_subcommand("check", "Findings about the topology file");
    check->add_flag("--live", all.check.live, "Compare the running cluster with the file, too");
    check->add_option("--vm-config-dir", all.check.vm_config_dir,
                      "Directory with copies of the domain XMLs, as VM.xml");
    check->callback([&all] { all.action = [&all] { return run_check(all.options, all.check); }; });

    auto* render = app.add_subcommand("render", "Print the configuration the topology asks for");
    render->add_option("--format", all.render.format, "cib, pcs, crmsh, drbd, corosync or sbd")
        ->required()
        ->check(CLI::IsMember({"cib", "pcs", "crmsh", "drbd", "corosync", "sbd"}));
    render->add_option("--output-dir", all.render.output_dir,
                       "With drbd: write LUN.res files into this directory");
    render->add_option("--node", all.render.node,
                       "With sbd: the node it is for; by default this one");
    render->add_option("--for", all.render.pacemaker,
                       "For this version of Pacemaker and its pcs, e.g. 3.0.2; by default for any");
    render->callback(
        [&all] { all.action = [&all] { return run_render(all.options, all.render); }; });

    auto* whatif = app.add_subcommand("whatif", "Where everything ends up when something fails");
    whatif->add_option("--fail", all.whatif.fail,
                       "node:NAME, power:NAME, site:NAME, storage:NAME or link; may be repeated");
    whatif->add_option("--add-vm", all.whatif.add_vms,
                       "One more VM: memory_mib=N,home=SITE[,name=NAME][,lun=LUN]");
    whatif->add_flag("--live", all.whatif.live,
                     "From the cluster's present state, by Pacemaker's own scheduler");
    whatif->callback(
        [&all] { all.action = [&all] { return run_whatif(all.options, all.whatif); }; });

    describe_rehearse(app, all.rehearse)->callback([&all] {
        all.action = [&all] { return run_rehearse(all.options, all.words); };
    });
}

void describe_import(CLI::App& app, Arguments& all) {
    auto* importer = app.add_subcommand(
        "import", "A topology from an existing cluster, and a list of what has no place in it");
    importer->add_option(
        "--cib", all.import_.cib,
        "A CIB in a file, or \"-\" for standard input; without it the live cluster is "
        "read");
    importer->add_option("--site", all.import_.sites,
                         "SITE=NODE,NODE where no node attribute says it; may be repeated");
    importer
        ->add_option("--site-attribute", all.import_.site_attribute,
                     "The node attribute that names a node's site")
        ->capture_default_str();
    importer->add_option("--corosync", all.import_.corosync,
                         "corosync.conf: cluster name, addresses, witness");
    importer->add_option("--drbd", all.import_.drbd,
                         "A resource file of DRBD, or a directory of them: devices, disks, ports");
    importer->callback(
        [&all] { all.action = [&all] { return run_import(all.options, all.import_); }; });
}

void describe_explain(CLI::App& app, Arguments& all) {
    auto* explain = app.add_subcommand("explain", "What a finding's code means, and what to do");
    explain->add_option("CODE", all.explain.code,
                        "The code, as in brackets behind a finding; without it all are listed");
    explain->add_flag("--markdown", all.explain.markdown, "All codes, as a page in Markdown");
    explain->callback(
        [&all] { all.action = [&all] { return run_explain(all.options, all.explain); }; });
}

void describe_balance(CLI::App& app, Arguments& all) {
    auto* balance = app.add_subcommand("balance", "Moves that would spread the load more evenly");
    auto* apply = balance->add_flag("--apply", all.balance.apply, "Make them, by live migration");
    balance->add_option("--min-hours", all.balance.min_hours, "Recommend nothing on less history")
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
    auto* plan = app.add_subcommand("plan", "What apply would change, and what Pacemaker would do");
    plan->callback([&all] { all.action = [&all] { return run_plan(all.options); }; });

    auto* apply =
        app.add_subcommand("apply", "Bring the cluster's configuration in line with the topology");
    add_consent(apply, all.apply.consent);
    apply->callback([&all] { all.action = [&all] { return run_apply(all.options, all.apply); }; });

    auto* status = app.add_subcommand("status", "The site map: what runs where");
    auto* watch = status->add_flag("--watch", all.status.watch, "Repeat it every two seconds");
    status
        ->add_flag(
            "--nodes", all.status.nodes,
            "Ask the other nodes, too, over ssh: have they the same files and the same time?")
        ->excludes(watch);
    status->add_option("--write", all.status.file, "Replace this file with the page or the metrics")
        ->type_name("FILE");
    status->callback([&all] {
        all.status_given = true;
        all.action = [&all] { return run_status(all.options, all.status); };
    });

    auto* inventory = app.add_subcommand("inventory", "All VMs: where, memory, disks, networks");
    inventory->add_flag("--csv", all.inventory_csv, "For a spreadsheet");
    inventory->add_flag("--json", all.inventory_json, "The same as --output json")
        ->excludes("--csv");
    inventory->add_flag("--rates", all.inventory_rates,
                        "With the last week's use of CPUs, disks and network");
    inventory->callback([&all] {
        all.action = [&all] {
            return run_inventory(all.options, all.inventory_csv, all.inventory_rates);
        };
    });

    auto* move = app.add_subcommand(
        "move", "Change the home of a VM or a LUN, or move a disk to another LUN");
    move->add_option("KIND", all.move.kind, "vm, lun or disk")
        ->required()
        ->check(CLI::IsMember({"vm", "lun", "disk"}));
    move->add_option("NAME", all.move.name, "Its name; of a disk VM, VM:DEVICE or VM:VOLUME")
        ->required();
    move->add_option("--to", all.move.to, "The new home, a site; of a disk LUN or LUN/VOLUME")
        ->required();
    move->add_flag("--with-lun", all.move.with_lun, "A VM together with its LUN and all VMs on it");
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
    command->add_option("NAME", all.drain.name, "Its name")->required();
    if (away) {
        command->add_flag("--keep-mirrors", all.drain.keep_mirrors,
                          "Its copies stay up to date, and serve when the others fail");
    }
    add_consent(command, all.drain.consent);
    command->callback([&all, away] {
        all.drain.away = away;
        all.action = [&all] { return run_drain(all.options, all.drain); };
    });
}

void describe_bad_day(CLI::App& app, Arguments& all) {
    auto* resolve = app.add_subcommand(
        "resolve", "After a split brain: which copy survives, what is lost, by which commands");
    resolve->add_option("LUN", all.resolve.luns, "LUNs; without any, all that have a copy here");
    resolve->add_option("--keep", all.resolve.keep, "The site whose copy survives");
    resolve->add_flag("--yes", all.resolve.yes, "Run the commands");
    resolve->callback(
        [&all] { all.action = [&all] { return run_resolve(all.options, all.resolve); }; });

    auto* go_live = app.add_subcommand(
        "go-live", "Confirm that missing nodes are dead, so that the others take over");
    site::GoLiveWish& wish = all.go_live.wish;
    go_live->add_option("SITE", wish.site, "The site that lives; the other is dead");
    go_live->add_option("--without", wish.without, "What is dead: nodes, a site, or witness")
        ->delimiter(',')
        ->allow_extra_args(false);
    go_live->add_option("--lun", wish.luns, "Accept missing writes for these LUNs only")
        ->delimiter(',')
        ->allow_extra_args(false);
    go_live->add_flag("--yes", all.go_live.yes, "They have no power: I looked");
    go_live->add_flag("--force", wish.force,
                      "Even if this side has quorum and fences the others by itself");
    go_live->callback([&all] {
        if (all.go_live.wish.site.empty() && all.go_live.wish.without.empty()) {
            throw CLI::ValidationError("go-live", "name the site that lives, or what is dead with "
                                                  "--without (\"twinsite status\" says what is "
                                                  "missing)");
        }
        all.action = [&all] { return run_go_live(all.options, all.go_live); };
    });
}

/// For the shell's completion; in no group, so that --help does not show it.
void describe_names(CLI::App& app, Arguments& all) {
    auto* names = app.add_subcommand("names", "Names of one kind, one a line")->group("");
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
    app.add_option("--output", arguments.output, "text or json; status also html or prometheus")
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
    describe_drain(app, arguments, "undrain", "Let a drained node or site work again", false);
    describe_balance(app, arguments);
    describe_snapshots(app, arguments);
    describe_backups(app, arguments);
    describe_far_ends(app, arguments);
    describe_bad_day(app, arguments);
    describe_names(app, arguments);
    app.footer("Exit: 0 fine, 1 findings or a refused action, 2 bad usage or unreadable input, "
               "3 the cluster could not be asked.");
}

void Arguments::settle() {
    options.json = output == "json" || inventory_json;
    options.colour =
        colour_wanted(::isatty(STDOUT_FILENO) == 1, std::getenv("NO_COLOR"), std::getenv("TERM"));
    if (options.json && inventory_csv) {
        throw CLI::ValidationError("--csv", "is another format than --output json");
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
