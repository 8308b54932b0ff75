// What happens to a disk before DRBD gets it. Replicas skip their initial synchronization only if
// each was zeroed or read in full, and only a disk that is ours or was named is erased. Pure.
#pragma once

#include <twinsite/deploy/lvm.hpp>
#include <twinsite/deploy/preflight.hpp>

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace twinsite::deploy {

enum class Preparation {
    none,         ///< DRBD synchronizes it
    check_start,  ///< the same; refused if its first sectors hold data
    clear_start,  ///< the same, after its signatures have been erased
    prefer_zeros, ///< as demand_zeros; its samples are all zeros
    demand_zeros, ///< read in full, and refused if it holds data
    zero,
    discard,  ///< an existing thin volume
    new_thin, ///< reads as zeros already
};

struct DiskPreparation {
    site::Replica at;
    Preparation action = Preparation::none;
    bool ours = false; ///< it has new_volume_tag, or is about to be created with it
    bool has_metadata = false;
    std::string pool{};               ///< where it needs space, if anywhere
    std::int64_t needed_bytes = 0;    ///< in that pool
    std::int64_t committed_bytes = 0; ///< the size of a thin volume that is new, and no replacement
};

struct DiskSurvey {
    Reports reports;
    std::map<std::string, Lvm> lvm{}; ///< by node
    std::set<std::string> named{};    ///< NODE:DEVICE, from --use-disk
    std::set<std::string> joining{};  ///< DRBD devices that are new to a running mirror
};

/// For every disk that is not yet a replica.
std::vector<DiskPreparation> plan_preparation(const site::Topology& topology,
                                              const DiskSurvey& survey);

/// Error conflict: a node lacks the space for all of DISKS together.
Status check_preparation_space(const std::vector<DiskPreparation>& disks, const DiskSurvey& survey);

/// For a mirror of OLD_BYTES that grows to the size of VOLUME. Returns 0 if DRBD must synchronize
/// the new space. Otherwise it is zero on all replicas, except for the returned number of bytes at
/// its start, which held DRBD's metadata. Error conflict: a snapshot, or too little space.
Result<std::int64_t> check_growth(const site::Volume& volume, const std::map<std::string, Lvm>& lvm,
                                  std::int64_t old_bytes);
/// The same after the new space of the thick volumes on the nodes ZEROED has been zeroed.
Result<std::int64_t> check_growth(const site::Volume& volume, const std::map<std::string, Lvm>& lvm,
                                  std::int64_t old_bytes, const std::set<std::string>& zeroed);

/// The size that each disk of VOLUME needs, including DRBD's metadata.
std::int64_t backing_bytes(const site::Volume& volume);

/// The size to ask for so that a new volume ON a LUN holds BYTES. If BYTES is all of another volume
/// with as many replicas, the new one gets exactly that size.
std::int64_t volume_mib_for(std::int64_t bytes, const site::Lun* on = nullptr);

/// How much of a disk of DISK_BYTES precedes DRBD's internal metadata.
std::int64_t drbd_data_bytes(std::int64_t disk_bytes, std::int64_t peers = 1);

} // namespace twinsite::deploy
