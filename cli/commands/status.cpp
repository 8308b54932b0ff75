#include "cli/commands/status.hpp"

#include "cli/commands/vmware.hpp"
#include "cli/frontend/output.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/operations/guest_load.hpp>
#include <twinsite/operations/inspection.hpp>
#include <twinsite/operations/listings.hpp>
#include <twinsite/operations/load_history.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

struct StatusFlags {
    std::string file; ///< for the page or the metrics
    bool watch = false;
    bool nodes = false;
    bool follow = false;
    bool expect_home = false;
};

bool wants_page_or_metrics(const Context& context) {
    return context.output == "html" || context.output == "prometheus";
}

void print_sentences(const std::vector<std::string>& sentences) {
    for (const std::string& sentence : sentences) {
        fmt::print("{}\n", sentence);
    }
}

/// The state is unknown, so the old content of FILE must not pass for current.
void withdraw_status(const Context& context, const std::string& file, std::string_view reason) {
    const std::string now = local_time(context.env.unix_time_ms() / 1000);
    if (!file.empty() &&
        (context.output != "html" || !replace_file(file, site::failure_to_html(reason, now)))) {
        remove_file(file);
    }
}

/// Whatever the reason: drained nodes and disabled resources are only notices otherwise.
bool is_all_at_home(const operations::StatusReport& status) {
    const auto at_home = [](const auto& entry) { return entry.place == site::Place::home; };
    return std::ranges::all_of(status.map.luns, at_home) &&
           std::ranges::all_of(status.map.vms, at_home) &&
           std::ranges::none_of(status.findings, [](const site::Finding& each) {
               return each.code == "mirror-degraded" || each.code == "tiebreaker-missing";
           });
}

Exit show_status(const Context& context, const StatusFlags& flags,
                 const std::optional<site::Topology>& topology) {
    auto status = topology ? operations::read_status(context.env, *topology, flags.nodes)
                           : operations::read_status_without_topology(context.env);
    if (!status) {
        withdraw_status(context, flags.file, status.error().message);
        return report(context, status.error(), topology ? Exit::cluster : exit_for(status.error()));
    }
    if (!wants_page_or_metrics(context)) {
        operations::add_resync_progress(context.env, *status);
        operations::add_replica_faults(context.env, *status);
    }
    if (context.json) {
        print_json(operations::to_json(*status), context.one_line);
    } else if (wants_page_or_metrics(context)) {
        const std::string text = context.output == "html"
                                     ? site::to_html(status->map, status->findings)
                                     : site::to_prometheus(status->map, status->findings);
        if (flags.file.empty()) {
            fmt::print("{}", text);
        } else if (const auto written = replace_file(flags.file, text); !written) {
            return report(context, written.error(), Exit::usage);
        }
    } else {
        fmt::print("{}\n", site::to_text(status->map, context.colour));
        print_findings(context, status->findings);
        print_sentences(status->not_compared);
    }
    return flags.expect_home && !is_all_at_home(*status) ? Exit::findings
                                                         : exit_for(status->findings);
}

Result<Exit> status_action(Context& context, const StatusFlags& flags) {
    if (flags.follow) {
        operations::follow_status(context.env, [](const Json& line) {
            print_json(line, true);
            return std::fflush(stdout) == 0 && std::ferror(stdout) == 0;
        });
        return Exit::usage;
    }
    std::optional<site::Topology> topology;
    if (flags.nodes || !operations::lacks_topology(context.env)) {
        auto loaded = operations::load_topology(context.env);
        if (!loaded) {
            withdraw_status(context, flags.file,
                            "its topology file is invalid; run \"twinsite check\" for details");
            return fail(loaded.error());
        }
        topology = *std::move(loaded);
    }
    context.one_line = flags.watch;
    const bool clears = flags.watch && !context.json && ::isatty(STDOUT_FILENO) == 1;
    for (;;) {
        fmt::print("{}", clears ? "\x1b[H\x1b[2J" : "");
        const Exit shown = show_status(context, flags, topology);
        if (!flags.watch || std::fflush(stdout) != 0) {
            return shown; // main() reports a failed write
        }
        context.env.clock.pause(std::chrono::seconds(2));
    }
}

