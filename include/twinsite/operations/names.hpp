// The objects of a topology, by the names that operators use.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/topology.hpp>

#include <string>

namespace twinsite::operations {

struct NamedDisk {
    const site::Lun* lun = nullptr; ///< both point into the topology, and are never null
    const site::Volume* volume = nullptr;
    std::string file{}; ///< an image, relative to the datastore LUN; "" for the whole volume
};

/// "red", "red/data" for a LUN with several volumes, or "store/web.qcow2" for an image on a
/// datastore, which need not exist. An unknown name is a bad request.
Result<NamedDisk> find_disk(const site::Topology& topology, const std::string& name);

} // namespace twinsite::operations
