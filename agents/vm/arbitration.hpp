// Under the isolation policy "arbitrated", another partition may be running a VM that Pacemaker
// considers stopped. The arbiters tell each other which VMs are active.
#pragma once

#include "ocf/agent.hpp"

#include <twinsite/arbiter/local_activity.hpp>
#include <twinsite/log/log.hpp>

namespace twinsite::vm {

/// Performs ACT, the action of REQUEST. A start first waits until no other host has the VM.
ocf::Outcome with_arbitration(const ocf::Request& request, const auto& act) {
    if (request.unrecorded || !arbiter::is_in_charge()) {
        return act();
    }
    const arbiter::LocalActivity activity;
    const auto mark = [&](bool active) {
        if (const auto marked = activity.mark_vm(request.resource(), active); !marked) {
            log::warning("{}", marked.error().message);
        }
    };
    if (request.action == "start" && request.is_from_pacemaker()) {
        SystemClock clock;
        if (const auto claimed = activity.claim_vm(request.resource(), clock, request.deadline);
            !claimed) {
            return ocf::Outcome::of(ocf::ExitCode::error, claimed.error().message);
        }
    } else if (request.action == "start" || request.action == "migrate_from") {
        mark(true);
    }
    ocf::Outcome outcome = act();
    const bool succeeded =
        outcome.code == ocf::ExitCode::success || outcome.code == ocf::ExitCode::degraded;
    if (request.action == "monitor" && (succeeded || outcome.code == ocf::ExitCode::not_running)) {
        mark(succeeded);
    } else if (request.action == "stop" && succeeded) {
        mark(false);
    }
    return outcome;
}

} // namespace twinsite::vm
