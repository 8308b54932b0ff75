// A migration as a part of Pacemaker's plan. Pacemaker restarts a guest whose migration has failed
// or lost its purpose, and does nothing else while one runs (docs/dev/decisions/0119).
// Outside of Pacemaker, all this does nothing.
#pragma once

#include "agents/vm/migration_attempts.hpp"
#include "agents/vm/precedence.hpp"

#include <twinsite/site/migration_hold.hpp>

namespace twinsite::vm {

class PlannedMigration {
public:
    /// CONTEXT outlives it.
    PlannedMigration(const Context& context, std::string target);

    /// A new DC repeats the actions that are in progress.
    [[nodiscard]] bool has_just_succeeded() const { return attempts_.arrived_on == target_; }
    [[nodiscard]] bool is_retry() const { return attempts_.began_on == target_; }
    /// An earlier transfer has begun, to any target, and the guest is restarted if this one fails.
    [[nodiscard]] bool is_last_retry() const {
        return !attempts_.began_on.empty() && !why_it_must_leave().empty();
    }
    /// The transfer begins, and may leave a paused domain on the target.
    void begin();
    /// For a guest that is running: how the action ends if the migration must not begin now.
    [[nodiscard]] std::optional<ocf::Outcome> postpone();

    /// When the transfer has to be over.
    [[nodiscard]] Deadline deadline() const;
    /// Whether the migration has to end so that Pacemaker can do something else.
    [[nodiscard]] bool must_yield();
    /// The same during the transfer. Xen cannot abort one: the guest would arrive when nobody is
    /// left to resume it. It therefore yields only if its target has left the cluster.
    [[nodiscard]] bool must_abort();
    [[nodiscard]] bool can_abort() const;
    [[nodiscard]] bool has_yielded() const { return !held_up_.empty(); }
    void report(const hypervisor::MigrationProgress& progress);

    /// The guest is running here, and nowhere else. FAILURE is returned, and CAUSE is for `status`.
    ocf::Outcome stay(ocf::Outcome failure, const std::string& cause = {});
    ocf::Outcome yield();
    /// The same for a guest that may still be paused here, until its storage returns.
    ocf::Outcome yield_unfinished();
    /// The guest is on the target.
    ocf::Outcome arrive();
    /// Pacemaker is to recover the guest. FAILURE is returned.
    ocf::Outcome give_up(ocf::Outcome failure);

private:
    [[nodiscard]] std::string why_it_must_leave() const;
    [[nodiscard]] bool was_refused() const;
    [[nodiscard]] std::vector<site::Lease> own_leases(const std::string& token) const;
    ocf::Outcome hold(ocf::Outcome failure, const site::MigrationHold& wanted);
    void count_failure() const;
    void withdraw_progress();

    const Context& context_;
    TimePoint began_ = context_.clock.now();
    std::string resource_;
    std::string target_;
    std::optional<Precedence> cluster_;
    MigrationAttempts attempts_;
    std::optional<site::MigrationHold> earlier_;
    bool repeats_yield_ = false;
    std::string held_up_;
    std::string_view keeper_task_;
    std::optional<TimePoint> next_report_;
};

} // namespace twinsite::vm
