// The agent's parameters, each with the member of Settings that takes its value.
#include "agents/vm/settings.hpp"
#include "ocf/parameter_table.hpp"

#include <twinsite/grant/grant.hpp>

namespace twinsite::vm {

namespace {

using ocf::ParameterTable;
using ocf::Type;

void identity_parameters(ParameterTable& table, Settings& settings) {
    table.add(settings.config,
              {.name = "config",
               .shortdesc = "Domain XML file",
               .longdesc = "Absolute path of the libvirt domain XML file, which must be the same "
                           "on all nodes. The UUID and name in the file identify the domain. By "
                           "default the agent does not modify the file.",
               .required = true,
               .unique_group = "config",
               .identity = true});
    table.add(settings.hypervisor, {.name = "hypervisor",
                                    .shortdesc = "Hypervisor URI",
                                    .longdesc = "The libvirt URI of the local hypervisor. Both "
                                                "libvirtd and the modular daemons are supported.",
                                    .default_value = "qemu:///system",
                                    .identity = true});
}

void start_parameters(ParameterTable& table, Settings& settings) {
    table.add(settings.storage_wait,
              {.name = "storage_wait",
               .type = Type::integer,
               .shortdesc = "Seconds to wait for storage at start",
               .longdesc = "Maximum time, in seconds, that start waits for unreachable disks, "
                           "limited by the start timeout. With 0, the disks are checked only once.",
               .default_value = "60",
               .reloadable = true,
               .high = 86400});
    table.add(
        settings.storage_timeout,
        {.name = "storage_loss_timeout",
         .type = Type::integer,
         .shortdesc = "Seconds without storage before the guest is recovered",
         .longdesc =
             "If a guest's iSCSI disks are unreachable from its host for this many seconds but "
             "reachable from another host, the guest is destroyed and restarted elsewhere. The "
             "check uses the same libvirt connections as live migration. If no other host can "
             "reach the disks, the guest keeps waiting. 0 disables this recovery.",
         .default_value = "30",
         .reloadable = true,
         .high = 86400});
    table.add(settings.check_memory,
              {.name = "check_memory",
               .type = Type::boolean,
               .shortdesc = "Require enough free memory",
               .longdesc =
                   "Refuse to start, or to migrate to a node, when the guest needs more memory "
                   "than is free there without swapping.",
               .default_value = "true",
               .reloadable = true});
    table.add(settings.start_resources,
              {.name = "start_resources",
               .type = Type::boolean,
               .shortdesc = "Start virtual networks and storage pools first",
               .longdesc =
                   "Before a start, start the libvirt networks and storage pools that the domain "
                   "uses and that are not active.",
               .default_value = "false",
               .reloadable = true});
}

void grant_parameters(ParameterTable& table, Settings& settings) {
    table.add(settings.grant_targets,
              {.name = "grant_targets",
               .shortdesc = "iSCSI targets that issue volume grants",
               .longdesc = "Space-separated list of the targets that have grant_lun set, each as "
                           "IQN or IQN=PORT. Every start acquires a new initiator name for each "
                           "disk on these targets, which locks out all earlier instances of the "
                           "guest. Targets that the guest does not use are ignored.",
               .reloadable = true});
    table.add(settings.grant_key_file,
              {.name = "grant_key_file",
               .shortdesc = "File with the key for grant requests",
               .longdesc = "Must contain the same key as the grant_key_file of the targets.",
               .default_value = grant::default_key_file,
               .reloadable = true});
}

void saving_parameters(ParameterTable& table, Settings& settings) {
    table.add(
        settings.state_folder,
        {.name = "snapshot",
         .shortdesc = "Directory for the saved state",
         .longdesc =
             "If set, stop saves the guest's memory to NAME.state in this directory instead of "
             "shutting the guest down, and the next start restores it. The directory must be on a "
             "file system shared by all nodes, because restoring an old state after the guest has "
             "run elsewhere corrupts its disks. A state file found while the guest is running is "
             "renamed to NAME.state.stale. Cannot be combined with force_stop.",
         .reloadable = true});
    table.add(settings.state_folder_local,
              {.name = "snapshot_local",
               .type = Type::boolean,
               .shortdesc = "Allow snapshot on a local file system",
               .longdesc = "Allow the saved state to be stored on a local file system. Set this "
                           "only if the virtual machine never runs on another node.",
               .default_value = "false",
               .reloadable = true});
    table.add(settings.revert_to,
              {.name = "revert_to",
               .shortdesc = "Snapshot to start from",
               .longdesc = "Name of a libvirt snapshot of the defined domain. Every start reverts "
                           "to this snapshot and discards all later writes.",
               .reloadable = true});
    table.add(
        settings.save_config,
        {.name = "save_config_on_stop",
         .type = Type::boolean,
         .shortdesc = "Save the live configuration on stop",
         .longdesc =
             "Write the domain's live configuration to config before stopping it. The old file is "
             "kept with the suffix .previous. This does not apply to domains that are also defined "
             "in libvirt, whose definition can differ from the live configuration.",
         .default_value = "false",
         .reloadable = true});
    table.add(
        settings.sync_config,
        {.name = "sync_config_on_stop",
         .type = Type::boolean,
         .shortdesc = "Copy config to the other nodes on stop",
         .longdesc =
             "Like save_config_on_stop, but also copies the file to the other nodes with csync2.",
         .default_value = "false",
         .reloadable = true});
}

void utilization_parameters(ParameterTable& table, Settings& settings) {
    table.add({.name = "autoset_utilization_cpu",
               .type = Type::boolean,
               .shortdesc = "Set the CPU utilization automatically",
               .longdesc = "After a start or migration, write the number of virtual CPUs into the "
                           "resource's utilization attributes.",
               .default_value = "false",
               .reloadable = true});
    table.add({.name = "autoset_utilization_memory",
               .type = Type::boolean,
               .shortdesc = "Set the memory utilization automatically",
               .longdesc = "After a start or migration, write the guest's memory in MiB into the "
                           "resource's utilization attributes.",
               .default_value = "false",
               .reloadable = true});
    table.add(settings.utilization.cpu_key,
              {.name = "utilization_cpu_key",
               .shortdesc = "Name of the utilization attribute for CPUs",
               .longdesc = "Name of the utilization attribute for CPUs. It must match the "
                           "attribute set on the nodes.",
               .default_value = "cpu",
               .reloadable = true});
    table.add(settings.utilization.memory_key,
              {.name = "utilization_memory_key",
               .shortdesc = "Name of the utilization attribute for memory",
               .longdesc = "Name of the utilization attribute for memory. It must match the "
                           "attribute set on the nodes.",
               .default_value = "memory",
               .reloadable = true});
}

void stop_parameters(ParameterTable& table, Settings& settings) {
    table.add(settings.force_stop,
              {.name = "force_stop",
               .type = Type::boolean,
               .shortdesc = "Destroy the guest instead of shutting it down",
               .longdesc = "Power the guest off immediately on stop. Use this for guests that do "
                           "not respond to shutdown requests.",
               .default_value = "false",
               .reloadable = true});
    table.add(
        {.name = "shutdown_mode",
         .shortdesc = "Shutdown methods",
         .longdesc =
             "Comma-separated list of shutdown methods: agent (qemu guest agent), acpi (power "
             "button), initctl and signal (containers), paravirt (Xen). They are tried in order "
             "and share the available time. Methods that the guest does not support are skipped. "
             "If no request can be delivered, the hypervisor's default method is used.",
         .default_value = "agent,acpi",
         .reloadable = true});
    table.add(settings.shutdown_reserve,
              {.name = "shutdown_reserve",
               .type = Type::integer,
               .shortdesc = "Seconds reserved for a forced stop",
               .longdesc = "The guest is destroyed if it is still running this many seconds before "
                           "the stop operation times out. With 0, a quarter of the timeout is "
                           "reserved, but at least 5 and at most 30 seconds.",
               .default_value = "0",
               .reloadable = true,
               .high = 3600});
    table.add(settings.shutdown_timeout,
              {.name = "shutdown_timeout",
               .type = Type::integer,
               .shortdesc = "Shutdown timeout in seconds",
               .longdesc = "The guest is destroyed if it has not shut down after this many "
                           "seconds, even if the stop timeout allows more. With 0, it may use the "
                           "whole stop timeout except the reserved time.",
               .default_value = "0",
               .reloadable = true,
               .high = 86400});
}

void monitor_parameters(ParameterTable& table, Settings& settings) {
    table.add(settings.monitor_scripts,
              {.name = "monitor_scripts",
               .shortdesc = "Programs on this host that check the application",
               .longdesc = "Space-separated list of absolute paths of programs that check services "
                           "in the guest. They run at every monitor. Start and migration complete "
                           "only when all of them succeed.",
               .reloadable = true});
    table.add(settings.guest_check,
              {.name = "guest_check",
               .shortdesc = "Command in the guest that checks the application",
               .longdesc =
                   "Absolute path and space-separated arguments of a command that the guest agent "
                   "runs for a monitor with OCF_CHECK_LEVEL 20. Exit status 0 means healthy.",
               .reloadable = true});
}

void restart_parameters(ParameterTable& table, Settings& settings) {
    table.add(settings.restart_on_failure,
              {.name = "restart_on_failure",
               .type = Type::boolean,
               .shortdesc = "Restart the guest after a failure",
               .longdesc = "If false, the agent sets target-role to Stopped after the guest or its "
                           "host has failed.",
               .default_value = "true",
               .reloadable = true});
    table.add(settings.restart_on_shutdown,
              {.name = "restart_on_shutdown",
               .type = Type::boolean,
               .shortdesc = "Restart the guest after it powers itself off",
               .longdesc = "If false, the agent sets target-role to Stopped after the guest has "
                           "powered itself off. This requires the qemu driver.",
               .default_value = "true",
               .reloadable = true});
}

void migration_route_parameters(ParameterTable& table, Settings& settings) {
    table.add(settings.migration.transport,
              {.name = "migration_transport",
               .shortdesc = "Migration transport, such as tls, tcp or ssh",
               .longdesc =
                   "Transport used to connect to the destination's libvirt daemon for live "
                   "migration: tls, tcp, ssh, libssh or libssh2. If unset, libvirt uses TLS.",
               .reloadable = true});
    table.add(settings.migration.user,
              {.name = "migration_user",
               .shortdesc = "User name on the destination host",
               .longdesc = "User name for the connection to the destination's libvirt daemon, for "
                           "example over ssh.",
               .reloadable = true});
    table.add(settings.migration.network_suffix,
              {.name = "migration_network_suffix",
               .shortdesc = "Suffix of the node names on the migration network",
               .longdesc = "Suffix added to the destination's node name (before the first dot) to "
                           "form its name on a dedicated migration network. For example, node "
                           "rz1-a with suffix -mig becomes rz1-a-mig.",
               .reloadable = true});
    table.add(settings.migration.daemon_uri,
              {.name = "remoteuri",
               .shortdesc = "libvirt URI of the destination",
               .longdesc =
                   "URI of the destination's libvirt daemon; %n is replaced by the node name. By "
                   "default it is built from hypervisor, migration_transport and migration_user.",
               .reloadable = true});
    table.add(settings.migration.memory_uri,
              {.name = "migrateuri",
               .shortdesc = "URI for migration data",
               .longdesc =
                   "URI to which the guest's memory is sent, such as tcp://%n-mig:49152; %n is "
                   "replaced by the destination's node name. By default the destination chooses "
                   "it, or, if migration_network_suffix is set, TCP to the suffixed name is used.",
               .reloadable = true});
    table.add(
        settings.migration.port,
        {.name = "migrateport",
         .type = Type::integer,
         .shortdesc = "Port for migration data",
         .longdesc =
             "Port to use if migrateuri is not set. With 0, the destination chooses the port.",
         .default_value = "0",
         .reloadable = true,
         .high = 65535});
}

void migration_speed_parameters(ParameterTable& table, Settings& settings) {
    table.add(settings.migration.downtime_ms,
              {.name = "migration_downtime",
               .type = Type::integer,
               .shortdesc = "Maximum migration downtime in ms",
               .longdesc = "Maximum time for which the guest is paused at the end of a live "
                           "migration, in milliseconds. 0 selects the hypervisor's default.",
               .default_value = "0",
               .reloadable = true,
               .high = 2000000});
    table.add(settings.migration.max_downtime_ms,
              {.name = "migration_max_downtime",
               .type = Type::integer,
               .shortdesc = "Limit for raising the migration downtime in ms",
               .longdesc = "If a live migration does not converge, the permitted downtime doubles "
                           "after every second pass over the guest's memory, up to this many "
                           "milliseconds. With 0, it is never raised.",
               .default_value = "0",
               .reloadable = true,
               .high = 2000000});
    table.add(settings.migration.bandwidth_mib,
              {.name = "migration_speed",
               .type = Type::integer,
               .shortdesc = "Bandwidth of a live migration in MiB/s",
               .longdesc = "Maximum live migration bandwidth in MiB/s. 0 means unlimited.",
               .default_value = "0",
               .reloadable = true,
               .high = 1000000});
    table.add(
        settings.migration.connections,
        {.name = "migration_connections",
         .type = Type::integer,
         .shortdesc = "Parallel connections of a live migration",
         .longdesc =
             "Number of connections used to transfer the guest's memory. By default there is one; "
             "for a qemu migration with migration_tls and neither post-copy nor compression, it is "
             "separate from the main connection, because qemu with GnuTLS before 3.8.11 can crash "
             "after sending about 64 GB over that one. With two or more, an aborted migration can "
             "leave qemu 7.2 unable to migrate the guest until it is restarted.",
         .reloadable = true,
         .low = 1,
         .high = 255});
    table.add(
        settings.migration.compression,
        {.name = "migration_compression",
         .type = Type::select,
         .shortdesc = "Compression of a live migration",
         .longdesc =
             "Compression method for the guest's memory: none, mt (multithreaded; up to qemu 9.0), "
             "xbzrle (changes only), zlib or zstd. The last two require multiple connections.",
         .default_value = "none",
         .reloadable = true,
         .options = {"none", "mt", "xbzrle", "zlib", "zstd"}});
}

void migration_mode_parameters(ParameterTable& table, Settings& settings) {
    table.add(settings.migration.tls,
              {.name = "migration_tls",
               .type = Type::boolean,
               .shortdesc = "Encrypt migration data",
               .longdesc = "Transfer the guest's memory over TLS, using the hypervisor's "
                           "certificates (migrate_tls_x509_cert_dir in qemu.conf).",
               .default_value = "false",
               .reloadable = true});
    table.add(settings.migration.auto_converge,
              {.name = "migration_auto_converge",
               .type = Type::boolean,
               .shortdesc = "Throttle a busy guest so that migration converges",
               .longdesc = "Throttle a guest that changes its memory faster than it can be sent.",
               .default_value = "false",
               .reloadable = true});
    table.add(
        settings.migration.post_copy,
        {.name = "migration_postcopy",
         .type = Type::boolean,
         .shortdesc = "Use post-copy migration",
         .longdesc =
             "After one pass over its memory, resume the guest on the destination and transfer the "
             "remaining pages on demand. The migration always converges, but it cannot be aborted "
             "after the switch, and a network failure at that point crashes the guest.",
         .default_value = "false",
         .reloadable = true});
    table.add(settings.migration.unsafe,
              {.name = "migration_unsafe",
               .type = Type::boolean,
               .shortdesc = "Allow migrations that libvirt considers unsafe",
               .longdesc =
                   "Migrate even if libvirt cannot verify that the disks are on a shared, coherent "
                   "file system (virsh migrate --unsafe). Use this only for a shared file system "
                   "that libvirt does not recognize; otherwise it corrupts the disks.",
               .default_value = "false",
               .reloadable = true});
}

void describe(ParameterTable& table, Settings& settings) {
    identity_parameters(table, settings);
    start_parameters(table, settings);
    saving_parameters(table, settings);
    utilization_parameters(table, settings);
    grant_parameters(table, settings);
    stop_parameters(table, settings);
    restart_parameters(table, settings);
    monitor_parameters(table, settings);
    migration_route_parameters(table, settings);
    migration_speed_parameters(table, settings);
    migration_mode_parameters(table, settings);
}

std::vector<ocf::Parameter> all_parameters() {
    ParameterTable table;
    Settings unused;
    describe(table, unused);
    return std::move(table).parameters();
}

} // namespace

Settings settings_as_given(const ocf::Values& values) {
    ParameterTable table(values);
    Settings settings;
    describe(table, settings);
    return settings;
}

const ocf::Description& description() {
    static const ocf::Description it{
        .name = "vm",
        .shortdesc = "Virtual machine managed by libvirt",
        .longdesc = "Manages a virtual machine through the libvirt API. The agent starts it from "
                    "its XML file as a transient domain once its disks are reachable. Stop tries "
                    "the guest agent, then ACPI, and finally destroys the guest within the stop "
                    "timeout. A failed live migration leaves the guest running on the source "
                    "host, and is retried later. Set allow-migrate=true to enable live migration.",
        .parameters = all_parameters(),
        .actions = {{.name = "start", .timeout = 90},
                    {.name = "stop", .timeout = 90},
                    {.name = "monitor", .timeout = 30, .interval = 10},
                    {.name = "monitor", .timeout = 30, .interval = 60, .depth = 10},
                    {.name = "monitor", .timeout = 60, .interval = 120, .depth = 20},
                    {.name = "reload-agent", .timeout = 10},
                    {.name = "migrate_to", .timeout = 1800},
                    {.name = "migrate_from", .timeout = 60},
                    {.name = "validate-all", .timeout = 10}}};
    return it;
}

} // namespace twinsite::vm
