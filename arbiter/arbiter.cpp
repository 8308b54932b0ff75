#include "arbiter/arbiter.hpp"

#include <twinsite/log/log.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace twinsite::arbiter {

namespace {

constexpr Milliseconds one_turn{1'500};
constexpr Milliseconds moment{2'000};
/// A witness that has become full or read-only is found before it is needed.
constexpr Milliseconds written_at_least_every{600'000};
/// Undecided for so long, a vote against is better than none: Corosync then stops waiting.
constexpr Milliseconds longest_doubt{6'000};
constexpr Milliseconds stable_after{30'000};
constexpr Milliseconds actions_begun_after{3'000};

std::string_view word(Vote vote) {
    return vote == Vote::yes  ? "voting for"
           : vote == Vote::no ? "voting against"
                              : "no decision yet for";
}

} // namespace

Arbiter::Arbiter(Plan plan, std::string boot, std::filesystem::path record, Adapters adapters)
    : plan_(std::move(plan))
    , boot_(std::move(boot))
    , adapters_(std::move(adapters))
    , continuity_(record.string() + "-counter", plan_.own, plan_.witness.urls, adapters_.writer)
    , trust_(std::move(record), adapters_.clock, adapters_.writer)
    , ring_since_(adapters_.clock.now()) {}

void Arbiter::adopt(const Plan& plan) {
    plan_.luns = plan.luns;
    plan_.vms = plan.vms;
    plan_.stopped = plan.stopped;
    witness_replaced_ = plan.witness.urls != plan_.witness.urls;
    if (plan.hosts.by_site != plan_.hosts.by_site || plan.lease != plan_.lease) {
        log::warning("the hosts or the lease changed in the topology: restart twinsite-arbiter "
                     "on one host at a time while the inter-site link is up");
    }
}

Status Arbiter::look() {
    TRY(adapters_.device.look());
    const quorum::Membership& now = adapters_.device.membership();
    was_quorate_ = was_quorate_ || adapters_.device.quorate();
    if (now.ring != ring_) {
        Names members;
        for (const std::uint32_t id : now.nodes) {
            const auto name = plan_.names.find(id);
            members.insert(name == plan_.names.end() ? fmt::format("node {}", id) : name->second);
        }
        ring_followed_quickly_ =
            !ring_.empty() && adapters_.clock.now() - ring_since_ < stable_after;
        ring_ = now.ring;
        ring_since_ = adapters_.clock.now();
        note_members(std::move(members));
    }
    if (adapters_.device.quorate() && quorate_members_ != members_) {
        for (const std::string& host : without(without(members_, quorate_members_), {plan_.own})) {
            rejoined_.insert(host);
            seen_.dead.erase(host);
        }
        quorate_members_ = members_;
    }
    return {};
}

void Arbiter::note_members(Names members) {
    for (const std::string& host : without(members_, members)) {
        const bool again =
            flaps_.contains(host) && ring_since_ - member_since_[host] < stable_after;
        flaps_[host] = again ? flaps_of(host) + 1 : 0;
        member_since_.erase(host);
        quorate_members_.erase(host);
    }
    for (const std::string& host : without(plan_.hosts.all(), members)) {
        gone_since_.try_emplace(host, ring_since_);
    }
    for (const std::string& host : without(members, members_)) {
        gone_since_.erase(host);
        member_since_[host] = last_join_ = ring_since_;
        ++joins_;
        if (const auto its = seen_.present.find(host); its != seen_.present.end()) {
            former_rings_[host] = its->second.ring;
        }
    }
    members_ = std::move(members);
    log::notice("members: {}", fmt::join(members_, ", "));
}

int Arbiter::flaps_of(const std::string& host) const {
    const auto found = flaps_.find(host);
    return found == flaps_.end() ? 0 : found->second;
}

Standing Arbiter::standing() const {
    return {.host = plan_.own,
            .ring = ring_,
            .members = members_,
            .ring_age =
                std::chrono::duration_cast<Milliseconds>(adapters_.clock.now() - ring_since_),
            .quorate = adapters_.device.quorate(),
            .was_quorate = was_quorate_};
}

Silence Arbiter::silence_of(const std::string& host) const {
    const TimePoint now = adapters_.clock.now();
    const auto since = [now](TimePoint begin) {
        return std::chrono::duration_cast<Milliseconds>(now - begin);
    };
    const auto gone = gone_since_.find(host);
    const auto silent = silent_since_.find(host);
    Silence silence{.gone = gone == gone_since_.end() ? Milliseconds(0) : since(gone->second)};
    if (silent != silent_since_.end()) {
        silence.no_life = since(silent->second.first);
    }
    return silence;
}

/// Counted from the moment it was asked for, and a tenth less: no clock runs that wrong.
LeaseNote Arbiter::lease_note() const {
    return {asked_ ? *asked_ + plan_.lease * 9 / 10 : TimePoint(),
            plan_.notice + Milliseconds(site::arbiter_sync_timeout_ms)};
}

bool Arbiter::has_lease() const {
    return asked_ && adapters_.clock.now() < lease_note().until;
}

bool Arbiter::should_restart() const {
    return witness_replaced_ && members_.size() >= plan_.hosts.quorum() &&
           standing().ring_age >= stable_after;
}

Asker Arbiter::asker() const {
    return {plan_.own, plan_.hosts.site_of(plan_.own), decision_.lead};
}

Presence Arbiter::presence() const {
    Presence presence{boot_, ring_, members_, adapters_.device.quorate(), local_activity()};
    const auto age = adapters_.clock.now() - ring_since_;
    if (gone_since_.empty() && age >= stable_after) {
        presence.activity.vms.clear(); // Pacemaker knows them all
    } else {
        presence.activity.settled = presence.activity.known && age >= actions_begun_after;
    }
    return presence;
}

Result<witness::Answer> Arbiter::renew_presence(const Deadline& deadline) {
    TRY(adapters_.witness.renew_lease(plan_.lease, deadline));
    const Presence now = presence();
    if (written_ == now && adapters_.clock.now() - written_at_ < written_at_least_every) {
        auto answer = adapters_.witness.commit(still_there(plan_.own, now), deadline);
        if (!answer || answer->done) {
            return answer;
        }
    }
    written_.reset();
    auto answer = adapters_.witness.commit(renew(plan_.own, now), deadline);
    if (answer && answer->done) {
        written_ = now;
        written_at_ = adapters_.clock.now();
    }
    return answer;
}

void Arbiter::turn() {
    const TimePoint sent = adapters_.clock.now();
    const auto deadline = Deadline::after(adapters_.clock, one_turn);
    auto answer = renew_presence(deadline);
    if (answer && !answer->done) {
        condemned_ = must_end(answer->state, plan_.own, boot_);
        if (condemned_) {
            return;
        }
        if (!stays_fenced(plan_.hosts, standing(), answer->state)) {
            log::notice("rejoining after this host was fenced");
            answer = adapters_.witness.commit(return_to_life(answer->state, plan_.own, presence()),
                                              deadline);
        }
    }
    if (answer) {
        answer = validate(*std::move(answer), deadline);
    }
    if (!answer) {
        if (witness_error_ != answer.error().message) {
            log::warning("witness request failed: {}", answer.error().message);
        }
        witness_error_ = answer.error().message;
        return;
    }
    if (!witness_error_.empty()) {
        log::notice("the witness is available");
        witness_error_.clear();
    }
    asked_ = sent;
    take(*std::move(answer));
    if (seen_.memory.empty()) {
        // No earlier witness had this one.
        static_cast<void>(commit(begin_memory(new_mark())));
    }
    decide();
    update_records();
}

void Arbiter::refresh() {
    if (witness_error_.empty() && (!read_ || adapters_.clock.now() - *read_ >= Milliseconds(100))) {
        turn();
    }
}

void Arbiter::take(witness::Answer answer) {
    const TimePoint now = adapters_.clock.now();
    if (read_ && now - *read_ >= Milliseconds(site::arbiter_lease_ms)) {
        silent_since_.clear(); // in between a host may have come and gone
    }
    read_ = now;
    if (answer.state.memory != seen_.memory) {
        ended_solos_.clear(); // their revisions mean nothing to this witness
        silent_since_.clear();
        written_.reset();
    }
    seen_ = std::move(answer.state);
    discount_outdated_records();
    trust_.hear(seen_.memory);
    note_life();
}

void Arbiter::note_life() {
    // Hosts that are quorate without the witness begin to self-fence only when they no longer are.
    if (gone_since_.size() >= plan_.hosts.quorum() &&
        seen_.unaccounted(plan_.hosts, members_).size() >= plan_.hosts.quorum()) {
        silent_since_.clear();
    }
    for (const std::string& host : plan_.hosts.all()) {
        const auto boot = seen_.boots.find(host);
        const std::string start = boot == seen_.boots.end() ? "" : boot->second;
        const auto since = silent_since_.find(host);
        if (seen_.shows_life(host, members_)) {
            silent_since_.erase(host);
        } else if (since == silent_since_.end() || since->second.second != start) {
            silent_since_[host] = {adapters_.clock.now(), start};
        }
    }
}

void Arbiter::decide() {
    const Judgement judgement = judge(plan_.hosts, standing(), seen_);
    if (decision_.ring != ring_ || decision_.vote != judgement.vote) {
        log::notice("{} this partition ({}): {}", word(judgement.vote), fmt::join(members_, ", "),
                    judgement.reason);
    }
    decision_ = {ring_, judgement.vote, seen_.lead(plan_.hosts, plan_.hosts.site_of(plan_.own))};
    reason_ = judgement.reason;
    if (judgement.claim) {
        const Claim& claim = *judgement.claim;
        const bool taken = commit(take_lead(claim.site, claim.hosts, claim.before));
        log::notice("{} of {} {}", fmt::join(claim.hosts, ", "), claim.site,
                    taken ? "won the arbitration" : "lost the arbitration");
    }
}

bool Arbiter::commit(const Transaction& transaction) {
    const auto answer =
        adapters_.witness.commit(transaction, Deadline::after(adapters_.clock, one_turn));
    if (!answer) {
        log::warning("witness request failed: {}", answer.error().message);
        retry_updates_at_ = adapters_.clock.now() + moment;
        return false;
    }
    if (continuity_.is_rolled_back(answer->state)) {
        return false; // the next turn resets the witness
    }
    take(*answer);
    return answer->done;
}

bool Arbiter::is_settled() const {
    return standing().ring_age >= moment && adapters_.device.joined();
}

bool Arbiter::is_deciding() const {
    return decision_.ring != ring_ || decision_.vote == Vote::undecided;
}

bool Arbiter::withholds_vote() const {
    return is_deciding() && has_lease() && standing().ring_age < longest_doubt;
}

Status Arbiter::vote() {
    if (withholds_vote()) {
        return {};
    }
    return adapters_.device.vote(!is_deciding() && decision_.vote == Vote::yes && has_lease());
}

} // namespace twinsite::arbiter
