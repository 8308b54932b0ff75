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
    file.value(
        "cluster", node.cluster_addresses,
        {.form = Form::host,
         .low = 1,
         .high = 8,
         .option = "ring0_addr",
         .help = "One for each network that Corosync uses, in the same order on every node"});
    file.value("storage", node.storage_address,
               {.form = Form::ip,
                .option = "address",
                .help = "For DRBD. Without it the first of \"cluster\""});
    file.value(
        "migration", node.migration_address,
        {.form = Form::host,
         .help =
             "For live migrations. Noted only, so that nothing else takes it: see \"migration\""});
}

void describe(auto& file, Bmc& bmc) {
    file.value("bmc", bmc.address,
               {.required = true,
                .form = Form::host,
                .cib = "ip",
                .help = "Address of the node's BMC (iDRAC, iLO, IMM ...). It is tried before the "
                        "outlets, so it stands first in the list"});
    file.value("type", bmc.type,
               {.words = {"ipmi", "redfish"},
                .cib = "lanplus",
                .help = "How the BMC is spoken to: by IPMI 2.0 (fence_ipmilan), or fence_redfish"});
    file.value("port", bmc.port,
               {.low = 1,
                .high = 65535,
                .cib = "ipport",
                .help = "The BMC's port. Without it 623 for ipmi, 443 for redfish"});
    file.value("user", bmc.user,
               {.required = true,
                .form = Form::word,
                .cib = "username",
                .help = "User of the BMC who may switch the power"});
    file.value("secret_file", bmc.secret_file,
               {.required = true,
                .form = Form::path,
                .cib = "password_script",
                .help = "File whose first line is that user's password"});
    file.value("system", bmc.system,
               {.form = Form::path,
                .cib = "systems_uri",
                .help = "With redfish, where one BMC serves several hosts: the path of this one, "
                        "like /redfish/v1/Systems/1"});
    file.value("self_signed", bmc.self_signed,
               {.cib = "ssl_insecure",
                .help = "With redfish: the BMC made its certificate itself, and it is not checked. "
                        "Whoever gets between can read the password"});
}

void describe(auto& file, Outlet& outlet) {
    file.value("pdu", outlet.pdu,
               {.required = true, .form = Form::reference, .help = "Of an outlet: its PDU"});
    file.value(
        "outlet", outlet.outlet,
        {.required = true, .cib = "plug", .help = "Number or name of the outlet on the PDU"});
}

void describe(auto& file, Node& node) {
    file.value("site", node.site,
               {.required = true,
                .form = Form::reference,
                .cib = "site",
                .help = "The site it stands in"});
    file.value(
        "roles", Roles{node},
        {.required = true,
         .help = "\"storage\" may hold copies of LUNs, \"compute\" may run VMs; one or both"});
    file.value("remote", node.remote,
               {.cib = "server reconnect_interval",
                .help = "A compute node that runs Pacemaker Remote instead of Corosync. It has no "
                        "vote, and is reached at the first of its cluster addresses"});
    std::int64_t id = node.id;
    file.value("id", id,
               {.low = 1,
                .high = 0x7fffffff,
                .option = "nodeid",
                .help = "Corosync's nodeid. Without it the order in this file counts, so add new "
                        "nodes at the end"});
    node.id = static_cast<std::uint32_t>(id);
    file.value("memory_mib", node.memory_mib,
               {.cib = "hv_memory",
                .help = "Memory of the host. Where a compute node does not state it, nobody checks "
                        "whether the VMs fit"});
    file.value("reserve_mib", node.reserve_mib,
               {.cib = "hv_memory",
                .help = "Memory that the host keeps for itself; VMs may use the rest"});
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
                .help = "Its watchdog device, like /dev/watchdog. The isolation policies "
                        "\"majority\" and \"arbitrated\" need one in every member"});
    file.value(
        "pool", node.pool,
        {.form = Form::pool,
         .help =
             "Where twinsite makes the disks of LUNs: a volume group of LVM, or VG/POOL for a thin "
             "pool in it. Without it you make them by hand"});
}

// ---- pdus.P

