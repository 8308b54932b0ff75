#include "agents/mirror/handler/handler.hpp"

#include "agents/mirror/fence_review.hpp"
#include "agents/mirror/promotion_ban.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/fence.hpp>
#include <twinsite/mirror/handover.hpp>
#include <twinsite/mirror/run_state.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::mirror {

namespace {

constexpr Milliseconds one_look{10000};
constexpr Milliseconds look_again{250};
/// A promotion is tried again by the agent; meanwhile the kernel holds the lock that a stop needs
/// as well.
constexpr Milliseconds short_timeout{15000};
/// A running Primary's I/O stands still until there is an answer; nothing is gained by giving up
/// early. drbdadm kills a handler after 600 s (cmd-timeout-long).
constexpr Milliseconds long_timeout{570000};

constexpr Milliseconds one_question{3000};
/// For the monitor, which has a timeout of its own.
constexpr Milliseconds review_look{6000};

FenceVerdict handing_over() {
    return {.answer = FenceAnswer::failed, .reason = "this node is giving up the promoted role"};
}

/// The answers that need no word from the cluster.
std::optional<FenceVerdict> without_asking(const Observation& local, const HandlerCall& call) {
    for (const std::string& fault :
         {naming_fault(local), identity_fault(local, call.peer, call.peer_node_id)}) {
        if (!fault.empty()) {
            return FenceVerdict{.answer = FenceAnswer::failed, .reason = fault};
        }
    }
    if (std::any_of(local.tiebreakers.begin(), local.tiebreakers.end(),
                    [&](const Peer& peer) { return peer.name == call.peer; })) {
        return FenceVerdict{.answer = FenceAnswer::peer_is_stale,
                            .reason = "the peer has no replica"};
    }
    return is_connected(pair_with(local, call.peer)) ? std::optional(connected_again())
                                                     : std::nullopt;
}

/// NOW lacks a peer that was still connected BEFORE.
bool has_lost_more(const Observation& before, const Observation& now) {
    const auto lost = lost_peers(now);
    return std::any_of(lost.begin(), lost.end(), [&](const Peer& peer) {
        return is_connected(pair_with(before, peer.name));
    });
}

} // namespace

Handler::Handler(HandlerCall call, Adapters adapters)
    : call_(std::move(call))
    , adapters_(std::move(adapters))
    , memory_(adapters_.folders.state, adapters_.folders.run, call_.resource)
    , arbitration_(call_.resource, adapters_.folders, adapters_.clock) {}

void Handler::remember(const std::function<void(Memory&)>& change) {
    const auto deadline = Deadline::after(adapters_.clock, Milliseconds(2000));
    if (const auto done = memory_.update(change, adapters_.clock, deadline); !done) {
        log::warning("{}", done.error().message);
    }
}

Result<PeerInCluster> Handler::cluster(const Deadline& deadline) {
    const auto xml =
        TRY(adapters_.runner.run_ok({{"crm_mon", "-1", "--output-as=xml"}, {}, {}}, deadline));
    return parse_cluster_status(xml, {call_.resource, call_.mirror, call_.peer, call_.own_node});
}

quorum::Share Handler::votes(std::uint32_t peer, const std::optional<PeerRecord>& record,
                             const Deadline& deadline) {
    const TimePoint now = adapters_.clock.now();
    const auto contact = record ? last_contact(*record, local_, call_.peer) : std::nullopt;
    const TimePoint since = contact ? contact->seen : TimePoint{};
    if (record && record->members.fresh(now)) {
        return record->members.share(peer, since, now);
    }
    const auto said = adapters_.runner.run({{"corosync-quorumtool", "-s"}, {}, {}},
                                           deadline.within(adapters_.clock, one_question));
    const auto ring = said ? quorum::parse_quorumtool(said->out) : fail(said.error());
    if (!ring) {
        return {};
    }
    members_.take(*ring, now);
    return members_.share(peer, since, now);
}

/// Corosync noticed it while its cluster was being asked: the answer would never come.
bool Handler::peer_has_gone() const {
    const auto record = read_record(adapters_.folders.run, call_.resource);
    const TimePoint now = adapters_.clock.now();
    return record && record->members.fresh(now) && record->members.share(peer_id_, now, now).gone;
}

