// What distinguishes the kinds of storage in the topology and in a domain XML. cib/resources.hpp
// has their Pacemaker resources.
#pragma once

#include "lib/site/model/domain_elements.hpp"

#include <twinsite/site/storage.hpp>

namespace twinsite::site {

struct StorageDriver {
    Capabilities capabilities;

    /// Whether SOURCE is known to refer to DISK.
    bool (*matches)(const Source& source, const Disk& disk) = nullptr;
    /// Whether it may do so under a name that only its host can resolve.
    bool (*may_match)(const Source& source, const Disk& disk) = never;
    /// Whether it reaches DISK over one path, which does not follow the LUN.
    bool (*bypasses_paths)(const Source& source, const Disk& disk) = never;
    /// Whether the kernel fails its writes after the session's replacement timeout.
    bool (*times_out)(const Source& source, const Disk& disk) = never;
    /// How to refer to DISK correctly, for LUNs with a target.
    std::string (*source_remedy)(const Disk& disk) = nullptr;

    /// What libvirt calls DISK, or its image FILE.
    std::string (*source_name)(const Disk& disk, std::string_view file) = nullptr;
    /// Points the <disk> ELEMENT to NAME, which source_name() has returned.
    void (*set_source)(Xml& element, const Lun& lun, const std::string& name) = nullptr;

    /// As service_resources() and cloned_resources() of model/ours.hpp.
    std::vector<std::string> (*service_ids)(const Lun& lun) = no_ids;
    std::vector<std::string> (*clone_ids)(const Lun& lun) = no_ids;

    static bool never(const Source& /*source*/, const Disk& /*disk*/) { return false; }
    static std::vector<std::string> no_ids(const Lun& /*lun*/) { return {}; }
};

const StorageDriver& driver_of(const Lun& lun);

} // namespace twinsite::site
