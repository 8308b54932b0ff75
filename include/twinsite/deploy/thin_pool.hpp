// The thin pools that twinsite creates, and how much of a pool may be promised. Pure.
#pragma once

#include <twinsite/deploy/disk_preparation.hpp>
#include <twinsite/deploy/plan.hpp>

namespace twinsite::deploy {

/// Asks for a thin pool in each volume group that is a node's pool, unless the group is tiny, and
/// forbids overcommitment. REPORTS has every host, with its pools.
site::Topology with_thin_pools(site::Topology topology, const Reports& reports);

/// The steps that create the thin pools which missing disks need. They are added to SURVEY.
/// Error conflict: a volume group lacks the space, or the name is taken.
Result<std::vector<Step>> plan_thin_pools(const site::Topology& topology, DiskSurvey& survey);

/// What is about to be added to a pool, in bytes.
struct Commitment {
    std::int64_t volumes = 0;   ///< their sizes
    std::int64_t snapshots = 0; ///< the data of their origins
};

/// Error conflict: with MORE, the volumes in POOL would exceed PERCENT of it, or they and the data
/// that users' snapshots can keep would exceed that by over 20 points. PERCENT 0 allows anything.
Status check_commitment(const Lvm& lvm, const std::string& pool, std::int64_t percent,
                        Commitment more);
/// For the new ones among DISKS. A replacement is never refused.
Status check_commitment(const site::Topology& topology, const std::vector<DiskPreparation>& disks,
                        const DiskSurvey& survey);

} // namespace twinsite::deploy
