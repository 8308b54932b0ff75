// Recovery of a target whose saved persistent reservations are damaged.
#pragma once

#include <twinsite/operations/plan.hpp>

#include <string>

namespace twinsite::operations {

/// Starts the target without the damaged reservations; intact ones are kept. Needs no topology.
struct ResetReservationsRequest {
    std::string lun{}; ///< a LUN name, or the resource ID or IQN of a target
};
Result<Locks> locks(Environment& env, const ResetReservationsRequest& request);
Result<Plan> plan(Environment& env, const ResetReservationsRequest& request);

} // namespace twinsite::operations