std::optional<Milliseconds> Handler::corosync_times(const std::string& folder,
                                                    const std::vector<std::string>& keys,
                                                    const Deadline& deadline) {
    const auto said = adapters_.runner.run({{"corosync-cmapctl", folder}, {}, {}},
                                           deadline.within(adapters_.clock, one_question));
    Milliseconds sum{0};
    for (const std::string& key : keys) {
        const std::string begin = fmt::format("{}.{} (u32) = ", folder, key);
        const auto at = said ? said->out.find(begin) : std::string::npos;
        if (at == std::string::npos) {
            return {};
        }
        const auto value = lines(std::string_view(said->out).substr(at + begin.size())).front();
        const auto number = parse_integer(value, 0, INT32_MAX);
        if (!number) {
            return {};
        }
        sum += Milliseconds(*number);
    }
    return sum;
}

/// What is not known may be so.
bool Handler::two_primaries(const Deadline& deadline) {
    const auto options = adapters_.mirror.options(deadline);
    return !options || options->allow_two_primaries;
}

/// Somebody may be lifting the ban of an earlier loss at this moment. And first the note, then the
/// ban: a ban nobody remembers would outlive its reason.
Result<Ban> Handler::replace_ban(const std::string& key, const std::optional<Ban>& earlier,
                                 const std::string& clone, const Deadline& deadline) {
    Ban ban = new_ban(call_.peer);
    if (has_several_peers(local_)) {
        remember([&](Memory& memory) { memory.bans_to_lift.insert(call_.peer); });
        // The earlier one may be the third copy's, and still needed.
        TRY(earlier ? renew_ban(key, ban, adapters_.runner, deadline)
                    : place_ban(key, clone, ban, adapters_.runner, deadline));
        return ban;
    }
    if (earlier) {
        TRY(lift_ban(key, *earlier, adapters_.runner, deadline));
    }
    remember([&](Memory& memory) { memory.banned_node = call_.peer; });
    TRY(place_ban(key, clone, ban, adapters_.runner, deadline));
    return ban;
}

FenceVerdict Handler::ban_peer(const FenceVerdict& verdict, const PeerInCluster& seen,
                               const Deadline& deadline) {
    const auto not_yet = [](std::string_view why) {
        return FenceVerdict{
            .answer = FenceAnswer::failed, .ask_again = true, .reason = std::string(why)};
    };
    constexpr std::string_view unconfirmed =
        "the peer has not confirmed the ban: the network may be partitioned";
    const std::string key =
        has_several_peers(local_) ? ban_key(call_.resource, call_.peer) : call_.resource;
    const auto known_there = [&] {
        return read_ban(key, call_.peer, adapters_.runner, deadline,
                        [&] { return peer_has_gone(); });
    };
    const auto before = known_there();
    if (!before) {
        return not_yet(unconfirmed);
    }
    // A link that only flapped: the peer is being resynced, and nobody would lift its ban before
    // the next monitor.
    const auto local = adapters_.mirror.observe(deadline);
    if (!local) {
        return not_yet(local.error().message);
    }
    if (is_connected(pair_with(*local, call_.peer))) {
        return connected_again();
    }
    const auto earlier = *before && (*before)->node == call_.peer ? *before : std::nullopt;
    if (earlier && call_.review && local->role == Role::primary && !waits_for_fencing(*local)) {
        return verdict; // the ban of this very loss
    }
    if (seen.clone.empty()) {
        return not_yet(fmt::format("the cluster has no clone of {}", call_.mirror));
    }
    const auto ban = replace_ban(key, earlier, seen.clone, deadline);
    if (!ban) {
        return not_yet(ban.error().message);
    }
    const auto after = known_there();
    if (!after || *after != *ban) {
        return not_yet(unconfirmed);
    }
    log::notice("{}: {} is banned from promotion", call_.resource, call_.peer);
    return verdict;
}

/// Whatever it says, the monitor deletes it when the mirror is whole.
void Handler::note_acceptance(const std::string& value) {
    if (value == acceptance_) {
        return;
    }
    acceptance_ = value;
    remember([](Memory& memory) { memory.loss_accepted = true; });
    if (!loss_is_accepted(value, adapters_.now())) {
        log::warning("{}: {} is \"{}\", which is not a time within the last {} s, so data loss is "
                     "not accepted",
                     call_.resource, accept_loss_attribute(call_.resource), printable(value),
                     acceptance_lasts);
    }
}

