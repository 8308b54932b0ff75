#include "agents/vm/vm_agent.hpp"

#include "agents/vm/around_start.hpp"
#include "agents/vm/checks.hpp"
#include "agents/vm/cluster_view.hpp"
#include "agents/vm/context.hpp"
#include "agents/vm/evidence.hpp"
#include "agents/vm/grants.hpp"
#include "agents/vm/host_disks.hpp"
#include "agents/vm/identification.hpp"
#include "agents/vm/restart_policy.hpp"
#include "agents/vm/saving.hpp"
#include "agents/vm/storage_watch.hpp"

#include <twinsite/log/log.hpp>

namespace twinsite::vm {

namespace {

/// A cleanup erases this node's migrate_from. Once the probe has found the guest, Pacemaker 2.1.5
/// takes the source's migrate_to for half a migration, and restarts the guest.
void forget_finished_migrations(const Context& context) {
    const auto finished = fmt::format(
        "/cib/status//lrm_resource[@id='{}']/lrm_rsc_op[@operation='migrate_to'][@rc-code='0']"
        "[@migrate_target='{}'][@call-id < "
        "../lrm_rsc_op[@operation='stop'][@rc-code='0']/@call-id]",
        context.request.resource(), context.request.node());
    if (const Status deleted = delete_from_cib(context, finished); !deleted) {
        log::warning("cannot remove the records of earlier migrations: {}",
                     deleted.error().message);
    }
}

bool is_running(const Judgement& judgement) {
    return judgement.verdict == Verdict::healthy || judgement.verdict == Verdict::degraded;
}

/// Its storage, its disks and the guest's own health.
ocf::Outcome look_closer(const Context& context, const Definition& definition,
                         const Observation& seen) {
    const Deadline& deadline = context.request.deadline;
    Judgement judgement = judge(seen);
    const auto grants =
        is_active(seen) ? grant_verdict(context, definition.identity) : grant::Verdict{};
    if (grants.standing == grant::Standing::revoked) {
        return ocf::Outcome::of(ocf::ExitCode::error, grants.reason);
    }
    if (grants.record_unusable && judgement.verdict != Verdict::failed) {
        // It could not be restarted. After the recovery it needs time to reconnect.
        context.loss.remove();
        return ocf::Outcome::of(ocf::ExitCode::degraded, grants.reason);
    }
    if (judgement.resumable) {
        judgement = resume_if_disks_answer(context, definition, judgement, deadline);
    }
    judgement = watch_storage(context, definition, seen, judgement, deadline);
    const bool runs = is_running(judgement);
    if (const Status served = runs ? check_firmware_state(definition) : Status(); !served) {
        return ocf::Outcome::of(served.error());
    }
    if (runs && grants.standing == grant::Standing::missing) {
        judgement = {Verdict::degraded, grants.reason};
    }
    if (runs && seen.daemon == Answer::present) {
        // Also of a guest that is not well: its host may be the next to fail.
        ocf::Outcome disks = check_disks(context, definition, deadline);
        if (judgement.verdict == Verdict::healthy) {
            if (context.request.check_level > 0 || !context.settings.monitor_scripts.empty()) {
                context.fall_back_on(std::nullopt); // these checks may fail by not finishing
            }
            ocf::Outcome health =
                check_health(context, definition, context.request.check_level, deadline);
            return health.code == ocf::ExitCode::success ? disks : health;
        }
    }
    return outcome_of(judgement);
}

} // namespace

VmAgent::VmAgent(const ocf::Request& request, Settings settings, Adapters adapters)
    : context_{std::move(adapters), request, std::move(settings)} {}

ocf::Outcome VmAgent::monitor() {
    Evidence evidence(context_);
    const auto definition = read_definition(context_.settings.config);
    Result<std::optional<DomainIdentity>> identity;
    if (definition) {
        identity = definition->identity;
    } else {
        log::warning("{}", definition.error().message);
        identity = identity_without_definition(context_, context_.request.deadline);
    }
    if (!identity) {
        return ocf::Outcome::of(ocf::ExitCode::error, identity.error().message);
    }
    if (!*identity) {
        // Nothing here carries this resource's name, and nothing was started for it since boot.
        return ocf::Outcome::of(ocf::ExitCode::not_running, definition.error().message);
    }
    evidence.before_look_at(**identity);
    const Deadline settle = context_.request.deadline.within(
        context_.clock, context_.request.deadline.left(context_.clock) / 2);
    const Observation seen = observe_settled(context_, **identity, settle, false);
    // A timeout would restart the guest, although only this host is slow.
    if (!context_.request.probe && is_running(judge(seen))) {
        context_.fall_back_on(outcome_of(judge(seen)).code);
    }
    const Definition* file = definition ? &*definition : nullptr;
    const auto other = other_self(context_, **identity, file, seen, context_.request.deadline);
    if (other && *other) {
        return ocf::Outcome::of(ocf::ExitCode::error, runs_as(**other).message);
    }
    if (!other && is_gone(seen)) {
        return ocf::Outcome::of(ocf::ExitCode::error, other.error().message);
    }
    // After a probe's "not running", Pacemaker starts the guest elsewhere without a stop here.
    if (context_.request.probe && is_gone(seen) &&
        has_outstanding_writes(context_, **identity, file)) {
        return ocf::Outcome::of(ocf::ExitCode::error,
                                "the guest has exited, but the kernel may still hold its writes");
    }
    if (other) {
        remember(context_, seen, context_.request.deadline);
    }
    if (context_.request.probe && context_.request.is_from_pacemaker() && !is_gone(seen)) {
        forget_finished_migrations(context_);
    }
    // A probe only asks whether it runs. It resumes nothing either: that guest may be running
    // elsewhere by now, and its memory be older than its disks.
    const bool thorough = definition && !context_.request.probe;
    const ocf::Outcome outcome =
        thorough ? look_closer(context_, *definition, seen) : outcome_of(judge(seen));
    if (thorough) {
        context_.fall_back_on(outcome.code);
    }
    return evidence.added_to(outcome, file, seen);
}

ocf::Outcome VmAgent::validate_all() {
    if (context_.request.check_level < 10) {
        return ocf::Outcome::ok(); // the parameters; the node is not looked at
    }
    const auto definition = read_definition(context_.settings.config);
    if (!definition) {
        return ocf::Outcome::of(ocf::ExitCode::not_installed, definition.error().message);
    }
    if (!context_.settings.state_folder.empty()) {
        if (auto usable = state_file(context_, definition->identity).usable(); !usable) {
            return ocf::Outcome::of(ocf::ExitCode::not_installed, usable.error().message);
        }
    }
    return ocf::Outcome::ok();
}

ocf::Outcome VmAgent::reload_agent() {
    // Each action reads its parameters anew, so accepting them is nearly all there is to do: what
    // the parameter snapshot names now may hold a state from before it was unset.
    const auto definition = read_definition(context_.settings.config);
    if (definition && !context_.settings.state_folder.empty() &&
        is_active(observe(context_, definition->identity, context_.request.deadline))) {
        set_stale_state_aside(context_, definition->identity);
    }
    log::info("parameters reloaded");
    return ocf::Outcome::ok();
}

ocf::ActionTable action_table(VmAgent& agent) {
    ocf::ActionTable table{{"start", [&agent] { return agent.start(); }},
                           {"stop", [&agent] { return agent.stop(); }},
                           {"monitor", [&agent] { return agent.monitor(); }},
                           {"migrate_to", [&agent] { return agent.migrate_to(); }},
                           {"migrate_from", [&agent] { return agent.migrate_from(); }},
                           {"validate-all", [&agent] { return agent.validate_all(); }},
                           {"reload-agent", [&agent] { return agent.reload_agent(); }}};
    for (auto& [name, action] : table) {
        action = [&agent, plain = action] { return with_restart_policy(agent.context(), plain); };
    }
    return table;
}

} // namespace twinsite::vm
