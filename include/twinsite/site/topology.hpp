// What belongs where: the topology file as values. Names are unique within their kind and are
// references to each other; a Topology that lib/config returned refers to nothing that is missing.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

struct Outlet {
    std::string pdu;
    std::string outlet;
    bool operator==(const Outlet&) const = default;
};

/// The management controller of a host: iDRAC, iLO, IMM. It has power only as long as its host has.
struct Bmc {
    std::string address;
    std::string type = "ipmi"; ///< or redfish
    std::int64_t port = 0;     ///< 0: that of the protocol
    std::string user;
    std::string secret_file;  ///< password; never in the CIB
    std::string system;       ///< redfish: path of the host, "" where the BMC has only one
    bool self_signed = false; ///< redfish: nobody vouches for its certificate
    bool operator==(const Bmc&) const = default;
};

struct Node {
    std::string name; ///< as `uname -n` and Pacemaker call it
    std::string site;
    bool storage = false;                       ///< may hold mirrors and targets
    bool compute = false;                       ///< may run VMs
    std::int64_t memory_mib = 0;                ///< 0: not stated
    std::int64_t reserve_mib = 0;               ///< kept for the host itself
    std::int64_t cpus = 0;                      ///< 0: not stated
    std::vector<std::string> cluster_addresses; ///< one per corosync link
    std::string storage_address;   ///< DRBD and iSCSI; the first cluster address if none
    std::string migration_address; ///< live migration; "" when not stated
    std::optional<Bmc> bmc;        ///< see Policy::pdu_before_bmc
    std::vector<Outlet> power;     ///< every outlet that feeds the node
    std::string watchdog;          ///< device, "" for none
    /// Where disks of LUNs are made: "vg0", a volume group of LVM, or "vg0/thin", a thin pool in
    /// it.
    std::string pool;
    std::uint32_t id = 0; ///< corosync's nodeid; 0 for a remote node
    /// It runs Pacemaker Remote instead of Corosync: it has no vote, and a member manages it.
    bool remote = false;
    std::int64_t pool_mib = 0; ///< of the thin pool, if deploy is to create it

    [[nodiscard]] std::int64_t usable_mib() const { return memory_mib - reserve_mib; }
    /// Those of the cluster, of storage and of migrations, each once.
    [[nodiscard]] std::vector<std::string> addresses() const;
    /// Nothing outside of the node can switch it off.
    [[nodiscard]] bool cannot_be_fenced() const { return power.empty() && !bmc; }
    /// Where the file names OUTLET, one of "power": "/nodes/rz1-a/power/0". The BMC comes first.
    [[nodiscard]] std::string place_of(const Outlet& outlet) const;
    bool operator==(const Node&) const = default;
};

struct Snmp {
    std::string version = "3";    ///< 1, 2c or 3
    std::string user;             ///< version 3
    std::string auth;             ///< MD5, SHA, SHA-256 ...; "" for none
    std::string priv;             ///< DES, AES, AES-256 ...; "" for none
    std::string secret_file;      ///< passphrase or community; never in the CIB
    std::string priv_secret_file; ///< privacy passphrase; "" when it is the same
    bool operator==(const Snmp&) const = default;
};

struct Pdu {
    std::string name;
    std::string site;
    std::string address;
    std::int64_t port = 161;
    std::string model = "auto";
    Snmp snmp = {};
    bool operator==(const Pdu&) const = default;
};

struct Replica {
    std::string node;
    std::string disk; ///< the backing device there
    bool operator==(const Replica&) const = default;
};

/// One disk of a LUN. All of them are mirrored together, in one order, and move together.
struct Volume {
    std::string name;              ///< "" for the only one of a LUN that names none
    std::int64_t number = 0;       ///< LUN number that initiators see
    std::int64_t size_mib = 0;     ///< 0: not stated
    std::string device;            ///< /dev/drbdN
    std::vector<Replica> replicas; ///< two or three, the same nodes for all of a LUN

    /// N of /dev/drbdN; -1 when the device is called otherwise.
    [[nodiscard]] std::int64_t drbd_minor() const;
    bool operator==(const Volume&) const = default;
};

/// One network that a mirror replicates over: the address of each node in it, by name.
using MirrorPath = std::map<std::string, std::string>;

