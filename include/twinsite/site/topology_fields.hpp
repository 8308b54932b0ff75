// The topology file, described once. A row names a key, the member it is read into, what it may
// say, what it becomes in the cluster, and says in one sentence what it is.
//
// Whoever needs to know what a topology can say passes a FILE, and each row calls it:
//     value   a string, a number, true or false, a list of strings, or one of the forms below
//     object  an object with rows of its own
//     named   objects by name: "luns": { "red": {...}, "blue": {...} }
//     list    a list of objects, also of PowerOf, which has two kinds of them
// That is how lib/config reads and writes the file and makes share/topology.schema.json, and how
// lib/site/model/ours.cpp knows what an apply may take back.
//
// To add a field: docs/dev/recipes.md, "A key of the topology". The schema, the docs' page and the
// manual are made from these rows.
#pragma once

#include <twinsite/site/migration_timeout.hpp>
#include <twinsite/site/topology_field.hpp>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace twinsite::site {

// ---- nodes.N

void describe(auto& file, Addresses addresses) {
    Node& node = addresses.node;
    file.value("cluster", node.cluster_addresses,
               {.form = Form::host,
                .low = 1,
                .high = 8,
                .option = "ring0_addr",
                .help = "One address per Corosync link, in the same order on every node"});
    file.value("storage", node.storage_address,
               {.form = Form::ip,
                .option = "address",
                .help = "Address for DRBD replication. Default: the first cluster address"});
    file.value("migration", node.migration_address,
               {.form = Form::host,
                .help = "Address in the migration network. To migrate over it, set "
                        "\"network_suffix\" under \"migration\""});
}

void describe(auto& file, Bmc& bmc) {
    file.value(
        "bmc", bmc.address,
        {.required = true,
         .form = Form::host,
         .cib = "ip",
         .help =
             "Address of the node's BMC (iDRAC, iLO, IMM ...). By default, it is tried before the "
             "outlets and must be first in the list"});
    file.value(
        "type", bmc.type,
        {.words = {"ipmi", "redfish"},
         .cib = "lanplus",
         .help = "Protocol of the BMC: IPMI 2.0 (fence_ipmilan) or Redfish (fence_redfish)"});
    file.value("port", bmc.port,
               {.low = 1,
                .high = 65535,
                .cib = "ipport",
                .help = "Port of the BMC. Default: 623 for ipmi, 443 for redfish"});
    file.value("user", bmc.user,
               {.required = true,
                .form = Form::word,
                .cib = "username",
                .help = "BMC user with permission to control the power"});
    file.value("secret_file", bmc.secret_file,
               {.required = true,
                .form = Form::path,
                .cib = "password_script",
                .help = "File whose first line is that user's password"});
    file.value("system", bmc.system,
               {.form = Form::path,
                .cib = "systems_uri",
                .help = "Redfish only: path of this host if the BMC manages several, like "
                        "/redfish/v1/Systems/1"});
    file.value("self_signed", bmc.self_signed,
               {.cib = "ssl_insecure",
                .help = "Redfish only: do not verify the BMC's certificate. This exposes the "
                        "password to a man-in-the-middle attack"});
}

void describe(auto& file, Outlet& outlet) {
    file.value("pdu", outlet.pdu,
               {.required = true,
                .form = Form::reference,
                .help = "Name of the PDU that the outlet belongs to"});
    file.value("outlet", outlet.outlet,
               {.required = true,
                .form = Form::outlet,
                .cib = "plug",
                .help = "Number or name of the outlet on the PDU"});
}

