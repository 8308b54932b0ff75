// Everything that a domain may open. domain_disks() has only the disks that are certain to hold the
// guest's data, so it must not decide whether storage is unused. Pure.
#pragma once

#include <twinsite/site/domain.hpp>

namespace twinsite::site {

struct StorageReference {
    enum class Kind {
        iscsi,       ///< NAME is "IQN/NUMBER", or any text that contains an IQN
        file,        ///< NAME is a path
        block,       ///< NAME is a path
        directory,   ///< NAME is a path; the guest can open everything below it
        pool_volume, ///< NAME is a volume of POOL
        scsi_device, ///< NAME is "HOST:BUS:TARGET:UNIT"
    };
    Kind kind = Kind::file;
    std::string name;
    std::string pool{};
    std::int64_t offset = 0; ///< of a slice, in bytes
    std::int64_t bytes = 0;  ///< 0: no slice

    [[nodiscard]] bool is_in_file_system() const {
        return kind == Kind::file || kind == Kind::directory;
    }
};

/// Of disks and removable media with their backing chains and block jobs, host devices, shared
/// directories, boot and firmware files, and QEMU arguments.
std::vector<StorageReference> storage_references(const Xml& domain);

/// The volumes and images that REFERENCE names on NODE, through any portal. If there are none, it
/// may still be an alias that only the host can resolve.
std::vector<DomainDisk> disks_named_by(const Topology& topology, const StorageReference& reference,
                                       std::string_view node = {});

/// The same for all references of DOMAIN.
std::vector<DomainDisk> referenced_disks(const Topology& topology, const Xml& domain);

} // namespace twinsite::site
