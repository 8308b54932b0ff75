#include <twinsite/base/text.hpp>
#include <twinsite/site/action_history.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// One <lrm_rsc_op>. All results of a recurring monitor share a call ID.
struct RecordedAction {
    explicit RecordedAction(const Xml& op)
        : name(op.get("operation"))
        , reason(op.get("exit-reason"))
        , interval(number(op, "interval"))
        , call(number(op, "call-id"))
        , changed(number(op, "last-rc-change"))
        , exit_code(number(op, "rc-code"))
        , status(number(op, "op-status"))
        , unexpected(op.get("id").ends_with("_last_failure_0")) {}

    static std::int64_t number(const Xml& op, std::string_view attribute) {
        return parse_integer(op.get(attribute), -1, INT64_MAX).value_or(0);
    }

    [[nodiscard]] bool pending() const { return status == -1; }
    [[nodiscard]] bool degraded() const { return exit_code == 190 || exit_code == 191; }
    [[nodiscard]] bool changes_role() const {
        return name == "start" || name == "stop" || name == "promote" || name == "demote" ||
               name == "migrate_from";
    }

    /// A probe is "unexpected" also if it finds the resource active or its agent not installed.
    [[nodiscard]] bool failed() const {
        const bool harmless =
            exit_code == 0 || exit_code == 2 || exit_code == 5 || exit_code == 7 || exit_code == 8;
        return (unexpected || degraded()) && !pending() &&
               !(name == "monitor" && interval == 0 && harmless);
    }

    std::string_view name;
    std::string_view reason;
    std::int64_t interval;
    std::int64_t call;
    std::int64_t changed;
    std::int64_t exit_code;
    std::int64_t status;
    bool unexpected;
};

std::string recorded_reason(const RecordedAction& action) {
    if (!action.reason.empty()) {
        return printable(action.reason, 200);
    }
    if (action.status == 2) {
        return "timed out";
    }
    switch (action.exit_code) {
    case 2:
    case 6:
        return "invalid configuration";
    case 4:
        return "insufficient privileges";
    case 5:
        return "not installed";
    case 7:
        return "not running";
    default:
        return fmt::format("exit code {}, no reason given", action.exit_code);
    }
}

/// Pacemaker keeps the last failure after a recovery, next to the later results.
bool is_latest_result(const RecordedAction& failure, const std::vector<RecordedAction>& all,
                      bool managed) {
    bool monitored = false;
    bool replaced = false;
    for (const RecordedAction& other : all) {
        const bool later_call = other.call > failure.call;
        if (later_call && (other.changes_role() || (failure.interval == 0 && other.interval > 0))) {
            return false;
        }
        if (&other == &failure || other.interval == 0) {
            continue;
        }
        if (other.interval != failure.interval) {
            replaced = replaced || (later_call && other.changed > failure.changed);
        } else if (later_call || (other.call == failure.call && other.changed > failure.changed)) {
            return false;
        } else {
            monitored = true;
        }
    }
    // Cancelling a monitor, for maintenance or for another interval, erases only its good result.
    return monitored || (managed && !replaced);
}

/// A migration ends with a stop on its source.
bool is_migration_source(const std::vector<RecordedAction>& all) {
    return std::ranges::any_of(all, [&](const RecordedAction& action) {
        const auto ends_it = [&](const RecordedAction& other) {
            return other.call > action.call && (other.changes_role() || other.interval > 0);
        };
        return action.name == "migrate_to" && !action.unexpected &&
               (action.pending() || std::ranges::none_of(all, ends_it));
    });
}

/// The scheduler infers nothing from these while they are pending, and may have no earlier result:
/// a stop replaces the record of the start, and a migration's source can be cleaned up.
bool implies_active(const RecordedAction& action) {
    return action.pending() && (action.name == "stop" || action.name == "migrate_from");
}

void add_node_history(ResourceState& resource, std::string_view node, const Xml& history) {
    const std::vector<RecordedAction> all(history.children.begin(), history.children.end());
    resource.migrating = resource.migrating || is_migration_source(all);
    if (resource.running.empty() && std::ranges::any_of(all, implies_active)) {
        resource.running = {{std::string(node)}};
    }
    const RecordedAction* last = nullptr;
    for (const RecordedAction& action : all) {
        if (action.failed() && (last == nullptr || action.call > last->call)) {
            last = &action;
        }
    }
    if (last != nullptr) {
        resource.failures.push_back({.node = std::string(node),
                                     .action = printable(last->name),
                                     .reason = recorded_reason(*last),
                                     .degraded = last->degraded(),
                                     .current = is_latest_result(*last, all, resource.managed),
                                     .time = last->changed});
    }
}

} // namespace

void add_action_history(ClusterState& state, const Xml& cib) {
    const Xml* status = cib.child("status");
    if (status == nullptr) {
        return;
    }
    for (const Xml& node : status->children) {
        const Xml* lrm = node.child("lrm");
        const Xml* histories = lrm == nullptr ? nullptr : lrm->child("lrm_resources");
        const NodeState* live = state.node(node.get("uname"));
        if (histories == nullptr || live == nullptr || !live->online) {
            continue;
        }
        for (const Xml& history : histories->children) {
            const std::string_view id = history.get("id");
            const auto resource = state.resources.find(id.substr(0, id.find(':')));
            if (resource != state.resources.end()) {
                add_node_history(resource->second, live->name, history);
            }
        }
    }
}

} // namespace twinsite::site
