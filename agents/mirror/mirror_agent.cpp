#include "agents/mirror/mirror_agent.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace twinsite::mirror {

namespace {

using ocf::ExitCode;
using ocf::Outcome;

constexpr Milliseconds look_again{200};
/// The promotion of the other copy may wait for this start.
constexpr Milliseconds disk_timeout{15000};
constexpr Milliseconds disk_interval{1000};
/// How long a copy may be merely consistent before that is what it is (may_settle()).
constexpr Milliseconds settling{2000};
constexpr Milliseconds promotion_settling{5000};
/// Without its score a copy is not promoted before the next monitor, and its guests may start in
/// the other site: after a black-out, when every node boots at once, that takes seconds. But an
/// attribute daemon that hangs must not cost the action its own time: half of that, at most.
constexpr Milliseconds score_timeout{15000};
constexpr Milliseconds score_query_timeout{3000};
/// A stopped copy's score harms nobody.
constexpr Milliseconds withdrawal_timeout{3000};
/// A stop keeps this much for removing the resource after a demotion that took long.
constexpr Milliseconds down_reserve{10000};

ExitCode code_of(State state) {
    switch (state) {
    case State::stopped:
        return ExitCode::not_running;
    case State::unpromoted:
        return ExitCode::success;
    case State::promoted:
        return ExitCode::running_promoted;
    case State::failed_promoted:
        return ExitCode::failed_promoted;
    case State::unknown:
        return ExitCode::error;
    }
    return ExitCode::error;
}

/// Pacemaker shows a degraded resource with its reason and otherwise leaves it alone.
ExitCode degraded(ExitCode code) {
    switch (code) {
    case ExitCode::success:
        return ExitCode::degraded;
    case ExitCode::running_promoted:
        return ExitCode::degraded_promoted;
    default:
        return code;
    }
}

} // namespace

MirrorAgent::MirrorAgent(Settings settings, Adapters adapters, Deadline deadline)
    : settings_(std::move(settings))
    , adapters_(std::move(adapters))
    , deadline_(deadline) {}

ocf::ActionTable MirrorAgent::actions(const ocf::Request& request) {
    const unsigned check_level = request.check_level;
    std::string type(request.meta("notify_type"));
    std::string operation(request.meta("notify_operation"));
    const bool takeover = type == "post" && operation == "stop" &&
                          request.notify_list("promote").nodes == std::vector{request.node()};
    return {{"start", [this] { return start(); }},
            {"stop", [this] { return stop(); }},
            {"promote", [this] { return promote(); }},
            {"demote", [this] { return demote(); }},
            {"monitor", [this, recurring = !request.probe,
                         recorded = !request.unrecorded] { return monitor(recurring, recorded); }},
            {"notify",
             [this, type, operation, takeover] {
                 return takeover ? notify_before_takeover() : notify(type, operation);
             }},
            {"reload-agent", [this] { return reload(); }},
            {"validate-all", [this, check_level] { return validate(check_level); }}};
}

Assessment MirrorAgent::judge(const Observation& seen) {
    Assessment now = adapters_.caretaker.weigh(seen, assess(seen, settings_.scores), deadline_);
    if (now.state != State::unpromoted) {
        return now;
    }
    if (now.score <= never) {
        if (is_stale_copy(seen) && adapters_.caretaker.loss_is_accepted(deadline_)) {
            now.score = settings_.scores.peer_unknown;
            now.reason = "the operator accepts that the peer's last writes are lost: " + now.reason;
        }
        return now;
    }
    if (const std::string held = adapters_.caretaker.held_back(seen, deadline_); !held.empty()) {
        now.score = never;
        // Pacemaker keeps a degraded result as a failed one, and forgets to watch this copy again
        // when a promotion was planned and given up (seen with 2.1.5).
        now.degraded = !adapters_.caretaker.hold_may_pass(seen);
        now.reason = now.reason.empty() ? held : fmt::format("{}; {}", held, now.reason);
    }
    return now;
}

