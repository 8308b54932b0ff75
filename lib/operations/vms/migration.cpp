// A constraint has Pacemaker migrate the VM. If that fails, the agent keeps the guest running.
#include "lib/operations/vms/migration.hpp"

#include "lib/operations/vms/lease.hpp"
#include "lib/operations/vms/migration_states.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/vm_control.hpp>
#include <twinsite/site/manual_moves.hpp>

#include <fmt/format.h>

namespace twinsite::operations {

namespace {

/// For migrate_from, and for the actions that are ahead.
constexpr std::chrono::minutes vm_migration_allowance{5};
constexpr std::chrono::minutes vm_reprobe_timeout{1};

/// The last completed ACTION of RESOURCE on NODE, below ELEMENT of the CIB; null if there is none.
const site::Xml* recorded_action(const site::Xml& element, const std::string& resource,
                                 const std::string& node, std::string_view action) {
    if ((element.name == "node_state" && element.get("uname") != node) ||
        (element.name == "lrm_resource" && element.get("id") != resource)) {
        return nullptr;
    }
    if (element.get("operation") == action && element.get("op-status") != "-1" &&
        !element.get("id").ends_with("_last_failure_0")) {
        return &element;
    }
    for (const site::Xml& child : element.children) {
        if (const site::Xml* found = recorded_action(child, resource, node, action)) {
            return found;
        }
    }
    return nullptr;
}

std::int64_t call_id_of(const site::Xml* action) {
    return action == nullptr ? 0 : parse_integer(action->get("call-id"), 0, INT64_MAX).value_or(0);
}

struct LeasedMigration {
    Environment& env;
    Lease lease;
    std::string resource;
    std::string target;

    /// An explicit request does not wait for a back-off.
    [[nodiscard]] Status begin() const {
        return edit_cib(env, [this](site::Xml& cib) -> Status {
            TRY(vm_primitive(cib, resource));
            remove_leased(cib, site::hold_token(resource));
            lease.move(cib, resource, target);
            return {};
        });
    }

    [[nodiscard]] std::optional<site::MigrationHold> failure(const Live& live) const {
        auto hold = site::migration_hold(live.cib, resource, env.unix_time_ms() / 1000);
        return hold && std::ranges::count(hold->targets, target) > 0 ? hold : std::nullopt;
    }

    /// A migration that has yielded begins again after the probe.
    [[nodiscard]] Result<Live> wait() const {
        const Deadline deadline = env.deadline(std::chrono::seconds(
            std::max<std::int64_t>(lease.expiry - env.unix_time_ms() / 1000, 0)));
        ProgressNotes notes(env);
        const auto has_ended = [&](const Live& live) {
            notes.take(live.state);
            return failure(live) || (steady_node(*live.state.resource(resource)) == target &&
                                     !awaits_probe(env, live.cib, resource));
        };
        for (;;) {
            Live live = TRY(wait_for_vms(env, {resource}, deadline.left(env.clock), has_ended));
            if (has_ended(live) || !awaits_probe(env, live.cib, resource) ||
                deadline.passed(env.clock)) {
                return live;
            }
        }
    }

    /// Nobody wants the retry. The wait is only for the next command's sake.
    [[nodiscard]] Status abandon(const site::MigrationHold& hold) const {
        const auto is_settled = [this](const Live& live) {
            return !awaits_probe(env, live.cib, resource) &&
                   !steady_node(*live.state.resource(resource)).empty();
        };
        TRY(edit_cib(env, [this](site::Xml& cib) {
            remove_leased(cib, lease.token);
            remove_leased(cib, site::hold_token(resource));
            return Status();
        }));
        static_cast<void>(wait_for_vms(env, {}, vm_reprobe_timeout, [&](const Live& live) {
            return live.state.resource(resource) == nullptr || is_settled(live);
        }));
        env.step_had_no_effect = true;
        return fail(ErrorKind::conflict, hold_in_words(resource, hold));
    }

    /// Acts on the result of wait().
    [[nodiscard]] Status conclude(const Live& live) const {
        const site::ResourceState& now = *live.state.resource(resource);
        if (const auto hold = failure(live)) {
            return abandon(*hold);
        }
        if (steady_node(now) != target) {
            return fail(ErrorKind::conflict,
                        fmt::format("Pacemaker did not migrate {} to {}: see \"twinsite status\"",
                                    resource, target));
        }
        TRY(suspend_failback(live));
        // After a probe, there is neither.
        return call_id_of(recorded_action(live.cib, resource, target, "migrate_from")) >=
                       call_id_of(recorded_action(live.cib, resource, target, "start"))
                   ? Status()
                   : fail(ErrorKind::conflict,
                          fmt::format("{} was restarted on {} instead of being migrated: see "
                                      "\"twinsite history --since 1h\"",
                                      resource, target));
    }

    [[nodiscard]] Status suspend_failback(const Live& live) const {
        const std::string preferred = site::yielding_host(live.cib, resource);
        if (!is_node_online(live.state, preferred)) {
            return {};
        }
        const std::string name = site::moved_attribute(resource);
        if (preferred == target) {
            return run_cluster_tool(
                env, {"attrd_updater", "--node", target, "--name", name, "--delete"});
        }
        TRY(run_cluster_tool(
            env, {"attrd_updater", "--node", preferred, "--name", name, "--update", preferred}));
        const auto stored = [&](const Live& now) {
            return !is_node_online(now.state, preferred) ||
                   now.state.node(preferred)->attributes.contains(name);
        };
        return wait_for_vms(env, {}, vm_reprobe_timeout, stored).map([](const Live& /*now*/) {});
    }
};

Status release_lease(Environment& env, const std::string& token) {
    return edit_cib(env, [&](site::Xml& cib) {
        remove_leased(cib, token);
        return Status();
    });
}

} // namespace

Status migrate_resource(Environment& env, const std::string& resource, const std::string& target,
                        const std::function<Status()>& on_arrival) {
    const std::chrono::seconds transfer(
        site::migrate_to_timeout_s(TRY(env.cluster.read()), resource));
    GuardedLease held = TRY(begin_lease(env, transfer + vm_migration_allowance));
    const LeasedMigration migration{env, held.lease, resource, target};
    TRY(migration.begin());
    Status outcome = migration.conclude(TRY(migration.wait())).and_then(on_arrival);
    TRY(release_lease(env, held.lease.token));
    TRY(held.guard.commit());
    return outcome;
}

Status end_lease(Environment& env, const std::string& token) {
    site::Xml cib = TRY(env.cluster.read());
    Status outcome;
    for (site::Xml& constraint : cib.ensure("configuration").ensure("constraints").children) {
        if (const auto lease = lease_of(constraint); lease && lease->token == token) {
            const LeasedMigration migration{
                env, *lease, std::string(constraint.get("rsc")),
                std::string(constraint.ensure("rule").ensure("expression").get("value"))};
            outcome = migration.conclude(TRY(migration.wait()));
        }
    }
    TRY(release_lease(env, token));
    return outcome;
}

} // namespace twinsite::operations
