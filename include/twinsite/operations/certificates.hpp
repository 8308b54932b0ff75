// The state of the certificates for live migration.
#pragma once

#include <twinsite/operations/machines.hpp>

namespace twinsite::operations {

/// Probes the nodes. Error unreachable names those whose certificates remain unknown.
Status probe_certificates(Machines& machines);

} // namespace twinsite::operations