FenceVerdict Handler::ask(const Deadline& deadline) {
    const auto local = adapters_.mirror.observe(deadline);
    if (!local) {
        return {.answer = FenceAnswer::failed, .ask_again = true, .reason = local.error().message};
    }
    const bool demoted = local_.role == Role::primary && local->role != Role::primary;
    local_ = *local;
    if (auto verdict = without_asking(*local, call_)) {
        return *std::move(verdict);
    }
    // A ban would now keep the peer from being promoted in this node's place.
    if (demoted || (local->role == Role::primary &&
                    Handover(adapters_.folders.run, call_.resource).state(adapters_.clock.now()) !=
                        Handover::State::none)) {
        return handing_over();
    }
    if (arbitration_.in_charge()) {
        return has_several_peers(*local)
                   ? FenceVerdict{.reason = "the witness cannot arbitrate between three replicas"}
                   : ask_witness(*local, deadline);
    }
    const auto read = read_record(adapters_.folders.run, call_.resource);
    const auto record = read ? std::optional(*read) : std::nullopt;
    if (peer_id_ != 0 && local->role == Role::primary) {
        // Corosync alone may prove it, a second or more before Pacemaker has an answer.
        FenceVerdict early = judge({.peer_id = peer_id_}, *local, record, deadline);
        if (early.answer == FenceAnswer::peer_unreachable) {
            return early;
        }
    }
    const auto seen = cluster(deadline);
    if (!seen) {
        return {.answer = FenceAnswer::failed, .ask_again = true, .reason = seen.error().message};
    }
    peer_id_ = seen->peer_id;
    note_acceptance(seen->accepted_loss);
    const FenceVerdict verdict = judge(*seen, *local, record, deadline);
    return verdict.ban_peer ? ban_peer(verdict, *seen, deadline) : verdict;
}

FenceVerdict Handler::ask_witness(const Observation& local, const Deadline& deadline) {
    namespace question = arbiter::question;
    const bool promoted = local.role == Role::primary;
    arbiter::Verdict verdict =
        arbitration_.ask(promoted ? question::go_on : question::promote, deadline);
    if (!promoted && verdict.proof == arbiter::Proof::refused) {
        const auto seen = cluster(deadline);
        if (seen && loss_is_accepted(seen->accepted_loss, adapters_.now())) {
            note_acceptance(seen->accepted_loss);
            verdict = arbitration_.ask(question::seize, deadline);
        }
    }
    FenceQuestion asked{.own_node = call_.own_node, .local = local, .cluster = {}};
    asked.witness = std::move(verdict);
    return decide_fence(asked);
}

FenceVerdict Handler::judge(const PeerInCluster& seen, const Observation& local,
                            const std::optional<PeerRecord>& record, const Deadline& deadline) {
    const auto memory = memory_.load();
    FenceQuestion question{.own_node = call_.own_node,
                           .local = pair_with(local, call_.peer),
                           .cluster = seen,
                           .contact =
                               record ? last_contact(*record, local, call_.peer) : std::nullopt,
                           .votes = votes(seen.peer_id, record, deadline),
                           .peer_is_ahead = memory && memory->peer_is_ahead,
                           .loss_accepted = loss_is_accepted(seen.accepted_loss, adapters_.now())};
    if (!memory && is_newer_format(memory.error()) && local.role != Role::primary &&
        !question.loss_accepted) {
        return {.answer = FenceAnswer::failed, .reason = memory.error().message};
    }
    if (local.role == Role::primary && !two_primaries_) {
        two_primaries_ = two_primaries(deadline); // before it is urgent
    }
    if (local.role == Role::primary && question.votes.gone) {
        question.two_primaries = *two_primaries_;
        if (question.votes.witness > 0) {
            if (!witness_timeout_) {
                witness_timeout_ = corosync_times("quorum.device", {"sync_timeout"}, deadline);
            }
            question.witness_timeout = witness_timeout_.value_or(question.witness_timeout);
        }
        if (question.votes.witness > 0 || !question.votes.agreed) {
            if (!stale_for_) {
                stale_for_ =
                    corosync_times("runtime.config.totem", {"token", "consensus"}, deadline);
            }
            question.stale_for = stale_for_.value_or(question.stale_for);
        }
    }
    return decide_fence(question);
}

void Handler::note_word(const FenceVerdict& verdict) {
    const FenceWord word{adapters_.now(), static_cast<int>(verdict.answer), verdict.reason};
    if (const auto noted = write_fence_word(adapters_.folders, call_.resource, word); !noted) {
        log::warning("{}", noted.error().message);
    }
}

