// A migration ends with a stop on its source, which Pacemaker skips if it aborts the transition.
// Until that stop, it would restart the guest to move it again. A probe of the source replaces it.
#pragma once

#include "agents/vm/precedence.hpp"

namespace twinsite::vm {

/// The keeper's task for await_source_stop(), followed by its INPUTS.
inline constexpr std::string_view await_stop_task = "await-stop:";

/// At the end of a successful migrate_from. CLUSTER has been followed since its beginning.
void secure_source_stop(const Context& context, Precedence& cluster);

/// After migrate_from: has the source probed unless its stop begins. INPUTS are the
/// transition_inputs() of the transition that contains it.
void await_source_stop(const Context& context, std::string_view inputs);

} // namespace twinsite::vm