struct Mirror {
    std::int64_t port = 0;
    std::string drbd = "8.4"; ///< 8.4 or 9: neither reads the other's file
    std::string protocol = "C";
    /// MiB per second that resyncs may take of the wire between the sites.
    std::int64_t resync_mib = 100;
    /// DRBD's al-extents, of 4 MiB each; 0: its default.
    std::int64_t al_extents = 0;
    bool integrity = false;          ///< checksums on the wire
    std::int64_t verify_days = 0;    ///< between two comparisons of both copies, 0: never
    std::string verify_window;       ///< "22:00-05:00", local time; "" for any time
    std::int64_t max_behind_mib = 0; ///< protocol A: how far the peer may be behind, 0: any
    bool link_health = false;        ///< a lost or flapping link shows in Pacemaker's node health
    std::string tiebreaker{};        ///< DRBD 9: a node that votes and has no copy; "" for none
    std::vector<MirrorPath> paths{}; ///< DRBD 9; none: over the nodes' storage addresses
    std::string secret_file{};       ///< shared secret that authenticates the peers; "" for none
    std::int64_t resync_priority = 0;
    bool operator==(const Mirror&) const = default;
};

/// One storage network: the fixed address of each replica's node in it, by name.
using Fabric = std::map<std::string, std::string>;

/// A fixed address on which a storage node presents a LUN.
struct Portal {
    std::string node{};
    std::string ip{};
    std::size_t fabric = 0; ///< index into Target::portals; users count from 1
    bool operator==(const Portal&) const = default;
};

/// An initiator that logs in by itself, with its own volumes and credentials.
struct Client {
    std::string initiator{};
    std::vector<std::string> volumes{};
    std::string chap_user{};
    std::string chap_secret_file{};
    bool operator==(const Client&) const = default;
};

struct Target {
    std::string iqn;
    std::string implementation = "lio";  ///< lio or tgt
    std::vector<std::string> initiators; ///< empty: any initiator
    std::string chap_user;
    std::string chap_secret_file;
    std::string grant_volume{}; ///< stores the grant record; "" for a target without grants
    bool grant_enforce = true;
    std::vector<std::string> external_volumes{}; ///< open to INITIATORS without a grant
    std::vector<Fabric> portals{};               ///< none: the target listens on a floating address
    std::int64_t grant_port = 3261;
    std::vector<Client> clients{};
    std::vector<std::string> reservation_volumes{}; ///< their SCSI reservations are mirrored
    bool operator==(const Target&) const = default;
};

struct Address {
    std::string ip;
    std::int64_t prefix = 0;
    std::string nic;
    bool operator==(const Address&) const = default;
};

struct Lun {
    std::string name;
    std::string home;                      ///< a site
    std::vector<Volume> volumes{Volume{}}; ///< at least one; by number
    Mirror mirror;
    Target target;
    Address address;
    /// In a second storage network; without ip: none. Its loss moves nothing.
    Address second_address{};
    /// A file system for image files, served by NFS on ADDRESS. It has no target.
    bool datastore = false;

    /// VMs use the mirror's device on their own host, without iSCSI; both copies are promoted, so
    /// that a VM can move by live migration.
    [[nodiscard]] bool converged() const { return !has_target() && !datastore; }
    /// It is served by iSCSI, on a floating address or on fixed portals.
    [[nodiscard]] bool has_target() const { return !target.iqn.empty(); }
    /// Both storage nodes present it on fixed portals, and hosts use a multipath device.
    [[nodiscard]] bool multipath() const { return !target.portals.empty(); }
    [[nodiscard]] bool is_datastore() const { return datastore; }
    /// Its floating addresses: none, one, or one in each storage network.
    [[nodiscard]] std::vector<Address> addresses() const;
    /// Its fixed portals, in the order of the replicas and then of the fabrics.
    [[nodiscard]] std::vector<Portal> portals() const;
    /// All floating and fixed addresses on which it may be served.
    [[nodiscard]] std::vector<std::string> service_ips() const;
    /// The first client that VOLUME is exported to; null if there is none.
    [[nodiscard]] const Client* client_of(const Volume& volume) const;
    [[nodiscard]] bool has_named_volumes() const { return !volumes.front().name.empty(); }
    [[nodiscard]] bool has_grants() const { return !target.grant_volume.empty(); }
    [[nodiscard]] bool is_grant_volume(const Volume& volume) const {
        return has_grants() && volume.name == target.grant_volume;
    }
    /// That hold its data: one per site, and on DRBD 9 perhaps a third.
    [[nodiscard]] const std::vector<Replica>& replicas() const { return volumes.front().replicas; }
    [[nodiscard]] bool has_replica_on(std::string_view node) const;
    /// The nodes that run its mirror: those with a copy, then the tiebreaker.
    [[nodiscard]] std::vector<std::string> members() const;
    [[nodiscard]] bool has_member(std::string_view node) const;
    /// The number that DRBD knows VOLUME by: a DRBD resource without volume sections has volume 0.
    [[nodiscard]] std::int64_t drbd_volume(const Volume& volume) const;
    /// Where the file says what VOLUME is: "/luns/red/mirror", "/luns/red/volumes/data".
    [[nodiscard]] std::string place_of(const Volume& volume) const;
    bool operator==(const Lun&) const = default;
};

