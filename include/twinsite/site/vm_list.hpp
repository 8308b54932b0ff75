// All VMs with what they have: for people who keep lists.
#pragma once

#include <twinsite/site/load.hpp>
#include <twinsite/site/site_map.hpp>
#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::site {

struct ListedDisk {
    std::string volume;               ///< "red", or "blue/data" where the LUN has several
    std::int64_t size_mib = 0;        ///< 0: not stated
    std::vector<std::string> devices; ///< as the guest calls it: "vda"
};

struct ListedNetwork {
    std::string name; ///< libvirt's network, or the host's bridge or card
    std::string mac;
};

struct ListedVm {
    std::string name;
    std::string home;
    std::string site; ///< where it runs; "" for nowhere
    std::string node;
    std::string state;
    std::int64_t memory_mib = 0; ///< 0: not stated
    std::int64_t cpus = 0;
    std::vector<ListedDisk> disks;
    /// Nothing where the VM's domain XML could not be read.
    std::optional<std::vector<ListedNetwork>> networks{};
    /// When it was started on its node, or arrived there, in seconds since 1970. Nothing where the
    /// cluster found it running.
    std::optional<std::int64_t> since{};
    std::optional<VmLoad> load{}; ///< for the caller to add
};

/// MAP is of TOPOLOGY and CIB; DOMAINS has the VMs' domain XMLs, as far as they are at hand.
std::vector<ListedVm> list_vms(const Topology& topology, const SiteMap& map, const Xml& cib,
                               const std::map<std::string, Xml>& domains);

/// Columns for people.
std::string to_text(const std::vector<ListedVm>& vms, bool colour);
/// A line with the columns' names, and one for each VM.
std::string to_csv(const std::vector<ListedVm>& vms);

} // namespace twinsite::site