void describe(auto& file, Node& node) {
    file.value("site", node.site,
               {.required = true,
                .form = Form::reference,
                .cib = "site",
                .help = "The site where it is located"});
    file.value(
        "roles", Roles{node},
        {.required = true,
         .help = "One or both of \"storage\" (holds replicas of LUNs) and \"compute\" (runs VMs)"});
    file.value("remote", node.remote,
               {.cib = "server reconnect_interval",
                .help = "A compute node that runs Pacemaker Remote instead of Corosync. It has no "
                        "vote, and is reached at the first of its cluster addresses"});
    std::int64_t id = node.id;
    file.value("id", id,
               {.low = 1,
                .high = 0x7fffffff,
                .option = "nodeid",
                .help = "Corosync's nodeid, at most 65535. Default: the position in this file, so "
                        "add new nodes at the end"});
    node.id = static_cast<std::uint32_t>(id);
    file.value(
        "memory_mib", node.memory_mib,
        {.cib = "hv_memory",
         .help = "Memory of the host. Capacity is checked only if all compute nodes specify it"});
    file.value("reserve_mib", node.reserve_mib,
               {.cib = "hv_memory", .help = "Memory reserved for the host; VMs may use the rest"});
    file.value("cpus", node.cpus,
               {.high = 65536,
                .help = "CPUs of the host, for twinsite balance and the policy's cpu_overcommit"});
    file.object("addresses", Addresses{node},
                {.required = true, .help = "Its addresses in each network"});
    file.list("power", PowerOf{node},
              {.help = "The node's BMC, if it has one, and every outlet that feeds the node. An "
                       "outlet that is missing here keeps the node running when it is fenced"});
    file.value("watchdog", node.watchdog,
               {.form = Form::path,
                .help = "Watchdog device, like /dev/watchdog. The isolation policies \"majority\" "
                        "and \"arbitrated\" require one on every member"});
    file.value("pool", node.pool,
               {.form = Form::pool,
                .help = "LVM volume group, or VG/POOL for a thin pool, in which twinsite creates "
                        "the disks of LUNs. If omitted, create the disks manually"});
    file.value("pool_mib", node.pool_mib,
               {.help = "If the thin pool does not exist, \"deploy\" creates it with this size; 0: "
                        "create it manually"});
}

// ---- pdus.P

void describe(auto& file, Snmp& snmp) {
    file.value("version", snmp.version,
               {.words = {"1", "2c", "3"},
                .cib = "snmp_version",
                .help = "SNMP version. Versions 1 and 2c send the community in clear text"});
    file.value(
        "user", snmp.user,
        {.form = Form::word, .cib = "username", .help = "User name; required for version 3"});
    file.value("auth", snmp.auth,
               {.words = {"", "MD5", "SHA", "SHA-224", "SHA-256", "SHA-384", "SHA-512"},
                .cib = "snmp_auth_prot snmp_sec_level",
                .help = "Authentication; version 3 only"});
    file.value("priv", snmp.priv,
               {.words = {"", "DES", "AES", "AES-192", "AES-256"},
                .cib = "snmp_priv_prot snmp_sec_level",
                .help = "Encryption; version 3 only, and together with \"auth\""});
    file.value(
        "secret_file", snmp.secret_file,
        {.form = Form::path,
         .cib = "password_file community_file",
         .help = "File whose first line is the password; with versions 1 and 2c the community"});
    file.value("priv_secret_file", snmp.priv_secret_file,
               {.form = Form::path,
                .cib = "snmp_priv_passwd_file",
                .help = "File whose first line is the privacy password. Default: \"secret_file\""});
}

void describe(auto& file, Pdu& pdu) {
    file.value("site", pdu.site,
               {.required = true, .form = Form::reference, .help = "The site where it is located"});
    file.value(
        "address", pdu.address,
        {.required = true,
         .form = Form::host,
         .cib = "ip",
         .help =
             "IP address or host name. Prefer an address, so that fencing does not depend on DNS"});
    file.value("port", pdu.port,
               {.low = 1,
                .high = 65535,
                .default_value = Pdu{}.port,
                .cib = "ipport",
                .help = "SNMP port"});
    file.value("model", pdu.model,
               {.form = Form::word,
                .cib = "model",
                .help = "Device family, as listed in fence_netpdu(8); \"auto\" detects it"});
    file.object("snmp", pdu.snmp, {.required = true, .help = "SNMP settings"});
}

// ---- luns.L

void describe_disk(auto& file, Volume& volume, bool required) {
    file.value("nodes", Disks{volume.replicas},
               {.required = required,
                .option = "disk",
                .help = "One storage node per site, with the block device that holds its replica. "
                        "DRBD 9 allows a third, listed last. Never change the order"});
    file.value("device", volume.device,
               {.required = required,
                .form = Form::drbd_device,
                .option = "device",
                .help = "DRBD device, /dev/drbdN; unique in the cluster"});
}

void describe(auto& file, Volume& volume) {
    file.value("number", volume.number,
               {.required = true,
                .high = 16383,
                .always_written = true,
                .cib = "luns",
                .option = "volume",
                .help = "The LUN number that initiators see, and DRBD's volume number. Never "
                        "change it: guests identify the disk by it"});
    file.value("size_mib", volume.size_mib,
               {.help = "Size. \"deploy\" creates disks of this size on nodes that have a "
                        "\"pool\"; 0: unspecified"});
    describe_disk(file, volume, true);
}