void MirrorAgent::publish(const Assessment& assessment) {
    const Milliseconds timeout = std::min(score_timeout, deadline_.left(adapters_.clock) / 2);
    const auto deadline = deadline_.within(adapters_.clock, timeout);
    const std::string text = score_text(assessment.score);
    if (const auto done = adapters_.score.publish(text, deadline); !done) {
        log::warning("cannot set the promotion score {}: {}", text, done.error().message);
    }
}

void MirrorAgent::publish_now() {
    const auto seen = look();
    if (!seen) {
        log::warning("{}", seen.error().message);
        return;
    }
    if (seen->configured) {
        adapters_.caretaker.delay_failback(*seen, false, deadline_);
        publish(judge(*seen));
    }
}

Result<Observation> MirrorAgent::look() {
    const auto may_pass = [](const Observation& seen) {
        return may_settle(seen) || may_be_joining(seen);
    };
    auto seen = adapters_.mirror.observe(deadline_);
    if (seen && may_pass(*seen)) {
        poll_until(adapters_.clock, deadline_.within(adapters_.clock, settling), look_again, [&] {
            seen = adapters_.mirror.observe(deadline_);
            return !seen || !may_pass(*seen);
        });
    }
    return seen;
}

Result<Observation> MirrorAgent::look_once_membership_is_known() {
    Observation seen = TRY(look());
    const auto is_known = [&] { return !adapters_.caretaker.awaits_membership(seen); };
    if (is_known()) {
        return seen;
    }
    Clock& clock = adapters_.clock;
    poll_until(clock, deadline_.within(clock, deadline_.left(clock) / 4), look_again, is_known);
    return look();
}

Outcome MirrorAgent::monitor(bool recurring, bool recorded) {
    const auto seen = recurring ? look_once_membership_is_known() : look();
    if (!seen) {
        return Outcome::of(seen.error());
    }
    const Assessment plain = assess(*seen, settings_.scores);
    if (plain.state == State::stopped) {
        return Outcome::of(ExitCode::not_running);
    }
    if (recurring && (plain.state == State::promoted || plain.state == State::unpromoted)) {
        adapters_.fall_back_on(code_of(plain.state));
    }
    watch_link();
    // A timeout would restart a healthy LUN. What an overloaded node omits is due again soon.
    const Deadline chores = deadline_.within(adapters_.clock, deadline_.left(adapters_.clock) / 2);
    if (plain.state == State::unpromoted) {
        adapters_.caretaker.finish_demotion(chores); // in case that action was killed
    }
    if (!adapters_.caretaker.knows_options(*seen)) {
        if (const auto options = adapters_.mirror.options(chores)) {
            adapters_.caretaker.note_options(*options);
        }
    }
    // First the look, which may find a split brain: the score has to know of it.
    std::vector<std::string> warnings = adapters_.caretaker.look_after(*seen, plain, chores);
    const Assessment now = judge(*seen);
    adapters_.caretaker.delay_failback(*seen, false,
                                       now.state == State::promoted ? chores : deadline_);
    // Without a promotable replica, Pacemaker would stop the LUN's VMs instead of failing over.
    const bool held = now.score <= never && plain.score > never;
    if (recurring && !held && adapters_.caretaker.is_failing_over()) {
        publish_before_takeover(*seen, now);
    } else if (!recurring || !held || !adapters_.caretaker.awaits_fencing(*seen, deadline_)) {
        publish(now);
    }
    warnings.push_back(seen->detour);
    if (left_to_peer(*seen, now) || (recurring && now.state == State::promoted)) {
        if (!now.reason.empty()) {
            log::info("{}: score {}: {}", settings_.resource, score_text(now.score), now.reason);
        }
    } else if (now.degraded || now.state == State::failed_promoted) {
        warnings.push_back(now.reason);
    }
    std::erase(warnings, "");
    const std::string reason = join(warnings, "; ");
    if (!reason.empty()) {
        log::warning("{}: score {}: {}", settings_.resource, score_text(now.score), reason);
    }
    const ExitCode code = code_of(now.state);
    const bool silent =
        (recorded && adapters_.caretaker.must_be_told_anew(reason)) || reason.empty();
    return Outcome::of(silent ? code : degraded(code), reason);
}

