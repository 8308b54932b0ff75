#include "lib/operations/status/backup_times.hpp"

#include <nlohmann/json.hpp>

namespace twinsite::operations {

void add_backup_times(Json& object, const site::VmEntry& vm) {
    if (vm.backed_up) {
        object["last_backup"] = *vm.backed_up;
    }
    if (vm.restore_proven) {
        object["last_restore_test"] = *vm.restore_proven;
    }
    if (vm.copied_offsite) {
        object["last_offsite_backup"] = *vm.copied_offsite;
    }
}

} // namespace twinsite::operations