void add_status_command(Command& root) {
    Command& command = root.command("status", "Show what runs where, and any problems");
    auto& flags = command.values<StatusFlags>();
    command.formats = {"html", "prometheus"};
    command.options = {{"--watch", &flags.watch, "Refresh every two seconds"},
                       {.names = "--follow",
                        .target = &flags.follow,
                        .help = "With --json: print a line after every change",
                        .excludes = {"--watch"}},
                       {.names = "--nodes",
                        .target = &flags.nodes,
                        .help = "Also compare the files and clocks of all nodes over ssh",
                        .excludes = {"--watch", "--follow"}},
                       {"--expect-home", &flags.expect_home,
                        "Exit with 1 unless all LUNs and VMs run at home, with all replicas"},
                       {.names = "--write",
                        .target = &flags.file,
                        .help = "Write the HTML page or the metrics to this file atomically",
                        .type = "FILE"}};
    command.validate = [&flags](Context& context) {
        if (flags.follow && !context.json) {
            return "--follow: needs --output json";
        }
        return flags.file.empty() || wants_page_or_metrics(context)
                   ? ""
                   : "--write: needs --output html or --output prometheus";
    };
    command.action = [&flags](Context& context) { return status_action(context, flags); };
}

void print_capacity(const site::CapacityReport& report) {
    if (!report.known) {
        fmt::print("capacity: not checked, \"memory_mib\" is not set for every compute node\n");
        return;
    }
    for (const auto& loss : report.losses) {
        fmt::print("capacity: loss of {} {}: {} ({} MiB displaced, {} MiB free){}{}\n",
                   loss.is_site ? "site" : "host", loss.name, site::to_string(loss.verdict),
                   loss.displaced_mib, loss.free_mib, loss.reason.empty() ? "" : ": ", loss.reason);
    }
    for (const auto& site : report.headroom) {
        fmt::print("capacity: {} can take one more VM of up to {} MiB\n", site.site,
                   site.largest_vm_mib);
    }
}

Exit show_check(const Context& context, const operations::CheckReport& checked) {
    if (context.json) {
        print_json(operations::to_json(checked));
        return exit_for(checked.findings);
    }
    if (checked.rvtools) {
        fmt::print("{}", vmware::to_text(*checked.rvtools));
    }
    print_findings(context, checked.findings);
    if (checked.capacity) {
        print_capacity(*checked.capacity);
    }
    print_sentences(checked.not_compared);
    if (exit_for(checked.findings) == Exit::fine) {
        fmt::print("{}: no {}problems found\n",
                   checked.capacity ? context.env.topology_file : "CIB",
                   checked.not_compared.empty() ? "" : "other ");
    }
    return exit_for(checked.findings);
}

void add_check_command(Command& root) {
    Command& command =
        root.command("check", "Check the topology for errors and missing failover capacity");
    auto& request = command.values<operations::CheckRequest>();
    auto& file = command.values<std::string>();
    command.options = {
        {"FILE", &file, "Same as --topology FILE"},
        {"--live", &request.live, "Also compare the running cluster with the topology"},
        {"--vm-config-dir", &request.vm_config_dir,
         "Directory with copies of the domain XMLs, as VM.xml"}};
    add_rvtools_options(command, request.rvtools);
    command.action = [&request, &file](Context& context) -> Result<Exit> {
        if (!file.empty()) {
            context.env.topology_file = file;
        }
        return show_check(context, TRY(operations::check_topology(context.env, request)));
    };
}

void add_inventory_command(Command& root) {
    Command& command =
        root.command("inventory", "List all VMs with their hosts, memory, disks and networks");
    auto& csv = command.values<bool>();
    auto& rates = command.values<bool>();
    command.options = {{"--csv", &csv, "Print CSV"},
                       {"--rates", &rates, "Include last week's CPU, disk and network usage"}};
    command.validate = [&csv](Context& context) {
        return csv && context.json ? "--csv: cannot be combined with --output json" : "";
    };
    command.action = [&csv, &rates](Context& context) -> Result<Exit> {
        const auto vms = TRY(operations::read_inventory(context.env, rates));
        if (context.json) {
            print_json(operations::to_json(vms));
        } else {
            fmt::print("{}", csv ? site::to_csv(vms) : site::to_text(vms, context.colour));
        }
        return Exit::fine;
    };
}

} // namespace

void add_status_commands(Command& root) {
    add_status_command(root);
    add_check_command(root);
    add_whatif_command(root);
    add_inventory_command(root);
    add_explain_command(root);
    Command& history = root.command("load-history", "");
    auto& vm = history.values<std::string>();
    bool& minutes = history.values<bool>();
    bool& now = history.values<bool>();
    history.options = {{"VM", &vm, "Print the hours of this VM separately"},
                       {"--minutes", &minutes, "Print its last minutes instead"},
                       {"--now", &now, "Measure the load of all guests, with their addresses"}};
    history.action = [&](Context& context) -> Result<Exit> {
        operations::Environment& env = context.env;
        fmt::print("{}", TRY(now          ? operations::local_guest_load(env)
                             : vm.empty() ? operations::local_load_history(env)
                             : minutes    ? operations::local_load_minutes(env, vm)
                                          : operations::local_load_history(env, vm)));
        return Exit::fine;
    };
}

} // namespace twinsite::cli
