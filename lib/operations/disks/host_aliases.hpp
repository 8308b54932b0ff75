// Storage references that only a host can resolve: multipath aliases, kernel device names, stacked
// devices, pool volumes, SCSI addresses and symbolic links.
#pragma once

#include <twinsite/operations/disks/node_sessions.hpp>
#include <twinsite/site/storage_references.hpp>

namespace twinsite::operations {

/// The volumes and images behind REFERENCE. It is an error if HOST cannot tell.
Result<std::vector<site::DomainDisk>> resolve_reference(Session& host,
                                                        const site::Topology& topology,
                                                        const site::StorageReference& reference);

} // namespace twinsite::operations