void describe(auto& file, Snmp& snmp) {
    file.value(
        "version", snmp.version,
        {.words = {"1", "2c", "3"},
         .cib = "snmp_version",
         .help =
             "Version of SNMP. Below 3 everybody who can read the network can switch the outlets"});
    file.value("user", snmp.user,
               {.form = Form::word, .cib = "username", .help = "The user; version 3 needs it"});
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
                .help = "The same for \"priv\", when its password is another one"});
}

void describe(auto& file, Pdu& pdu) {
    file.value("site", pdu.site,
               {.required = true, .form = Form::reference, .help = "The site it stands in"});
    file.value("address", pdu.address,
               {.required = true,
                .form = Form::host,
                .cib = "ip",
                .help = "Where it is reached; better a number than a name, which needs a name "
                        "server on a bad night"});
    file.value("port", pdu.port,
               {.low = 1,
                .high = 65535,
                .default_value = Pdu{}.port,
                .cib = "ipport",
                .help = "The port it answers on"});
    file.value("model", pdu.model,
               {.form = Form::word,
                .cib = "model",
                .help = "Its family, as fence_netpdu(8) names it; \"auto\" asks the device"});
    file.object("snmp", pdu.snmp, {.required = true, .help = "How to talk to it"});
}

// ---- luns.L

void describe_disk(auto& file, Volume& volume, bool required) {
    file.value("nodes", Disks{volume.replicas},
               {.required = required,
                .option = "disk",
                .help = "One storage node of each site, with the disk, partition or logical volume "
                        "that holds its copy. DRBD 9 takes a third one, written last: never change "
                        "their order"});
    file.value(
        "device", volume.device,
        {.required = required,
         .form = Form::drbd_device,
         .option = "device",
         .help = "DRBD's device, /dev/drbdN, the same on both nodes and of no other mirror"});
}

void describe(auto& file, Volume& volume) {
    file.value("number", volume.number,
               {.required = true,
                .high = 16383,
                .always_written = true,
                .cib = "luns",
                .option = "volume",
                .help = "The LUN number that initiators see, and DRBD's volume number. Never "
                        "change it: guests would find another disk"});
    file.value("size_mib", volume.size_mib,
               {.help = "Its size. \"deploy\" makes the disks with it where the nodes have a "
                        "\"pool\"; 0: not stated"});
    describe_disk(file, volume, true);
}

void describe(auto& file, MirrorOf of) {
    Mirror& mirror = of.lun.mirror;
    Volume none;
    describe_disk(file, of.lun.has_named_volumes() ? none : of.lun.volumes.front(), false);
    file.value(
        "port", mirror.port,
        {.required = true,
         .low = 1,
         .high = 65535,
         .option = "address",
         .help = "TCP port of the replication, the same on both nodes and of no other mirror"});
    file.value("drbd", mirror.drbd,
               {.words = {"8.4", "9"},
                .option = "node-id",
                .help = "Version of DRBD's kernel module on its nodes: 8.4 and 9 want different "
                        "files. The cluster's \"drbd\" changes the default"});
    file.value("tiebreaker", mirror.tiebreaker,
               {.form = Form::reference,
                .option = "quorum",
                .help = "With DRBD 9 and two copies: a third node without a disk, which votes in "
                        "DRBD's own quorum. Choose one outside the LUN's home"});
    file.value("paths", Paths{mirror.paths},
               {.low = 1,
                .high = 8,
                .help = "With DRBD 9: for each network to replicate over, the address of each of "
                        "the mirror's nodes. Without it their \"storage\" addresses"});
    file.value("protocol", mirror.protocol,
               {.words = {"A", "B", "C"},
                .option = "protocol",
                .help = "C: a write is acknowledged when both sites have it. A: when this site has "
                        "it; what the other lacks is lost with the site. B is in between"});
    file.value("resync_mib", mirror.resync_mib,
               {.low = 1,
                .high = 100000,
                .default_value = Mirror{}.resync_mib,
                .option = "c-max-rate",
                .help = "MiB per second that resyncs may take of the link between the sites"});
    file.value(
        "al_extents", mirror.al_extents,
        {.low = 67,
         .high = 6433,
         .option = "al-extents",
         .help = "Size of DRBD's activity log, in extents of 4 MiB. More extents cost fewer "
                 "metadata writes, and a longer resync after a crash. Without it DRBD's default"});
    file.value("integrity", mirror.integrity,
               {.option = "data-integrity-alg", .help = "Checksums for all data on the wire"});
    file.value(
        "secret_file", mirror.secret_file,
        {.form = Form::path,
         .help = "File whose first line is the shared secret that authenticates the DRBD peers. "
                 "\"deploy\" generates it if it does not exist. Default: no authentication"});
    file.value("verify_days", mirror.verify_days,
               {.high = 365,
                .cib = "verify_days",
                .help = "Days between two comparisons of both copies; 0: never"});
    file.value("verify_window", mirror.verify_window,
               {.form = Form::window,
                .cib = "verify_window",
                .help = "Time of day when comparisons may begin, like \"22:00-05:00\""});
    file.value("max_behind_mib", mirror.max_behind_mib,
               {.cib = "max_behind",
                .help = "With protocol A: how far the peer may be behind before the mirror is "
                        "degraded; 0: any"});
    file.value(
        "link_health", mirror.link_health,
        {.cib = "link_health", .help = "Show a lost or flapping link in Pacemaker's node health"});
}