void MirrorAgent::watch_link() {
    if (const auto watched = adapters_.watcher.keep_watching(); !watched) {
        log::warning("{}: cannot monitor the replication link: {}", settings_.resource,
                     watched.error().message);
    }
}

void MirrorAgent::wait_until_settled() {
    const auto deadline = deadline_.within(adapters_.clock, settings_.wait_for_peer);
    const bool agreed = poll_until(adapters_.clock, deadline, look_again, [&] {
        const auto seen = adapters_.mirror.observe(deadline_);
        return seen && settled(*seen);
    });
    if (!agreed && settings_.wait_for_peer > Milliseconds::zero()) {
        log::notice("{}: the peer did not connect within {} s; started in disconnected mode",
                    settings_.resource, settings_.wait_for_peer.count() / 1000);
    }
}

Status MirrorAgent::bring_up_when_disk_is_there() {
    Status up;
    bool told = false;
    poll_until(
        adapters_.clock, deadline_.within(adapters_.clock, disk_timeout), disk_interval, [&] {
            up = adapters_.mirror.bring_up(deadline_);
            const bool missing = !up && (up.error().kind == ErrorKind::unreachable ||
                                         adapters_.free_disk(up.error(), deadline_));
            if (missing && !told) {
                log::notice("{}: waiting for its disk: {}", settings_.resource, up.error().message);
            }
            told |= missing;
            return !missing;
        });
    return up;
}

Outcome MirrorAgent::start() {
    const auto before = adapters_.mirror.observe(deadline_);
    if (!before) {
        return Outcome::of(before.error());
    }
    if (before->configured && before->role == Role::primary) {
        return Outcome::of(ExitCode::error, fmt::format("{} is already promoted: demote it first",
                                                        settings_.resource));
    }
    if (const auto up = bring_up_when_disk_is_there(); !up) {
        if (!before->configured) {
            // Leave no half of a resource behind; a failure here is the stop's to report.
            static_cast<void>(adapters_.mirror.bring_down(deadline_));
        }
        return Outcome::of(up.error());
    }
    const auto options = adapters_.mirror.options(deadline_);
    const Status fitting =
        options ? check_primaries(*options, settings_.promoted_max) : fail(options.error());
    if (!fitting) {
        if (!before->configured) {
            static_cast<void>(adapters_.mirror.bring_down(deadline_));
        }
        return Outcome::of(fitting.error().in(settings_.resource));
    }
    adapters_.caretaker.note_options(*options);
    watch_link();
    wait_until_settled();
    const auto after = adapters_.mirror.observe(deadline_);
    if (!after) {
        return Outcome::of(after.error());
    }
    if (!after->configured) {
        return Outcome::of(ExitCode::error,
                           fmt::format("{} did not come up, though drbdadm reported no error",
                                       settings_.resource));
    }
    if (!in_touch(*after)) {
        // Pacemaker may promote it before the first monitor.
        for (const std::string& warning :
             adapters_.caretaker.look_after(*after, assess(*after, settings_.scores), deadline_)) {
            log::warning("{}: {}", settings_.resource, warning);
        }
    }
    const Assessment now = judge(*after);
    adapters_.caretaker.delay_failback(*after, true, deadline_);
    publish(now);
    if (now.state == State::unknown) {
        return Outcome::of(ExitCode::error, now.reason);
    }
    if (!now.reason.empty()) {
        log::notice("{} started: score {}: {}", settings_.resource, score_text(now.score),
                    now.reason);
    }
    return Outcome::ok();
}

const MirrorAgent::Change MirrorAgent::demotion{
    &LocalReplica::demote,
    [](const Observation& seen) { return !seen.configured || seen.role == Role::secondary; },
    "demoted"};

const MirrorAgent::Change MirrorAgent::removal{
    &LocalReplica::bring_down, [](const Observation& seen) { return !seen.configured; },
    "taken down"};

Error MirrorAgent::explain_refusal(const Error& error, const Observation& seen,
                                   const Change& change) const {
    std::vector<std::string> names;
    for (const Volume& volume : seen.volumes) {
        for (std::string& name : adapters_.holders(volume.minor)) {
            names.push_back(std::move(name));
        }
    }
    if (names.empty()) {
        return error;
    }
    return {ErrorKind::conflict, fmt::format("{} cannot be {}: it is in use by {}",
                                             settings_.resource, change.name, join(names, ", "))};
}

