// What an observation means for Pacemaker. Pure functions.
#pragma once

#include <twinsite/base/copy_scores.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/mirror/observation.hpp>

#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::mirror {

/// Pacemaker's -INFINITY: never promote this replica, whatever a location rule prefers.
inline constexpr int never = -1000000;

using ScoreTable = CopyScores;

/// Four whole numbers that do not decrease. Error: invalid_config.
Result<ScoreTable> parse_scores(std::string_view text);

enum class State {
    stopped,
    unpromoted,
    promoted,
    failed_promoted, ///< promoted, and no up-to-date data can be reached: I/O fails
    unknown,         ///< it is there, but its role is not understood
};

struct Assessment {
    State state = State::stopped;
    int score = never;
    /// Works, but somebody should look: REASON says at what.
    bool degraded = false;
    std::string reason{}; ///< why the score is not the best one; "" when all is well

    friend bool operator==(const Assessment&, const Assessment&) = default;
};

Assessment assess(const Observation& observation, const ScoreTable& scores);

/// Whether an unpromoted replica leaves it to its promoted peer to be shown as degraded: that one
/// sees the same trouble, or this one may have to be promoted in the next moment. Pacemaker (2.1.5
/// and later, process_graph_event()) keeps a degraded result as a failed one, and a new DC that
/// cancels such a monitor to promote the replica waits for the monitor's timeout and a minute.
bool left_to_peer(const Observation& observation, const Assessment& assessment);

/// What a promotion on this node would do now.
enum class Promotion {
    done,    ///< it is promoted already
    go,      ///< the data is up to date and no other node is known to be promoted
    force,   ///< the data may be stale, and the operator accepts it
    wait,    ///< a state that passes by itself: a peer just died, a handshake is under way
    refused, ///< the data is, or is likely to be, stale or incomplete
};

struct PromotionVerdict {
    Promotion promotion = Promotion::refused;
    std::string reason;

    friend bool operator==(const PromotionVerdict&, const PromotionVerdict&) = default;
};

struct PromotionRules {
    /// The admin gave merely consistent data a score: the kernel and its fence handler have the
    /// last word on it.
    bool consistent_will_do = false;
    /// A converged clone with promoted-max 2: a promoted peer is no reason to wait.
    bool two_primaries = false;
    /// An operator accepts that the peer's last writes are lost.
    bool loss_accepted = false;
    /// The promotion has just begun: a state that usually passes may be waited for.
    bool just_begun = false;
};

PromotionVerdict may_promote(const Observation& observation, const PromotionRules& rules);

/// Seen on DRBD 9, which alone has node ids.
bool is_drbd_9(const Observation& observation);

/// DRBD 9 calls a survivor's copy Consistent until those who are left have agreed on who has the
/// newest data: for 20 ms with one peer, for up to a second with two (9.3.3).
bool may_settle(const Observation& observation);

/// One volume has no disk, while others are up to date: for a moment that is how a volume looks
/// that joins a running mirror.
bool may_be_joining(const Observation& observation);

/// An unpromoted replica out of touch with every peer. What is on record of the other side's writes
/// keeps it from promotion until an operator has spoken, whatever has become of the other side, and
/// also where the kernel would promote it: it may be the only copy left, but not a good one. Once
/// connected, the kernel itself has compared both.
bool is_on_its_own(const Observation& observation);

/// Data that only an operator's word makes good enough: complete, but the peer may have newer. That
/// includes a copy without DRBD's quorum.
bool is_stale_copy(const Observation& observation);

/// What is marked as different between this copy and those of its peers.
std::uint64_t out_of_sync_kib(const Observation& observation);

/// KiB that the connected peer marks as changed and never sends, though this unpromoted copy counts
/// as up to date. DRBD 8.4.11 gets there when a disk comes back before the peer has noted the end
/// of the resync before: the peer waits for a bitmap (WFBitMapS) as long as the connection stands.
/// A verify that found differences looks the same.
std::uint64_t unsent_kib(const Observation& observation);

/// Some peer is connected, and where this side is a copy that may be promoted, the kernel has
/// compared it with that peer's. Of several peers it takes the promoted one, or all of them: two
/// copies may have been left behind together.
bool in_touch(const Observation& observation);

/// What of DRBD's options matters here.
struct Options {
    bool allow_two_primaries = false;
    std::string fencing = "dont-care";
    std::string protocol = "C";
    unsigned port = 0;                ///< of both sides, 0: not shown
    std::vector<std::string> disks{}; ///< the backing devices, in the order of the volumes
    /// DRBD 9's default: who opens the device of an unpromoted copy for writing promotes it, and
    /// who only reads it there keeps the peer from being promoted.
    bool auto_promote = false;

    friend bool operator==(const Options&, const Options&) = default;
};

/// From `drbdsetup show RESOURCE`, which prints what differs from the defaults.
Options parse_options(std::string_view shown);

/// Two primaries only where the clone wants them (promoted-max 2), DRBD allows them, and a lost
/// peer stops I/O until it is fenced; a single primary only where DRBD refuses a second one.
/// Errors: invalid_config when PROMOTED_MAX is wrong by itself; not_installed when the options of
/// this node's DRBD do not fit it.
Status check_primaries(const Options& options, int promoted_max);

/// True when nothing of a bring-up is under way any more: disks attached, peers connected and
/// agreed, so that waiting longer would not improve what a start leaves behind.
bool settled(const Observation& observation);

/// The text crm_attribute takes: "-INFINITY" or the number.
std::string score_text(int score);

} // namespace twinsite::mirror
