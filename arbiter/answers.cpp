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
    std::vector<std::string> copies;
    for (const auto& [lun, its] : plan_.luns) {
        for (const std::string& here : both(its.copies, members_)) {
            if (its.copies.contains(host) && here != host) {
                copies.push_back(fmt::format("{}={}", lun, here));
            }
        }
    }
    return join(copies, " ");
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
        const bool enough = without(members_, {host}).size() >= plan_.hosts.quorum();
        const bool may = question == question::off ||
                         (question == question::condemn && !members_.contains(host));
        return may && enough ? Reply{Proof::given, 0, "these hosts are quorate without the witness"}
                             : Reply{Proof::refused, 0,
                                     fmt::format("the witness is required: {}", witness_error_)};
    }
    if (question == question::contained) {
        Reply contained = reply(is_contained(plan_.hosts, here, seen_, host));
        for (const auto& [id, name] : plan_.names) {
            contained.revision = name == host ? id : contained.revision;
        }
        return contained;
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
    const auto since = member_since_.find(host);
    if (since == member_since_.end()) {
        return {Proof::refused, 0, fmt::format("{} is not a member", printable(host))};
    }
    const auto ms =
        std::chrono::duration_cast<Milliseconds>(adapters_.clock.now() - since->second).count();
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

void Arbiter::prove_death(const std::string& host) {
    const auto verdict = [&] {
        return is_dead_by_time(plan_.hosts, standing(), seen_, host, silence_of(host),
                               plan_.bounds);
    };
    if (host.empty() || seen_.is_dead(host) || verdict().proof != Proof::given) {
        return;
    }
    turn(); // what was true a second ago proves nothing about a host
    if (const Verdict now = verdict(); witness_error_.empty() && now.proof == Proof::given &&
                                       commit(record_death(seen_, host, true))) {
        log::notice("{}", now.reason);
    }
}

/// A LUN whose copies have lost each other: whether the one here is written alone.
Reply Arbiter::about_lun(std::string_view question, const Parted& parted) {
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
    prove_death(parted.peer);
    const Verdict verdict =
        may_promote(plan_.hosts, standing(), decision_, seen_, parted, plan_.notice);
    if (question == question::seize) {
        return done(
            seen_.is_dead(parted.peer)
                ? Verdict{Proof::given, "an operator accepts the loss"}
                : Verdict{Proof::refused, fmt::format("{} is not confirmed down", parted.peer)},
            seize(seen_, parted.lun, asker(), parted.peer));
    }
    if (question == question::would_promote) {
        return reply(verdict);
    }
    const auto transaction = seen_.is_dead(parted.peer)
                                 ? take_over(seen_, parted.lun, asker(), parted.peer)
                                 : go_solo(seen_, parted.lun, asker());
    return done(verdict, transaction);
}

Reply Arbiter::about_solo(std::string_view question, const std::string& lun,
                          std::int64_t revision) {
    const auto solo = seen_.solos.find(lun);
    if (solo == seen_.solos.end()) {
        return {Proof::refused, 0, "no site has unreplicated writes"};
    }
    if (question == question::solo) {
        return {Proof::given, solo->second.revision, solo->second.site};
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
    if (question == question::luns) {
        const auto vm = plan_.vms.find(name);
        return vm == plan_.vms.end()
                   ? Reply{Proof::refused, 0, "the VM is not in the topology"}
                   : Reply{Proof::given, 0, fmt::format("{}", fmt::join(vm->second, " "))};
    }
    if (const auto looked = look(); !looked) {
        return {Proof::refused, 0, looked.error().message};
    }
    if (question == question::spare) {
        return about_member(name);
    }
    if (question == question::apart) {
        return about_other_copy(name);
    }
    for (const std::string_view each : {question::contained, question::condemn, question::off,
                                        question::confirmed, question::dead, question::copies}) {
        if (question == each) {
            turn(); // what was true a second ago proves nothing about a host
            return about_host(question, name);
        }
    }
    // A transaction holds only if nothing has changed since SEEN_ was read.
    const auto number = parse_integer(words.empty() ? "" : words.back(), 0, INT64_MAX);
    if (question == question::end_solo && words.size() == 3 && number) {
        return about_solo(question, name, *number);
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
