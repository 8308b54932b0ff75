// Maintains the node attributes of <twinsite/site/manual_moves.hpp> for this host.
#pragma once

#include <twinsite/base/bounded.hpp>
#include <twinsite/daemon/protocol.hpp>
#include <twinsite/process/command.hpp>

#include <set>

namespace twinsite::daemon {

/// What one round passes on to the next.
struct ManualMoves {
    std::string node{};
    /// VMs for which a constraint of a move or ban command was seen. It may be gone on arrival.
    std::set<std::string> requested{};
    /// The constraints and attributes at a time when all VMs were in place; otherwise "".
    std::string at_rest{};
    bool settled = false;
    bool postponed = false; ///< a migration or an election is in progress
};

enum class MoveRound {
    requests, ///< only note the move constraints
    routine,  ///< nothing has happened on this host
    full,
};

/// Errors: those of Pacemaker's tools. MOVES keeps what was learned before.
Status update_manual_moves(ManualMoves& moves, MoveRound round, process::CommandRunner& runner,
                           const Deadline& deadline);

/// Runs the rounds on a separate thread.
class ManualMoveWatch {
public:
    /// CLOCK outlives it.
    explicit ManualMoveWatch(const Clock& clock)
        : clock_(clock) {}

    void take(const Message& message);
    /// The host's readiness has changed.
    void review();
    /// Takes the result of a finished round, and starts one that is due.
    void turn();
    /// Before the daemon exits: otherwise VMs would not return after the next drain.
    void withdraw(process::CommandRunner& runner);

private:
    const Clock& clock_;
    ManualMoves moves_;
    std::optional<BackgroundCall<ManualMoves>> round_;
    TimePoint due_{};
    bool departure_ = false;
    bool activity_ = false;
};

} // namespace twinsite::daemon
