// The part of a monitor that ends a handshake which DRBD does not finish. DRBD 8.4 can wait for a
// bitmap for as long as the connection stands, and the replica cannot be promoted meanwhile. If
// only the Primary waits, its peer receives no writes and yet takes itself to be up to date.
#include "agents/mirror/caretaker.hpp"
#include "agents/mirror/link_history.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/fence.hpp>
#include <twinsite/mirror/peers.hpp>
#include <twinsite/mirror/run_state.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

namespace twinsite::mirror {

namespace {

constexpr std::int64_t handshake_seconds = 60;
/// If both replicas wait, the unpromoted one reconnects.
constexpr std::int64_t primary_delay_seconds = 30;
constexpr Milliseconds reconnect_timeout{10000};

bool is_negotiating(const Peer& peer) {
    return std::ranges::count(peer.volumes, Replication::negotiating, &PeerVolume::replication) > 0;
}

/// A promoted peer without up-to-date data of its own would fail its I/O.
bool needs_this_replica(const Peer& peer) {
    return peer.role == Role::primary && std::ranges::any_of(peer.volumes, [](const auto& volume) {
               return volume.disk != Disk::up_to_date;
           });
}

/// When a Primary disconnects, DRBD outdates its peer first, and I/O continues.
bool can_outdate_peer(const Observation& seen) {
    return seen.role == Role::primary && !is_drbd_9(seen) && seen.suspended.empty() &&
           std::ranges::count(seen.volumes, Disk::up_to_date, &Volume::disk) ==
               std::ssize(seen.volumes) &&
           !has_promoted_peer(seen);
}

bool may_not_know_of_handshake(const Peer& peer) {
    return std::ranges::any_of(peer.volumes, [](const PeerVolume& volume) {
        return volume.replication == Replication::negotiating && volume.disk >= Disk::unknown;
    });
}

/// DRBD 9.3 can fail a handshake with a crashed Primary whose resync has to wait. It then stays
/// StandAlone, as if an administrator had disconnected it.
void reconnect_aborted(const Observation& seen, const std::string& resource,
                       const std::filesystem::path& note, process::CommandRunner& runner,
                       const Deadline& deadline) {
    for (const Peer& peer : seen.peers) {
        if (peer.connection == Connection::stand_alone &&
            std::ranges::count(split(read_file(note, 1024).value_or("")), peer.name) > 0) {
            const auto done = runner.run_ok(
                {drbdadm::command({"connect", resource + ":" + peer.name}), {}, {}}, deadline);
            log::warning("{}: DRBD aborted the handshake with {}; reconnecting{}", resource,
                         peer.name, done ? "" : " failed: " + done.error().message);
        }
    }
}

} // namespace

Status LocalCaretaker::restart_handshake(const Deadline& deadline) {
    remember([](Memory& changed) { changed.reconnecting = true; }, deadline);
    return mirror_.fetch_marked(deadline.within(clock_, reconnect_timeout));
}

void LocalCaretaker::prepare_demotion(const Observation& seen, const Deadline& deadline) {
    if (can_outdate_peer(seen) && std::ranges::any_of(seen.peers, may_not_know_of_handshake)) {
        const Status done = restart_handshake(deadline);
        log::warning("{}: the peer lacks writes and may not know it; reconnecting{}", resource_,
                     done ? "" : " failed: " + done.error().message);
    }
    service_.prepare_demotion(seen, deadline);
}

std::string LocalCaretaker::handshake_warning(const Observation& seen, const Deadline& deadline) {
    if (is_drbd_9(seen) && trouble_ != Trouble::split_brain) {
        reconnect_aborted(seen, resource_, RunState(folders_.run, resource_).shown(aborted_note),
                          runner_, deadline.within(clock_, reconnect_timeout));
    }
    if (can_outdate_peer(seen) &&
        std::ranges::count(seen.peers, Connection::stand_alone, &Peer::connection) > 0 &&
        memory_.load().value_or(Memory()).reconnecting) { // that was interrupted
        remember([](Memory& changed) { changed.reconnecting = false; }, deadline);
        static_cast<void>(mirror_.fetch_marked(deadline.within(clock_, reconnect_timeout)));
    }
    // "SINCE PATIENCE", in seconds of the steady clock.
    const auto note = RunState(folders_.run, resource_).shown("handshake");
    const bool negotiating = std::ranges::any_of(seen.peers, is_negotiating);
    if (!negotiating && is_connected(seen)) {
        remove_file(note);
        return {};
    }
    const std::int64_t now =
        std::chrono::duration_cast<std::chrono::seconds>(clock_.now().time_since_epoch()).count();
    auto words = split(read_file(note, 64).value_or(""));
    if (words.empty() && !negotiating) {
        return {};
    }
    words.resize(2);
    const std::int64_t since = negotiating ? parse_integer(words[0], 0, now).value_or(now) : now;
    const std::int64_t patience = parse_integer(words[1], 1, INT32_MAX).value_or(handshake_seconds);
    const auto wait = [&](std::int64_t from, std::int64_t seconds) {
        static_cast<void>(make_state_folder(folders_.run));
        static_cast<void>(write_note(note, fmt::format("{} {}\n", from, seconds)));
    };
    if (now - since < patience + (can_outdate_peer(seen) ? primary_delay_seconds : 0)) {
        wait(since, patience);
        return {};
    }
    const std::string stuck =
        fmt::format("the resynchronization has not started after {} s", now - since);
    if (!can_outdate_peer(seen) && (seen.role != Role::secondary || is_drbd_9(seen) ||
                                    std::ranges::any_of(seen.peers, needs_this_replica))) {
        return stuck + "; see drbdsetup status";
    }
    wait(now, 2 * patience); // a large bitmap on a slow link must get through in the end
    const Status done = restart_handshake(deadline);
    return done ? stuck + ": reconnected"
                : fmt::format("{}, and reconnecting failed: {}", stuck, done.error().message);
}

} // namespace twinsite::mirror