void describe(auto& file, MirrorOf of) {
    Mirror& mirror = of.lun.mirror;
    Volume none;
    describe_disk(file, of.lun.has_named_volumes() ? none : of.lun.volumes.front(), false);
    file.value("port", mirror.port,
               {.required = true,
                .low = 1,
                .high = 65535,
                .option = "address",
                .help = "TCP port for replication; unique in the cluster"});
    file.value("drbd", mirror.drbd,
               {.words = {"8.4", "9"},
                .option = "node-id",
                .help = "Version of the DRBD kernel module, which determines the configuration "
                        "syntax. The top-level \"drbd\" changes the default"});
    file.value("tiebreaker", mirror.tiebreaker,
               {.form = Form::reference,
                .option = "quorum",
                .help = "DRBD 9 with two replicas only: a diskless node that votes in DRBD's "
                        "quorum. Choose one outside the LUN's home site"});
    file.value("paths", Paths{mirror.paths},
               {.low = 1,
                .high = 8,
                .help = "DRBD 9 only: each node's address in each replication network. Default: "
                        "the \"storage\" addresses"});
    file.value("protocol", mirror.protocol,
               {.words = {"A", "B", "C"},
                .option = "protocol",
                .help = "C: a write is acknowledged when both sites have stored it. B: when the "
                        "peer has received it. A: when it is stored locally, so a site failure can "
                        "lose acknowledged writes"});
    file.value("resync_mib", mirror.resync_mib,
               {.low = 1,
                .high = 100000,
                .default_value = Mirror{}.resync_mib,
                .option = "c-max-rate",
                .help = "Bandwidth limit for resyncs on the inter-site link, in MiB per second"});
    file.value("resync_priority", mirror.resync_priority,
               {.high = 1000,
                .help =
                    "LUNs on the same nodes resynchronize one after the other, the highest "
                    "priority first. If all have 0, their volumes take turns by device number"});
    file.value("al_extents", mirror.al_extents,
               {.low = 67,
                .high = 6433,
                .option = "al-extents",
                .help = "Size of DRBD's activity log, in extents of 4 MiB. More extents mean fewer "
                        "metadata writes but a longer resync after a crash. Default: DRBD's own"});
    file.value(
        "integrity", mirror.integrity,
        {.option = "data-integrity-alg", .help = "Verify replication traffic with checksums"});
    file.value("secret_file", mirror.secret_file,
               {.form = Form::path,
                .help =
                    "File whose first line is the shared secret that authenticates the DRBD peers. "
                    "\"deploy\" generates it if it does not exist. Default: no authentication"});
    file.value("verify_days", mirror.verify_days,
               {.high = 365,
                .cib = "verify_days",
                .help = "Days between online verifications of the replicas; 0: never"});
    file.value("verify_window", mirror.verify_window,
               {.form = Form::window,
                .cib = "verify_window",
                .help = "Time of day when a verification may start, like \"22:00-05:00\""});
    file.value("max_behind_mib", mirror.max_behind_mib,
               {.cib = "max_behind",
                .help = "Protocol A only: how far the peer may lag before the mirror counts as "
                        "degraded; 0: no limit"});
    file.value(
        "link_health", mirror.link_health,
        {.cib = "link_health", .help = "Show a lost or flapping link in Pacemaker's node health"});
}

void describe(auto& file, Client& client) {
    file.value("initiator", client.initiator,
               {.required = true,
                .form = Form::initiator_name,
                .cib = "clients",
                .help = "Its iSCSI initiator name"});
    file.value("volumes", client.volumes,
               {.required = true,
                .form = Form::reference,
                .low = 1,
                .help = "The volumes of this LUN that it may use"});
    file.value("chap_user", client.chap_user,
               {.required = true, .form = Form::word, .help = "Its CHAP user name"});
    file.value("chap_secret_file", client.chap_secret_file,
               {.required = true,
                .form = Form::path,
                .help = "File on the storage nodes whose first line is its CHAP password"});
}

void describe_access(auto& file, Target& target) {
    file.value(
        "grant_port", target.grant_port,
        {.low = 1,
         .high = 65535,
         .default_value = Target{}.grant_port,
         .cib = "grant_port",
         .help = "TCP port of the grant service. LUNs that share a portal need different ones"});
    file.value("portals", Paths{target.portals},
               {.low = 1,
                .high = 2,
                .cib = "alua_portals alua_role alua_id attribute grants",
                .help = "Instead of \"address\": for each fabric, the fixed address of both "
                        "storage nodes. Both present the LUN, and hosts use multipath with ALUA"});
    file.list("clients", target.clients,
              {.help = "Servers or guests that log in themselves; see \"twinsite volume export\". "
                       "Requires enforced grants"});
    file.value("reservation_volumes", target.reservation_volumes,
               {.form = Form::reference,
                .cib = "reservation_luns",
                .help = "Volumes whose SCSI-3 persistent reservations survive a move or failover. "
                        "Requires \"address\" and enforced grants"});
}

