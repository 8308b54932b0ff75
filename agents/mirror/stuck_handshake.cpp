// The part of a monitor that ends a handshake which DRBD does not finish. DRBD 8.4 can wait for a
// bitmap for as long as the connection stands, and the replica cannot be promoted meanwhile.
#include "agents/mirror/caretaker.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/fence.hpp>
#include <twinsite/mirror/run_state.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

namespace twinsite::mirror {

namespace {

constexpr std::int64_t handshake_seconds = 60;
constexpr Milliseconds reconnect_timeout{5000};

bool is_negotiating(const Peer& peer) {
    return std::ranges::count(peer.volumes, Replication::negotiating, &PeerVolume::replication) > 0;
}

/// A promoted peer without up-to-date data of its own would fail its I/O.
bool needs_this_replica(const Peer& peer) {
    return peer.role == Role::primary && std::ranges::any_of(peer.volumes, [](const auto& volume) {
               return volume.disk != Disk::up_to_date;
           });
}

} // namespace

std::string LocalCaretaker::handshake_warning(const Observation& seen, const Deadline& deadline) {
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
    if (now - since < patience) {
        wait(since, patience);
        return {};
    }
    const std::string stuck =
        fmt::format("the resynchronization has not started after {} s", now - since);
    if (seen.role != Role::secondary || is_drbd_9(seen) ||
        std::ranges::any_of(seen.peers, needs_this_replica)) {
        return stuck + "; see drbdsetup status";
    }
    wait(now, 2 * patience); // a large bitmap on a slow link must get through in the end
    remember([](Memory& changed) { changed.reconnecting = true; }, deadline);
    const Status done = mirror_.fetch_marked(deadline.within(clock_, reconnect_timeout));
    return done ? stuck + ": reconnected"
                : fmt::format("{}, and reconnecting failed: {}", stuck, done.error().message);
}

} // namespace twinsite::mirror
