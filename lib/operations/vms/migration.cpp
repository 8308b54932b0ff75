// Pacemaker restarts a VM whose migration has failed. Here migrate_to has on-fail=block instead,
// and probes then establish where the guest is.
#include "lib/operations/vms/migration.hpp"

#include "lib/operations/vms/lease.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/vm_control.hpp>
#include <twinsite/site/manual_moves.hpp>

#include <fmt/format.h>

namespace twinsite::operations {

namespace {

/// More than the timeouts of migrate_to and migrate_from together.
constexpr std::chrono::minutes vm_migration_timeout{10};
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

/// Pacemaker does not store the exit reason of a migration in the CIB.
std::string logged_migration_error(Environment& env, const site::ClusterState& state,
                                   const std::string& resource, const std::string& source) {
    const site::ResourceState* connection = state.resource(source); // of a remote node
    const std::string controller = connection == nullptr || connection->running.empty()
                                       ? source
                                       : connection->running.front().node;
    const std::string start =
        fmt::format("Result of migrate_to operation for {} on {}: ", resource, source);
    const std::string log = env.remote
                                .run_ok(controller, {{"grep", "--text", "--fixed-strings", start,
                                                      "/var/log/pacemaker/pacemaker.log"},
                                                     {}})
                                .value_or("");
    const auto last = log.rfind(start);
    if (last == std::string::npos) {
        return "Pacemaker's log is not available";
    }
    const std::string_view result = std::string_view(log).substr(last + start.size());
    return one_line(trim(result.substr(0, result.rfind(" | "))), 300);
}

struct LeasedMigration {
    Environment& env;
    Lease lease;
    std::string resource;
    std::string target;

    [[nodiscard]] Status begin() const {
        return edit_cib(env, [this](site::Xml& cib) -> Status {
            for (site::Xml& op : TRY(vm_primitive(cib, resource))->ensure("operations").children) {
                if (op.get("name") == "migrate_to") {
                    lease.set_meta(op, "on-fail", "block");
                }
            }
            lease.move(cib, resource, target);
            return {};
        });
    }

    /// The source, if a failure of migrate_to blocks the resource; otherwise "".
    [[nodiscard]] std::string failed_source(const Live& live) const {
        const site::ResourceState& now = *live.state.resource(resource);
        for (const site::Instance& each : now.running) {
            const site::Xml* action = recorded_action(live.cib, resource, each.node, "migrate_to");
            if (now.failed && !now.managed && each.node != target && action != nullptr &&
                action->get("rc-code") != "0") {
                return each.node;
            }
        }
        return {};
    }

    [[nodiscard]] Result<Live> wait() const {
        return wait_for_vms(env, {resource}, vm_migration_timeout, [this](const Live& live) {
            const site::ResourceState& now = *live.state.resource(resource);
            return !failed_source(live).empty() || steady_node(now) == target;
        });
    }

    /// Acts on the result of wait(), but does not release the lease.
    [[nodiscard]] Status conclude(const Live& live) const {
        const site::ResourceState& now = *live.state.resource(resource);
        if (const std::string source = failed_source(live); !source.empty()) {
            const Status kept = reprobe(live.state, source);
            env.step_had_no_effect = kept.has_value();
            return fail(ErrorKind::conflict,
                        fmt::format("the migration to {} failed: {}. {}", target,
                                    logged_migration_error(env, live.state, resource, source),
                                    kept ? fmt::format("The VM is still running on {}; the system "
                                                       "log there has the details.",
                                                       source)
                                         : "Pacemaker recovers the VM: " + kept.error().message));
        }
        if (steady_node(now) != target) {
            return fail(ErrorKind::conflict,
                        fmt::format("Pacemaker did not migrate {} to {}: see \"twinsite status\"",
                                    resource, target));
        }
        TRY(suspend_failback(live));
        return call_id_of(recorded_action(live.cib, resource, target, "migrate_from")) >
                       call_id_of(recorded_action(live.cib, resource, target, "start"))
                   ? Status()
                   : fail(ErrorKind::conflict,
                          fmt::format("{} was restarted on {} instead of being migrated: see "
                                      "\"twinsite history --since 1h\"",
                                      resource, target));
    }

    /// The target's history goes first: without the failure on the source, Pacemaker would trust
    /// it. In maintenance mode, Pacemaker takes no action on the intermediate states.
    [[nodiscard]] Status reprobe(const site::ClusterState& state, const std::string& source) const {
        const auto suspend = [this](site::Xml& cib) -> Status {
            remove_leased(cib.ensure("configuration").ensure("constraints"), lease.token);
            lease.set_meta(*TRY(vm_primitive(cib, resource)), "maintenance", "true");
            return {};
        };
        TRY(edit_cib(env, suspend));
        for (const std::string& node : {target, source}) {
            if (is_node_online(state, node)) {
                TRY(run_cluster_tool(
                    env, {"crm_resource", "--refresh", "--resource", resource, "--node", node}));
            }
        }
        const auto probed = wait_for_vms(env, {}, vm_reprobe_timeout, [this](const Live& live) {
            const site::ResourceState* now = live.state.resource(resource);
            return now != nullptr && failed_source(live).empty() && !now->running.empty();
        });
        return probed && steady_node(*probed->state.resource(resource)) == source
                   ? Status()
                   : fail(ErrorKind::conflict, "see \"twinsite status\"");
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
    GuardedLease held = TRY(begin_lease(env, vm_migration_timeout));
    const LeasedMigration migration{env, held.lease, resource, target};
    TRY(migration.begin());
    const auto end = migration.wait();
    if (!end && end.error().kind == ErrorKind::timeout) {
        // Removing the constraint during the migration would restart the VM, so it has to expire.
        TRY(held.guard.commit());
    }
    Status outcome = migration.conclude(TRY(end)).and_then(on_arrival);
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