void describe(auto& file, TargetOf of) {
    Target& target = of.lun.target;
    file.value("iqn", target.iqn,
               {.required = true,
                .form = Form::iscsi_name,
                .cib = "iqn",
                .help = "iSCSI name of the target; unique for each LUN"});
    const bool only = !of.lun.has_named_volumes();
    std::int64_t none = 0;
    file.value("lun", only ? of.lun.volumes.front().number : none,
               {.high = 16383,
                .always_written = only,
                .cib = "luns",
                .help = "The LUN number that initiators see; with tgt 1 or more"});
    file.value("implementation", target.implementation,
               {.words = {"lio", "tgt"},
                .cib = "implementation",
                .help = "Target implementation: lio (kernel) or tgt (user space)"});
    file.value("initiators", target.initiators,
               {.form = Form::initiator_name,
                .cib = "allowed_initiators",
                .help = "Initiator names that may log in. Default: any initiator"});
    file.value("chap_user", target.chap_user,
               {.form = Form::word,
                .cib = "incoming_username",
                .help = "CHAP user name. Default: the name of the LUN"});
    file.value("chap_secret_file", target.chap_secret_file,
               {.form = Form::path,
                .cib = "incoming_password_file",
                .help = "File whose first line is the CHAP password. Default: no authentication"});
    file.value("grant_volume", target.grant_volume,
               {.form = Form::reference,
                .cib = "grant_lun grant_targets",
                .help = "Volume that stores the grant record. With it, the target admits only the "
                        "newest instance of each VM"});
    file.value("grant_enforce", target.grant_enforce,
               {.default_value = true,
                .cib = "grant_enforce",
                .help = "If false, grants are recorded but not enforced. Use it to enable grants "
                        "while VMs are running"});
    file.value("external_volumes", target.external_volumes,
               {.form = Form::reference,
                .cib = "external_luns",
                .help = "With \"grant_volume\": the volumes that the listed initiators may use "
                        "without a grant"});
    describe_access(file, target);
}

void describe(auto& file, Address& address) {
    file.value("ip", address.ip,
               {.required = true,
                .form = Form::ip,
                .cib = "ip portals",
                .help = "The address that initiators use, whichever site the LUN is in"});
    const bool four = !address.ip.empty() && address.ip.find(':') == std::string::npos;
    file.value("prefix", address.prefix,
               {.low = 1,
                .high = four ? 32 : 128,
                .cib = "cidr_netmask",
                .help = "Prefix length. Default: that of the matching route"});
    file.value("nic", address.nic,
               {.form = Form::word,
                .cib = "nic",
                .help = "Network interface. Default: that of the matching route"});
}

void describe(auto& file, Lun& lun) {
    file.value("home", lun.home,
               {.required = true,
                .form = Form::reference,
                .cib = "site",
                .help = "The site where the LUN is promoted in normal operation. Its VMs should "
                        "have the same home site"});
    std::vector<Volume> named;
    if (lun.has_named_volumes()) {
        named = lun.volumes;
    }
    file.named(
        "volumes", named,
        {.help =
             "Named volumes, which replace \"size_mib\", the mirror's \"nodes\" and \"device\", "
             "and the target's \"lun\". They share one write order and fail over together"});
    if (!named.empty()) {
        std::sort(named.begin(), named.end(),
                  [](const Volume& a, const Volume& b) { return a.number < b.number; });
        lun.volumes = std::move(named);
    }
    std::int64_t none = 0;
    file.value("size_mib", lun.has_named_volumes() ? none : lun.volumes.front().size_mib,
               {.help = "Size. \"deploy\" creates disks of this size on nodes that have a "
                        "\"pool\"; 0: unspecified"});
    file.object("mirror", MirrorOf{lun}, {.required = true, .help = "DRBD replication settings"});
    file.object("target", TargetOf{lun},
                {.help = "The iSCSI target. If it and \"address\" are omitted, the mirror is "
                         "promoted on both nodes and VMs use the local DRBD device"});
    file.value("datastore", lun.datastore,
               {.help = "A file system for image files, served by NFS instead of iSCSI. Requires "
                        "\"address\" with a prefix, and no \"target\""});
    file.object(
        "address", lun.address,
        {.help = "The floating address of a datastore, or of a target without \"portals\""});
    file.object("second_address", lun.second_address,
                {.help = "The target's address in a second storage network. It moves with the "
                         "first one; when only its network is lost, the LUN stays where it is"});
}

