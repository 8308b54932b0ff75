// `vm start`, `stop`, `restart`, `migrate` and `console`.
#include "cli/frontend/output.hpp"

#include <twinsite/base/local_socket.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/several_vms.hpp>
#include <twinsite/operations/vm_console.hpp>
#include <twinsite/process/relay.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

namespace twinsite::cli {

namespace {

Option controlled_vm_option(std::string& name) {
    return {.names = "NAME", .target = &name, .help = "The VM", .required = true};
}

Option several_vms_option(std::vector<std::string>& names) {
    return {.names = "NAME", .target = &names, .help = "The VMs", .required = true};
}

/// Declares the names, and returns the request that applies to each.
template <typename Request>
Request& runs_for_vms(Command& command) {
    auto& several = command.runs<operations::SeveralVmsRequest>({.restarts = true});
    command.options = {several_vms_option(several.names)};
    return several.each.emplace<Request>();
}

void declare_vm_tag(Command& command) {
    auto& request = command.runs<operations::TagVmsRequest>();
    command.options = {
        several_vms_option(request.names),
        {"--add", &request.add, "Add this tag; may be repeated", false, "TAG"},
        {"--remove", &request.remove, "Remove this tag; may be repeated", false, "TAG"}};
    command.validate = [&request](Context& /*context*/) {
        return request.add.empty() && request.remove.empty() ? "--add or --remove is required" : "";
    };
}

void declare_vm_stop(Command& command, bool restart) {
    auto& request = runs_for_vms<operations::StopVmRequest>(command);
    request.restart = restart;
    command.options = {command.options.front(),
                       {"--force", &request.force, "Power off at once; unsaved data are lost"},
                       {.names = "--timeout",
                        .target = &request.timeout_s,
                        .help = "How long the guest may take to shut down (default: its "
                                "shutdown_timeout or stop_timeout)",
                        .type = "SECONDS",
                        .range = {{1, 86'400}},
                        .excludes = {"--force"}}};
}

struct GuestConsoleFlags {
    std::string vm;
    bool vnc = false;
    bool stdio = false;
    bool force = false;

    [[nodiscard]] bool interactive() const { return !stdio && ::isatty(STDIN_FILENO) == 1; }
};

Result<Exit> become_program(std::vector<std::string> argv) {
    argv.insert(argv.begin(), "env");
    return fail(process::hand_over_to("/usr/bin/env", argv));
}

Result<Exit> attach_local_guest(Context& context, const GuestConsoleFlags& flags) {
    const site::Xml domain = TRY(operations::local_guest_domain(context.env, flags.vm));
    if (flags.vnc) {
        const auto endpoint = TRY(operations::vnc_endpoint(domain));
        TRY(process::relay_to_socket(endpoint.address, endpoint.port));
        return Exit::fine;
    }
    if (std::ranges::count(operations::consoles_of(domain), "serial") == 0) {
        return fail(ErrorKind::not_found,
                    "the VM has no serial console: use --vnc, or add <console type='pty'/> to its "
                    "domain XML and restart it");
    }
    auto argv = operations::virsh("console", domain, {flags.force ? "--force" : "--safe"});
    if (flags.interactive()) {
        return become_program(argv);
    }
    argv.insert(argv.begin() + 1, "--quiet");
    return TRY(process::run_with_terminal_input({argv, {}, {}})) == 0 ? Exit::fine : Exit::findings;
}

/// Each connection looks up the host again, so a viewer can reconnect after a migration.
Result<Exit> offer_vnc_socket(const Context& context, const std::string& vm) {
    const std::string path = fmt::format("/run/twinsite/vnc-{}", vm);
    const auto listener = TRY(listen_locally(path, SocketKind::stream));
    fmt::print(stderr,
               "The display of {0} is available at {1} until you press Ctrl-C.\n"
               "Forward it with \"ssh -L 5900:{1} root@{2}\", and connect a VNC viewer to "
               "localhost:5900.\n",
               vm, path, context.env.node);
    const process::Command relay{{operations::own_program(), "--topology",
                                  context.env.topology_file, "vm", "console", vm, "--vnc",
                                  "--stdio"},
                                 {},
                                 {}};
    return process::serve_connections(listener, relay).map([] { return Exit::fine; });
}

Result<Exit> attach_guest(Context& context, const GuestConsoleFlags& flags) {
    const std::string host = TRY(operations::guest_host(context.env, flags.vm));
    if (flags.vnc && !flags.stdio) {
        return offer_vnc_socket(context, flags.vm);
    }
    if (host == context.env.node) {
        return attach_local_guest(context, flags);
    }
    auto argv = deploy::over_ssh(host, "local-console",
                                 {"-l", "root", "-e", "none", flags.interactive() ? "-t" : "-T"});
    argv.push_back(flags.vm); // the topology permits no shell metacharacters in a name
    if (flags.vnc || flags.force) {
        argv.emplace_back(flags.vnc ? "--vnc" : "--force");
    }
    return become_program(argv);
}

void declare_guest_console(Command& command,
                           Result<Exit> (*attach)(Context&, const GuestConsoleFlags&)) {
    auto& flags = command.values<GuestConsoleFlags>();
    command.options = {controlled_vm_option(flags.vm),
                       {"--vnc", &flags.vnc, "Offer the graphical console on a local Unix socket"},
                       {"--stdio", &flags.stdio, "Relay raw data on standard input and output"},
                       {"--force", &flags.force, "Disconnect another user of the serial console"}};
    command.action = [&flags, attach](Context& context) { return attach(context, flags); };
}

} // namespace

void add_vm_control_commands(Command& root) {
    Command& vm = root.command("vm", "");
    runs_for_vms<operations::StartVmRequest>(vm.command("start", "Start VMs"));
    declare_vm_stop(vm.command("stop", "Shut down VMs and keep them stopped"), false);
    declare_vm_stop(vm.command("restart", "Shut down VMs and start them again, one at a time"),
                    true);

    Command& migrate = vm.command("migrate", "Live-migrate VMs to other hosts in their sites");
    auto& request = runs_for_vms<operations::MigrateVmRequest>(migrate);
    migrate.options = {migrate.options.front(),
                       {.names = "--to",
                        .target = &request.to,
                        .help = "The destination (default: the host with the most free memory)",
                        .type = "HOST"}};

    declare_vm_tag(vm.command("tag", "Add or remove tags of VMs"));
    declare_guest_console(vm.command("console", "Connect to a VM's serial or graphical console"),
                          attach_guest);
    declare_guest_console(root.command("local-console", ""), attach_local_guest);

    Command& end_lease = root.command("end-lease", "");
    auto& token = end_lease.values<std::string>();
    end_lease.options = {
        {.names = "TOKEN", .target = &token, .help = "The lease", .required = true}};
    end_lease.action = [&token](Context& context) {
        return operations::end_lease(context.env, token).map([] { return Exit::fine; });
    };
}

} // namespace twinsite::cli
