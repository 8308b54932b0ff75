// Who has been in this node's partition, and which share of the votes that was. Pure.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::quorum {

struct Voter {
    std::uint32_t node = 0; ///< Corosync's node id, Pacemaker's too
    unsigned votes = 1;

    friend bool operator==(const Voter&, const Voter&) = default;
};

/// One membership of Corosync, as this node saw it.
struct Ring {
    std::vector<Voter> members{};
    unsigned expected = 0;     ///< votes of the whole cluster, the witness's among them
    unsigned witness = 0;      ///< votes of the quorum device; 0: there is none
    bool witness_here = false; ///< it votes for this partition
    /// Only more than half of all votes make a partition quorate. Not so with two_node,
    /// auto_tie_breaker, last_man_standing and allow_downscale (votequorum(5)).
    bool majority_rules = true;
    /// False: nobody looked, so anything may have happened.
    bool known = true;
    /// Members that came from another membership than this node, though it may never have seen them
    /// gone.
    std::vector<std::uint32_t> joined{};
    /// Every member has confirmed this membership, and JOINED is complete.
    bool agreed = false;

    friend bool operator==(const Ring&, const Ring&) = default;
};

/// The output of `corosync-quorumtool -s`. Error: protocol.
Result<Ring> parse_quorumtool(std::string_view text);

/// Votes since some node was last a member here.
struct Share {
    /// Nodes that have been here ever since, and the witness if its vote has (but for moments, in
    /// which nobody else could have won it).
    unsigned kept = 0;
    /// Nodes that have left since, even if they came back, and the witness unless it votes here
    /// now.
    unsigned lost = 0;
    unsigned witness = 0; ///< the votes in KEPT, or kept out of LOST, only because it votes here
    unsigned expected_least = 0;
    unsigned expected_most = 0;
    bool majority_rules = true;
    bool gone = false;  ///< that node is no member now
    bool known = false; ///< false: KEPT is 0 because somebody did not look
    /// Whoever is here has been with this node ever since, and has confirmed that nobody else is:
    /// no other partition counts one of them, not even one that has yet to notice something.
    bool agreed = false;
    Milliseconds settled{0}; ///< for how long the present membership has stood

    friend bool operator==(const Share&, const Share&) = default;
};

/// The memberships of the last while. Times are those of a steady clock of this node.
class History {
public:
    /// Looks further apart than this leave a gap: a membership in between may have been missed.
    static constexpr Milliseconds longest_gap{5000};
    static constexpr std::size_t remembered = 24;
    /// Shorter than this the witness's vote may be missing while Corosync settles.
    static constexpr Milliseconds moment{2000};

    /// What Corosync says at the moment AT. UNBROKEN: it tells of every membership since the last
    /// one taken, so a late look leaves no gap.
    void take(const Ring& ring, TimePoint at, bool unbroken = false);
    /// Votes since the last membership with NODE (0: with anybody) that had begun by SINCE. Without
    /// such a membership on record KEPT is 0, and LOST everything that is not here now.
    [[nodiscard]] Share share(std::uint32_t node, TimePoint since, TimePoint now) const;
    /// Somebody looked within the last LONGEST_GAP.
    [[nodiscard]] bool fresh(TimePoint now) const;
    /// The time of the last take().
    [[nodiscard]] TimePoint seen() const { return seen_; }

    /// A text of at most LIMIT bytes; the oldest memberships are left out when it gets longer.
    [[nodiscard]] std::string text(std::size_t limit) const;
    /// Error: protocol.
    static Result<History> parse(std::string_view text);

    friend bool operator==(const History&, const History&) = default;

private:
    struct Entry {
        TimePoint since{};
        Ring ring;

        friend bool operator==(const Entry&, const Entry&) = default;
    };
    std::vector<Entry> entries_;
    TimePoint seen_{};
};

} // namespace twinsite::quorum