// ---- vms.V

void describe_rules(auto& file, Vm& vm) {
    file.value("allowed_hosts", vm.allowed_hosts,
               {.form = Form::reference,
                .low = 1,
                .help = "The only hosts that may run this VM, even after a failure. Default: all "
                        "compute nodes"});
    file.value(
        "on_failure", vm.restart_on_failure,
        {.words = {"restart", "stop"},
         .default_value = true,
         .cib = "restart_on_failure",
         .help = "Whether the VM restarts or stays stopped after it, its host or its site fails"});
    file.value(
        "on_shutdown", vm.restart_on_shutdown,
        {.words = {"restart", "stop"},
         .default_value = true,
         .cib = "restart_on_shutdown",
         .help = "Whether the VM restarts or stays stopped after the guest powers itself off"});
}

void describe(auto& file, Vm& vm) {
    file.value("home", vm.home,
               {.required = true,
                .form = Form::reference,
                .cib = "site",
                .help = "The site where the VM runs in normal operation"});
    file.value("luns", VmDisks{vm},
               {.required = true,
                .low = 1,
                .help = "The LUNs that its disks are on, or LUN/VOLUME for one volume of a LUN"});
    file.value(
        "config", vm.config,
        {.form = Form::path,
         .cib = "config",
         .help =
             "Path of the domain XML on every compute node. Default: /etc/twinsite/vm/NAME.xml"});
    file.value("memory_mib", vm.memory_mib,
               {.cib = "hv_memory placement-strategy",
                .help = "Maximum memory; 0: placement ignores capacity"});
    file.value("cpus", vm.cpus, {.high = 65536, .help = "Its virtual CPUs; see cpu_overcommit"});
    file.value("priority", vm.priority,
               {.low = -1000,
                .high = 1000,
                .cib = "priority",
                .help = "When capacity is short, VMs with a lower priority are stopped first"});
    file.value("shutdown_timeout", vm.shutdown_timeout,
               {.high = 86400,
                .cib = "shutdown_timeout",
                .help = "Seconds the guest has to shut down before it is destroyed; 0: derived "
                        "from \"stop_timeout\""});
    file.value("start_timeout", vm.start_timeout,
               {.low = 10,
                .high = 86400,
                .default_value = Vm{}.start_timeout,
                .help = "Timeout of the start operation, in seconds"});
    file.value("stop_timeout", vm.stop_timeout,
               {.low = 10,
                .high = 86400,
                .default_value = Vm{}.stop_timeout,
                .help = "Timeout of the stop operation, in seconds. A host that fails to stop a VM "
                        "is fenced"});
    file.value("migration_timeout", vm.migration_timeout,
               {.low = shortest_migration_timeout_s,
                .high = longest_migration_timeout_s,
                .help = "Timeout of a live migration, in seconds. Default: see \"timeout\" under "
                        "\"migration\""});
    file.value("monitor_scripts", vm.monitor_scripts,
               {.form = Form::path,
                .cib = "monitor_scripts",
                .help = "Programs on the host that check the guest's application during each "
                        "monitor operation"});
    file.value(
        "guest_check", vm.guest_check,
        {.form = Form::argument,
         .cib = "guest_check OCF_CHECK_LEVEL",
         .help = "Absolute path (Unix or Windows) and arguments, each without spaces, of a command "
                 "that the guest agent runs every minute. If it fails, the VM is restarted"});
    file.value(
        "after", vm.after,
        {.form = Form::reference, .help = "VMs that start before this one, when both start"});
    file.value("group", vm.group,
               {.form = Form::name, .help = "Any name; VMs of one group stay in one site"});
    file.value(
        "host", vm.host,
        {.form = Form::reference,
         .help = "Preferred host in the home site. By default, VMs are spread across the hosts"});
    file.value("backup", vm.backup,
               {.default_value = true, .help = "Include this VM in scheduled backups"});
    file.value("test_restore", vm.test_restore,
               {.default_value = true, .help = "Include this VM in scheduled test restores"});
    describe_rules(file, vm);
}

void describe(auto& file, AntiAffinity& rule) {
    file.value("vms", rule.vms,
               {.required = true, .form = Form::reference, .help = "The VMs to keep apart"});
    file.value("scope", rule.by_site,
               {.words = {"site", "host"}, .help = "What no two of these VMs may share"});
    file.value("strict", rule.strict,
               {.help = "Stop a VM rather than break the rule. false: the rule is broken while a "
                        "failure or a drain leaves no alternative"});
}

