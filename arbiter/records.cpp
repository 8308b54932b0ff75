// Keeps the records at the witness true without waiting for a request from Pacemaker.
#include "arbiter/arbiter.hpp"

#include <twinsite/arbiter/activity.hpp>
#include <twinsite/arbiter/local_activity.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace twinsite::arbiter {

std::string Arbiter::new_mark() const {
    return fmt::format("{}@{}", boot_, adapters_.clock.now().time_since_epoch().count());
}

Result<witness::Answer> Arbiter::validate(witness::Answer answer, const Deadline& deadline) {
    if (continuity_.is_rolled_back(answer.state)) {
        log::warning("the witness was restored from a snapshot: discarding its outdated records");
        answer = TRY(adapters_.witness.commit(forget(answer.state, new_mark()), deadline));
        if (continuity_.is_rolled_back(answer.state)) {
            return fail(ErrorKind::conflict, "the witness was restored from a snapshot");
        }
    }
    TRY(continuity_.admit(plan_.hosts, answer.state));
    return answer;
}

/// A host that rejoins without reaching the witness cannot delete the record of its own death.
void Arbiter::discount_outdated_records() {
    const TimePoint now = adapters_.clock.now();
    std::erase_if(dead_member_since_, [&](const auto& entry) {
        return !seen_.dead.contains(entry.first) || !members_.contains(entry.first);
    });
    std::erase_if(rejoined_, [&](const std::string& host) { return !seen_.dead.contains(host); });
    for (const std::string& host :
         seen_.dead.empty() ? Names() : alive_despite_record(standing(), seen_)) {
        // A member that was just powered off stays one until Corosync notices.
        if (members_.contains(host) && host != plan_.own &&
            now - dead_member_since_.try_emplace(host, now).first->second > 2 * plan_.notice) {
            rejoined_.insert(host);
        }
        seen_.dead.erase(host);
    }
    for (const std::string& host : rejoined_) {
        seen_.dead.erase(host);
    }
    for (auto& [host, presence] : seen_.present) {
        const auto left = former_rings_.find(host);
        if (left != former_rings_.end() && left->second == presence.ring) {
            presence.activity.settled = false;
        }
    }
}

/// Pacemaker does not fence a host that has shut down, was contained, or was fenced while the
/// witness was unavailable.
void Arbiter::record_absent_hosts() {
    Names absent;
    for (const auto& [host, since] : gone_since_) {
        if (!seen_.is_dead(host) && silent_since_.contains(host) &&
            is_dead_by_time(plan_.hosts, standing(), seen_, host, silence_of(host), plan_.bounds)
                    .proof == Proof::given) {
            absent.insert(host);
        }
    }
    if (!absent.empty() && commit(record_absence(seen_, absent))) {
        log::notice("recorded as down: {}", fmt::join(absent, ", "));
    }
}

/// Other hosts presume this one dead only while it promises to self-fence.
void Arbiter::update_promise() {
    if (!seen_.present.contains(plan_.own)) {
        return; // it is on record as fenced
    }
    if (!adapters_.is_armed || !adapters_.is_armed(is_idle(local_activity()))) {
        if (!withdrawn_ && commit(withdraw_armed(plan_.own, new_mark()))) {
            withdrawn_ = true;
            log::warning("this host is not armed: other hosts will not presume it dead");
        }
    } else if (!seen_.is_armed(plan_.own)) {
        withdrawn_ = false;
        if (commit(publish_armed(seen_, plan_.own, boot_))) {
            log::notice("this host is armed");
        }
    }
}

Reply Arbiter::about_withdrawal() {
    turn();
    return withdrawn_ || is_idle(local_activity())
               ? Reply{Proof::given, 0, "no host relies on the self-fencing of this one"}
               : Reply{Proof::not_yet, 0,
                       witness_error_.empty() ? "the witness has not confirmed it yet"
                                              : witness_error_};
}

Reply Arbiter::about_unarmed_members() const {
    Names hosts = has_lease() ? both(members_, plan_.hosts.all()) : Names();
    std::erase_if(hosts, [&](const std::string& host) { return seen_.is_armed(host); });
    return {Proof::given, 0, fmt::format("{}", fmt::join(hosts, " "))};
}

void Arbiter::update_records() {
    // A slow or full witness must not keep the arbiter from voting.
    const auto budget = Deadline::after(adapters_.clock, Milliseconds(1'000));
    const auto has_time = [&] {
        return !budget.passed(adapters_.clock) && adapters_.clock.now() >= retry_updates_at_;
    };
    if (has_time()) {
        update_promise();
    }
    if (has_time() && !rejoined_.empty()) {
        commit(revoke_deaths(rejoined_));
    }
    if (has_time()) {
        record_absent_hosts();
    }
    std::erase_if(ended_solos_, [&](const auto& ended) {
        const auto solo = seen_.solos.find(ended.first);
        return solo == seen_.solos.end() || solo->second != ended.second;
    });
    if (has_time() && !ended_solos_.empty()) {
        commit(end_solo(ended_solos_.begin()->first, ended_solos_.begin()->second));
    }
    if (const auto increment = continuity_.next(seen_);
        increment && has_time() && commit(*increment)) {
        continuity_.store(seen_);
    }
}

Activity Arbiter::local_activity() const {
    Activity activity = adapters_.activity ? adapters_.activity() : Activity();
    std::erase_if(activity.vms, [&](const std::string& vm) { return !plan_.vms.contains(vm); });
    return activity.known ? activity : Activity();
}

void Arbiter::depart() {
    if (is_idle(local_activity()) && commit(record_departure(plan_.own, boot_))) {
        log::notice("recorded the clean shutdown of this host at the witness");
    }
}

} // namespace twinsite::arbiter