Status MirrorAgent::insist(const Change& change, const Deadline& deadline) {
    std::optional<Error> refused;
    Observation held;
    Error last{ErrorKind::timeout,
               fmt::format("timed out before the mirror could be {}", change.name)};
    const bool reached = poll_until(adapters_.clock, deadline, look_again, [&] {
        const auto attempt = (adapters_.mirror.*change.attempt)(deadline);
        const auto seen = adapters_.mirror.observe(deadline_);
        if (!seen) {
            last = seen.error();
            return false;
        }
        if (change.reached(*seen)) {
            return true;
        }
        last = attempt ? Error{ErrorKind::internal,
                               fmt::format("drbdadm reported success, but {} is not {}",
                                           settings_.resource, change.name)}
                       : attempt.error();
        if (last.kind == ErrorKind::conflict) {
            if (!refused) {
                log::notice("{}; retrying", explain_refusal(last, *seen, change).message);
            }
            refused = last;
            held = *seen;
            for (const Volume& volume : seen->volumes) {
                adapters_.clear(volume.minor, deadline);
            }
        }
        return false;
    });
    if (reached) {
        return {};
    }
    // Who holds it is worth more than that the last attempt ran out of time.
    return fail(refused ? explain_refusal(*refused, held, change) : last);
}

Outcome MirrorAgent::demote() {
    const auto seen = adapters_.mirror.observe(deadline_);
    if (!seen) {
        return Outcome::of(seen.error());
    }
    if (!seen->configured) {
        return Outcome::of(ExitCode::not_running);
    }
    adapters_.caretaker.prepare_demotion(*seen, deadline_);
    if (const auto done = insist(demotion, deadline_); !done) {
        return Outcome::of(done.error());
    }
    adapters_.caretaker.finish_demotion(deadline_);
    if (seen->role == Role::primary) {
        adapters_.caretaker.note_role(Role::secondary, deadline_);
    }
    publish_now();
    return Outcome::ok();
}

Outcome MirrorAgent::stop() {
    const auto before = adapters_.mirror.observe(deadline_);
    if (before && before->configured && before->role == Role::primary) {
        // Pacemaker demotes before it stops; this is for failures and for hands.
        const Milliseconds reserve = std::min(down_reserve, deadline_.left(adapters_.clock) / 2);
        adapters_.caretaker.prepare_demotion(*before, deadline_.before(reserve));
        const auto done = insist(demotion, deadline_.before(reserve));
        if (!done) {
            return Outcome::of(done.error());
        }
    }
    if (!before || before->configured) {
        // A stop that fails gets the node fenced: a refusal that passes is waited out.
        if (const auto gone = insist(removal, deadline_); !gone) {
            return Outcome::of(gone.error());
        }
    }
    if (const auto ended = adapters_.watcher.end(deadline_); !ended) {
        log::warning("{}", ended.error().message);
    }
    adapters_.caretaker.withdraw(deadline_);
    const auto deadline = deadline_.within(adapters_.clock, withdrawal_timeout);
    if (const auto gone = adapters_.score.withdraw(deadline); !gone) {
        log::info("cannot remove the promotion score: {}", gone.error().message);
    }
    return Outcome::ok();
}

/// A refusal may be over in a moment: a peer that has just died counts as connected until its pings
/// are missed, and as not outdated until the fence handler has asked the cluster.
Status MirrorAgent::order_promotion(const Observation& seen, bool of_stale_data) {
    TRY(adapters_.caretaker.prepare_promotion(seen, of_stale_data, deadline_));
    if (of_stale_data) {
        log::warning(
            "{}: promoting at the operator's request, although the peer may have newer data",
            settings_.resource);
    }
    const auto promoted = of_stale_data ? adapters_.mirror.promote_stale(deadline_)
                                        : adapters_.mirror.promote(deadline_);
    if (promoted) {
        adapters_.caretaker.note_role(Role::primary, deadline_);
        return {};
    }
    const std::string told = adapters_.caretaker.take_refusal();
    return told.empty() ? promoted : fail(ErrorKind::conflict, told);
}

