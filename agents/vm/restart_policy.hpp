// The parameters restart_on_failure and restart_on_shutdown. Pacemaker recovers every resource, so
// the agent disables one that must stay stopped.
#pragma once

#include "agents/vm/context.hpp"

#include <functional>

namespace twinsite::vm {

/// Whether the last run in LOG, libvirt's log of a qemu domain, ended with the guest's own
/// shutdown. Nothing else keeps that reason for a transient domain.
[[nodiscard]] bool ends_with_guest_shutdown(std::string_view log);

/// Performs ACT, the action of the context's request.
ocf::Outcome with_restart_policy(const Context& context, const std::function<ocf::Outcome()>& act);

} // namespace twinsite::vm
