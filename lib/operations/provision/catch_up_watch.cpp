// twinsite-catch-up.service, which runs on the current members while a node has a backlog.
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/catch_up.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/live.hpp>

#include <algorithm>

namespace twinsite::operations {

namespace {

constexpr Milliseconds return_poll_interval{2000};
constexpr Milliseconds longest_catch_up = std::chrono::hours(6);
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

/// All current members see a return at once, and would keep each other from getting the lock.
Milliseconds turn_of_this_member(Environment& env) {
    const auto live = read_cluster(env);
    if (!live) {
        return {};
    }
    const site::Backlogs backlogs = site::backlogs_in(live->cib);
    const auto goes_first = [&](const site::NodeState& node) {
        return node.name < env.node && node.online && !backlogs.contains(node.name);
    };
    return std::min<std::int64_t>(std::ranges::count_if(live->state.nodes, goes_first), 3) *
           first_catch_up_retry;
}

bool update_returned_nodes(Environment& env, const std::vector<std::string>& nodes) {
    if (!nodes.empty()) {
        env.clock.pause(turn_of_this_member(env));
    }
    bool complete = true;
    for (const std::string& node : nodes) {
        const auto done =
            env.commands.run({{own_program(), "catch-up", "--yes", "--", node}, {}, {}},
                             env.deadline(longest_catch_up));
        for (const std::string& line :
             split(done ? done->out + done->err : done.error().message, "\n")) {
            env.reporter.warning(line);
        }
        complete = complete && done && done->ok();
    }
    return complete;
}

} // namespace

void await_outdated_nodes(Environment& env, Milliseconds duration) {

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