void describe(auto& file, Network& network) {
    file.value("bridge", network.bridge,
               {.form = Form::name, .help = "A Linux or Open vSwitch bridge of the hosts"});
    file.value("uplink", network.uplink,
               {.form = Form::name, .help = "Instead of a bridge: an interface or a bond"});
    file.value("vlan", network.vlan,
               {.low = 1, .high = 4094, .help = "VLAN ID. Default: untagged"});
}

// ---- for the whole cluster

void describe(auto& file, Witness witness) {
    file.value("address", witness.address,
               {.form = Form::host,
                .option = "host",
                .help = "Host of a corosync-qnetd; the isolation policy \"majority\" needs it"});
    Arbitration& etcd = witness.arbitration;
    file.value("host", etcd.host,
               {.form = Form::host,
                .help = "Debian host at a third site on which \"deploy\" installs etcd, over SSH "
                        "as root. It provides defaults for \"etcd\" and the three files. Omit it "
                        "for an etcd that you manage"});
    file.value("etcd", etcd.urls,
               {.form = Form::word,
                .high = 5,
                .help = "URLs of one or three etcd members, like https://192.0.2.9:2379; required "
                        "by the isolation policy \"arbitrated\""});
    file.value("ca_file", etcd.ca_file,
               {.form = Form::path,
                .help = "CA certificate for etcd, in PEM format. Default: the system trust store"});
    file.value("certificate_file", etcd.certificate_file,
               {.form = Form::path, .help = "Client certificate for etcd, in PEM format"});
    file.value("key_file", etcd.key_file,
               {.form = Form::path, .help = "Key of that certificate, readable by root only"});
    file.value("lease", etcd.lease_s,
               {.low = 8,
                .high = 300,
                .default_value = Arbitration{}.lease_s,
                .help = "Seconds for which a node keeps its vote without reaching etcd. A longer "
                        "lease tolerates a longer witness outage while the other site is down, and "
                        "delays site failover by the same amount"});
}

void describe(auto& file, OffsiteCopy& copy) {
    file.value("repository_file", copy.repository_file,
               {.required = true,
                .form = Form::path,
                .help = "File that contains the location of the restic repository"});
    file.value("password_file", copy.password_file,
               {.required = true, .form = Form::path, .help = "File that contains its password"});
    file.value("credentials_file", copy.credentials_file,
               {.form = Form::path, .help = "For S3: a credentials file in the format of AWS"});
    file.value("append_only", copy.append_only,
               {.help = "Never remove anything from the repository"});
}

void describe(auto& file, RestoreTest& test) {
    file.value("every_days", test.every_days,
               {.high = 366, .help = "Days between the test restores of each VM; 0: none"});
    file.value("timeout", test.timeout,
               {.low = 1,
                .high = 86400,
                .default_value = RestoreTest{}.timeout,
                .help = "Seconds in which the guest must boot and pass the check"});
    file.value("memory_mib", test.memory_mib,
               {.help = "Maximum memory of a test guest. Default: that of its VM"});
    file.value("check", test.check,
               {.form = Form::path,
                .help = "Program on the host that exits with 0 once the test guest works. It gets "
                        "the names of the test domain and of the VM. Default: the guest agent must "
                        "respond, and the VM's \"guest_check\" must succeed"});
}

void describe(auto& file, BackupSchedule& backup) {
    file.value("to", backup.to,
               {.required = true,
                .form = Form::destination,
                .help = "Destination: a directory that is shared between the nodes, or "
                        "ssh://[USER@]HOST[:PORT]/DIRECTORY"});
    file.value("at", backup.at,
               {.form = Form::time_of_day, .help = "Local time at which backups become due"});
    file.value("every_hours", backup.every_hours,
               {.low = 1,
                .high = 744,
                .default_value = BackupSchedule{}.every_hours,
                .help = "Hours between backups, counted from \"at\""});
    file.value("keep", backup.keep,
               {.low = 1,
                .high = 1048576,
                .default_value = BackupSchedule{}.keep,
                .help = "Number of backups to keep for each VM"});
    file.value("keep_daily", backup.keep_daily,
               {.high = 100000, .help = "Also keep the last backup of each of so many days"});
    file.value("keep_weekly", backup.keep_weekly,
               {.high = 100000, .help = "The same for weeks, which begin on Monday"});
    file.value("keep_monthly", backup.keep_monthly,
               {.high = 100000, .help = "The same for months"});
    file.value("bandwidth_mib", backup.bandwidth_mib,
               {.high = 1048576, .help = "Read rate limit, in MiB per second; 0: no limit"});
    file.value("nodes", backup.nodes,
               {.form = Form::reference,
                .help = "Nodes that may run the schedule; the first one that is online does. "
                        "Default: all compute nodes"});
    file.object("offsite", backup.offsite,
                {.help = "Copy each backup to a restic repository. restic and these files must be "
                         "on the host of \"to\", or on each of \"nodes\" if that is a directory"});
    file.object("test", backup.test, {.help = "Test restores"});
}

