#include "agents/mirror/link_history.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/mirror/observation.hpp>

#include <algorithm>
#include <optional>

namespace twinsite::mirror {

namespace {

constexpr std::size_t most_remembered = 100;
constexpr Milliseconds handshake_span{10'000};

/// What follows KEY in the word that begins with it.
std::string_view value_of(const std::vector<std::string>& words, std::string_view key) {
    const auto word = std::find_if(words.begin(), words.end(),
                                   [&](const std::string& each) { return each.starts_with(key); });
    return word == words.end() ? std::string_view() : std::string_view(*word).substr(key.size());
}

bool is_sync(std::string_view replication) {
    return replication == "SyncSource" || replication == "SyncTarget";
}

bool is_verify(std::string_view replication) {
    return replication == "VerifyS" || replication == "VerifyT";
}

} // namespace

bool LinkHistory::take(std::string_view line, TimePoint now) {
    const auto words = split(line);
    copies_ = Copies::unknown;
    if (words.size() < 3 || value_of(words, "name:") != resource_) {
        return false;
    }
    if (words[0] == "destroy" && words[1] == "resource") {
        move_to(State::removed);
        return true;
    }
    const State before = link_;
    if (words[0] == "destroy" && words[1] == "connection") {
        connections_.erase(std::string(value_of(words, "conn-name:")));
    } else if (words[0] == "destroy" && words[1] == "device") {
        forget_volume(std::string(value_of(words, "volume:")));
    } else if (words[1] == "connection") {
        take_connection(connection_of(words), words, now);
    } else if (const auto role = value_of(words, "role:");
               words[1] == "resource" && !role.empty()) {
        promoted_ = role_of(role) == Role::primary;
    } else if (words[1] == "peer-device") {
        take_peer_device(connection_of(words), words);
    } else if (const auto disk = value_of(words, "disk:"); words[1] == "device" && !disk.empty()) {
        disks_[std::string(value_of(words, "volume:"))] = disk;
    }
    move_to(worst_link());
    compare();
    return link_ != before;
}

/// A volume that is removed was detached before, which is no loss of a disk.
void LinkHistory::forget_volume(const std::string& volume) {
    disks_.erase(volume);
    for (auto& [name, connection] : connections_) {
        connection.disks.erase(volume);
        connection.replications.erase(volume);
    }
}

LinkHistory::Connection& LinkHistory::connection_of(const std::vector<std::string>& words) {
    const std::string name(value_of(words, "conn-name:"));
    return name.empty() && connections_.size() == 1 ? connections_.begin()->second
                                                    : connections_[name];
}

/// A line tells only what has changed. What DRBD says of a peer out of sight is no news of it.
void LinkHistory::take_connection(Connection& connection, const std::vector<std::string>& words,
                                  TimePoint now) {
    const std::string_view state = value_of(words, "connection:");
    const bool up = state.empty() ? connection.link == State::up : state == "Connected";
    if (const Role role = role_of(value_of(words, "role:")); up && role != Role::unknown) {
        connection.role = role;
    }
    // The states on the way down follow each other within a moment: one loss. Taken down by hand
    // or by a stop (Disconnecting) it is not the link's fault.
    if (!up && connection.link == State::up && !connection.tiebreaker && state != "Disconnecting" &&
        state != "StandAlone") {
        lost_.push_back(now);
        if (lost_.size() > most_remembered) {
            lost_.pop_front();
        }
    }
    if (up && connection.link == State::lost) {
        connection.made = now;
    }
    if (!state.empty() && state != "StandAlone") {
        connection.aborted = state == "Disconnecting" && connection.link == State::up &&
                             connection.made && now - *connection.made < handshake_span;
    }
    if (!state.empty()) {
        connection.link = up ? State::up : State::lost;
    }
}

void LinkHistory::take_peer_device(Connection& connection, const std::vector<std::string>& words) {
    const std::string volume(value_of(words, "volume:"));
    if (const auto client = value_of(words, "peer-client:"); !client.empty()) {
        connection.tiebreaker = client == "yes" && connection.role != Role::primary;
    }
    const Disk disk = peer_disk_of(value_of(words, "peer-disk:"));
    if (disk != Disk::unknown) {
        connection.disks[volume] = disk;
    }
    const auto replication = value_of(words, "replication:");
    if (replication.empty()) {
        return;
    }
    std::string& known = connection.replications[volume];
    if (replication == "Established" && !connection.tiebreaker) {
        copies_ = is_sync(known)     ? Copies::resynced
                  : is_verify(known) ? Copies::compared
                  : known == "Off"   ? Copies::joined
                                     : Copies::unknown;
    }
    known = replication;
}

LinkHistory::State LinkHistory::worst_link() const {
    State worst = State::unknown;
    for (const auto& [name, connection] : connections_) {
        if (!connection.tiebreaker && connection.link != State::unknown) {
            worst = std::max(worst, connection.link);
        }
    }
    return worst;
}

bool LinkHistory::Connection::is_compared() const {
    return !tiebreaker && !replications.empty() &&
           std::all_of(replications.begin(), replications.end(), [](const auto& volume) {
               const std::string_view word = volume.second;
               return word == "Established" || word == "SyncSource" || word == "PausedSyncS" ||
                      is_verify(word);
           });
}

Disk LinkHistory::Connection::worst_disk() const {
    Disk worst = disks.empty() ? Disk::unknown : Disk::up_to_date;
    for (const auto& [volume, disk] : disks) {
        worst = std::min(worst, disk);
    }
    return worst;
}

void LinkHistory::note_contacts(PeerRecord& record, TimePoint now, UnixTime at) const {
    const auto copies = std::count_if(connections_.begin(), connections_.end(),
                                      [](const auto& each) { return !each.second.tiebreaker; });
    // Nobody fences a copy that is stopped or known to be stale, and it may be resynced from one
    // that is behind itself: its earlier contacts prove nothing any more.
    const bool stale =
        !promoted_ && std::any_of(disks_.begin(), disks_.end(), [](const auto& disk) {
            return disk_of(disk.second) < Disk::consistent;
        });
    if (copies < 2 || stale) {
        record.contacts.clear();
        return;
    }
    const bool has_all_writes =
        promoted_ || std::any_of(connections_.begin(), connections_.end(), [](const auto& each) {
            return each.second.alike && each.second.role == Role::primary;
        });
    for (const auto& [name, peer] : connections_) {
        if (peer.alike && peer.role != Role::unknown) {
            record.contacts[name] = {
                .seen = now, .at = at, .peer = peer.role, .disk = peer.worst_disk()};
        } else if (has_all_writes && !peer.tiebreaker) {
            // Only one copy is promoted, and it is not that one. The time stays: the votes that
            // this side has lost are counted from it.
            record.contacts[name].peer = Role::secondary;
        }
    }
}

void LinkHistory::compare() {
    const bool whole_here =
        !disks_.empty() && std::all_of(disks_.begin(), disks_.end(),
                                       [](const auto& disk) { return disk.second == "UpToDate"; });
    bool compared = false;
    for (auto& [name, peer] : connections_) {
        compared = compared || peer.is_compared();
        const bool has_data = peer.worst_disk() >= Disk::inconsistent || peer.role == Role::primary;
        peer.alike = peer.link == State::up &&
                     (peer.alike || (whole_here && peer.is_compared() && has_data));
    }
    alike_ = link_ == State::up &&
             (alike_ || (whole_here && compared &&
                         (peer_disk() >= Disk::inconsistent || peer_role() == Role::primary)));
}

bool LinkHistory::is_left_up_to_date() const {
    return link_ == State::lost && !promoted_ && !disks_.empty() &&
           std::ranges::all_of(disks_, [](const auto& disk) { return disk.second == "UpToDate"; });
}

std::vector<std::string> LinkHistory::aborted_peers() const {
    std::vector<std::string> names;
    for (const auto& [name, connection] : connections_) {
        if (connection.aborted) {
            names.push_back(name);
        }
    }
    return names;
}

Role LinkHistory::peer_role() const {
    Role found = Role::unknown;
    for (const auto& [name, connection] : connections_) {
        if (!connection.tiebreaker && found != Role::primary && connection.role != Role::unknown) {
            found = connection.role;
        }
    }
    return found;
}

Disk LinkHistory::peer_disk() const {
    std::optional<Disk> worst;
    for (const auto& [name, connection] : connections_) {
        for (const auto& [volume, disk] : connection.disks) {
            worst = connection.tiebreaker ? worst : std::min(worst.value_or(disk), disk);
        }
    }
    return worst.value_or(Disk::unknown);
}

void LinkHistory::move_to(State state) {
    changes_ += link_ == state ? 0 : 1;
    link_ = state;
}

std::size_t LinkHistory::losses(TimePoint now) const {
    return static_cast<std::size_t>(std::count_if(
        lost_.begin(), lost_.end(), [&](TimePoint at) { return now - at < flap_span; }));
}

LinkHistory::State LinkHistory::state(TimePoint now) const {
    return link_ == State::up && losses(now) >= flaps ? State::flapping : link_;
}

std::string_view to_string(LinkHistory::State state) {
    switch (state) {
    case LinkHistory::State::unknown:
        return "unknown";
    case LinkHistory::State::up:
        return "up";
    case LinkHistory::State::flapping:
        return "flapping";
    case LinkHistory::State::lost:
        return "lost";
    case LinkHistory::State::removed:
        return "removed";
    }
    return "unknown";
}

} // namespace twinsite::mirror
