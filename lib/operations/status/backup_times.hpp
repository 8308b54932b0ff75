// The JSON keys for the times of a VM's backups.
#pragma once

#include <twinsite/operations/reporter.hpp>
#include <twinsite/site/site_map.hpp>

namespace twinsite::operations {

/// Those that are known.
void add_backup_times(Json& object, const site::VmEntry& vm);

} // namespace twinsite::operations
