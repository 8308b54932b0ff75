// The virtual hardware in a domain XML, and how two domains differ in it. Pure.
#pragma once

#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

/// In the requests of resize(), 0 keeps a value.
struct DomainSize {
    std::int64_t memory_mib = 0;
    std::int64_t max_memory_mib = 0; ///< the limit for hot-plugging
    std::int64_t cpus = 0;
    std::int64_t max_cpus = 0;
};
DomainSize domain_size(const Xml& domain);

struct HardwareItem {
    std::string kind;   ///< memory, max-memory, cpus, max-cpus, nic, disk, cdrom or a RateLimit
    std::string device; ///< the target name of a drive, or the MAC address of a NIC
    std::string value;  ///< "512 MiB", a bridge, a volume, an image file or "empty"

    bool operator==(const HardwareItem&) const = default;
};
std::vector<HardwareItem> hardware_of(const Topology& topology, const Xml& domain);

struct HardwareChange {
    std::string kind;
    std::string device;
    std::string from; ///< "": the device is added
    std::string to;   ///< "": the device is removed

    bool operator==(const HardwareChange&) const = default;
};
/// Removals come first. From a running domain to its file, these are what a restart would change.
std::vector<HardwareChange> hardware_changes(const Topology& topology, const Xml& from,
                                             const Xml& to);
/// "memory: 512 MiB -> 1024 MiB", "disk vdb: add red/data".
std::string to_text(const HardwareChange& change);

/// Of a child of <devices>, as in HardwareItem; "" for other devices.
std::string_view hardware_kind(const Xml& device);
std::string hardware_name(const Xml& device);
/// Null if there is none.
const Xml* find_hardware(const Xml& domain, std::string_view kind, std::string_view name);

/// In lower case, with two digits for each octet.
std::string canonical_mac(std::string_view address);
/// Gives the NICs that have no MAC address the ones that libvirt has generated in LIVE.
void adopt_macs(Xml& domain, const Xml& live);

} // namespace twinsite::site
