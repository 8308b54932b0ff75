#include "cli/arguments.hpp"

#include "cli/disks/arguments.hpp"
#include "cli/fleet.hpp"
#include "cli/load_history.hpp"

#include <twinsite/base/table.hpp>

#include <unistd.h>

#include <cstdlib>

namespace twinsite::cli {

namespace {

constexpr const char* only_planned = "Do it; without --yes the plan is only shown";
constexpr const char* only_shown = "Do it; without --yes the commands are only shown";

void add_consent(CLI::App* command, Consent& consent) {
    command->add_flag("--yes", consent.yes, only_planned);
    command->add_flag("--allow-restarts", consent.allow_restarts,
                      "Even if running VMs are stopped or restarted by it");
    command
        ->add_option("--wait", consent.wait_s,
                     "Then wait until Pacemaker has carried it out, at most this many seconds")
        ->check(CLI::Range(1U, 86400U));
}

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

void add_use_disk(CLI::App* command, std::vector<std::string>& disks) {
    command
        ->add_option("--use-disk", disks,
                     "NODE:DEVICE of a disk that may lose what it holds; may be repeated")
        ->allow_extra_args(false);
}

void describe_deploy(CLI::App& app, Arguments& all) {
    auto* deploy = app.add_subcommand(
        "deploy", "Make a running cluster of machines that have the packages, over ssh");
    deploy->add_flag("--yes", all.deploy.yes, only_shown);
    deploy->add_flag("--dry-run", all.deploy.dry_run, "Show the commands only")->excludes("--yes");
    add_use_disk(deploy, all.deploy.use_disks);
    deploy->add_flag("--test-fencing", all.deploy.test_fencing,
                     "At the end switch every other node off and on by its outlets, one after the "
                     "other, drained");
    deploy->callback(
        [&all] { all.action = [&all] { return run_deploy(all.options, all.deploy); }; });

    auto* sync = app.add_subcommand(
        "sync", "Bring this node's files to all others, and have them take effect");
    sync->add_flag("--yes", all.sync_yes, only_shown);
    sync->callback([&all] { all.action = [&all] { return run_sync(all.options, all.sync_yes); }; });

    app.add_subcommand("on-node", "The far end of deploy and sync: an errand from stdin")
        ->group("")
        ->callback([&all] { all.action = [] { return static_cast<Exit>(run_on_node()); }; });
    app.add_subcommand("busy", "Whether a command on this node is changing the cluster")
        ->group("")
        ->callback([&all] { all.action = run_busy; });
}

void describe_maintain(CLI::App& app, Arguments& all) {
    auto* maintain = app.add_subcommand(
        "maintain", "Upgrade or reboot the nodes, one after the other, while the VMs run");
    MaintainOptions& how = all.maintain;
    maintain->add_option("--each", how.command,
                         "What to run on each node while it is drained: a program and its "
                         "arguments, without a shell");
    maintain->add_flag("--reboot", how.reboot, "Reboot each node");
    maintain->add_option("--nodes", how.nodes, "Only these")
        ->delimiter(',')
        ->allow_extra_args(false);
    maintain->add_option("--wait", how.wait_s, "Seconds for a reboot, and for copies to catch up")
        ->capture_default_str()
        ->check(CLI::Range(1U, 1U << 20));
    maintain->add_flag("--yes", how.yes, only_shown);
    maintain->add_flag("--dry-run")
        ->description("Only show the steps, and how long they take")
        ->excludes("--yes");
    maintain->callback([&all] {
        if (all.maintain.command.empty() && !all.maintain.reboot) {
            throw CLI::ValidationError("maintain", "say what to do: --each COMMAND, --reboot or "
                                                   "both");
        }
        all.action = [&all] { return run_maintain(all.options, all.maintain); };
    });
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

void add_removal(CLI::App* command, RemoveOptions& remove, const char* what) {
    command->add_option("NAME", remove.name, "Its name")->required();
    command->add_option("--confirm", remove.again, "The same name again")->required();
    command->add_flag("--yes", remove.yes, what);
}

void add_size(CLI::App* command, std::int64_t& size_mib, const char* what) {
    command->add_option("--size-mib", size_mib, what)
        ->required()
        ->check(CLI::Range(std::int64_t{1}, std::int64_t{1} << 40));
}

void describe_growth(CLI::App* grow, Arguments& all) {
    grow->add_option("NAME", all.grow.name, "LUN or LUN/VOLUME")->required();
    add_size(grow, all.grow.size_mib, "Its new size in MiB");
    grow->add_flag("--yes", all.grow.yes, only_planned);
    grow->callback([&all] { all.action = [&all] { return run_lun_grow(all.options, all.grow); }; });
}

void describe_luns(CLI::App& app, Arguments& all) {
    auto* lun =
        app.add_subcommand("lun", "Add, grow or remove a LUN, with its disks and its target");
    lun->require_subcommand(1);
    auto* add = lun->add_subcommand("add", "Add a LUN, configured like the existing ones");
    site::LunWish& wish = all.add_lun.wish;
    add->add_option("NAME", wish.name, "Its name")->required();
    add->add_option("--home", wish.home, "Its home: the site where it is written")->required();
    add_size(add, wish.size_mib, "Its size in MiB");
    add->add_option("--ip", wish.ip, "The address of its target");
    add->add_option("--second-ip", wish.second_ip, "Its address in a second storage network");
    add->add_option("--disk", wish.disks,
                    "NODE:DEVICE, one per site; by default disks are made in the nodes' pools")
        ->allow_extra_args(false);
    add_use_disk(add, all.add_lun.use_disks);
    add->add_flag("--yes", all.add_lun.yes, only_shown);
    add->callback(
        [&all] { all.action = [&all] { return run_lun_add(all.options, all.add_lun); }; });

    describe_growth(lun->add_subcommand("grow", "Make a LUN larger while its VMs run"), all);

    auto* remove = lun->add_subcommand("remove", "Remove a LUN that no VM uses; its data stay");
    add_removal(remove, all.remove_lun, only_planned);
    remove->add_flag("--delete-data", all.remove_lun.delete_data,
                     "Delete its logical volumes, too");
    remove->callback(
        [&all] { all.action = [&all] { return run_lun_remove(all.options, all.remove_lun); }; });
}

void describe_volumes(CLI::App& app, Arguments& all) {
    auto* volume = app.add_subcommand(
        "volume", "Add, grow or remove one disk of a LUN, while its others serve");
    volume->require_subcommand(1);
    auto* add = volume->add_subcommand("add", "Add a disk to a LUN");
    site::VolumeWish& wish = all.add_volume.wish;
    add->add_option("NAME", all.add_volume.name, "LUN/VOLUME")->required();
    add_size(add, wish.size_mib, "Its size in MiB");
    add->add_option("--disk", wish.disks,
                    "NODE:DEVICE, one per site; by default disks are made in the nodes' pools")
        ->allow_extra_args(false);
    add->add_option("--name-first", wish.name_first,
                    "A name for the disk that a LUN without volumes has");
    add->add_flag("--yes", all.add_volume.yes, only_shown);
    add->callback(
        [&all] { all.action = [&all] { return run_volume_add(all.options, all.add_volume); }; });

    describe_growth(volume->add_subcommand("grow", "Make a disk larger while its VMs run"), all);

    auto* remove = volume->add_subcommand("remove", "Remove a disk that no VM uses; its data stay");
    add_removal(remove, all.remove_volume, only_planned);
    remove->add_flag("--delete-data", all.remove_volume.delete_data,
                     "Delete its logical volumes, too");
    remove->callback([&all] {
        all.action = [&all] { return run_volume_remove(all.options, all.remove_volume); };
    });
}

void describe_vms(CLI::App& app, Arguments& all) {
    auto* vm = app.add_subcommand("vm", "Add or remove a VM");
    vm->require_subcommand(1);
    auto* add = vm->add_subcommand("add", "Add a VM; its home is that of its LUN");
    site::VmWish& wish = all.add_vm.wish;
    add->add_option("NAME", wish.name, "Its name")->required();
    auto* config =
        add->add_option("--config", wish.config, "Its domain XML; it is copied to every host");
    add->add_option("--like", all.add_vm.like, "Make its domain XML from that of this VM")
        ->excludes(config);
    add->add_option("--memory-mib", all.add_vm.memory_mib, "With --like: its memory")
        ->check(CLI::Range(std::int64_t{1}, std::int64_t{1} << 40))
        ->excludes(config);
    add->add_option("--cpus", all.add_vm.cpus, "With --like: its CPUs")
        ->check(CLI::Range(std::int64_t{1}, std::int64_t{65536}))
        ->excludes(config);
    add->add_option("--image", all.add_vm.image,
                    "Disk image to copy to the LUN first, in any format that qemu reads");
    add->add_option("--lun", wish.luns, "LUN or LUN/VOLUME of its disks; may be repeated")
        ->required()
        ->allow_extra_args(false);
    add->add_flag("--yes", all.add_vm.yes, only_shown);
    add->callback([&all] { all.action = [&all] { return run_vm_add(all.options, all.add_vm); }; });

    auto* remove = vm->add_subcommand("remove", "Shut a VM down and remove it; its disks stay");
    add_removal(remove, all.remove_vm, only_planned);
    remove->callback(
        [&all] { all.action = [&all] { return run_vm_remove(all.options, all.remove_vm); }; });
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

void describe_nodes(CLI::App& app, Arguments& all) {
    auto* node = app.add_subcommand("node", "Add, replace or remove nodes");
    node->require_subcommand(1);
    auto* add = node->add_subcommand("add", "Add machines that have the packages to the cluster");
    add->add_option("NODE", all.add_nodes.nodes,
                    "NAME like=NODE addr=ADDRESS... outlet=PDU:OUTLET... [bmc=ADDRESS] "
                    "[memory_mib=N] [cpus=N] [remote=true], for each")
        ->required();
    add->add_flag("--yes", all.add_nodes.yes, only_shown);
    add->callback(
        [&all] { all.action = [&all] { return run_node_add(all.options, all.add_nodes); }; });

    auto* replace = node->add_subcommand("replace", "Put a new machine in the place of a node");
    replace->add_option("NAME", all.replaced_node, "The node's name")->required();
    add_use_disk(replace, all.deploy.use_disks);
    replace->add_flag("--yes", all.deploy.yes, only_shown);
    replace->callback([&all] {
        all.action = [&all] {
            return run_node_replace(all.options, all.replaced_node, all.deploy);
        };
    });

    auto* remove =
        node->add_subcommand("remove", "Empty nodes, and remove them from the cluster for good");
    remove->add_option("NAME", all.remove_nodes.names, "Their names")->required();
    remove->add_option("--confirm", all.remove_nodes.again, "The same names again")
        ->required()
        ->delimiter(',')
        ->allow_extra_args(false);
    remove->add_flag("--yes", all.remove_nodes.yes, only_planned);
    remove->callback(
        [&all] { all.action = [&all] { return run_node_remove(all.options, all.remove_nodes); }; });
}

} // namespace

void describe(CLI::App& app, Arguments& arguments) {
    app.name("twinsite");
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
