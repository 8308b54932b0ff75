// Checks of the topology, and of the engines against it. Pure.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/quorum.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>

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

/// Whether NODE takes part in this part of the cluster.
bool is_member(const ClusterState& state, std::string_view node);

} // namespace twinsite::site
