// VMs without a "host" are spread in the order of the file, so one change can displace all others.
#pragma once

#include <twinsite/operations/edited_topology.hpp>

namespace twinsite::operations {

/// EDIT, and a "host" for each VM that it would displace, unless the VMs then no longer fit. The
/// first use reports their number. ENV outlives the result.
Edit keeping_hosts(Environment& env, Edit edit);

} // namespace twinsite::operations