void describe(auto& file, BalanceSchedule& balance) {
    file.value(
        "max_moves", balance.max_moves,
        {.high = 1000,
         .help =
             "Maximum number of live migrations in each hourly run; 0: no scheduled balancing"});
    file.value(
        "window", balance.window,
        {.form = Form::window,
         .help = "Local times between which a run may start, like 22:00-05:00. Default: any time"});
}

void describe(auto& file, Policy& policy) {
    std::string isolation(to_string(policy.isolation));
    file.value(
        "isolation", isolation,
        {.words = {"keep-home", "majority", "arbitrated"},
         .cib = "stonith-timeout stonith-watchdog-timeout stonith-max-attempts pcmk_off_retries",
         .help = "Response to an inter-site link failure. keep-home: each site continues with its "
                 "own LUNs, and site failover needs an operator. majority: the site with the "
                 "witness's vote takes over, and the other self-fences. arbitrated: each site "
                 "continues with its own LUNs, and site failover is automatic"});
    policy.isolation = isolation_of(isolation);
    file.value("failback", WhenToReturn{policy},
               {.cib = "cluster-recheck-interval",
                .help = "When LUNs and their VMs return to the home site after a repair: "
                        "\"automatic\" (the default), \"manual\", or in a time window, like "
                        "{ \"window\": \"22:00-05:00\" }"});
    file.value("failback_delay", policy.failback_delay,
               {.high = 86400,
                .cib = "failback_delay",
                .help = "Seconds for which a host or replica must have been stable before VMs or "
                        "LUNs fail back to it"});
    file.value("thin_commit_percent", policy.thin_commit_percent,
               {.high = 100000,
                .help = "The sizes of the volumes in a thin pool may add up to this percentage of "
                        "the pool. \"init\" sets 75, which leaves room for snapshots. More "
                        "overcommits the pool; 0: no limit"});
    file.value("vm_follows_lun", policy.vm_follows_lun,
               {.default_value = true,
                .always_written = true,
                .help = "A VM follows its LUN to the other site by live migration. false: it "
                        "stays, and reaches its disks over the link"});
    file.value("overflow", policy.overflow,
               {.default_value = true,
                .always_written = true,
                .help = "A VM may run in the other site if its LUN's site lacks capacity. false: "
                        "it stays stopped"});
    file.value("storage_loss", policy.leave_without_storage,
               {.words = {"restart", "wait"},
                .default_value = true,
                .cib = "storage_loss_timeout",
                .help = "Whether a VM restarts on another host or waits when its host loses only "
                        "the storage network"});
    file.value("drain_unhealthy", policy.drain_unhealthy,
               {.help = "Evacuate a host whose sensors predict a hardware failure, if other hosts "
                        "have capacity; see twinsited(8)"});
    file.value("pdu_before_bmc", policy.pdu_before_bmc,
               {.help = "Fence a node through its outlets first, and through its BMC only if that "
                        "fails. A BMC that has lost power with its host then causes no delay"});
    file.value("ssh_trust", policy.ssh_trust,
               {.help = "Let root on every member log in to all nodes, with keys that twinsite "
                        "manages, so that any member can manage the cluster"});
    file.value("spread_volumes", policy.spread_volumes,
               {.help = "Create a new VM's volumes on the storage node of its site that holds the "
                        "least, and not always on the site's own LUN"});
    file.value("cpu_overcommit", policy.cpu_overcommit,
               {.low = 1,
                .high = 100,
                .help = "Maximum ratio of virtual to physical CPUs in a site. Default: no limit"});
}

