#include "agents/mirror/arbitration.hpp"

#include "agents/mirror/promotion_ban.hpp"

#include <twinsite/arbiter/local_activity.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/contact.hpp>

#include <chrono>

namespace twinsite::mirror {

namespace question = arbiter::question;

bool Arbitration::in_charge() const {
    return arbiter::is_in_charge(folders_.corosync);
}

arbiter::Verdict Arbitration::ask(std::string_view question, const Deadline& deadline) const {
    // Without a contact on record the copies have been apart since this host started.
    const auto contact = read_contact(folders_.run, lun_);
    const auto lost_for = std::chrono::duration_cast<Milliseconds>(
        clock_.now() - (contact ? contact->seen : TimePoint{}));
    std::vector<std::string> words{std::string(question), lun_, std::to_string(lost_for.count())};
    if (contact && contact->peer == Role::secondary) {
        words.emplace_back(question::peer_was_unpromoted);
    }
    return verdict_on(words, deadline);
}

arbiter::Verdict Arbitration::is_apart(const Deadline& deadline) const {
    return verdict_on({std::string(question::apart), lun_}, deadline);
}

arbiter::Verdict Arbitration::is_occupied(const Deadline& deadline) const {
    return verdict_on({std::string(question::occupied), lun_}, deadline);
}

bool Arbitration::awaits_fencing(const Deadline& deadline) const {
    // By then, Pacemaker has elected a DC and scheduled the recovery.
    constexpr Milliseconds scheduled_after{20'000};
    const auto contact = read_contact(folders_.run, lun_);
    return contact && contact->peer == Role::primary &&
           clock_.now() - contact->seen < scheduled_after &&
           verdict_on({std::string(question::current), lun_}, deadline).proof ==
               arbiter::Proof::given;
}

Status Arbitration::report_role(Role role) const {
    return in_charge()
               ? arbiter::LocalActivity(folders_.arbiter).mark_lun(lun_, role != Role::secondary)
               : Status();
}

arbiter::Verdict Arbitration::verdict_on(const std::vector<std::string>& words,
                                         const Deadline& deadline) const {
    // The hosts of a site are fenced moments apart, and the next monitor is many seconds away.
    Result<arbiter::Reply> reply = arbiter::Reply{};
    poll_until(clock_, deadline.within(clock_, Milliseconds(3'000)), Milliseconds(200), [&] {
        reply = arbiter::ask(words, clock_, deadline, folders_.arbiter);
        return !reply || reply->revision != arbiter::hint::being_fenced;
    });
    return reply ? arbiter::Verdict{reply->proof, reply->reason}
                 : arbiter::Verdict{arbiter::Proof::not_yet, reply.error().message};
}

/// First what stands at the witness, then the copies, then exactly that is ended: a solo that began
/// in between stays.
void Arbitration::end_solo(LocalReplica& mirror, const Deadline& deadline) const {
    const auto solo =
        arbiter::ask({std::string(question::solo), lun_}, clock_, deadline, folders_.arbiter);
    if (!solo || solo->proof != arbiter::Proof::given) {
        return;
    }
    const auto seen = mirror.observe(deadline);
    if (!seen || !is_whole(*seen)) {
        return;
    }
    std::vector<std::string> words{std::string(question::end_solo), lun_,
                                   std::to_string(solo->revision)};
    auto ended = arbiter::ask(words, clock_, deadline, folders_.arbiter);
    // The record of the other site. An older arbiter knows only the first form.
    if (ended && ended->proof == arbiter::Proof::refused && seen->role == Role::primary) {
        words.emplace(words.end() - 1, question::as_promoted);
        ended = arbiter::ask(words, clock_, deadline, folders_.arbiter);
    }
    if (ended && ended->proof == arbiter::Proof::given) {
        log::notice("{} is in sync: the witness no longer blocks the other site", lun_);
    }
}

} // namespace twinsite::mirror
