// For a change that has been reported as a whole, but reaches the CIB in parts.
#pragma once

#include <twinsite/operations/prediction.hpp>

namespace twinsite::operations {

/// Makes the checks of plan_change(), but neither reports the change nor waits for its result.
Status make_partial_change(Environment& env, site::Xml before, site::Xml after,
                           const ChangeOptions& options);

} // namespace twinsite::operations
