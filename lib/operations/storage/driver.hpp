// What the disk commands do differently on each kind of storage. The defaults are those of a
// volume.
#pragma once

#include "lib/operations/disks/image_exports.hpp"
#include "lib/operations/provision/image.hpp"

#include <twinsite/backup/mirror_writer.hpp>
#include <twinsite/operations/disks/space.hpp>
#include <twinsite/operations/edited_topology.hpp>
#include <twinsite/operations/provision.hpp>
#include <twinsite/site/storage.hpp>

#include <memory>

namespace twinsite::operations {

inline constexpr const char* multipath_helper = "twinsite-multipath";

/// "red/data" or "store/web.qcow2".
std::string name_of(const NamedDisk& disk);
/// DISK is on a LUN.
inline NamedDisk named(const site::DomainDisk& disk) {
    return {disk.lun, disk.volume, disk.file};
}
/// The LUN that is, or would hold, the disk called NAME; null if there is none.
const site::Lun* lun_of(const site::Topology& topology, const std::string& name);
bool holds_image_files(const site::Lun* lun);
/// What a VM lists in its "luns" to use the disk called NAME.
std::string topology_entry_of(const site::Topology& topology, const std::string& name);
/// A new disk on LUN that is named after STEM: "red/web", or "red/web-disk1" if a VM has that one.
std::string default_disk_name(const site::Topology& topology, const std::string& lun,
                              const std::string& stem);
/// "192.0.2.1:3260", "[2001:db8::1]:3260".
std::string iscsi_portal(const std::string& ip);

/// A disk of a new VM.
struct DesignedDisk {
    enum class Volume { existing, to_create, from_interrupted_run };

    std::string name; ///< LUN, LUN/VOLUME or DATASTORE/FILE
    Volume volume = Volume::existing;
    std::optional<SourceImage> image{};
    std::int64_t bytes = 0;       ///< its size, if that was specified
    const char* option = "--lun"; ///< the one that takes an existing disk in its place
};

/// Contents on their way onto a disk.
struct DiskWrite {
    backup::Image image;
    site::DomainDisk disk;
    bool revokes_grants = false;
    std::int64_t reserve_bytes = 0; ///< needed beyond the estimate
    std::vector<ReplicaSpace> space{};
    backup::MirrorTarget target{};
    std::vector<backup::WriteEstimate> estimates{}; ///< for each of the target's replicas
};

class DiskDriver {
public:
    DiskDriver() = default;
    DiskDriver(const DiskDriver&) = delete;
    DiskDriver& operator=(const DiskDriver&) = delete;
    virtual ~DiskDriver() = default;

    // Names

    /// The name of a disk called STEM on LUN.
    [[nodiscard]] virtual std::string disk_name(const std::string& lun,
                                                const std::string& stem) const;
    /// Whether the topology has an entry for DISK, and so says which VMs use it.
    [[nodiscard]] virtual bool is_listed(const NamedDisk& /*disk*/) const { return true; }
    /// Error conflict: a VM or a client has DISK according to the files on this node.
    virtual Status check_unassigned(const site::Topology& topology, const NamedDisk& disk) const;
    virtual Result<bool> exists(Environment& env, const site::Topology& topology,
                                const std::string& name) const;

    // Creating and removing

    /// The change to TOPOLOGY that a new disk called NAME needs.
    virtual Result<Edit> adding(const site::Topology& topology, const std::string& name,
                                std::int64_t mib) const;
    /// The steps that create the empty DISK, beyond deploying that change. Error conflict: data of
    /// that name exists; OPTION takes an existing disk.
    virtual Result<Plan> plan_creation(Environment& env, const NamedDisk& disk, std::int64_t bytes,
                                       const char* option) const;
    /// Decides whether DISK is created, and returns the change to TOPOLOGY. IS_NEW: it must not
    /// exist.
    virtual Result<Edit> design(Environment& env, const site::Topology& topology,
                                DesignedDisk& disk, bool is_new) const;
    /// The steps that give a new disk of VM its contents. DATA_BYTES: of this image and the
    /// preceding ones, which share their space.
    virtual Result<Plan> plan_contents(Environment& env, const site::Topology& topology,
                                       const DesignedDisk& disk, const std::string& vm,
                                       std::int64_t data_bytes) const;
    /// Records on all nodes whether the disk called NAME has only part of its contents.
    virtual Status mark_partial(Environment& env, const site::Topology& topology,
                                const std::string& name, bool partial) const;
    /// The steps after which a VM can use the existing DISK. FORMAT: that of an image file.
    virtual Result<Plan> plan_use(Environment& env, const site::Topology& topology,
                                  const NamedDisk& disk, const std::string& format) const;
    virtual Result<Plan> plan_growth(Environment& env, const site::Topology& topology,
                                     const NamedDisk& disk, const GrowRequest& request) const;
    /// After the mirror of DISK has grown to BYTES.
    virtual Status announce_size(Environment& env, const site::Topology& topology,
                                 const NamedDisk& disk, std::int64_t bytes) const;
    /// DISK points into TOPOLOGY.
    virtual Result<Plan> plan_removal(Environment& env,
                                      const std::shared_ptr<site::Topology>& topology,
                                      const NamedDisk& disk, const RemoveRequest& request) const;

