// What the mirror's link has been through, from DRBD's stream of events. Pure.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/mirror/contact.hpp>
#include <twinsite/mirror/observation.hpp>

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::mirror {

/// The note in which the link watcher lists LinkHistory::aborted_peers().
inline constexpr std::string_view aborted_note = "aborted";

class LinkHistory {
public:
    enum class State {
        unknown,
        up,
        flapping, ///< up, and lost often lately
        lost,
        removed, ///< the resource is gone: nothing more will come
    };

    /// So many losses within the last FLAP_SPAN are flapping.
    static constexpr std::size_t flaps = 3;
    static constexpr Milliseconds flap_span{600'000};

    explicit LinkHistory(std::string resource)
        : resource_(std::move(resource)) {}

    /// One line of `drbdsetup events2`. True when the state may have changed.
    bool take(std::string_view line, TimePoint now);
    [[nodiscard]] State state(TimePoint now) const;
    /// Losses within the last FLAP_SPAN.
    [[nodiscard]] std::size_t losses(TimePoint now) const;
    /// What became of the differences between both copies, as far as the last line tells.
    enum class Copies {
        unknown,
        resynced, ///< a resync has ended
        compared, ///< a verify has ended
        joined,   ///< connected again, and the kernel saw no need for a resync
    };
    [[nodiscard]] Copies copies() const { return copies_; }
    /// How often the link came or went so far: the same as long as a connection is unbroken.
    [[nodiscard]] std::size_t changes() const { return changes_; }
    /// What the peer was when it was last connected; the worst of its volumes.
    [[nodiscard]] Role peer_role() const;
    [[nodiscard]] Disk peer_disk() const;
    /// Since the link is up this copy was seen to have all that the peer has. A copy that DRBD 8.4
    /// calls up to date because the peer has no disk was not (in_touch() in decision.hpp).
    [[nodiscard]] bool was_alike() const { return alike_; }

    /// The link is lost, and this replica is unpromoted and up to date.
    [[nodiscard]] bool is_left_up_to_date() const;

    /// The peers whose connection this side ended within seconds of making it, and has not tried
    /// again. DRBD 9 does that if it fails to start a resync.
    [[nodiscard]] std::vector<std::string> aborted_peers() const;

    /// Brings RECORD's contacts with each of several peers up to date. AT is NOW for people.
    void note_contacts(PeerRecord& record, TimePoint now, UnixTime at) const;

private:
    /// To one peer.
    struct Connection {
        State link = State::unknown;
        Role role = Role::unknown;
        // By volume.
        std::map<std::string, Disk> disks{};
        std::map<std::string, std::string> replications{};
        bool tiebreaker = false; ///< DRBD 9: a peer without a copy, whose link tells nothing
        bool alike = false;      ///< was_alike(), of this peer alone
        std::optional<TimePoint> made{}; ///< unless it was up when the events began
        bool aborted = false;

        [[nodiscard]] bool is_compared() const;
        [[nodiscard]] Disk worst_disk() const;
    };

    void forget_volume(const std::string& volume);
    Connection& connection_of(const std::vector<std::string>& words);
    void take_connection(Connection& connection, const std::vector<std::string>& words,
                         TimePoint now);
    void take_peer_device(Connection& connection, const std::vector<std::string>& words);
    void compare();
    void move_to(State state);
    [[nodiscard]] State worst_link() const;

    std::string resource_;

    State link_ = State::unknown;
    std::size_t changes_ = 0;
    std::deque<TimePoint> lost_;
    std::map<std::string, Connection> connections_{}; ///< by name
    std::map<std::string, std::string> disks_{};      ///< this side's, by volume
    bool alike_ = false;
    bool promoted_ = false; ///< this side
    Copies copies_ = Copies::unknown;
};

/// up, flapping, lost...: what the node attribute mirror-link-RESOURCE says.
std::string_view to_string(LinkHistory::State state);

} // namespace twinsite::mirror
