// The guest's own health: its agent, its check, the monitor scripts.
#pragma once

#include "agents/vm/context.hpp"

namespace twinsite::vm {

ocf::Outcome check_health(const Context& context, const Definition& definition, unsigned level,
                          const Deadline& deadline);

/// Until the monitor scripts succeed.
ocf::Outcome wait_for_health(const Context& context, const Definition& definition);

} // namespace twinsite::vm