struct Vm {
    std::string name;
    std::string home; ///< a site
    std::vector<std::string> luns;
    std::vector<std::string> volumes; ///< "LUN/VOLUME": of that LUN it uses only these
    std::string config;               ///< path of the domain XML, on every compute node
    std::int64_t memory_mib = 0;
    std::int64_t cpus = 0;
    std::int64_t priority = 0;
    std::int64_t shutdown_timeout = 0; ///< seconds; 0: what the agent makes of the stop's timeout
    std::int64_t start_timeout = 120;  ///< seconds; then the start has failed
    std::int64_t stop_timeout = 180;   ///< seconds; then its host loses its power
    std::vector<std::string> monitor_scripts; ///< programs on its host that check the application
    std::vector<std::string> guest_check;     ///< a command in the guest that checks it, in words
    std::vector<std::string> after;           ///< VMs that start before it
    std::string group;                        ///< VMs of one group stay in one site
    std::string host;                         ///< preferred host, "" to let twinsite spread the VMs
    bool backup = true;                       ///< included in scheduled backups
    std::vector<std::string> allowed_hosts{}; ///< empty: all compute nodes
    bool restart_on_failure = true;           ///< of the guest, its host or its site
    bool restart_on_shutdown = true;          ///< after the guest has powered itself off
    std::int64_t migration_timeout = 0;       ///< seconds; 0: as Migration says
    bool test_restore = true;                 ///< included in scheduled test restores

    /// Never the grant volume.
    [[nodiscard]] bool uses(const Lun& lun, const Volume& volume) const;
    /// Its LUNs, or where it uses only some volumes of one those: "red", "blue/data".
    [[nodiscard]] std::vector<std::string> disks() const;
    bool operator==(const Vm&) const = default;
};

/// A network for guests, on a bridge or on an uplink that every compute host has.
struct Network {
    std::string name{};
    std::string bridge{};
    std::string uplink{};
    std::int64_t vlan = 0; ///< 0: untagged

    /// Whether twinsite creates a bridge for it, rather than only naming one.
    [[nodiscard]] bool has_own_bridge() const { return vlan > 0 || !uplink.empty(); }
    /// The bridge that its guests are connected to.
    [[nodiscard]] std::string guest_bridge() const {
        return has_own_bridge() ? "ts-" + name : bridge;
    }
    bool operator==(const Network&) const = default;
};

/// VMs that must not share a host, or a site.
struct AntiAffinity {
    std::string name{};
    std::vector<std::string> vms{};
    bool by_site = false;
    bool strict = false; ///< a VM stays stopped rather than break the rule
    bool operator==(const AntiAffinity&) const = default;
};

enum class Isolation { keep_home, majority, arbitrated };
enum class Failback { automatic, manual, window };

struct Policy {
    Isolation isolation = Isolation::keep_home;
    Failback failback = Failback::automatic;
    std::string window; ///< "22:00-05:00", local time, with Failback::window
    bool vm_follows_lun = true;
    bool overflow = true;
    /// A VM leaves a host that lost its storage network, when another host has it.
    bool leave_without_storage = true;
    /// VMs and LUNs leave a host whose health is red, as far as others can take them.
    bool drain_unhealthy = false;
    std::int64_t cpu_overcommit = 0; ///< CPUs of VMs for each one of a host; 0: not counted
    /// Seconds for which a host or replica must have been stable before anything fails back to it.
    std::int64_t failback_delay = 0;
    /// The sizes of the volumes in a thin pool may add up to this share of it; 0: any.
    std::int64_t thin_commit_percent = 0;
    /// A node with outlets and a BMC is fenced through the outlets first.
    bool pdu_before_bmc = false;
    bool ssh_trust = false;
    bool spread_volumes = false;
    bool operator==(const Policy&) const = default;
};

/// How VMs migrate: parameters handed to the VM agent. "" leaves the agent's default.
struct Migration {
    std::string transport;
    std::string user;
    std::string network_suffix;
    std::int64_t speed_mib = 0;   ///< MiB per second, 0: as fast as it goes
    std::int64_t downtime_ms = 0; ///< how long a guest may stand still, 0: the hypervisor's default
    bool auto_converge = false;   ///< a guest that is too busy to be moved is slowed down
    bool encrypt = false;         ///< the memory stream uses TLS, too
    std::int64_t link_mbit = 0;   ///< of the slowest link between two hosts, 0: unknown
    std::int64_t timeout = 0;     ///< seconds, 0: derived from each VM's memory
    /// The permitted downtime rises to this while a migration does not converge, 0: it does not.
    std::int64_t max_downtime_ms = 0;
    bool operator==(const Migration&) const = default;
};

