// Starting, stopping, migrating and tagging several VMs with one request.
#pragma once

#include <twinsite/operations/vm_control.hpp>

#include <variant>

namespace twinsite::operations {

/// Every VM is checked before the first one is touched. They shut down in parallel; everything else
/// is done for one after the other, and ends with the first failure.
struct SeveralVmsRequest {
    std::vector<std::string> names{};
    std::variant<StartVmRequest, StopVmRequest, MigrateVmRequest> each{}; ///< without a name

    [[nodiscard]] static bool resumable() { return false; }
};
Result<Plan> plan(Environment& env, const SeveralVmsRequest& request);
Result<Locks> locks(Environment& env, const SeveralVmsRequest& request);

struct TagVmsRequest {
    std::vector<std::string> names{};
    std::vector<std::string> add{};
    std::vector<std::string> remove{};

    [[nodiscard]] static bool resumable() { return false; }
};
Result<Plan> plan(Environment& env, const TagVmsRequest& request);
Result<Locks> locks(Environment& env, const TagVmsRequest& request);

/// Sets "tags" in each entry of VMS, a list of objects with a "name".
void add_tags(Json& vms, const site::Xml& cib);

} // namespace twinsite::operations