Status Handler::fence_other_peers(const Deadline& deadline) {
    for (const Peer& peer : lost_peers(local_)) {
        if (!has_several_peers(local_) || peer.name == call_.peer || is_outdated(peer)) {
            continue;
        }
        HandlerCall other = call_;
        other.peer = peer.name;
        other.peer_node_id = peer.node_id;
        const FenceVerdict verdict = Handler(other, adapters_).ask(deadline);
        if (!proves(local_, verdict.answer)) {
            return fail(ErrorKind::conflict, fmt::format("{}: {}", peer.name, verdict.reason));
        }
    }
    return {};
}

Status Handler::release_io(const Deadline& deadline) {
    TRY(fence_other_peers(deadline));
    const auto before = TRY(adapters_.mirror.observe(deadline));
    if (!waits_for_fencing(before) || is_connected(before)) {
        return {}; // it goes on by itself
    }
    if (has_lost_more(local_, before)) {
        return fail(ErrorKind::conflict, "another peer was lost in the meantime");
    }
    const auto resumed = adapters_.mirror.resume_io(before, deadline);
    const auto after = adapters_.mirror.observe(deadline);
    if (!after || waits_for_fencing(*after)) {
        return fail(!resumed ? resumed.error()
                    : !after
                        ? after.error()
                        : Error{ErrorKind::internal,
                                "it is still suspended, although drbdsetup reported no error"});
    }
    return {};
}

int Handler::review() {
    const auto deadline = Deadline::after(adapters_.clock, review_look);
    FenceVerdict verdict = ask(deadline);
    if (waits_for_fencing(local_) && proves(local_, verdict.answer)) {
        if (const auto released = release_io(deadline); released) {
            log::notice("{}: I/O resumed: {}", call_.resource, verdict.reason);
        } else {
            verdict = {.answer = FenceAnswer::failed,
                       .reason = fmt::format("{}, but I/O could not be resumed: {}", verdict.reason,
                                             released.error().message)};
            log::error("{}: {}", call_.resource, verdict.reason);
        }
    }
    note_word(verdict);
    return static_cast<int>(verdict.answer);
}

int Handler::fence_peer() {
    note_word({.answer = FenceAnswer::failed, .reason = "waiting for the cluster status"});
    if (hand_over()) {
        note_word(handing_over());
        return static_cast<int>(FenceAnswer::failed);
    }
    const auto soon = Deadline::after(adapters_.clock, short_timeout);
    FenceVerdict verdict;
    poll_until(adapters_.clock, Deadline::after(adapters_.clock, long_timeout), look_again, [&] {
        verdict = ask(Deadline::after(adapters_.clock, one_look));
        const bool io_stands = local_.role == Role::primary;
        return !verdict.ask_again || (!io_stands && soon.passed(adapters_.clock));
    });
    note_word(verdict);
    log::notice("{}: fence-peer {}: exit {}: {}", call_.resource, call_.peer,
                static_cast<int>(verdict.answer), verdict.reason);
    if (verdict.answer == FenceAnswer::failed || verdict.answer == FenceAnswer::peer_is_primary) {
        // The kernel says only that it refuses; the agent tells the admin why.
        std::error_code ignored;
        std::filesystem::create_directories(adapters_.folders.run, ignored);
        static_cast<void>(replace_file(RunState(adapters_.folders.run, call_.resource).refusal(),
                                       verdict.reason + "\n"));
    }
    return static_cast<int>(verdict.answer);
}

int Handler::run() {
    if (call_.event == "fence-peer") {
        return call_.review ? review() : fence_peer();
    }
    if (call_.event == "after-resync-target") {
        // It is called for each volume, and the next one waits for it.
        if (const auto seen =
                adapters_.mirror.observe(Deadline::after(adapters_.clock, one_question));
            seen && has_resyncs_ahead(*seen)) {
            return 0;
        }
        end_doubts();
        return unfence(call_.own_node);
    }
    if (call_.event == "unfence-peer") { // 9: runs on the good side, about the peer
        return unfence(call_.peer);
    }
    if (call_.event == "split-brain") {
        return split_brain();
    }
    if (call_.event == "initial-split-brain") {
        log::warning("{}: both replicas were promoted while disconnected; DRBD is checking whether "
                     "one is unchanged",
                     call_.resource);
        return 0;
    }
    if (call_.event == "pri-lost-after-sb") {
        log::error("{}: split brain recovery chose the peer over this promoted replica",
                   call_.resource);
        return 0;
    }
    if (call_.event == "out-of-sync") {
        return out_of_sync();
    }
    log::error("{}: unknown event \"{}\"", call_.resource, printable(call_.event));
    return 1;
}

} // namespace twinsite::mirror
