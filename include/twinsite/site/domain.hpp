// What a VM's libvirt domain XML says, in the terms of the topology. Pure.
#pragma once

#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace twinsite::site {

/// As people write it: "red", "red/data".
std::string volume_name(const Lun& lun, const Volume& volume);

/// The identifier under which multipath-tools knows VOLUME.
std::string wwid_of(const Lun& lun, const Volume& volume);
/// /dev/disk/by-id/dm-uuid-mpath-WWID, which does not depend on a host's aliases.
std::string multipath_device(const Lun& lun, const Volume& volume);

/// A disk that holds data of a guest.
struct DomainDisk {
    std::string device;       ///< "vda"
    std::string place;        ///< the volume's name, or else its source in quotes
    const Lun* lun = nullptr; ///< both the topology's; null when the disk is elsewhere
    const Volume* volume = nullptr;
    std::int64_t offset = 0; ///< of a slice, in bytes
    std::int64_t bytes = 0;  ///< 0: no slice; it may use any part of the volume
    std::string file{};      ///< image file, relative to its datastore; "" for a volume
    std::string format{};    ///< of that file

    [[nodiscard]] bool overlaps(const DomainDisk& other) const;
    bool operator==(const DomainDisk&) const = default;
};
std::vector<DomainDisk> domain_disks(const Topology& topology, const Xml& domain);

/// DOMAIN's disks that are VOLUME of LUN as a whole, as the guest's devices are called there:
/// "vda". A slice of it does not grow with it.
std::vector<std::string> whole_disks_on(const Lun& lun, const Volume& volume, const Xml& domain);

/// What DOMAIN may grow to; 0 when it does not say it.
std::int64_t most_memory_mib(const Xml& domain);
/// Its virtual CPUs; 0 when it does not say it.
std::int64_t cpus_of(const Xml& domain);

} // namespace twinsite::site
