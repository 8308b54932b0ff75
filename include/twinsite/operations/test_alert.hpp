// `alert test`: sends a message to each recipient, as the user that Pacemaker sends alerts as.
#pragma once

#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

struct TestAlertRequest {
    bool all_nodes = false; ///< otherwise only from this node

    [[nodiscard]] static bool resumable() { return false; }
};

Result<Locks> locks(Environment& env, const TestAlertRequest& request);
Result<Plan> plan(Environment& env, const TestAlertRequest& request);

} // namespace twinsite::operations
