#include "agents/mirror/caretaker.hpp"

#include "agents/mirror/failover_window.hpp"
#include "agents/mirror/fence_review.hpp"
#include "agents/mirror/files.hpp"
#include "agents/mirror/promotion_ban.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/fence.hpp>
#include <twinsite/mirror/generation.hpp>
#include <twinsite/mirror/run_state.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <system_error>

namespace twinsite::mirror {

namespace {

constexpr Milliseconds timeout{3000};
/// The handler looks for 6 s at most.
constexpr Milliseconds review_timeout{8000};

/// The first monitor follows a promotion immediately. A changed attribute would abort the
/// transition before the LUN is exported, so the generation is left to the next monitor, as it is
/// when a promoted replica loses its peer. StandAlone suggests a split brain, which cannot wait.
bool was_just_promoted(const Memory& memory, const Observation& seen, UnixTime now) {
    constexpr UnixTime first_monitor_within = 5;
    if (seen.role != Role::primary || memory.roles.empty() || memory.loss_accepted ||
        std::ranges::count(seen.peers, Connection::stand_alone, &Peer::connection) > 0) {
        return false;
    }
    const RoleChange& last = memory.roles.back();
    return last.role == Role::primary && now >= last.at && now < last.at + first_monitor_within;
}

std::string local_time(UnixTime at) {
    return fmt::format("{:%Y-%m-%d %H:%M:%S}", fmt::localtime(at));
}

/// "Primary from ... to ..., since ...": the last two times.
std::string primary_times(const std::vector<RoleChange>& roles, Role now) {
    std::vector<std::string> times;
    for (std::size_t i = 0; i < roles.size(); ++i) {
        if (roles[i].role != Role::primary) {
            continue;
        }
        const std::string since = local_time(roles[i].at);
        if (i + 1 < roles.size()) {
            times.push_back(fmt::format("from {} to {}", since, local_time(roles[i + 1].at)));
        } else {
            times.push_back(now == Role::primary ? "since " + since
                                                 : fmt::format("from {} until it crashed", since));
        }
    }
    if (times.size() > 2) {
        times.erase(times.begin(), times.end() - 2);
    }
    return times.empty() ? "" : "Primary here " + join(times, " and ") + "; ";
}

Status store(const std::filesystem::path& file, std::string_view text) {
    std::error_code failed;
    std::filesystem::create_directories(file.parent_path(), failed);
    if (failed) {
        return fail(error_from_errno(failed.value(), file.parent_path().string()));
    }
    return replace_file(file, text, 0600);
}

/// Why this copy may lack what the other side wrote, from what is on record; "" when nothing says
/// so. A record that cannot be read may hold anything.
std::string doubt(const Result<Memory>& memory, const std::string& resource) {
    if (!memory && is_newer_format(memory.error())) {
        return memory.error().message;
    }
    if (!memory || memory->incomplete) {
        return fmt::format("the history of {} is unknown ({}): reconnect the peer or, if it is "
                           "permanently lost, run twinsite go-live",
                           resource, memory ? "the record was damaged" : memory.error().message);
    }
    if (memory->loss_accepted) {
        return {};
    }
    if (memory->split_brain && !memory->split_brain->reconnected) {
        return fmt::format("both replicas were modified; run twinsite resolve {} or, if the peer "
                           "is lost, twinsite go-live",
                           resource);
    }
    return memory->peer_is_ahead ? "the peer has newer data: restore the peer or, if it is "
                                   "permanently lost, run twinsite go-live"
                                 : "";
}

/// The error if a newer release stored RECORD, otherwise "".
template <typename Record>
std::string newer_format(const Result<Record>& record) {
    return !record && is_newer_format(record.error()) ? record.error().message : "";
}

bool any_connected(const Observation& seen) {
    return std::any_of(seen.peers.begin(), seen.peers.end(),
                       [](const Peer& peer) { return peer.connection == Connection::connected; });
}

} // namespace

std::uint64_t unsent_since_verify(const Observation& seen, const Memory& memory) {
    const std::uint64_t unsent = unsent_kib(seen);
    return unsent > memory.differing_kib ? unsent : 0;
}

LinkNote read_link(const Folders& folders, std::string_view resource) {
    const auto words = split(read_file(RunState(folders.run, resource).link(), 256).value_or(""));
    if (words.size() < 3) {
        return {};
    }
    LinkNote note{words[0], words[1], words.size() > 3 ? words[3] : ""};
    const auto watcher = read_file(RunState(folders.run, resource).watcher(), 64).value_or("");
    if (!note.mark.starts_with(fmt::format("{}.", trim(watcher)))) {
        note.mark.clear();
    }
    return note;
}

Status write_link(const Folders& folders, std::string_view resource, const LinkNote& note,
                  UnixTime at) {
    return replace_file(RunState(folders.run, resource).link(),
                        fmt::format("{} {} {} {}\n", note.state, note.losses, at, note.mark));
}

std::string split_attribute(std::string_view resource) {
    return fmt::format("mirror-split-{}", resource);
}

std::string link_attribute(std::string_view resource) {
    return fmt::format("mirror-link-{}", resource);
}

std::string health_attribute(std::string_view resource) {
    return fmt::format("#health-mirror-{}", resource);
}

std::string split_attribute_value(const SplitBrain& split, const std::vector<RoleChange>& roles) {
    constexpr std::size_t most_told = 4;
    std::vector<std::string> changes;
    for (std::size_t i = roles.size() - std::min(roles.size(), most_told); i < roles.size(); ++i) {
        changes.push_back(fmt::format("{}@{}", to_string(roles[i].role), roles[i].at));
    }
    std::vector<std::string> words{
        std::to_string(split.detected),        split.generation, std::string(to_string(split.role)),
        std::to_string(split.out_of_sync_kib), split.ancestor,   join(changes, ",")};
    if (split.ancestor.empty() && !changes.empty()) {
        words[4] = "unknown";
    }
    std::erase(words, "");
    return join(words, " ");
}

LocalCaretaker::LocalCaretaker(std::string resource, Folders folders, LocalReplica& mirror,
                               process::CommandRunner& runner, Clock& clock, WallClock now,
                               CarePlan plan)
    : resource_(std::move(resource))
    , folders_(std::move(folders))
    , memory_(folders_.state, folders_.run, resource_)
    , mirror_(mirror)
    , runner_(runner)
    , clock_(clock)
    , now_(std::move(now))
    , plan_(std::move(plan))
    , split_watch_(resource_, folders_, runner, clock)
    , facts_(resource_, folders_.run, runner, clock)
    , arbitration_(resource_, folders_, clock)
    , failback_(resource_, folders_, plan_.failback, runner)
    , service_(resource_, folders_, plan_.service, runner, clock) {}

void LocalCaretaker::remember(const std::function<void(Memory&)>& change,
                              const Deadline& deadline) {
    if (const auto done = memory_.update(change, clock_, deadline.within(clock_, timeout)); !done) {
        log::warning("{}", done.error().message);
    }
}

std::vector<std::string> LocalCaretaker::look_after(const Observation& seen, const Assessment& now,
                                                    const Deadline& deadline) {
    trouble_ = Trouble::other;
    failing_over_ = peer_has_just_left(seen, deadline);
    const Options options = noted_options();
    std::vector<std::string> warnings{
        pool_warning(options, seen, deadline), behind_warning(options, seen, deadline),
        keep_handler_file(seen, resource_, folders_, runner_, deadline.within(clock_, timeout))};
    tell_users(seen, warnings.front());
    const auto loaded = memory_.load();
    if (!loaded) {
        log::warning("{}", loaded.error().message);
    }
    const Memory memory = loaded ? *loaded : Memory{.incomplete = true};
    if (memory.verified != 0) {
        facts_.show("verified", std::to_string(memory.verified), now_(), deadline);
    }
    if (is_drbd_9(seen)) {
        facts_.show("version", "9", now_(), deadline);
    }
    if (has_several_peers(seen)) {
        lift_bans(memory, seen, deadline);
        forget_doubts(memory, seen, deadline);
    }
    if (in_touch(seen)) {
        split_watch_.withdraw(deadline);
    }
    static_cast<void>(arbitration_.report_role(seen.role));
    if (is_whole(seen) && arbitration_.in_charge()) {
        arbitration_.end_solo(mirror_, deadline.within(clock_, timeout));
    } else if (seen.role == Role::primary && !in_touch(seen) && seen.suspended.empty() &&
               arbitration_.in_charge()) {
        // Again and again: the witness may have been set up anew.
        static_cast<void>(
            arbitration_.ask(arbiter::question::go_on, deadline.within(clock_, timeout)));
    }
    const std::string unsent = unsent_warning(memory, seen, deadline);
    if (!unsent.empty()) {
        warnings.insert(warnings.begin(), unsent);
    } else if (!now.degraded && (memory.split_brain || memory.loss_accepted || memory.incomplete ||
                                 memory.peer_is_ahead || !memory.banned_node.empty())) {
        clean_up(memory, deadline);
    } else {
        warnings.insert(
            warnings.begin(),
            {split_brain_warning(memory, seen, deadline),
             newer_format(loaded).empty() ? verify_warning(memory, seen, now, deadline) : ""});
    }
    warnings.push_back(handshake_warning(seen, deadline));
    const std::string suspended = review_fencing(seen, resource_, folders_, runner_, now_(),
                                                 deadline.within(clock_, review_timeout));
    // Exit reasons are truncated, so the worst comes first.
    warnings.insert(warnings.begin() + (trouble_ == Trouble::split_brain ? 1 : 0),
                    {newer_format(loaded), newer_format(read_record(folders_.run, resource_))});
    warnings.insert(warnings.begin(), suspended);
    trouble_ = suspended.empty() ? trouble_ : Trouble::suspended_io;
    std::erase(warnings, "");
    return warnings;
}

/// Whoever promoted this copy would lose what the peer did not send. Connected anew, it is
/// resynced.
std::string LocalCaretaker::unsent_warning(const Memory& memory, const Observation& seen,
                                           const Deadline& deadline) {
    const std::uint64_t unsent = unsent_since_verify(seen, memory);
    const bool killed_in_between =
        memory.reconnecting && seen.role == Role::secondary &&
        std::any_of(seen.peers.begin(), seen.peers.end(),
                    [](const Peer& peer) { return peer.connection == Connection::stand_alone; });
    if (unsent == 0 && !killed_in_between) {
        if (memory.reconnecting && any_connected(seen)) {
            remember([](Memory& changed) { changed.reconnecting = false; }, deadline);
        }
        return {};
    }
    remember([](Memory& changed) { changed.peer_is_ahead = changed.reconnecting = true; },
             deadline);
    const auto done = mirror_.fetch_marked(deadline.within(clock_, timeout));
    const std::string what =
        fmt::format("the peer has not sent {} KiB that it wrote, though it is connected", unsent);
    log::warning("{}: {}; fetching it{}", resource_, what, done ? "" : ": " + done.error().message);
    return done ? what + ": it is being fetched"
                : fmt::format("{}, and it could not be fetched: {}", what, done.error().message);
}

std::string LocalCaretaker::split_brain_warning(const Memory& memory, const Observation& seen,
                                                const Deadline& deadline) {
    const bool recorded = memory.split_brain && !memory.split_brain->reconnected;
    if (in_touch(seen)) {
        if (recorded && settled(seen)) {
            remember(
                [](Memory& changed) {
                    if (changed.split_brain) {
                        changed.split_brain->reconnected = true;
                    }
                },
                deadline);
        }
        return {};
    }
    if (recorded) {
        return show_split_brain(*memory.split_brain, memory, seen, deadline);
    }
    const bool publishes = memory.loss_accepted || !failing_over_;
    const auto look = was_just_promoted(memory, seen, now_())
                          ? SplitWatch::Finding{}
                          : split_watch_.look(seen, now_(), deadline, publishes);
    if (look.peer_is_ahead && !memory.peer_is_ahead) {
        log::warning("{}: the peer has newer data", resource_);
        remember([](Memory& changed) { changed.peer_is_ahead = true; }, deadline);
    }
    if (const auto& found = look.split_brain) {
        log::error("{}: SPLIT BRAIN: the data generations of the replicas have diverged; run "
                   "twinsite resolve {}",
                   resource_, resource_);
        remember([&](Memory& changed) { changed.split_brain = found; }, deadline);
        return show_split_brain(*found, memory, seen, deadline);
    }
    return memory.incomplete ? fmt::format("the record of {} was damaged: a split brain cannot be "
                                           "ruled out until both replicas are connected",
                                           resource_)
                             : std::string();
}

std::string LocalCaretaker::show_split_brain(SplitBrain split, const Memory& memory,
                                             const Observation& seen, const Deadline& deadline) {
    trouble_ = Trouble::split_brain;
    const auto ours = parse_generations(split.generation);
    if (split.ancestor.empty() && ours) {
        const auto shown = shown_generations(resource_, runner_, deadline.within(clock_, timeout));
        split.ancestor = shown ? find_ancestor(*ours, *shown) : "";
        remember(
            [&](Memory& changed) {
                if (changed.split_brain) {
                    changed.split_brain->ancestor = split.ancestor;
                }
            },
            deadline);
    }
    const auto told =
        attrd::NodeAttribute(split_attribute(resource_), runner_)
            .set(split_attribute_value(split, memory.roles), deadline.within(clock_, timeout));
    if (!told) {
        log::warning("{}", told.error().message);
    }
    return fmt::format("SPLIT BRAIN since {}: {}run twinsite resolve {}",
                       local_time(split.detected), primary_times(memory.roles, seen.role),
                       resource_);
}

bool LocalCaretaker::loss_is_accepted(const Deadline& deadline) {
    const auto said = attrd::NodeAttribute(accept_loss_attribute(resource_), runner_)
                          .get(deadline.within(clock_, timeout));
    return said && mirror::loss_is_accepted(*said, now_());
}

std::string LocalCaretaker::held_back(const Observation& seen, const Deadline& deadline) {
    undecided_ = false;
    const auto memory = memory_.load();
    if (const std::uint64_t unsent = unsent_since_verify(seen, memory.value_or(Memory{}));
        unsent > 0) {
        return fmt::format("not promoted: the peer has not sent {} KiB that it wrote", unsent);
    }
    // The mirror's link may work while Corosync's does not. This part of the cluster then takes the
    // LUN for stopped, and only the score keeps it from planning a promotion.
    if (has_promoted_peer(seen) && arbitration_.in_charge()) {
        const auto apart = arbitration_.is_apart(deadline.within(clock_, timeout));
        if (apart.proof == arbiter::Proof::given) {
            return fmt::format("not promoted: {} and holds the promoted role", apart.reason);
        }
    } else if (in_touch(seen) && seen.role != Role::primary && arbitration_.in_charge()) {
        // DRBD promotes a connected replica without calling the fence handler.
        const auto occupied = arbitration_.is_occupied(deadline.within(clock_, timeout));
        if (occupied.proof != arbiter::Proof::refused) {
            undecided_ = occupied.proof == arbiter::Proof::not_yet;
            return "not promoted: " + occupied.reason;
        }
    }
    // A peer that has lost its disk is connected, and yet cannot send what this copy lacks.
    const bool may_be_behind = memory ? memory->peer_is_ahead : is_newer_format(memory.error());
    const bool stays_behind =
        may_be_behind && seen.role != Role::primary && !has_several_peers(seen) && !is_whole(seen);
    if (!is_on_its_own(seen) && !stays_behind) {
        return {};
    }
    std::string why = doubt(memory, resource_);
    const bool witnessed = arbitration_.in_charge();
    if (witnessed) {
        const auto verdict =
            arbitration_.ask(arbiter::question::would_promote, deadline.within(clock_, timeout));
        undecided_ = verdict.proof == arbiter::Proof::not_yet;
        why = verdict.proof == arbiter::Proof::given ? why : verdict.reason;
    } else if (why.empty() && !memory->loss_accepted) {
        // Told beforehand: else the cluster promotes this copy while the better one still starts.
        why = missing_since_contact(seen);
    }
    if (why.empty()) {
        return {};
    }
    if (loss_is_accepted(deadline)) {
        log::notice("{}: the operator accepts the loss of the peer's writes", resource_);
        remember([](Memory& changed) { changed.loss_accepted = true; }, deadline);
        return {};
    }
    return fmt::format("not promoted{}: {}", witnessed ? "" : " without an operator", why);
}

bool LocalCaretaker::awaits_fencing(const Observation& seen, const Deadline& deadline) {
    return is_on_its_own(seen) && arbitration_.in_charge() &&
           doubt(memory_.load(), resource_).empty() &&
           arbitration_.awaits_fencing(deadline.within(clock_, timeout));
}

bool LocalCaretaker::awaits_membership(const Observation& seen) const {
    const auto record = read_record(folders_.run, resource_);
    return record && membership_is_pending(seen, *record, clock_.now());
}

/// DRBD 8.4 does not name the peer, but every running replica sets the link attribute.
bool LocalCaretaker::peer_has_just_left(const Observation& seen, const Deadline& deadline) {
    const auto record = read_record(folders_.run, resource_);
    return record && in_failover_window(seen, *record, arbitration_.in_charge(), clock_.now()) &&
           !attrd::NodeAttribute(link_attribute(resource_), runner_)
                .is_set_on_another_node(deadline.within(clock_, timeout))
                .value_or(true);
}

/// By the witness's word, or because only the link is lost: nobody has left the cluster since the
/// peer was seen promoted.
bool LocalCaretaker::hold_may_pass(const Observation& seen) const {
    if (arbitration_.in_charge()) {
        return true;
    }
    const auto record = read_record(folders_.run, resource_);
    if (any_connected(seen) || !record || !record->contact ||
        record->contact->peer != Role::primary) {
        return false;
    }
    const quorum::Share votes = record->members.share(0, record->contact->seen, clock_.now());
    return votes.known && votes.lost == 0;
}

std::string LocalCaretaker::missing_since_contact(const Observation& seen) const {
    const auto record = read_record(folders_.run, resource_);
    if (std::string refusal = newer_format(record); !refusal.empty()) {
        return refusal;
    }
    if (has_several_peers(seen)) {
        return missing_writes(record.value_or(PeerRecord{}), seen, clock_.now());
    }
    if (const auto contact = record ? last_contact(*record, seen, "") : std::nullopt) {
        return missing_writes(*contact, record->members.share(0, contact->seen, clock_.now()));
    }
    // Out of sight of every peer the kernel asks the fence handler, which knows that nobody noted.
    return any_connected(seen) ? "the peer may have written more before it lost its disk: restore "
                                 "the disk or run twinsite go-live"
                               : "";
}

Status LocalCaretaker::prepare_promotion(const Observation& seen, bool forced,
                                         const Deadline& deadline) {
    TRY(arbitration_.report_role(Role::primary));
    Handover(folders_.run, resource_).forget();
    if (!has_several_peers(seen)) {
        return {};
    }
    // The promoted side inherits the bans of the one before it.
    remember(
        [&](Memory& memory) {
            for (const Peer& peer : seen.peers) {
                memory.bans_to_lift.insert(peer.name);
            }
        },
        deadline);
    return forced ? Status() : fence_outdated_peers(seen, resource_, folders_, runner_, deadline);
}

void LocalCaretaker::delay_failback(const Observation& seen, bool started,
                                    const Deadline& deadline) {
    if (const Status done =
            failback_.update(seen, started, read_link(folders_, resource_).mark, now_(),
                             deadline.within(clock_, 2 * timeout), !service_.fault(seen).empty());
        !done) {
        log::warning("{}: cannot update the failback delay: {}", resource_, done.error().message);
    }
}

void LocalCaretaker::withdraw(const Deadline& deadline) {
    static_cast<void>(arbitration_.report_role(Role::secondary));
    split_watch_.withdraw(deadline);
    service_.withdraw(deadline);
    for (const char* fact : {"behind", "pool", "verified", "version"}) {
        facts_.withdraw(fact, deadline);
    }
    if (const Status gone = failback_.withdraw(deadline.within(clock_, timeout)); !gone) {
        log::info("{}", gone.error().message);
    }
}

bool LocalCaretaker::must_be_told_anew(const std::string& reason) {
    const auto file = RunState(folders_.run, resource_).told();
    const std::string told = read_file(file, 64).value_or("");
    const std::string kind = reason.empty()                      ? ""
                             : trouble_ == Trouble::split_brain  ? "split"
                             : trouble_ == Trouble::suspended_io ? "standing"
                                                                 : "other";
    if (kind == told) {
        return false;
    }
    const bool anew = !kind.empty() && !told.empty() && (kind != "other" || told == "standing");
    // After the plain answer in between there is nothing told.
    if (const auto noted = store(file, anew ? "" : kind); !noted) {
        log::warning("{}", noted.error().message);
        return false;
    }
    return anew;
}

void LocalCaretaker::note_role(Role role, const Deadline& deadline) {
    remember([&](Memory& memory) { memory.roles.push_back({now_(), role}); }, deadline);
    static_cast<void>(arbitration_.report_role(role));
    if (role == Role::secondary && arbitration_.in_charge()) {
        // A record that outlives the promoted role would suspend the peer's I/O in a partition.
        const auto soon = deadline.within(clock_, timeout);
        if (const auto seen = mirror_.observe(soon); seen && is_whole(*seen)) {
            arbitration_.end_solo(mirror_, soon);
        }
    }
}

std::string LocalCaretaker::take_refusal() {
    const auto file = RunState(folders_.run, resource_).refusal();
    const auto text = read_file(file, 4096);
    if (!text) {
        return {};
    }
    std::error_code ignored;
    std::filesystem::remove(file, ignored);
    return printable(trim(*text), 200);
}

} // namespace twinsite::mirror