void describe(auto& file, TargetOf of) {
    Target& target = of.lun.target;
    file.value("iqn", target.iqn,
               {.required = true,
                .form = Form::iscsi_name,
                .cib = "iqn",
                .help = "iSCSI name of the target; each LUN has one of its own"});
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
                .help = "lio is in the kernel, tgt is a daemon"});
    file.value(
        "initiators", target.initiators,
        {.form = Form::iscsi_name,
         .cib = "allowed_initiators",
         .help = "iSCSI names that may log in. Without it everybody who reaches the address"});
    file.value(
        "chap_user", target.chap_user,
        {.form = Form::word,
         .cib = "incoming_username",
         .help = "The user that initiators log in as (CHAP). Without it the name of the LUN"});
    file.value("chap_secret_file", target.chap_secret_file,
               {.form = Form::path,
                .cib = "incoming_password_file",
                .help = "File whose first line is the password that initiators log in with. "
                        "Without it none is asked for"});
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
                .help = "Length of the network's prefix. Without it that of the route"});
    file.value(
        "nic", address.nic,
        {.form = Form::word, .cib = "nic", .help = "Interface. Without it that of the route"});
}

void describe(auto& file, Lun& lun) {
    file.value("home", lun.home,
               {.required = true,
                .form = Form::reference,
                .cib = "site",
                .help = "The site where it is written when nothing is wrong. Its VMs should have "
                        "the same home"});
    std::vector<Volume> named;
    if (lun.has_named_volumes()) {
        named = lun.volumes;
    }
    file.named("volumes", named,
               {.help = "Its disks, when it has several, instead of \"size_mib\", the mirror's "
                        "\"nodes\" and \"device\", and the target's \"lun\". They are mirrored in "
                        "one order, and move together"});
    if (!named.empty()) {
        std::sort(named.begin(), named.end(),
                  [](const Volume& a, const Volume& b) { return a.number < b.number; });
        lun.volumes = std::move(named);
    }
    std::int64_t none = 0;
    file.value("size_mib", lun.has_named_volumes() ? none : lun.volumes.front().size_mib,
               {.help = "Its size. \"deploy\" makes the disks with it where the nodes have a "
                        "\"pool\"; 0: not stated"});
    file.object("mirror", MirrorOf{lun},
                {.required = true, .help = "The two copies, kept alike by DRBD"});
    file.object("target", TargetOf{lun},
                {.help = "The iSCSI target. Without it and \"address\" the VMs use the DRBD device "
                         "on their own host, and the mirror is promoted on both of its nodes"});
    file.object("address", lun.address,
                {.help = "The address that moves with the target; a LUN has both or neither"});
    file.object("second_address", lun.second_address,
                {.help = "The target's address in a second storage network. It moves with the "
                         "first one; when only its network is lost, the LUN stays where it is"});
}

// ---- vms.V

