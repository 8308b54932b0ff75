// Snapshots of LVM below one copy of a mirror. All that is known of one stands in its tags, so
// there is no list that could be wrong; what lacks them is another tool's. Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/deploy/lvm.hpp>
#include <twinsite/site/topology.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace twinsite::backup {

/// Of one volume. Those with the same subject, name and time were taken together.
struct Snapshot {
    enum class State { unfinished, good, overflowed, unsupported };

    std::string subject; ///< "vm:web", "lun:red"
    std::string name;
    std::int64_t time = 0;  ///< seconds since 1970
    std::string volume{};   ///< "red/data"
    std::int64_t bytes = 0; ///< of the volume, without DRBD's metadata
    std::string node{};
    std::string path{};
    State state = State::unfinished;
    std::string problem{}; ///< why it is unsupported: its tags have a newer format

    /// Whether a backup has kept it for the next one.
    [[nodiscard]] bool is_base() const;
    bool operator==(const Snapshot&) const = default;
};
std::string_view to_string(Snapshot::State state);

/// The name of those that last for one command. Nobody else can give it.
inline constexpr const char* temporary = "_temporary";
/// Begins the names of the thin snapshots that backups keep as the base of the next one.
inline constexpr const char* base_prefix = "_base-";
/// Error invalid_config.
Status check_snapshot_name(const std::string& name);

/// Whether this release may use and remove it.
bool is_own_snapshot(const deploy::LogicalVolume& volume);
/// Error conflict: one of them is unsupported, and must be left as it is.
Status check_supported(const std::vector<Snapshot>& parts);
/// Error conflict: those of one name cannot be rolled back to.
Status check_rollback(const std::vector<Snapshot>& parts);

using Words = std::vector<std::string>;

/// What this prints is the LISTING of the next two.
Words list_command();
std::vector<Snapshot> snapshots_in(const std::string& node, std::string_view listing);
std::vector<Snapshot> snapshots_in(const std::string& node, const deploy::Lvm& lvm);
/// Those that must make room for the guests in the thin pool below DISK, in that order: the bases
/// of backups and, if the pool is nearly full, what running backups and clones are reading.
std::vector<Snapshot> snapshots_to_drop(const std::string& node, const deploy::Lvm& lvm,
                                        const std::string& disk);
/// Sets the path of SNAPSHOT, which is to be one of DISK.
/// Errors: conflict when that is no logical volume, or there is no room.
Result<Words> create_command(Snapshot& snapshot, const std::string& disk, std::string_view listing);
/// Makes it "good".
Words finish_command(const Snapshot& snapshot);
/// Succeeds also when there is none.
Words remove_command(const Snapshot& snapshot);

/// One copy of a mirror, by `drbdadm role` and `drbdadm dstate`.
struct Copy {
    std::string node;
    bool promoted = false;
    bool current = false; ///< it has every write that was acknowledged

    bool operator==(const Copy&) const = default;
};
Copy copy_from(const site::Lun& lun, const std::string& node, std::string_view roles,
               std::string_view disk_states);
/// By `drbdadm dstate`: the node is connected to all its peers, and no disk needs a resync.
bool is_in_sync(std::string_view disk_states);
/// Where a snapshot costs the guests least. Error conflict: none is current.
Result<Copy> choose_copy(const site::Topology& topology, const site::Lun& lun,
                         std::vector<Copy> copies);

} // namespace twinsite::backup
