// What agents and fence devices of this host are told.
#include "arbiter/arbiter.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::arbiter {

namespace {

using nlohmann::json;

/// How long the membership of a host with a flapping link must be stable before it is acted on.
constexpr Milliseconds flap_damping{15'000};

Reply reply(const Verdict& verdict) {
    return {verdict.proof, 0, verdict.reason};
}

} // namespace

Reply Arbiter::done(const Verdict& verdict, const std::optional<Transaction>& transaction) {
    if (verdict.proof != Proof::given) {
        return reply(verdict);
    }
    if (!transaction) {
        return {Proof::refused, 0, "the other site holds the LUN"};
    }
    return commit(*transaction) ? reply(verdict)
                                : Reply{Proof::not_yet, 0, "the witness has not confirmed it yet"};
}

std::string Arbiter::copies_beside(const std::string& host) const {
    // Also those of its lost neighbors: HOST may run VMs of a storage host that is dead.
    Names lost = without(plan_.hosts.of(plan_.hosts.site_of(host)), members_);
    lost.insert(host);
    std::vector<std::string> copies;
    for (const auto& [lun, its] : plan_.luns) {
        for (const std::string& here : both(its.copies, members_)) {
            if (!both(its.copies, lost).empty() && here != host) {
                copies.push_back(fmt::format("{}={}", lun, here));
            }
        }
    }
    return join(copies, " ");
}

Reply Arbiter::without_witness(std::string_view question, const std::string& host) const {
    const bool enough = without(members_, {host}).size() >= plan_.hosts.quorum();
    if (enough && (question == question::off ||
                   (question == question::condemn && !members_.contains(host)))) {
        return {Proof::given, 0, "these hosts are quorate without the witness"};
    }
    // While the lease lasts, only one response may have been lost.
    return {has_lease() && !enough ? Proof::not_yet : Proof::refused, 0,
            fmt::format("the witness is required: {}", witness_error_)};
}

/// A host that rejoins just as it is reported fenced resets itself. Guests write without
/// containment, so it can wait while the link is flapping.
Verdict Arbiter::containment(const std::string& host) const {
    Verdict verdict = is_contained(plan_.hosts, standing(), seen_, host);
    if (verdict.proof == Proof::given && flaps_of(host) > 0 &&
        silence_of(host).gone < flap_damping) {
        return {Proof::not_yet, fmt::format("the link to {} is flapping", host)};
    }
    return verdict;
}

/// Links return one pair of hosts at a time, so a membership may briefly omit a healthy host.
bool Arbiter::may_rejoin_soon(const std::string& host) const {
    const auto its = seen_.present.find(host);
    return its != seen_.present.end() && !members_.contains(host) &&
           (ring_followed_quickly_ || !its->second.members.contains(plan_.own)) &&
           silence_of(host).gone < 4 * flap_damping &&
           standing().ring_age < plan_.notice + Milliseconds(1'000);
}

/// A host that is gone: what may be done about it.
Reply Arbiter::about_host(std::string_view question, const std::string& host) {
    if (plan_.hosts.site_of(host).empty()) {
        return {Proof::refused, 0, fmt::format("{} is not a cluster node", printable(host))};
    }
    const Standing here = standing();
    if (question == question::copies) {
        return {Proof::given, 0, copies_beside(host)};
    }
    if (!has_lease() || !witness_error_.empty()) {
        return without_witness(question, host);
    }
    if (question == question::evict) {
        const auto its = seen_.present.find(host);
        return its == seen_.present.end() || !members_.contains(host)
                   ? Reply{Proof::refused, 0, fmt::format("{} is not active at the witness", host)}
                   : done({Proof::given, fmt::format("{} has been told to self-fence", host)},
                          evict(host, its->second.boot));
    }
    if (question == question::contained) {
        Reply contained = reply(containment(host));
        for (const auto& [id, name] : plan_.names) {
            contained.revision = name == host ? id : contained.revision;
        }
        return contained;
    }
    if ((question == question::condemn || question == question::dead) && !seen_.is_dead(host) &&
        containment(host).proof == Proof::given) {
        return {Proof::refused, hint::contained,
                fmt::format("{} is still active in another partition", host)};
    }
    if (question == question::condemn && may_rejoin_soon(host)) {
        return {Proof::not_yet, 0, fmt::format("{} is still active and may rejoin", host)};
    }
    if (question == question::condemn) {
        return done(may_fence(plan_.hosts, here, seen_, host), condemn(seen_, plan_.hosts, host));
    }
    if (question == question::confirmed && seen_.shows_life(host, members_)) {
        return {Proof::refused, 0, fmt::format("{} is still active", host)};
    }
    if (question == question::off || question == question::confirmed) {
        return done({Proof::given, fmt::format("{} is off", host)},
                    record_death(seen_, host, false));
    }
    if (seen_.is_dead(host) && !members_.contains(host)) {
        return {Proof::given, 0, fmt::format("{} is confirmed down", host)};
    }
    return done(is_dead_by_time(plan_.hosts, here, seen_, host, silence_of(host), plan_.bounds),
                record_death(seen_, host, true));
}

Reply Arbiter::about_member(const std::string& host) const {
    if (!member_since_.contains(host)) {
        return {Proof::refused, 0, fmt::format("{} is not a member", printable(host))};
    }
    // The request may come from any member, and date from before that one was joined with HOST.
    std::int64_t ms = INT64_MAX;
    for (const auto& [member, since] : member_since_) {
        const auto age = std::chrono::duration_cast<Milliseconds>(adapters_.clock.now() - since);
        if (flaps_of(member) > 1 && age < flap_damping) {
            return {Proof::not_yet, age.count(), fmt::format("the link to {} is flapping", member)};
        }
        ms = std::min(ms, age.count());
    }
    return has_lease() || members_.size() > plan_.hosts.quorum()
               ? Reply{Proof::given, ms, fmt::format("{} is a member", host)}
               : Reply{
                     Proof::not_yet, ms,
                     fmt::format("without {} and the witness, the remaining nodes would self-fence",
                                 host)};
}

Reply Arbiter::about_other_copy(const std::string& lun) const {
    if (const auto its = plan_.luns.find(lun); its != plan_.luns.end()) {
        for (const std::string& host : without(its->second.copies, members_)) {
            if (!seen_.is_dead(host)) {
                return {Proof::given, 0, fmt::format("{} is in another partition", host)};
            }
        }
    }
    return {Proof::refused, 0, "no replica is active in another partition"};
}

/// A LUN whose copies have lost each other: whether the one here is written alone.
Reply Arbiter::about_lun(std::string_view question, const Parted& parted) {
    if (question != question::go_on) {
        refresh(); // another host may just have recorded the fencing
    }
    if (!has_lease() || !witness_error_.empty()) {
        return {Proof::not_yet, 0, fmt::format("the witness is unavailable: {}", witness_error_)};
    }
    if (question == question::go_on) {
        return done(may_go_on(standing(), decision_, parted, plan_.notice),
                    go_solo(seen_, parted.lun, asker()));
    }
    if (!trust_.covers(parted.lun) && !seen_.solos.contains(parted.lun) &&
        question != question::seize) {
        return {Proof::refused, 0,
                !trust_.refusal().empty()
                    ? trust_.refusal()
                    : "the witness is new and does not know whether the other site has newer data"};
    }
    const Verdict verdict =
        may_promote(plan_.hosts, standing(), decision_, seen_, parted, plan_.notice);
    if (question == question::seize) {
        return done(
            seen_.is_dead(parted.peer)
                ? Verdict{Proof::given, "an operator accepts the loss"}
                : Verdict{Proof::refused, fmt::format("{} is not confirmed down", parted.peer)},
            seize(seen_, parted.lun, asker(), parted.peer));
    }
    if (verdict.proof == Proof::given) {
        if (const Reply used = about_users(parted.lun); used.proof == Proof::given) {
            return {Proof::not_yet, used.revision, used.reason};
        }
    }
    if (question == question::would_promote) {
        return reply(verdict);
    }
    const auto transaction = seen_.is_dead(parted.peer)
                                 ? take_over(seen_, parted.lun, asker(), parted.peer)
                                 : go_solo(seen_, parted.lun, asker());
    return done(verdict, transaction);
}

Reply Arbiter::about_solo(std::string_view question, const std::string& lun, std::int64_t revision,
                          bool promoted) {
    const auto solo = seen_.solos.find(lun);
    if (solo == seen_.solos.end()) {
        return {Proof::refused, 0, "no site has unreplicated writes"};
    }
    if (question == question::solo) {
        return {Proof::given, solo->second.revision, solo->second.site};
    }
    // A replica can still look connected after the other site has begun to write without it.
    const auto its = plan_.luns.find(lun);
    const bool together = its != plan_.luns.end() && without(its->second.copies, members_).empty();
    if (solo->second.site != plan_.hosts.site_of(plan_.own) && !(promoted && together)) {
        return {Proof::refused, 0, fmt::format("{} may still be writing", solo->second.site)};
    }
    ended_solos_[lun] = {solo->second.site, revision};
    if (!witness_error_.empty()) {
        return {Proof::not_yet, 0, fmt::format("the witness is unavailable: {}", witness_error_)};
    }
    return done({Proof::given, "both replicas are in sync again"},
                end_solo(lun, {solo->second.site, revision}));
}

std::string Arbiter::state_text() const {
    json hosts = json::object();
    for (const std::string& host : plan_.hosts.all()) {
        const Silence silence = silence_of(host);
        hosts[host] = {
            {"member", members_.contains(host)},
            {"present", seen_.present.contains(host)},
            {"lead", seen_.lead(plan_.hosts, plan_.hosts.site_of(host)).hosts.contains(host)},
            {"armed", seen_.is_armed(host)},
            {"dead", seen_.is_dead(host)}};
        if (silence.no_life) {
            hosts[host]["silent_ms"] = silence.no_life->count();
        }
    }
    json solos = json::object();
    for (const auto& [lun, solo] : seen_.solos) {
        solos[lun] = solo.site;
    }
    Names unproven;
    for (const auto& [lun, its] : plan_.luns) {
        if (its.copies.contains(plan_.own) && !trust_.covers(lun)) {
            unproven.insert(lun);
        }
    }
    const json state = {{"host", plan_.own},
                        {"members", members_},
                        {"ring_age_ms", standing().ring_age.count()},
                        {"stopped_ms", plan_.stopped.count()},
                        {"quorate", adapters_.device.quorate()},
                        {"vote", !is_deciding() && decision_.vote == Vote::yes && has_lease()},
                        {"reason", witness_error_.empty() ? reason_ : witness_error_},
                        {"witness", witness_error_.empty()},
                        {"hosts", std::move(hosts)},
                        {"unproven", unproven},
                        {"written_alone", std::move(solos)}};
    return state.dump(-1, ' ', false, json::error_handler_t::replace);
}

Reply Arbiter::answer(const std::vector<std::string>& words) {
    const std::string question = words.empty() ? "" : words[0];
    const std::string name = words.size() > 1 ? words[1] : "";
    if (question == question::state) {
        return {Proof::given, 0, state_text()};
    }
    if (question == question::solo) { // every monitor asks; it is enough that it was so before
        if (plan_.luns.contains(name)) {
            trust_.note_whole(name);
        }
        return about_solo(question, name, 0);
    }
    if (question == question::unarmed) {
        return about_unarmed_members();
    }
    if (question == question::withdraw) {
        return about_withdrawal();
    }
    if (question == question::luns) {
        const auto vm = plan_.vms.find(name);
        return vm == plan_.vms.end()
                   ? Reply{Proof::refused, 0, "the VM is not in the topology"}
                   : Reply{Proof::given, 0, fmt::format("{}", fmt::join(vm->second, " "))};
    }
    if (const auto looked = look(); !looked) {
        const bool objects = question == question::occupied || question == question::elsewhere;
        return {objects ? Proof::not_yet : Proof::refused, 0, looked.error().message};
    }
    if (question == question::spare) {
        return about_member(name);
    }
    if (question == question::apart) {
        return about_other_copy(name);
    }
    if (question == question::occupied) {
        return about_users(name);
    }
    if (question == question::elsewhere) {
        return about_vm(name);
    }
    if (question == question::copies) {
        return about_host(question, name);
    }
    for (const std::string_view each : {question::contained, question::condemn, question::off,
                                        question::confirmed, question::dead, question::evict}) {
        if (question == each) {
            turn(); // what was true a second ago proves nothing about a host
            return about_host(question, name);
        }
    }
    return about_mirror(words);
}

Reply Arbiter::about_mirror(const std::vector<std::string>& words) {
    const std::string question = words.empty() ? "" : words[0];
    const std::string name = words.size() > 1 ? words[1] : "";
    if (question == question::current) {
        return has_lease() && trust_.covers(name) && !seen_.solos.contains(name)
                   ? Reply{Proof::given, 0, "no site has unreplicated writes"}
                   : Reply{Proof::refused, 0, "a site may have unreplicated writes"};
    }
    // A transaction holds only if nothing has changed since SEEN_ was read.
    const auto number = parse_integer(words.empty() ? "" : words.back(), 0, INT64_MAX);
    const bool promoted = words.size() == 4 && words[2] == question::as_promoted;
    if (question == question::end_solo && (words.size() == 3 || promoted) && number) {
        return about_solo(question, name, *number, promoted);
    }
    const auto lun = plan_.luns.find(name);
    const bool parted = question == question::go_on || question == question::promote ||
                        question == question::would_promote || question == question::seize;
    const auto lost_for = parse_integer(words.size() > 2 ? words[2] : "", 0, INT64_MAX);
    const bool unpromoted = words.size() == 4 && words[3] == question::peer_was_unpromoted;
    if (!parted || words.size() != (unpromoted ? 4U : 3U) || !lost_for || lun == plan_.luns.end()) {
        return {Proof::refused, 0,
                fmt::format("unknown arbiter request \"{}\"", printable(join(words, " ")))};
    }
    const Names others = without(lun->second.copies, {plan_.own});
    return about_lun(question, {name, lun->second.home, others.empty() ? "" : *others.begin(),
                                Milliseconds(*lost_for), unpromoted});
}

} // namespace twinsite::arbiter