void describe(auto& file, Vm& vm) {
    file.value("home", vm.home,
               {.required = true,
                .form = Form::reference,
                .cib = "site",
                .help = "The site where it runs when nothing is wrong"});
    file.value("luns", VmDisks{vm},
               {.required = true,
                .low = 1,
                .help = "The LUNs that its disks are on, or LUN/VOLUME for one volume of a LUN"});
    file.value("config", vm.config,
               {.form = Form::path,
                .cib = "config",
                .help = "Its domain XML, at this path on every compute node. Without it "
                        "/etc/twinsite/vm/NAME.xml"});
    file.value("memory_mib", vm.memory_mib,
               {.cib = "hv_memory placement-strategy",
                .help = "The most memory it may use; 0: it is placed without looking for room"});
    file.value("cpus", vm.cpus, {.high = 65536, .help = "Its virtual CPUs; see cpu_overcommit"});
    file.value("priority", vm.priority,
               {.low = -1000,
                .high = 1000,
                .cib = "priority",
                .help = "Where room is short, the highest run, and others stop for them"});
    file.value("shutdown_timeout", vm.shutdown_timeout,
               {.high = 86400,
                .cib = "shutdown_timeout",
                .help = "Seconds the guest gets to shut down before it is destroyed; 0: what the "
                        "stop's timeout leaves"});
    file.value("start_timeout", vm.start_timeout,
               {.low = 10,
                .high = 86400,
                .default_value = Vm{}.start_timeout,
                .help = "Seconds after which a start has failed"});
    file.value("stop_timeout", vm.stop_timeout,
               {.low = 10,
                .high = 86400,
                .default_value = Vm{}.stop_timeout,
                .help = "Seconds after which a stop has failed. A host that cannot stop a VM loses "
                        "its power"});
    file.value(
        "monitor_scripts", vm.monitor_scripts,
        {.form = Form::path,
         .cib = "monitor_scripts",
         .help =
             "Programs on its host that check the application in the guest, with every monitor"});
    file.value("guest_check", vm.guest_check,
               {.form = Form::word,
                .cib = "guest_check OCF_CHECK_LEVEL",
                .help = "A command in the guest, as a list of words, that its guest agent runs "
                        "every minute. When it fails the VM is restarted"});
    file.value(
        "after", vm.after,
        {.form = Form::reference, .help = "VMs that start before this one, when both start"});
    file.value("group", vm.group,
               {.form = Form::name, .help = "Any name; VMs of one group stay in one site"});
    file.value("host", vm.host,
               {.form = Form::reference,
                .help = "The host in its home that it prefers. Without it VMs are spread"});
}

// ---- for the whole cluster

void describe(auto& file, Witness witness) {
    file.value("address", witness.address,
               {.form = Form::host,
                .option = "host",
                .help = "Host of a corosync-qnetd; the isolation policy \"majority\" needs it"});
    Arbitration& etcd = witness.arbitration;
    file.value("etcd", etcd.urls,
               {.form = Form::word,
                .high = 5,
                .help = "URLs of an etcd's members, like https://192.0.2.9:2379, one or three; the "
                        "isolation policy \"arbitrated\" needs it"});
    file.value("ca_file", etcd.ca_file,
               {.form = Form::path,
                .help = "Authority of the etcd's certificate, in PEM. Without it the system's"});
    file.value("certificate_file", etcd.certificate_file,
               {.form = Form::path, .help = "Certificate that the hosts show to the etcd, in PEM"});
    file.value("key_file", etcd.key_file,
               {.form = Form::path, .help = "Key of that certificate, readable by root only"});
}

