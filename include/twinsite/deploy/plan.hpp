// What remains to be done until the cluster runs. Pure: from what the nodes say, so that a second
// run goes on where the first one ended.
#pragma once

#include <twinsite/deploy/errand.hpp>
#include <twinsite/deploy/preflight.hpp>
#include <twinsite/site/topology.hpp>

#include <set>
#include <string>
#include <vector>

namespace twinsite::deploy {

struct Step {
    std::string node;
    std::string what; ///< "make the metadata of red"
    Program program;
    std::vector<NodeFile> files{}; ///< written before
};

/// Logical volumes for the disks that are missing, where the node has a pool for them.
std::vector<Step> pool_steps(const site::Topology& topology, const Reports& reports);

/// Each node must read "on" of all outlets that feed nodes which answered, and of their BMCs.
std::vector<Step> fencing_steps(const site::Topology& topology, const Reports& reports);
/// Only those for the devices of HOST.
std::vector<Step> fencing_steps_for(const site::Topology& topology, const Reports& reports,
                                    const std::string& host);

/// Metadata where there are none, and a first generation where no copy has data: no full resync
/// where both disks are blank. Copies with data are never touched. NAMED: as for preflight().
/// In REPORTS, "blank" must be proven (disk_preparation.hpp); samples are not enough.
std::vector<Step> mirror_steps(const site::Topology& topology, const Reports& reports,
                               const std::set<std::string>& named);

/// Both disks of a volume of LUN have the size that it states; then the mirror takes it. Errors:
/// conflict for a disk that is too small and in no pool. The nodes in LEFT_OUT grow theirs later.
Result<std::vector<Step>> growth_steps(const site::Topology& topology, const Reports& reports,
                                       const site::Lun& lun, const site::Volume& volume,
                                       const std::set<std::string>& left_out = {});

/// Ends the cluster that came with the packages. Before corosync.conf is written: by the old one,
/// a run that was interrupted knows that this is still to be done.
std::vector<Step> sample_cluster_steps(const Reports& reports);

/// The systemd units that make NODE part of the cluster. The others depend on the first.
std::vector<std::string> cluster_units(const site::Topology& topology, const std::string& node);

/// Has no effect on a node that is already on. None if NODE has no BMC.
std::optional<Program> bmc_power_on(const site::Topology& topology, const std::string& node);

/// Stops and disables on NODE what service_steps() has started.
Step leaving_step(const site::Topology& topology, const std::string& node);

/// What has to run on every node before Pacemaker's configuration can be written.
std::vector<Step> service_steps(const site::Topology& topology, const Reports& reports);

/// Error conflict: copies that have data would get a file with a third one that has none. They
/// would not attach their disks with it.
Status check_third_copies(const site::Topology& topology, const Reports& reports);

/// What NODE has of LUN, according to both drbdadm and the disks. Never not_configured.
Copy copy_on(const Reports& reports, const site::Lun& lun, const std::string& node);

} // namespace twinsite::deploy
