// A new VM's domain XML, made from another's. Pure.
#pragma once

#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <functional>
#include <string>

namespace twinsite::site {

/// What libvirt calls VOLUME: its device, or "IQN/NUMBER".
std::string source_name(const Lun& lun, const Volume& volume);
/// DISK, a <disk>, is VOLUME as a whole from now on. It logs in as before.
void set_source(Xml& disk, const Lun& lun, const Volume& volume);

struct NewDomain {
    std::string name;
    const Lun& lun; ///< with the volume that becomes its only disk
    const Volume& volume;
    std::int64_t memory_mib = 0; ///< 0: as the model
    std::int64_t cpus = 0;       ///< 0: as the model
};

/// MODEL with another identity, other MAC addresses, and one disk: VOLUME as a whole. Files that
/// carry the model's name (consoles, firmware variables) get the new one's. RANDOM gives any
/// numbers.
Xml domain_like(const Xml& model, const NewDomain& wanted,
                const std::function<std::uint32_t()>& random);

} // namespace twinsite::site
