// The steps of fence_arbiter: each asks this host's arbiter until it has a proof, or time is up.
#pragma once

#include "fencing/api/program.hpp"
#include "placement.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/process/command.hpp>

#include <functional>
#include <string>
#include <vector>

namespace twinsite::fencing {

class Steps {
public:
    /// The arbiter's reply to a question of client.hpp.
    using Ask = std::function<Result<arbiter::Reply>(const std::vector<std::string>&)>;

    Steps(Ask ask, process::CommandRunner& runner, Clock& clock, const Deadline& deadline)
        : ask_(std::move(ask))
        , runner_(runner)
        , clock_(clock)
        , deadline_(deadline) {}

    /// Error with the reason why STEP is not proven of HOST.
    Status prove(const std::string& step, const std::string& host);
    Result<ExitCode> status(const std::string& host);
    /// The VMs that contained() held back may start, as far as that is safe by now. STATE is what
    /// the arbiter said of itself.
    Status release_vms(const arbiter::Reply& state);

private:
    /// Asks until it is given or refused.
    Status wait_for(const std::function<Result<arbiter::Verdict>()>& ask);
    /// What is refused now may be given later.
    Result<arbiter::Verdict> ask(std::string_view question, const std::string& host);
    bool answers_pings(std::int64_t node_id);
    Result<arbiter::Verdict> is_beyond_a_cut(const std::string& host);
    Result<arbiter::Verdict> allowed(const std::string& host);
    Result<arbiter::Verdict> dead(const std::string& host);
    Status contained(const std::string& host);
    Result<Placement> placement();
    /// No copy here that follows one on HOST gets promoted, whatever Pacemaker makes of its
    /// absence.
    Status bar_copies(const std::string& host, const Placement& now);
    /// A VM that was being moved when the sites lost each other may run on HOST while its LUN is
    /// here: it is not started a second time.
    Status hold_vms(const std::string& host, const Placement& now);

    Ask ask_;
    process::CommandRunner& runner_;
    Clock& clock_;
    Deadline deadline_;
    bool condemned_ = false;
    std::string pongs_; ///< knet's counters for the target
    TimePoint pongs_changed_{};
};

/// STATE is the arbiter's reply to question::state.
bool reaches_witness(const arbiter::Reply& state);

// What fence_arbiter can be told.

const Program& arbiter_program();

} // namespace twinsite::fencing