    // Access from this host and from a guest

    /// The path or the URL, for qemu-img or for messages.
    [[nodiscard]] virtual std::string location(const NamedDisk& disk) const;
    /// Those on which QEMU's own initiator reaches LUN.
    virtual Result<std::vector<std::string>> addresses(Environment& env,
                                                       const site::Lun& lun) const;
    /// Error unreachable: VM could not open DISK. IS_NEW: wait for it.
    virtual Status check_exported(Environment& env, const NamedDisk& disk, const std::string& vm,
                                  bool is_new) const;
    /// Makes DISK available on the HOST of the running DOMAIN.
    virtual Status log_in(Session& /*host*/, const site::Xml& /*domain*/,
                          const NamedDisk& /*disk*/) const {
        return {};
    }
    virtual Status log_out(Session& /*host*/, const site::Xml& /*domain*/,
                           const NamedDisk& /*disk*/) const {
        return {};
    }
    /// The initiator name with which the running DOMAIN may write to DISK; "" if it needs none.
    virtual Result<std::string> grant_to(Environment& env, const site::Xml& domain,
                                         const NamedDisk& disk) const;

    // Reading and writing

    /// The size that a guest sees.
    virtual Result<std::int64_t> contents_bytes(NodeSessions& nodes,
                                                const site::DomainDisk& disk) const;
    /// The size that DISK has once contents of BYTES are on it.
    virtual Result<std::int64_t> capacity_for(NodeSessions& nodes, const NamedDisk& disk,
                                              std::int64_t bytes) const;
    /// DISK as SNAPSHOT on NODE has it. VOLUME_BYTES: of the whole volume at that time.
    virtual Result<ExportedImage> in_snapshot(ImageExports& exports, Session& node,
                                              const std::string& snapshot,
                                              std::int64_t volume_bytes,
                                              const site::DomainDisk& disk) const;
    /// DISK as it is, while no guest is using it.
    virtual Result<ExportedImage> open(ImageExports& exports, NodeSessions& nodes,
                                       const site::DomainDisk& disk) const;
    /// Fills in the space and the target of WRITE. Error conflict: its disk cannot take the image.
    virtual Status prepare_write(NodeSessions& nodes, DiskWrite& write) const;
    /// The space above the replicas. NEEDED: by earlier writes to the LUN; this one is added.
    virtual Status check_write_room(Environment& /*env*/, const DiskWrite& /*write*/,
                                    std::int64_t& /*needed*/) const {
        return {};
    }
    virtual Result<std::vector<backup::WriteEstimate>> estimate(Environment& env,
                                                                const DiskWrite& write) const;
    /// Stops before any space is exhausted.
    virtual Status write(NodeSessions& nodes, const DiskWrite& write) const;

    // As the destination of a copy that QEMU makes

    /// Error conflict: there is no room for BYTES of FROM.
    virtual Status check_copy_room(NodeSessions& nodes, const site::DomainDisk& from,
                                   const NamedDisk& to, std::int64_t bytes) const;
    /// Destroys the contents of TO.
    virtual Status begin_copy(Environment& /*env*/, const NamedDisk& /*to*/,
                              std::int64_t /*bytes*/) const {
        return {};
    }
    /// Error: the space is nearly exhausted.
    virtual Status check_copy_can_continue(NodeSessions& nodes, const NamedDisk& to) const;
};

/// Without a LUN, that of volumes, which reports the unknown name.
const DiskDriver& driver_of(const site::Lun* lun);
inline const DiskDriver& driver_of(const site::Topology& topology, const std::string& name) {
    return driver_of(lun_of(topology, name));
}

/// The refusal of a new volume whose NAME is taken.
Error volume_exists(const std::string& name);

/// Logs out of those of DISKS that DOMAIN does not have. A failure is only a warning.
void release_disks(Environment& env, Session& host, const site::Topology& topology,
                   const site::Xml& domain, const std::vector<site::DomainDisk>& disks);

} // namespace twinsite::operations
