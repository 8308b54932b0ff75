// The resources of a datastore.
#pragma once

#include "lib/site/render/cib_parts.hpp"

namespace twinsite::site::cib {

/// The NFS server and its address.
Xml datastore_group(const Topology& topology, const Lun& lun, const Scores& scores);
void add_mounts(const Topology& topology, const Lun& lun, Section& resources, Section& constraints);
Xml after_mount(const Lun& lun, const Vm& vm);

} // namespace twinsite::site::cib
