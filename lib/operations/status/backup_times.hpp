// The JSON keys for the times of a VM's backups.
#pragma once

#include <twinsite/operations/reporter.hpp>
#include <twinsite/site/site_map.hpp>

#include <nlohmann/json.hpp>

namespace twinsite::operations {

inline void add_backup_times(Json& object, const site::VmEntry& vm) {
    for (const auto& [key, time] :
         {std::pair("last_backup", vm.backed_up), std::pair("last_restore_test", vm.restore_proven),
          std::pair("last_offsite_backup", vm.copied_offsite)}) {
        if (time) {
            object[key] = *time;
        }
    }
}

} // namespace twinsite::operations
