// A volume joins a mirror that runs, or leaves it, while the LUN's others serve. Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/deploy/plan.hpp>
#include <twinsite/process/command.hpp>

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::deploy {

/// What drbdadm would do to the volumes of one DRBD resource: their device minors.
struct VolumeChanges {
    bool runs = true; ///< false: it is not there, and its next start reads the file
    std::set<std::int64_t> joining;
    std::set<std::int64_t> leaving;
    bool operator==(const VolumeChanges&) const = default;
};

/// From the answer to a Rehearsal.
VolumeChanges volume_changes(std::string_view rehearsed);

/// One of the two disks of a volume that is to join.
struct NewDisk {
    site::Replica at;
    bool blank = true; ///< proven to be all zeros (disk_preparation.hpp)
    bool made_in_pool = false;
    /// Of DRBD's metadata; "" of such that were never used, nothing without metadata.
    std::optional<std::string> generation{};
    std::int64_t bytes = 0; ///< 0 while it does not exist
};

/// The refusal of a disk that is neither empty nor named with --use-disk.
Error disk_holds_data(const site::Replica& at);

/// The disks of VOLUME as the nodes see them, without generations: those have to be asked for where
/// DiskReport::holds names DRBD.
std::vector<NewDisk> new_disks(const site::Topology& topology, const Reports& reports,
                               const site::Volume& volume);
bool may_have_generation(const Reports& reports, const site::Replica& at);
Step ask_for_generation(const site::Lun& lun, const site::Volume& volume, const site::Replica& at);
/// Errors: internal when drbdmeta says something else.
Result<std::optional<std::string>> generation_in(const process::Output& output);

/// Metadata with one generation, GENERATION where there is none yet, that call each disk up to
/// date. They have to be there before any file of DRBD's names the volume: a copy with a volume
/// that is not up to date is never promoted. Errors: conflict for disks with other data.
Result<std::vector<Step>> metadata_steps(const site::Lun& lun, const site::Volume& volume,
                                         const std::vector<NewDisk>& disks,
                                         const std::string& generation);

/// One copy of a mirror that runs, and the file that its DRBD resource is to have.
struct RunningCopy {
    std::string node;
    bool promoted = false;
    NodeFile file;
    VolumeChanges changes{};
};

/// The files take effect, where LUN is promoted at last.
std::vector<Step> joining_steps(const site::Lun& lun, std::vector<RunningCopy> copies);

/// DRBD 8.4 promotes volumes, not resources: those that have joined a promoted copy.
std::vector<Step> promotion_steps(const site::Topology& topology, const Reports& reports);

/// The files take effect, where LUN is promoted first; it does not use VOLUME any more.
std::vector<Step> leaving_steps(const site::Lun& lun, const site::Volume& volume,
                                std::vector<RunningCopy> copies);

/// Deletes the logical volumes of VOLUME, where they are in the nodes' pools. No error when they
/// are gone.
std::vector<Step> deletion_steps(const site::Topology& topology, const site::Volume& volume);

} // namespace twinsite::deploy
