// twinsite-catch-up.service, which runs on the current members while a node has a backlog.
#include <twinsite/base/file.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/catch_up.hpp>
#include <twinsite/operations/runner.hpp>

namespace twinsite::operations {

namespace {

constexpr Milliseconds return_poll_interval{2000};
constexpr Milliseconds first_catch_up_retry{10'000};
constexpr Milliseconds last_catch_up_retry = std::chrono::minutes(10);

/// False if the cluster cannot be read.
bool has_nothing_to_do(Environment& env) {
    const auto backlogs = env.cluster.read().map(site::backlogs_in);
    return backlogs && (backlogs->empty() || backlogs->contains(env.node));
}

/// A command may be recording a backlog right now; it raises the flag only afterwards.
bool lower_catch_up_flag(Environment& env) {
    if (!has_nothing_to_do(env)) {
        return false;
    }
    remove_file(env.path(catch_up_flag));
    return has_nothing_to_do(env) || !replace_file(env.path(catch_up_flag), "");
}

bool update_returned_nodes(Environment& env, const std::vector<std::string>& nodes) {
    bool complete = true;
    for (const std::string& node : nodes) {
        const Outcome outcome = run(env, make_operation("sync", CatchUpRequest{node}));
        if (outcome.error) {
            env.reporter.warning(outcome.error->message);
            complete = false;
        }
    }
    return complete;
}

} // namespace

void await_outdated_nodes(Environment& env, Milliseconds duration) {
    env.options.yes = true;
    Milliseconds delay = first_catch_up_retry;
    std::optional<Deadline> retry;
    std::string seen;
    std::vector<std::string> known; ///< the nodes of the last attempt, if it failed
    for (const Deadline end = env.deadline(duration); !end.passed(env.clock);
         env.clock.pause(return_poll_interval)) {
        const auto revision = env.cluster.revision();
        const bool changed = revision && std::exchange(seen, *revision) != *revision;
        bool is_due = retry && retry->passed(env.clock);
        if (!changed && !is_due) {
            continue;
        }
        if (lower_catch_up_flag(env)) {
            return;
        }
        const auto returned = returned_nodes(env);
        is_due = std::exchange(known, returned) != returned || is_due;
        if (is_due && update_returned_nodes(env, returned)) {
            known.clear();
            retry.reset();
            delay = first_catch_up_retry;
        } else if (is_due) {
            retry = env.deadline(std::exchange(delay, std::min(2 * delay, last_catch_up_retry)));
        }
    }
}

} // namespace twinsite::operations
