// The storage nodes: snapshots below the copies of the mirrors, and writing through the mirrors.
#pragma once

#include "lib/operations/disks/image_exports.hpp"

#include <twinsite/backup/blocks.hpp>
#include <twinsite/backup/snapshot.hpp>
#include <twinsite/operations/backups.hpp>
#include <twinsite/operations/disks/node_sessions.hpp>
#include <twinsite/operations/disks/subject.hpp>

#include <map>
#include <vector>

namespace twinsite::operations {

using Snapshots = std::vector<backup::Snapshot>;
using Images = std::vector<backup::Image>;

/// The locks for overwriting the disks of SUBJECT, or else VOLUMES. Other VMs remain available.
Result<Locks> disk_locks(Environment& env, const std::string& subject,
                         const std::vector<std::string>& volumes = {});
/// For a long copy that also edits the configuration. Restores and drains can run beside it.
inline constexpr const char* topology_lock = "topology";

class Storage {
public:
    /// ENV and TOPOLOGY outlive it, and it outlives its images.
    Storage(Environment& env, const site::Topology& topology)
        : env_(env)
        , topology_(topology)
        , nodes_(env) {}

    [[nodiscard]] NodeSessions& nodes() { return nodes_; }

    /// The output of lvs on NODE. It is read again by take(), and after each change of a snapshot.
    Result<std::string> listing(const std::string& node);
    /// Of the subject KEY, or of all with "", on the nodes that answer.
    Result<Snapshots> list(const std::string& key);
    /// Error: a node that was asked for anything did not answer.
    [[nodiscard]] Status all_answered() const;
    Status remove(const Snapshots& snapshots);

    /// Error conflict: take() would find no logical volume or no room.
    Status check_room_for_snapshots(const Subject& subject);
    /// Unless they are kept, the nodes remove them when this ends, however it does.
    Result<Snapshots> take(const Subject& subject, const std::string& name,
                           const FreezeOptions& freeze);
    /// Of the snapshots taken, as while_quiesced() returns it.
    [[nodiscard]] const std::string& consistency() const { return consistency_; }
    /// Call it regularly while they are read. Error conflict: their replica has been promoted.
    Status watch();
    Status keep(const Snapshots& snapshots);
    /// Removes them now.
    Status discard();

    /// The disks of SUBJECT as SNAPSHOTS have them. Reading those of take() fails once their copy
    /// is promoted: its disks are then needed for the guests.
    Result<Images> images(const Subject& subject, const Snapshots& snapshots);

    /// DISK as SNAPSHOT has it. Valid until a snapshot is removed or kept.
    Result<ExportedImage> exported(const backup::Snapshot& snapshot, const site::DomainDisk& disk);

    /// Overwrites the disks of SUBJECT, whose VMs have to be stopped. Once it has begun, they do
    /// not start until it has been done to its end. Without YES it is only checked. SOURCES: of a
    /// rollback, the snapshots behind IMAGES.
    Status overwrite(const Subject& subject, const Images& images, bool yes,
                     const Snapshots& sources = {});
    /// The same for VOLUMES, one for each image, that no VM uses. Their rest is zeroed.
    Status fill(const std::vector<std::string>& volumes, const Images& images, bool yes);

private:
    bool can_snapshot(const std::string& node, const std::string& disk);
    Result<backup::Copy> look_at_copy(const site::Lun& lun, const std::string& node);
    Result<std::string> node_for(const site::DomainDisk& disk);
    Status make_way(const Subject& subject, const std::string& name);
    Status check_copies(bool current);

    Environment& env_;
    const site::Topology& topology_;
    std::string consistency_;
    NodeSessions nodes_;
    ImageExports exports_;
    std::map<const site::Lun*, backup::Copy> copies_; ///< that take() has chosen, as they were then
    std::map<std::string, std::string> listings_;
    TimePoint next_look_;
};

} // namespace twinsite::operations
