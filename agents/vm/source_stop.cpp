#include "agents/vm/source_stop.hpp"

#include "agents/vm/handover.hpp"
#include "agents/vm/keeper.hpp"

#include <twinsite/log/log.hpp>

#include <algorithm>

namespace twinsite::vm {

namespace {

constexpr Milliseconds stop_glance{300};
/// Pacemaker begins the stop at once, unless it limits the number of actions on the source.
constexpr Milliseconds stop_patience{5000};

bool is_dangling(const std::vector<RecordedCall>& source_calls, std::string_view resource) {
    const auto is_action = [&](const RecordedCall& call) {
        return call.resource == resource && !call.recurring;
    };
    const auto migration = std::ranges::find_if(source_calls, [&](const RecordedCall& call) {
        return is_action(call) && call.operation == "migrate_to" && call.succeeded;
    });
    return migration != source_calls.end() &&
           std::ranges::none_of(source_calls, [&](const RecordedCall& call) {
               return is_action(call) && (call.pending || call.id > migration->id);
           });
}

} // namespace

void secure_source_stop(const Context& context, Precedence& cluster) {
    const std::string source(context.request.meta("migrate_source"));
    const bool may_move = cluster.may_move_again();
    if (std::ranges::count(member_nodes(cluster.cib()), source) == 0) {
        return;
    }
    if (may_move || has_keeper(context)) { // which aborts the transition when it removes its hold
        settle_source_by_probe(context, source);
        return;
    }
    const std::string task = std::string(await_stop_task) + transition_inputs(cluster.cib());
    if (const Status kept = start_keeper(context, task); !kept) {
        log::warning("another move may restart the guest until the resource has stopped on {}: {}",
                     source, kept.error().message);
    }
}

void await_source_stop(const Context& context, std::string_view inputs) {
    const std::string source(context.request.meta("migrate_source"));
    CibFollower follower(context);
    Deadline patience = Deadline::after(context.clock, stop_patience);
    poll_until(context.clock, context.request.deadline, stop_glance, [&] {
        if (const auto read = follower.refresh(); !read) {
            const bool lost = follower.is_lost();
            if (lost) {
                log::warning("cannot tell whether the resource has stopped on {}: {}", source,
                             read.error().message);
            }
            return lost;
        }
        auto calls = recorded_calls(follower.cib());
        std::erase_if(calls, [&](const RecordedCall& call) { return call.node != source; });
        if (!is_dangling(calls, context.request.resource())) {
            return true;
        }
        if (std::ranges::any_of(
                calls, [](const RecordedCall& call) { return call.pending && !call.recurring; })) {
            patience = Deadline::after(context.clock, stop_patience);
        }
        if (transition_inputs(follower.cib()) == inputs && !patience.passed(context.clock)) {
            return false;
        }
        settle_source_by_probe(context, source);
        return true;
    });
}

} // namespace twinsite::vm
