#include "steps.hpp"

#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::fencing {

namespace {

using arbiter::Proof;
using arbiter::Verdict;
namespace question = arbiter::question;

constexpr Milliseconds ask_again{300};
constexpr const char* never = "-INFINITY";
/// Pacemaker has heard from a host that is back what runs there.
constexpr Milliseconds joined_for_certain{30'000};

} // namespace

Status Steps::wait_for(const std::function<Result<Verdict>()>& ask) {
    Result<Verdict> verdict = Verdict{};
    poll_until(clock_, deadline_, ask_again, [&] {
        verdict = ask();
        return verdict && verdict->proof != Proof::not_yet;
    });
    if (!verdict) {
        return fail(verdict.error());
    }
    return verdict->proof == Proof::given ? Status{} : fail(ErrorKind::conflict, verdict->reason);
}

Result<Verdict> Steps::ask(std::string_view question, const std::string& host) {
    const auto reply = TRY(ask_({std::string(question), host}));
    if (reply.proof == Proof::refused && reply.revision == arbiter::hint::contained) {
        return Verdict{Proof::refused, reply.reason}; // Pacemaker starts over at the first level
    }
    return Verdict{reply.proof == Proof::given ? Proof::given : Proof::not_yet, reply.reason};
}

/// knet needs several replies to its pings before it declares a link up, so the first one gives
/// the earliest warning.
bool Steps::answers_pings(std::int64_t node_id) {
    constexpr Milliseconds quiet_period{600};
    const auto stats = runner_
                           .run_ok({{"corosync-cmapctl", "-m", "stats",
                                     fmt::format("stats.knet.node{}.", node_id)},
                                    {},
                                    {}},
                                   deadline_)
                           .value_or("");
    std::string pongs;
    for (const std::string_view line : lines(stats)) {
        if (line.find(".rx_pong_packets ") != std::string_view::npos) {
            pongs += line;
        }
    }
    if (pongs != pongs_) {
        pongs_ = pongs;
        pongs_changed_ = clock_.now();
    }
    return !pongs_.empty() && clock_.now() - pongs_changed_ < quiet_period;
}

/// Corosync's links know that a cut is over some tenths of a second before its membership does. A
/// success that is on its way by then reaches HOST, which resets itself.
Result<Verdict> Steps::is_beyond_a_cut(const std::string& host) {
    const auto reply = TRY(ask_({std::string(question::contained), host}));
    if (reply.proof == Proof::given) {
        const auto links = runner_.run_ok({{"corosync-cfgtool", "-n"}, {}, {}}, deadline_);
        if ((links && links->find(fmt::format("nodeid: {} reachable", reply.revision)) !=
                          std::string::npos) ||
            answers_pings(reply.revision)) {
            return Verdict{Proof::not_yet, fmt::format("the link to {} is up again", host)};
        }
    }
    return Verdict{reply.proof, reply.reason};
}

Result<Verdict> Steps::allowed(const std::string& host) {
    const auto member = TRY(ask_({std::string(question::spare), host}));
    if (member.proof == Proof::refused) {
        return ask(question::condemn, host);
    }
    if (member.proof == Proof::not_yet) {
        return Verdict{Proof::not_yet, member.reason};
    }
    const Milliseconds member_for(member.revision);
    const Verdict anyway = arbiter::may_fence_member(host, member_for, false);
    if (anyway.proof != Proof::refused) {
        return anyway;
    }
    const Placement now = TRY(placement());
    if (now.is_online_and_unclean(host)) {
        return arbiter::may_fence_member(host, member_for, true);
    }
    const std::string history = TRY(runner_.run_ok(
        {{"crm_mon", "--one-shot", "--output-as=xml", "--fence-history=3"}, {}, {}}, deadline_));
    return arbiter::may_fence_member(host, member_for,
                                     TRY(operator_requests_fencing(history, host)));
}

/// Pacemaker may be waiting for this level, so it fails at once for a member. One that is unclean
/// and could not be powered off is told to self-fence; the next attempt then finds it absent.
Result<Verdict> Steps::dead(const std::string& host) {
    const auto member = TRY(ask_({std::string(question::spare), host}));
    if (member.proof == Proof::refused) {
        const Verdict verdict = TRY(ask(question::dead, host));
        // Otherwise, a host without power fencing would be active again after each reboot.
        if (verdict.proof == Proof::not_yet && !condemned_) {
            condemned_ = TRY(ask(question::condemn, host)).proof == Proof::given;
        }
        return verdict;
    }
    if (member.proof == Proof::given &&
        arbiter::may_fence_member(host, Milliseconds(member.revision), true).proof ==
            Proof::given) {
        if (const Placement now = TRY(placement()); now.is_online_and_unclean(host)) {
            const Verdict evicted = TRY(ask(question::evict, host));
            return Verdict{Proof::refused, evicted.reason};
        }
    }
    return Verdict{Proof::refused, fmt::format("{} is a member of this cluster", host)};
}

Result<Placement> Steps::placement() {
    const std::string seen = TRY(runner_.run_ok(
        {{"crm_mon", "--one-shot", "--output-as=xml", "--include=none,nodes,resources"}, {}, {}},
        deadline_));
    return Placement::read(seen);
}

Status Steps::bar_copies(const std::string& host, const Placement& now) {
    const auto copies = TRY(ask_({std::string(question::copies), host}));
    for (const std::string& copy : split(copies.reason)) {
        const std::size_t equals = copy.find('=');
        const std::string mirror = site::mirror_id(copy.substr(0, equals));
        const std::string node = copy.substr(equals + 1);
        if (now.is_promoted(mirror, node)) {
            continue; // it goes on, and HOST does without it
        }
        const std::vector<std::string> attribute{"crm_attribute", "--quiet", "--lifetime=reboot",
                                                 "--promotion=" + mirror, "--node=" + node};
        const auto with = [&](const char* what) {
            std::vector<std::string> words = attribute;
            words.emplace_back(what);
            return process::Command{words, {}, {}};
        };
        TRY(runner_.run_ok(with("--update=-INFINITY"), deadline_));
        const bool barred = poll_until(clock_, deadline_, ask_again, [&] {
            const auto known = runner_.run_ok(with("--query"), deadline_);
            return known && trim(*known) == never;
        });
        if (!barred) {
            return fail(ErrorKind::timeout,
                        fmt::format("the cluster may still promote the replica {}", copy));
        }
    }
    return {};
}

Status Steps::hold_vms(const std::string& host, const Placement& now) {
    const std::string prefix = site::vm_id("");
    for (const std::string& resource : now.resources_on(host)) {
        if (!resource.starts_with(prefix)) {
            continue;
        }
        const auto its = TRY(ask_({std::string(question::luns), resource.substr(prefix.size())}));
        const auto luns = split(its.proof == Proof::given ? its.reason : "");
        const bool away = std::any_of(luns.begin(), luns.end(), [&](const auto& lun) {
            return now.may_be_promoted_here(site::mirror_id(lun));
        });
        if (away) {
            log::notice(
                "{} was not in the site of its LUN and may keep running on {} for several minutes",
                resource, host);
            TRY(runner_.run_ok(
                {{"cibadmin", "--modify", "--allow-create", "--scope=constraints", "--xml-pipe"},
                 constraint_for(resource, host),
                 {}},
                deadline_));
        }
    }
    return {};
}

bool reaches_witness(const arbiter::Reply& state) {
    const auto said = try_parse_json<nlohmann::json>(state.reason);
    return said.contains("witness") && said["witness"] == true;
}

Status Steps::release_vms(const arbiter::Reply& state) {
    const auto said = try_parse_json<nlohmann::json>(state.reason);
    const auto time = [&](const char* name) {
        const bool known = said.is_object() && said.contains(name) && said[name].is_number();
        return known ? Milliseconds(said[name].get<std::int64_t>()) : Milliseconds(0);
    };
    const Milliseconds age = time("ring_age_ms");
    const Milliseconds stopped = time("stopped_ms");
    if (stopped == Milliseconds(0)) {
        return fail(ErrorKind::protocol,
                    "the arbiter did not report how long a host takes to stop a VM");
    }
    const std::string constraints =
        TRY(runner_.run_ok({{"cibadmin", "--query", "--scope=constraints"}, {}, {}}, deadline_));
    for (const HeldVm& held : TRY(held_vms(constraints))) {
        const nlohmann::json::json_pointer member("/hosts/" + held.host + "/member");
        const bool is_back = said.contains(member) && said[member] == true;
        const auto active = TRY(ask_({std::string(question::elsewhere), held.vm}));
        if (is_back ? age >= joined_for_certain
                    : age >= stopped && active.proof == Proof::refused) {
            TRY(runner_.run_ok({{"cibadmin", "--delete", "--scope=constraints", "--xml-pipe"},
                                fmt::format(R"(<rsc_location id="{}"/>)", held.constraint),
                                {}},
                               deadline_));
        }
    }
    return {};
}

Status Steps::contained(const std::string& host) {
    const auto beyond_a_cut = [&] { return is_beyond_a_cut(host); };
    TRY(wait_for(beyond_a_cut));
    const Placement now = TRY(placement());
    TRY(bar_copies(host, now));
    TRY(hold_vms(host, now));
    // Last: when it is back among the members, a success would end it there.
    return wait_for(beyond_a_cut);
}

Status Steps::prove(const std::string& step, const std::string& host) {
    if (step == "contained") {
        return contained(host);
    }
    return wait_for([&] {
        return step == "allowed" ? allowed(host)
               : step == "noted" ? ask(question::off, host)
                                 : dead(host);
    });
}

Result<ExitCode> Steps::status(const std::string& host) {
    const auto reply = TRY(ask_({std::string(question::state)}));
    const auto state = try_parse_json<nlohmann::json>(reply.reason);
    const auto flag = [&](const char* name) {
        const nlohmann::json::json_pointer place("/hosts/" + host + "/" + name);
        return state.is_object() && state.contains(place) && state[place] == true;
    };
    if (flag("member") || flag("present")) {
        return ExitCode::success;
    }
    return flag("dead") ? Result<ExitCode>(ExitCode::off)
                        : fail(ErrorKind::conflict,
                               fmt::format("the state of {} is unknown", printable(host)));
}

} // namespace twinsite::fencing