void describe(auto& file, Policy& policy) {
    std::string isolation(to_string(policy.isolation));
    file.value(
        "isolation", isolation,
        {.words = {"keep-home", "majority", "arbitrated"},
         .cib = "stonith-timeout stonith-watchdog-timeout",
         .help = "What happens when the sites lose each other. keep-home: both go on with their "
                 "own LUNs; when a whole site is lost, an operator decides. majority: the site "
                 "that has the witness takes over, and the other resets itself. arbitrated: both "
                 "go on with their own LUNs, and a site that is lost is taken over"});
    policy.isolation = isolation_of(isolation);
    file.value("failback", WhenToReturn{policy},
               {.cib = "cluster-recheck-interval",
                .help = "When LUNs, and the VMs with them, go home after a repair: \"automatic\" "
                        "(at once, the default), \"manual\", or at some hours only, like { "
                        "\"window\": \"22:00-05:00\" }"});
    file.value("vm_follows_lun", policy.vm_follows_lun,
               {.default_value = true,
                .always_written = true,
                .help = "A VM follows its LUN to the other site by live migration. false: it "
                        "stays, and reaches its disks over the link"});
    file.value("overflow", policy.overflow,
               {.default_value = true,
                .always_written = true,
                .help = "A VM that finds no room in the site of its LUN runs in the other. false: "
                        "it does not run then"});
    file.value("storage_loss", policy.leave_without_storage,
               {.words = {"restart", "wait"},
                .default_value = true,
                .cib = "storage_loss_timeout",
                .help = "What a VM does whose host lost only its storage network: restart on "
                        "another host, or wait"});
    file.value("drain_unhealthy", policy.drain_unhealthy,
               {.help = "VMs and LUNs leave a host whose sensors announce its end, where another "
                        "has room for them; see twinsited(8)"});
    file.value("cpu_overcommit", policy.cpu_overcommit,
               {.low = 1,
                .high = 100,
                .help = "How many CPUs of VMs a site may have for each CPU of its hosts. Without "
                        "it they are not counted"});
}

void describe(auto& file, Migration& migration) {
    file.value("transport", migration.transport,
               {.words = {"", "ssh", "tls", "tcp"},
                .cib = "migration_transport",
                .help = "How libvirt's daemons reach each other. Without it TLS"});
    file.value("encrypt", migration.encrypt,
               {.cib = "migration_tls",
                .help = "Send the guest's memory over TLS. \"deploy\" installs the certificates"});
    file.value("user", migration.user,
               {.form = Form::word, .cib = "migration_user", .help = "User of that connection"});
    file.value("network_suffix", migration.network_suffix,
               {.form = Form::word,
                .cib = "migration_network_suffix",
                .help = "Put behind a host's name to get its name in the migration network"});
    file.value("speed_mib", migration.speed_mib,
               {.high = 1000000,
                .cib = "migration_speed",
                .help = "MiB per second that a migration may take of the network; 0: all"});
    file.value(
        "downtime_ms", migration.downtime_ms,
        {.high = 2000000,
         .cib = "migration_downtime",
         .help =
             "Milliseconds that a guest may stand still at the end; 0: the hypervisor's default"});
    file.value("auto_converge", migration.auto_converge,
               {.cib = "migration_auto_converge",
                .help = "Slow a guest down that is too busy to be moved"});
}

void describe(auto& file, Wire& wire) {
    file.value("token_ms", wire.token_ms,
               {.low = 500,
                .high = 600000,
                .default_value = Wire{}.token_ms,
                .option = "token",
                .help = "Milliseconds after which a silent node is lost"});
    file.value("key_file", wire.key_file,
               {.form = Form::path,
                .option = "keyfile",
                .help = "The key that corosync-keygen made, the same on every node"});
    file.value("encryption", wire.encryption,
               {.default_value = true,
                .option = "crypto_cipher",
                .help = "false: whoever reaches the network can change the cluster"});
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
                {.help = "A vote at a third place"});
    file.named("nodes", topology.nodes,
               {.required = true,
                .always_written = true,
                .help = "The hosts, by the names that \"uname -n\" gives there"});
    file.named("pdus", topology.pdus,
               {.always_written = true, .help = "Power distribution units that feed the nodes"});
    file.value("drbd", topology.drbd,
               {.words = {"8.4", "9"},
                .help = "Version of DRBD for every mirror that names none. Without it 8.4"});
    file.named("luns", topology.luns,
               {.always_written = true, .help = "Disks that are mirrored between the sites"});
    file.named("vms", topology.vms, {.always_written = true, .help = "Virtual machines"});
    file.object("policy", topology.policy, {.help = "What happens when something fails"});
    file.object("migration", topology.migration,
                {.help = "How VMs migrate, as parameters of ocf_twinsite_vm(7)"});
    file.object("corosync", topology.wire, {.help = "How the nodes talk to each other"});
}

} // namespace twinsite::site
