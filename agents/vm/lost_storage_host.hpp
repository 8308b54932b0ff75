// Whether a VM waits for a LUN that cannot return before the current action has ended.
#pragma once

#include "agents/vm/context.hpp"

namespace twinsite::vm {

/// Whether the address of a required disk is on a node that has left the cluster and has not been
/// fenced yet. False if the CIB does not answer.
[[nodiscard]] bool storage_host_is_lost(const Context& context, const Definition& definition,
                                        const Deadline& deadline);

} // namespace twinsite::vm
