#include "lib/operations/vms/migration_states.hpp"

#include <twinsite/attrd/node_attribute.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

constexpr std::chrono::seconds progress_note_interval{10};
constexpr std::chrono::seconds progress_query_timeout{5};

/// What the selected VMs are waiting for; "" for nothing.
Result<std::string>
held_vm_pending(Environment& env, const std::function<bool(const site::ResourceState&)>& selected) {
    const Live live = TRY(read_cluster(env));
    if (const auto movements = TRY(env.cluster.simulate(live.cib)); !movements.empty()) {
        return site::to_text(movements.front());
    }
    std::string pending;
    Status failed;
    for (const auto& [id, resource] : live.state.resources) {
        if (!selected(resource)) {
            continue;
        }
        const auto hold = current_hold(env, live.cib, resource);
        if (awaits_probe(env, live.cib, id) && !(hold && hold->insisted)) {
            pending = id + ": resume its migration";
        } else if (hold && !hold->targets.empty()) {
            failed = fail(ErrorKind::conflict, fmt::format("{} {}", hold_in_words(id, *hold),
                                                           retry_in_words(env, *hold)));
        }
    }
    TRY(pending.empty() ? failed : Status());
    return pending;
}

} // namespace

std::map<std::string, std::optional<PublishedProgress>>
running_migrations(Environment& env, const site::ClusterState& state) {
    std::map<std::string, std::optional<PublishedProgress>> found;
    for (const auto& [id, resource] : state.resources) {
        if (resource.pending != "Migrating" || resource.running.size() != 1) {
            continue;
        }
        auto values = env.cluster.acts()
                          ? attrd::values_of(PublishedProgress::attribute(id), env.commands,
                                             env.deadline(progress_query_timeout))
                                .value_or(attrd::Values())
                          : attrd::Values();
        found[id] = PublishedProgress::parse(values[resource.running.front().node]);
    }
    return found;
}

ProgressNotes::ProgressNotes(Environment& env)
    : env_(env)
    , next_(env.deadline(progress_note_interval / 2)) {}

void ProgressNotes::take(const site::ClusterState& state) {
    if (!next_.passed(env_.clock)) {
        return;
    }
    next_ = env_.deadline(progress_note_interval);
    for (const auto& [id, progress] : running_migrations(env_, state)) {
        if (progress) {
            env_.reporter.note(
                fmt::format("migrating {} to {}: {}", id, progress->target, progress->text()));
        }
    }
}

std::optional<site::MigrationHold> current_hold(const Environment& env, const site::Xml& cib,
                                                const site::ResourceState& resource) {
    auto hold = site::migration_hold(cib, resource.id, env.unix_time_ms() / 1000);
    const bool stays = hold && !resource.migrating && resource.running.size() == 1 &&
                       resource.running.front().node == hold->host;
    return stays ? hold : std::nullopt;
}

bool awaits_probe(const Environment& env, const site::Xml& cib, const std::string& resource) {
    return std::ranges::any_of(
        site::leases_in(cib, resource, site::block_token(resource)),
        [&](const site::Lease& lease) { return lease.expiry > env.unix_time_ms() / 1000; });
}

std::string hold_in_words(const std::string& resource, const site::MigrationHold& hold) {
    constexpr std::string_view refused = "not migrated: ";
    std::string_view reason = hold.reason;
    reason.remove_prefix(reason.starts_with(refused) ? refused.size() : 0);
    reason.remove_suffix(reason.ends_with('.') ? 1 : 0);
    return hold.targets.empty()
               ? fmt::format("{} is running on {}: {}.", resource, hold.host, reason)
               : fmt::format("the migration of {} to {} failed: {}. The guest is still running on "
                             "{}.",
                             resource, hold.targets.front(), reason, hold.host);
}

std::string retry_in_words(const Environment& env, const site::MigrationHold& hold) {
    const std::int64_t left = hold.retry - env.unix_time_ms() / 1000;
    return left > 0 ? fmt::format("The migration is retried in {} s.", left)
                    : "The migration is retried when Pacemaker has finished its other actions.";
}

Status wait_for_held_vms(Environment& env, Milliseconds timeout,
                         const std::function<bool(const site::ResourceState&)>& selected) {
    const Deadline deadline = env.deadline(timeout);
    while (env.cluster.acts()) {
        const std::string pending = TRY(held_vm_pending(env, selected));
        if (pending.empty()) {
            break;
        }
        if (deadline.passed(env.clock)) {
            return fail(ErrorKind::timeout,
                        fmt::format("the configuration was changed, but after {} s these actions "
                                    "are still pending: {}",
                                    timeout.count() / 1000, pending));
        }
        env.clock.pause(std::chrono::seconds(1));
        TRY(wait_until_settled(env, deadline.left(env.clock)));
    }
    return {};
}

} // namespace twinsite::operations
