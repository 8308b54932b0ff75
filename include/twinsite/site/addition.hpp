// A new LUN, VM or node from a few words: the rest follows from what is there. Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace twinsite::site {

struct LunWish {
    std::string name;
    std::string home; ///< a site
    std::int64_t size_mib = 0;
    std::string ip;                 ///< of its target; not for converged hosts
    std::vector<std::string> disks; ///< NODE:DEVICE, two; none: made in the nodes' pools
    std::string second_ip{};        ///< in a second storage network; "" for none
    std::vector<Fabric> portals{};  ///< instead of IP
    bool datastore = false;
};

/// Device, port and iqn are the next free ones; nodes, network and options those of the first LUN
/// with the same home, else of the first one. Errors: invalid_config, with what has to be said;
/// conflict when there is a LUN of that name.
Result<Lun> new_lun(const Topology& topology, const LunWish& wish);

struct VolumeWish {
    std::string lun;
    std::string name;
    std::int64_t size_mib = 0;
    std::vector<std::string> disks; ///< as a LUN's, on the nodes that have its other volumes
    std::string name_first;         ///< of the disk that a LUN without volumes has
};

/// The LUN with one more volume, of the next free device and number; as it is when it has the
/// volume, because a run was interrupted. Errors: as new_lun.
Result<Lun> with_volume(const Topology& topology, const VolumeWish& wish);

struct VmWish {
    std::string name;
    std::vector<std::string> luns; ///< LUN or LUN/VOLUME
    std::string config;            ///< path of its domain XML on every compute node
};

/// At home where its first LUN is, with the memory and CPUs of DOMAIN, its <domain>. Errors: as
/// new_lun.
Result<Vm> new_vm(const Topology& topology, const VmWish& wish, const Xml& domain);

/// Whether volumes can join and leave LUN once it has data. Error: conflict.
Status may_change_volumes(const Lun& lun);

/// ARGUMENTS as pcs takes nodes: each name is followed by like=NODE, addr=ADDRESS for each address
/// of that one, outlet=PDU:OUTLET for each power supply, bmc=ADDRESS where that one has a BMC, and
/// optionally memory_mib=N and cpus=N. Site, roles and the rest are that node's. Errors: as
/// new_lun.
Result<std::vector<Node>> new_nodes(const Topology& topology,
                                    const std::vector<std::string>& arguments);

// A new VM's domain XML, made from another's. Pure.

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