/// Corosync's wire.
struct Wire {
    /// After how long a silent node is lost; see times.hpp for what follows from it.
    std::int64_t token_ms = 2200;
    /// The same key on every node, as corosync-keygen(8) makes it.
    std::string key_file = "/etc/corosync/authkey";
    /// false: whoever reaches the wire can change the cluster.
    bool encryption = true;
    bool operator==(const Wire&) const = default;
};

/// An etcd at a third place, for the isolation policy "arbitrated".
struct Arbitration {
    std::vector<std::string> urls;
    std::string ca_file;          ///< "" for the system's authorities
    std::string certificate_file; ///< the hosts show it
    std::string key_file;
    std::int64_t lease_s = 8;
    std::string host{}; ///< where deploy installs etcd; "" for one that the administrator manages
    bool operator==(const Arbitration&) const = default;
};

/// A restic repository. The files are on the host that has the backups.
struct OffsiteCopy {
    std::string repository_file{}; ///< "" for no off-site copy
    std::string password_file{};
    std::string credentials_file{}; ///< for S3
    bool append_only = false;
    bool operator==(const OffsiteCopy&) const = default;
};

/// How a backup is booted to prove that it can be restored.
struct RestoreTest {
    std::int64_t every_days = 0; ///< 0: not scheduled
    std::int64_t timeout = 600;  ///< seconds
    std::int64_t memory_mib = 0; ///< the most that a test guest gets; 0: all of its own
    std::string check{};         ///< a program on the host; "": ask the guest agent
    bool operator==(const RestoreTest&) const = default;
};

struct BackupSchedule {
    std::string to{};         ///< "" for no scheduled backups
    std::string at = "02:00"; ///< local time
    std::int64_t every_hours = 24;
    std::int64_t keep = 14;
    std::int64_t bandwidth_mib = 0;   ///< per second; 0: unlimited
    std::vector<std::string> nodes{}; ///< empty: all compute nodes
    std::int64_t keep_daily = 0;
    std::int64_t keep_weekly = 0;
    std::int64_t keep_monthly = 0;
    OffsiteCopy offsite{};
    RestoreTest test{};
    bool operator==(const BackupSchedule&) const = default;
};

struct BalanceSchedule {
    std::int64_t max_moves = 0; ///< per run; 0: no scheduled balancing
    std::string window{};       ///< "22:00-05:00", local time; "" for any time
    bool operator==(const BalanceSchedule&) const = default;
};

struct Topology {
    std::string cluster;
    std::vector<std::string> sites;
    std::string witness; ///< address of a corosync-qnetd, "" for none
    Arbitration arbitration;
    std::vector<Node> nodes;
    std::vector<Pdu> pdus;
    std::vector<Lun> luns;
    std::vector<Vm> vms;
    Policy policy;
    Migration migration;
    Wire wire;
    std::string drbd{}; ///< the version of mirrors that name none; "" when not stated
    BackupSchedule backup{};
    std::vector<AntiAffinity> anti_affinity{};
    BalanceSchedule balance{};
    std::string hypervisor = "kvm"; ///< or xen
    std::vector<Network> networks{};

    [[nodiscard]] bool xen() const { return hypervisor == "xen"; }
    [[nodiscard]] std::string libvirt_uri() const {
        return xen() ? "xen:///system" : "qemu:///system";
    }
    [[nodiscard]] const Lun* lun(std::string_view name) const;
    [[nodiscard]] const Node* node(std::string_view name) const;
    [[nodiscard]] const Network* network(std::string_view name) const;
    /// The nodes that run Corosync and have a vote: all but the remote ones.
    [[nodiscard]] std::vector<Node> members() const;
    [[nodiscard]] bool has_remote_nodes() const;
    [[nodiscard]] const Pdu* pdu(std::string_view name) const;
    /// DRBD 9's node-id of MEMBER, which stands in the metadata and must never change: the first
    /// copy in each site has that site's number, a third member has 2.
    [[nodiscard]] int drbd_node_id(const Lun& lun, std::string_view member) const;
    bool operator==(const Topology&) const = default;
};

std::string_view to_string(Isolation isolation);
/// keep_home for a word that is none.
Isolation isolation_of(std::string_view word);
std::string_view to_string(Failback failback);

} // namespace twinsite::site
