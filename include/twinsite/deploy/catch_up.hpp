// A replica whose mirror is stopped gets the volumes and sizes that it has missed. Pure.
#pragma once

#include <twinsite/deploy/lvm.hpp>
#include <twinsite/deploy/plan.hpp>

namespace twinsite::deploy {

/// Whether twinsite can create and extend the disk of VOLUME on NODE.
bool can_follow(const site::Topology& topology, const site::Volume& volume,
                const std::string& node);

/// Holds the metadata of VOLUME while its disk is extended.
std::string saved_metadata_file(const site::Volume& volume);

struct ReplicaWork {
    /// If not empty, these come first, and the output of the last is the content of
    /// saved_metadata_file(). It must be written before STEPS.
    std::vector<Step> save{};
    std::vector<Step> steps{};
};
/// What the disk of VOLUME on NODE needs before its mirror connects. REPORTS describe that disk
/// and, if its node is up, the other replica's. LVM is of NODE. HAS_SAVED: NODE has
/// saved_metadata_file(). Error conflict: the disk is unusable, or somebody else's.
Result<ReplicaWork> plan_replica(const site::Topology& topology, const site::Lun& lun,
                                 const site::Volume& volume, const std::string& node,
                                 const Reports& reports, const Lvm& lvm, bool has_saved);

} // namespace twinsite::deploy
