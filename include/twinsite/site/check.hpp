// Checks of the topology, and of the engines against it. Pure.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

// What the topology file alone tells about the cluster it describes.

/// duplicate-identity: two things that would answer to the same name, port, device or outlet.
std::vector<Finding> check_identities(const Topology& topology);

/// Power, mirrors, site purity, votes and the isolation policy.
std::vector<Finding> check_placement(const Topology& topology);

/// isolation-policy-incomplete for votes that keep-home does not go with; token-too-short; what is
/// neither authenticated nor encrypted on the wire.
std::vector<Finding> check_votes(const Topology& topology);

/// home-does-not-fit (VMs that do not run at home even when nothing fails), host-loss-does-not-fit,
/// host-loss-leaves-site, site-loss-does-not-fit, largest-vm-exceeds-reserve. Nothing is said of
/// memory while that of a compute node is not stated.
std::vector<Finding> check_capacity(const Topology& topology);

/// All of the above, sorted by severity.
std::vector<Finding> check(const Topology& topology);

// What Corosync's votes mean for the isolation policy.

/// isolation-policy-incomplete: majority, and a member would lose the quorum in a cut though its
/// side has the witness. Nothing is said of nodes that are not among VOTERS.
std::vector<Finding> check_witness_clients(const Topology& topology,
                                           const std::vector<Voter>& voters);

/// The above, and check_corosync_options() for what is in force.
std::vector<Finding> check_quorum(const Topology& topology, const Quorum& quorum);

// Corosync's configuration against the topology: options that give both sides of a cut the quorum,
// that keep service from coming back, or that make the bounds of times.hpp untrue. Pure.

/// corosync.conf in the grammar of corosync.conf(5).
struct CorosyncFile {
    CorosyncOptions options;
    bool encrypted = false;
    std::string key_file;
};
CorosyncFile read_corosync_file(std::string_view text);

/// cluster-policy-mismatch. WHERE is the file, or the name of what was asked.
std::vector<Finding> check_corosync_options(const Topology& topology,
                                            const CorosyncOptions& options,
                                            const std::string& where);

/// The above for FILE, which lies at WHERE; and corosync-not-encrypted.
std::vector<Finding> check_corosync_file(const Topology& topology, const CorosyncFile& file,
                                         const std::string& where);

/// TOPOLOGY with a token as long as Corosync's times in force need, when these are the longer ones:
/// what is rendered for Pacemaker must hold until the new corosync.conf is there.
Topology with_times_in_force(Topology topology, const CorosyncOptions& options);

// What the cluster waits for before it serves again, for whom, and what an admin can do. Pure.

/// cluster-waits: for votes; for the proof that a lost node is off; for the copy of a LUN that may
/// be newer. QUORUM is nothing where Corosync does not answer.
std::vector<Finding> check_waiting(const Topology& topology, const ClusterState& state,
                                   const std::optional<Quorum>& quorum);

/// "BMC 192.0.2.5, outlets 1 and 2 of pdu-rz1": where it can be seen that NODE is off.
std::string outlets_of(const Node& node);

// A VM's libvirt domain XML against the topology.

/// Seconds after which the kernel's initiator stops waiting for a target and fails what guests
/// write (replacement_timeout, iscsid.conf(5)); negative: never.
struct InitiatorTimeouts {
    std::int64_t configured_s = 120;                    ///< for new sessions; open-iscsi's default
    std::map<std::string, std::int64_t> by_target = {}; ///< by iqn, of the sessions there are
};

/// vm-disk-unsafe: VM's disks come through the kernel's initiator, which waits for a shorter time
/// than a LUN may need to move.
std::vector<Finding> check_initiator(const Topology& topology, const Vm& vm, const Xml& domain,
                                     const InitiatorTimeouts& timeout);

/// vm-disk-unsafe: writes that are acknowledged before they are on disk, errors that the guest does
/// not learn of, or that it does not survive. vm-disk-not-on-lun: a disk that is not on one of the
/// VM's LUNs, through its target or, on a converged node, through its mirror device.
/// balloon-enabled: memory that the capacity check cannot count on. DOMAIN is the <domain> element,
/// texts included.
std::vector<Finding> check_domain(const Topology& topology, const Vm& vm, const Xml& domain);

// The live cluster against the topology: what defeats site affinity, what is left over, what is
// not where it belongs.

/// DRBD's options as they are in force on this node, by LUN; missing where they are not known.
using MirrorFencing = std::map<std::string, std::string>;

/// Traps in the constraints and properties of CIB, whoever wrote them.
std::vector<Finding> check_configuration(const Topology& topology, const Xml& cib);

/// leftover-fence-constraint: DRBD's promotion bans on a LUN whose copies are all up to date. While
/// a copy is not, its ban protects the data and is no finding.
std::vector<Finding> check_bans(const Topology& topology, const Xml& cib,
                                const ClusterState& state);

/// Where things run.
std::vector<Finding> check_state(const Topology& topology, const ClusterState& state);

/// All of the above.
std::vector<Finding> check_cluster(const Topology& topology, const Xml& cib,
                                   const ClusterState& state);

/// isolation-policy-incomplete: majority, and NODE's sbd would not end it, or not in time. SECONDS
/// is its SBD_WATCHDOG_TIMEOUT; nothing where sbd has no configuration.
std::vector<Finding> check_sbd(const Topology& topology, const std::string& node,
                               std::optional<std::int64_t> seconds);

/// drbd-policy-mismatch.
std::vector<Finding> check_mirror_options(const Topology& topology, const MirrorFencing& fencing);

/// drbd-version-mismatch: MAJOR is the version of the DRBD module that NODE has loaded.
std::vector<Finding> check_drbd_version(const Topology& topology, const std::string& node,
                                        int major);

/// drbd-versions-mixed: by what the agents tell the cluster.
std::vector<Finding> check_mixed_drbd(const Topology& topology, const ClusterState& state);

/// What a node with DRBD 9 finds of one of its mirrors.
struct MirrorFacts {
    /// While it runs: the node-id of this node and of each peer, by name.
    std::map<std::string, int> node_ids{};
    // While it does not.
    std::string file_fault{};                ///< why drbdadm cannot use its file
    std::vector<std::string> old_metadata{}; ///< disks that still have the metadata of 8.4
};

/// drbd-members-differ, drbd-file-unusable, drbd-metadata-not-converted.
std::vector<Finding> check_drbd_9(const Topology& topology, const Lun& lun, const std::string& node,
                                  const MirrorFacts& facts);

} // namespace twinsite::site
