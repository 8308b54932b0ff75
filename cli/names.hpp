// The things of a topology, by the names that people give them.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/topology.hpp>

#include <string>

namespace twinsite::cli {

// A disk by the name that people give it.

struct NamedDisk {
    const site::Lun* lun = nullptr; ///< both are TOPOLOGY's, and never none
    const site::Volume* volume = nullptr;
};

/// "red", or "red/data" where a LUN has several volumes. Error invalid_config, naming the nearest.
Result<NamedDisk> find_disk(const site::Topology& topology, const std::string& name);

} // namespace twinsite::cli
