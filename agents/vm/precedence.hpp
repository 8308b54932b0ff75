// Pacemaker schedules nothing while an action runs. So a long action asks the scheduler what it
// would do now, and ends if that is more than it can wait for.
#pragma once

#include "agents/vm/cluster_view.hpp"

#include <twinsite/site/state.hpp>

namespace twinsite::vm {

/// What the scheduler would do, apart from migrations and fence devices.
struct Outlook {
    std::vector<site::Movement> before{}; ///< when the action began
    std::vector<site::Movement> now{};
    bool aborted = false; ///< the transition, so nothing that is new can begin
    bool stalled = false; ///< only migrations have been running for some time
};

/// The work that has to wait for the action, in words; "" for none. Pure.
///
/// Work that is as old as the action may depend on it, or never succeed. It therefore counts only
/// if it restores a service, and if it is not among those that it has already YIELDED to.
[[nodiscard]] std::string waiting_work(const Outlook& outlook,
                                       const std::vector<std::string>& yielded);

class Precedence {
public:
    /// CONTEXT outlives it. If the CIB cannot be read, the next question tries again.
    explicit Precedence(const Context& context);

    /// As it was last read. It has no name if it never was.
    [[nodiscard]] const site::Xml& cib() const { return follower_.cib(); }
    /// Reads the CIB again.
    [[nodiscard]] bool is_aborted();

    /// For a start that waits: the work that is held up; "" for none.
    [[nodiscard]] std::string held_up_by_start();
    /// The same for a migration to TARGET. The migration itself counts once it is unwanted.
    [[nodiscard]] std::string held_up_by_migration(const std::string& target,
                                                   const std::vector<std::string>& yielded);
    /// Whether Pacemaker would go on with migrate_from if migrate_to succeeded now.
    [[nodiscard]] Result<bool> would_continue(const std::string& target) const;
    /// For migrate_from: whether Pacemaker may move the guest again before the stop on its source.
    [[nodiscard]] bool may_move_again();
    /// Whether the next transition has to wait for the action of another resource.
    [[nodiscard]] bool has_other_actions() const;

private:
    [[nodiscard]] Result<std::vector<site::Movement>> simulate(const site::Xml& cib) const;
    /// Null if the scheduler cannot be asked.
    const std::vector<site::Movement>* movements();
    Outlook outlook(const std::vector<site::Movement>& now, bool stalled);

    const Context& context_;
    CibFollower follower_;
    site::Xml first_;
    std::string first_inputs_;
    bool aborted_ = false;
    TimePoint busy_at_;
    std::optional<std::vector<site::Movement>> before_;
    std::optional<std::vector<site::Movement>> now_;
};

} // namespace twinsite::vm