Outcome MirrorAgent::promote() {
    std::string reason;
    std::string refusal;
    Outcome result = Outcome::ok();
    PromotionRules rules{.consistent_will_do = settings_.scores.consistent > 0,
                         .two_primaries = settings_.promoted_max == 2};
    const auto soon = Deadline::after(adapters_.clock, promotion_settling);
    bool ordered = false;
    const auto attempt = [&] {
        const auto seen = adapters_.mirror.observe(deadline_);
        rules.just_begun = !soon.passed(adapters_.clock);
        if (!seen) {
            if (reason.empty()) {
                reason = seen.error().message;
            }
            return false;
        }
        auto verdict = may_promote(*seen, rules);
        if (verdict.promotion == Promotion::refused && is_on_its_own(*seen)) {
            rules.loss_accepted = adapters_.caretaker.loss_is_accepted(deadline_);
            verdict = may_promote(*seen, rules);
        }
        reason = verdict.reason;
        switch (verdict.promotion) {
        case Promotion::done:
            publish(assess(*seen, settings_.scores));
            return true;
        case Promotion::wait:
            return false;
        case Promotion::refused:
            publish(judge(*seen));
            result = Outcome::of(seen->configured ? ExitCode::error : ExitCode::not_running,
                                 fmt::format("{} is not promoted: {}", settings_.resource, reason));
            return true;
        case Promotion::go:
        case Promotion::force:
            break;
        }
        if (const auto held = adapters_.caretaker.held_back(*seen, deadline_); !held.empty()) {
            // After a failed promotion, Pacemaker restarts the replica, which leaves it Consistent.
            if (adapters_.caretaker.hold_is_undecided()) {
                reason = held;
                return false;
            }
            publish(judge(*seen));
            result = Outcome::of(ExitCode::error,
                                 fmt::format("{} is not promoted: {}", settings_.resource, held));
            return true;
        }
        const auto promoted = order_promotion(*seen, verdict.promotion == Promotion::force);
        // The kernel's refusal is worth more than that the last attempt ran out of time.
        if (!promoted && (promoted.error().kind != ErrorKind::timeout || refusal.empty())) {
            refusal = promoted.error().message;
        }
        ordered = promoted.has_value();
        return false;
    };
    const bool decided = poll_until(adapters_.clock, deadline_, look_again, [&] {
        return attempt() || (std::exchange(ordered, false) && attempt());
    });
    if (!decided) {
        return Outcome::of(ExitCode::error,
                           fmt::format("{} could not be promoted in time: {}", settings_.resource,
                                       refusal.empty() ? reason : refusal));
    }
    return result;
}

Outcome MirrorAgent::notify(std::string_view type, std::string_view operation) {
    // Promotions and demotions score themselves; every fork here prolongs a failover.
    if (type == "post" && (operation == "start" || operation == "stop")) {
        publish_now();
    }
    return Outcome::ok();
}

// Lowering the score would abort the transition, and so would the promotion by raising it again.
// The difference only ranks replicas, and no other one is left.
void MirrorAgent::publish_before_takeover(const Observation& seen, const Assessment& now) {
    const bool only_candidate = seen.peers.size() == 1 && !is_stale_copy(seen) && now.score > 0 &&
                                now.score == settings_.scores.peer_unknown;
    if (!only_candidate ||
        !adapters_.score.is_published(score_text(settings_.scores.good),
                                      deadline_.within(adapters_.clock, score_query_timeout))) {
        publish(now);
    }
}

Outcome MirrorAgent::notify_before_takeover() {
    const auto seen = look();
    if (!seen) {
        log::warning("{}", seen.error().message);
    } else if (seen->configured) {
        publish_before_takeover(*seen, judge(*seen));
    }
    return Outcome::ok();
}

Outcome MirrorAgent::reload() {
    publish_now();
    return Outcome::ok();
}

Outcome MirrorAgent::validate(unsigned level) {
    return level < 10 ? Outcome::ok()
                      : ocf::outcome_of(adapters_.mirror.check_configured(deadline_));
}

} // namespace twinsite::mirror
