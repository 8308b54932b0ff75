// ocf:twinsite:nfs-server
#include "agents/nfs/parameters.hpp"
#include "agents/nfs/server.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/canonical.hpp>
#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/log/log.hpp>

namespace {

using namespace twinsite;

ocf::Description server_description() {
    return {
        "nfs-server",
        "Serves a datastore over NFS 4.2",
        "Runs an instance of the kernel's NFS server in the network namespace twinsite-DATASTORE, "
        "so that several datastores can fail over independently. Group it with a following "
        "ocf:twinsite:vip resource with that network_namespace and nic=nfs0. The server "
        "answers, and its grace period runs, only while that address is present. To disable "
        "delegations, the agent sets fs.leases-enable to 0 on the host.",
        {nfs::datastore_parameter(),
         nfs::ip_parameter(),
         {.name = "directory",
          .shortdesc = "Mount point of the file system",
          .longdesc = "Mount point of the file system. Its subdirectory images is exported, and "
                      "clients holds the records that let hosts reclaim their locks.",
          .required = true},
         {.name = "device",
          .shortdesc = "Block device with an ext4 file system",
          .longdesc = "The device to mount on the directory. Leave it empty if a preceding "
                      "ocf:heartbeat:Filesystem resource with force_unmount=safe mounts it."},
         {.name = "clients",
          .shortdesc = "Addresses of the hosts",
          .longdesc = "Space-separated IP addresses of the hosts, which get root access.",
          .required = true,
          .reloadable = true},
         {.name = "nic",
          .shortdesc = "Network interface",
          .longdesc = "The host's interface on the storage network. The default is the one with "
                      "the route to the address."},
         {.name = "threads",
          .type = ocf::Type::integer,
          .shortdesc = "Number of server threads",
          .longdesc = "Number of requests that the server processes at the same time.",
          .default_value = "32",
          .low = 1,
          .high = 1024}},
        {{"start", 60},
         {"stop", 100},
         {"monitor", 30, 10},
         {"reload-agent", 20},
         {"validate-all", 20}}};
}

Status check_server_parameters(const ocf::Values& values, const nfs::Server& server) {
    TRY(nfs::check_common_parameters(values));
    if (!server.directory.starts_with('/') || !nfs::has_only_path_characters(server.directory)) {
        return fail(ErrorKind::invalid_config,
                    "directory must be an absolute path without spaces or special characters");
    }
    if (!server.device.empty() && !server.device.starts_with("/dev/")) {
        return fail(ErrorKind::invalid_config, "device must be a path in /dev");
    }
    if (server.clients.empty()) {
        return fail(ErrorKind::invalid_config, "clients is empty");
    }
    for (const std::string& client : server.clients) {
        if (const Status valid = value_rules::unicast_address(client); !valid) {
            return fail(valid.error().in("clients"));
        }
    }
    return value_rules::network_name(server.nic).map_error([](const Error& error) {
        return error.in("nic");
    });
}

ocf::Outcome monitor(const ocf::Request& request, const nfs::Server& server,
                     const nfs::Host& host) {
    const auto exists = nfs::server_exists(server.name);
    if (!exists || !*exists) {
        return exists ? ocf::Outcome::of(ocf::ExitCode::not_running)
                      : ocf::Outcome::of(exists.error());
    }
    const auto percent = nfs::monitor_server(server, host);
    if (!percent) {
        return ocf::Outcome::of(ocf::ExitCode::error, percent.error().message);
    }
    if (request.is_from_pacemaker()) {
        attrd::NodeAttribute usage(datastore::usage_attribute(server.name), host.runner);
        const Deadline soon = host.deadline.within(host.clock, std::chrono::seconds(5));
        if (const Status set = usage.set(std::to_string(*percent), soon); !set) {
            log::warning("cannot publish the usage: {}", set.error().message);
        }
        if (const Status done = nfs::remove_stale_locks(server, {host.runner, host.clock, soon});
            !done) {
            log::warning("cannot check for stale locks: {}", done.error().message);
        }
    }
    return ocf::Outcome::ok();
}

ocf::Outcome perform(const ocf::Request& request) {
    const ocf::Values& values = request.values;
    const nfs::Server server{values.text("datastore"),
                             canonical_path(values.text("directory")),
                             values.text("ip"),
                             values.text("nic"),
                             split(values.text("clients")),
                             static_cast<unsigned>(values.integer("threads")),
                             values.text("device")};
    process::SystemCommandRunner runner;
    SystemClock clock;
    const nfs::Host host{runner, clock, request.deadline};
    if (request.action == "stop") { // nothing was started under an invalid name
        return ocf::outcome_of(nfs::is_datastore_name(server.name) ? nfs::stop_server(server, host)
                                                                   : Status());
    }
    const Status valid = check_server_parameters(values, server);
    if (!valid || request.action == "validate-all") {
        return ocf::outcome_of(valid);
    }
    if (request.action == "monitor") {
        return monitor(request, server, host);
    }
    return ocf::outcome_of(request.action == "start" ? nfs::start_server(server, host)
                                                     : nfs::reload_exports(server));
}

} // namespace

int main(int argc, char** argv) {
    return ocf::run(server_description(), argc, argv, [](const ocf::Request& request) {
        return ocf::ActionTable{{request.action, [&request] { return perform(request); }}};
    });
}
