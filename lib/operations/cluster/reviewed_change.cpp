#include "lib/operations/cluster/reviewed_change.hpp"

#include "lib/operations/cluster/automatic_entries.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

constexpr int write_attempts = 10;

bool is_among(const site::Movement& movement, const std::vector<site::Movement>& movements) {
    return std::ranges::any_of(movements, [&](const site::Movement& each) {
        return each.resource == movement.resource && each.kind == movement.kind;
    });
}

/// A LUN that stops counts too: a datastore's guests would hang without being stopped.
Status check_no_further_harm(Environment& env, const Prediction& reviewed, const site::Xml& now,
                             const site::Xml& after) {
    const Prediction again = TRY(predict_change(env, now, after));
    std::vector<site::Movement> further = again.movements;
    std::erase_if(further, [&](const site::Movement& each) {
        return is_among(each, reviewed.movements) ||
               (each.kind != site::MovementKind::stop && !is_among(each, again.interruptions));
    });
    if (!further.empty()) {
        const auto anyway = TRY(env.cluster.simulate(now));
        std::erase_if(further, [&](const site::Movement& each) { return is_among(each, anyway); });
    }
    if (further.empty()) {
        return {};
    }
    return fail(ErrorKind::conflict,
                fmt::format("the cluster's configuration changed in the meantime, and the change "
                            "would now also cause \"{}\"; nothing was changed, review the plan "
                            "again",
                            site::to_text(further.front())));
}

/// AFTER as it must be written over NOW.
Result<site::Xml> brought_up_to_date(Environment& env, const Prediction& reviewed,
                                     const site::Xml& before, const site::Xml& after,
                                     const site::Xml& now) {
    if (without_automatic_entries(before) != without_automatic_entries(now)) {
        return fail(ErrorKind::conflict, "the cluster's configuration changed in the meantime; "
                                         "nothing was changed, review the plan again");
    }
    site::Xml current = with_automatic_changes(before, after, now);
    if (has_automatic_changes(reviewed.before, now)) {
        TRY(check_no_further_harm(env, reviewed, now, current));
    }
    return current;
}

} // namespace

Status check_cib_is_shared(Environment& env, const site::Xml& cib) {
    if (!env.cluster.acts() || !arbiter::is_in_charge()) {
        return {};
    }
    const site::Arbiter arbiter = env.cluster.arbiter();
    const auto why = site::change_may_be_lost(
        arbiter, arbiter.answers ? site::ClusterState{} : TRY(env.cluster.state_in(cib)));
    return why ? Status(fail(ErrorKind::conflict, *why)) : Status{};
}

Status check_still_current(Environment& env, const Prediction& reviewed) {
    const site::Xml now = TRY(env.cluster.read());
    TRY(brought_up_to_date(env, reviewed, reviewed.before, reviewed.after, now));
    return {};
}

Status write_change(Environment& env, const Prediction& reviewed, const site::Xml& before,
                    const site::Xml& after) {
    for (int attempt = 1;; ++attempt) {
        const site::Xml now = TRY(env.cluster.read());
        const site::Xml current = TRY(brought_up_to_date(env, reviewed, before, after, now));
        Status done = env.cluster.change(now, current);
        if (done || done.error().kind == ErrorKind::timeout) {
            env.step_had_no_effect = false;
        }
        if (done || done.error().kind != ErrorKind::conflict || attempt == write_attempts) {
            return done;
        }
        TRY(wait_for_migrations(env)); // the end of a hold or ban starts them
        TRY(check_cib_is_shared(env, now));
    }
}

} // namespace twinsite::operations