void describe(auto& file, Migration& migration) {
    file.value("transport", migration.transport,
               {.words = {"", "ssh", "tls", "tcp"},
                .cib = "migration_transport",
                .help = "Transport between the libvirt daemons. Default: tls"});
    file.value("encrypt", migration.encrypt,
               {.cib = "migration_tls",
                .help = "Send the guest's memory over TLS. \"deploy\" installs the certificates"});
    file.value("user", migration.user,
               {.form = Form::word,
                .cib = "migration_user",
                .help = "User name for the connection between the libvirt daemons"});
    file.value("network_suffix", migration.network_suffix,
               {.form = Form::word,
                .cib = "migration_network_suffix",
                .help = "Suffix that turns a host's name into its name in the migration network"});
    file.value("speed_mib", migration.speed_mib,
               {.high = 1000000,
                .cib = "migration_speed",
                .help = "Bandwidth limit for a migration, in MiB per second; 0: no limit"});
    file.value("link_mbit", migration.link_mbit,
               {.low = 1,
                .high = 10000000,
                .help = "Speed of the slowest link between two hosts, in Mbit/s, from which "
                        "timeouts are derived. Default: 1000"});
    file.value("timeout", migration.timeout,
               {.low = shortest_migration_timeout_s,
                .high = longest_migration_timeout_s,
                .help = "Timeout of a live migration, in seconds. Default: the time to copy the "
                        "VM's memory three times, at half of \"link_mbit\" or at \"speed_mib\" if "
                        "that is slower, and at least 1800"});
    file.value("downtime_ms", migration.downtime_ms,
               {.high = 2000000,
                .cib = "migration_downtime",
                .help = "Maximum pause at the end of a migration, in milliseconds; 0: the "
                        "hypervisor's default"});
    file.value("max_downtime_ms", migration.max_downtime_ms,
               {.high = 2000000,
                .cib = "migration_max_downtime",
                .help = "While a migration does not converge, the permitted pause is raised in "
                        "steps up to this limit, in milliseconds; 0: it is not raised"});
    file.value("auto_converge", migration.auto_converge,
               {.cib = "migration_auto_converge",
                .help = "Throttle a guest that changes memory faster than it can be copied"});
}

void describe(auto& file, Wire& wire) {
    file.value(
        "token_ms", wire.token_ms,
        {.low = 500,
         .high = 600000,
         .default_value = Wire{}.token_ms,
         .option = "token",
         .help = "Token timeout: milliseconds until an unresponsive node is considered lost"});
    file.value("key_file", wire.key_file,
               {.form = Form::path,
                .option = "keyfile",
                .help = "Corosync's authentication key, identical on every node"});
    file.value("encryption", wire.encryption,
               {.default_value = true,
                .option = "crypto_cipher",
                .help = "Encrypt and authenticate cluster traffic. false: anyone on the network "
                        "can change the cluster"});
}

void describe(auto& file, Topology& topology) {
    file.value("cluster", topology.cluster,
               {.required = true,
                .form = Form::name,
                .always_written = true,
                .option = "cluster_name",
                .help = "Name of the cluster"});
    file.value("sites", Sites{topology.sites},
               {.required = true, .help = "Exactly two, like { \"rz1\": {}, \"rz2\": {} }"});
    file.object("witness", Witness{topology.witness, topology.arbitration},
                {.help = "Witness at a third site"});
    file.named("nodes", topology.nodes,
               {.required = true,
                .always_written = true,
                .help = "The hosts, named as \"uname -n\" prints them"});
    file.named("pdus", topology.pdus,
               {.always_written = true, .help = "Power distribution units that feed the nodes"});
    file.value("drbd", topology.drbd,
               {.words = {"8.4", "9"},
                .help = "DRBD version of mirrors that do not specify one. Default: 8.4"});
    file.value("hypervisor", topology.hypervisor,
               {.words = {"kvm", "xen"},
                .omit_first_word = true,
                .cib = "hypervisor",
                .help = "Hypervisor of the compute nodes"});
    file.named("luns", topology.luns,
               {.always_written = true, .help = "Disks that are mirrored between the sites"});
    file.named("vms", topology.vms, {.always_written = true, .help = "Virtual machines"});
    file.named("anti_affinity", topology.anti_affinity,
               {.help = "Rules that keep VMs on different hosts or in different sites"});
    file.named("networks", topology.networks, {.help = "Networks for the guests"});
    file.object("policy", topology.policy, {.help = "Failover and placement policies"});
    file.object("migration", topology.migration,
                {.help = "How VMs migrate, as parameters of ocf_twinsite_vm(7)"});
    file.object("corosync", topology.wire, {.help = "Corosync settings"});
    file.object("backup", topology.backup, {.help = "Scheduled backups"});
    file.object("balance", topology.balance, {.help = "Scheduled load balancing within each site"});
}

} // namespace twinsite::site
