// Telling Pacemaker that a resource has failed, before its monitor would.
#pragma once

#include "twinsited/watchlist.hpp"

#include <twinsite/process/command.hpp>

namespace twinsite::daemon {

/// The reason that crm_mon shows: the agent's, or what vanished.
[[nodiscard]] std::string reason_of(const Failure& failure);

/// Errors: conflict when Pacemaker does not look after the resource now; timeout when it may have
/// been told; the executor's.
Status report(const Failure& failure, cluster::Executor& executor, process::CommandRunner& runner,
              const Clock& clock);

} // namespace twinsite::daemon
