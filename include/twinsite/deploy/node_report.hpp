// What a machine says of itself before, and while, it is a node of the cluster.
#pragma once

#include <twinsite/base/port_probe.hpp>
#include <twinsite/deploy/host_report.hpp>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::deploy {

inline constexpr std::size_t largest_node_file = std::size_t{64} << 20U;

enum class Origin {
    other,
    rendered, ///< from the topology; earlier versions are kept
    copied,   ///< from the sending node; it also has a generation (generations.hpp)
};

/// A file as a node has it.
struct FileState {
    std::string digest;
    std::int64_t modified_ms = 0;
    bool operator==(const FileState&) const = default;
};

/// A file as a node needs it.
struct NodeFile {
    std::string path;
    std::string content;
    unsigned mode = 0644;
    std::string group{}; ///< "" for root's
    Origin origin = Origin::other;
    bool operator==(const NodeFile&) const = default;
};

/// What is looked at.
struct Questions {
    std::vector<std::string> disks;         ///< backing devices of mirrors
    std::vector<std::string> mirrors;       ///< DRBD resources
    std::vector<std::string> addresses;     ///< of the other nodes, on every network
    std::vector<NodeFile> files;            ///< is each there, with this content?
    std::string watchdog;                   ///< a device; "" for none
    std::vector<std::string> hypervisors{}; ///< URIs of those that its guests may migrate to
    bool inventory = false;
    bool pools = false; ///< as part of the inventory
    bool libvirt = false;
    bool only_files = false; ///< skip the probes that are otherwise always made
    bool versions = true;
    std::vector<Port> ports{}; ///< also with only_files
    bool operator==(const Questions&) const = default;
};

struct DiskReport {
    std::string device;
    std::int64_t size_mib = 0;
    /// What stands on it, in libblkid's words: "ext4", "LVM2_member", "dos", "drbd".
    std::vector<std::string> holds{};
    bool blank = false;   ///< samples from all over it are zero
    bool missing = false; ///< there is no such device
    std::string error{};  ///< not "": nothing else is known of it
    bool operator==(const DiskReport&) const = default;
};

/// One copy of a mirror.
enum class Copy {
    not_configured, ///< drbdadm does not know it here
    none,           ///< no metadata of DRBD's
    fresh,          ///< metadata that were never connected, and no data
    data,
    unknown,
};

/// Whether a copy may be written here.
enum class Promoted {
    no,
    partly, ///< some of its volumes: DRBD 8.4, after one has joined
    yes,
};

struct MirrorReport {
    std::string name;
    Copy copy = Copy::unknown;
    Promoted promoted = Promoted::no;
    std::string error{}; ///< of an unknown one
    /// Of a partly promoted one: the other volumes. Empty if they are not known.
    std::vector<int> unpromoted{};
    bool operator==(const MirrorReport&) const = default;
};

struct ReachReport {
    std::string address;
    std::string error{}; ///< "": packets as large as the network card's go there and back
    bool operator==(const ReachReport&) const = default;
};

inline constexpr const char* cib_folder = "/var/lib/pacemaker/cib";
inline constexpr const char* qdevice_folder = "/etc/corosync/qdevice/net/nssdb";

struct NodeReport {
    std::string name;   ///< as `uname -n` says it
    std::string system; ///< "Debian GNU/Linux 12 (bookworm)"
    /// By the names of programs; what is not installed is missing.
    std::map<std::string, std::string> versions;
    std::int64_t time_ms = 0; ///< since 1970, UTC
    std::string zone;         ///< "CET +0100"
    std::int64_t memory_mib = 0;
    bool watchdog = false;
    bool cluster_runs = false; ///< Corosync answers, and not for the sample cluster
    /// It has, running or not, the unused cluster of one node that comes with Debian's packages.
    bool sample_cluster = false;
    std::string cluster{};             ///< the name of any other that it runs or is configured for
    std::string cluster_error{};       ///< not "": which cluster it belongs to is unknown
    bool connected = false;            ///< as a remote node, to the members of that cluster
    bool qdevice_certificates = false; ///< corosync-qdevice does not start without
    std::vector<DiskReport> disks{};
    std::vector<MirrorReport> mirrors{};
    std::vector<ReachReport> reach{};
    std::string migration_error{}; ///< of the first of the hypervisors that it cannot connect to
    std::vector<std::string>
        differing{}; ///< paths of files that are missing, or say something else
    Inventory inventory{};
    LibvirtReport libvirt{};
    int protocol = 0; ///< negotiated by send(); with 1, the two parts above are empty
    // Earlier releases leave these two empty.
    std::map<std::string, FileState> files{}; ///< the copied files that exist, by path
    std::string generations{};                ///< the text of generations_file
    XenReport xen{};                          ///< with the versions
    std::vector<Passage> ports{};             ///< one for each of the question's
    bool operator==(const NodeReport&) const = default;
};

} // namespace twinsite::deploy
