// The rule of isolation, as the answer to DRBD's fence-peer question: may this side write without
// its peer, may this copy be promoted. The same under every policy; docs/admin/isolation.md proves
// it. Pure.
#pragma once

#include <twinsite/arbiter/fencing.hpp>
#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/mirror/contact.hpp>
#include <twinsite/mirror/observation.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/quorum/history.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace twinsite::mirror {

/// The exit codes the kernel understands (drbd_nl.c, conn_try_outdate_peer).
enum class FenceAnswer : int {
    failed = 1,           ///< nothing is proven
    peer_is_stale = 3,    ///< the peer's data is Inconsistent or worse
    peer_fenced = 4,      ///< the peer lives, and the cluster will not promote it
    peer_unreachable = 5, ///< the peer is down; counts only for a side that is up to date
    peer_is_primary = 6,  ///< we are the stale one: the kernel outdates our disk
    peer_stonithed = 7,   ///< the peer's power is off
};

/// What the cluster says of the peer's node.
enum class PeerNode {
    unknown, ///< the cluster could not be asked, or does not know such a node
    online,
    down,    ///< left in order, or fenced: it runs nothing
    unclean, ///< lost, and not yet fenced
};

/// What the cluster says of the mirror's replica on the peer.
enum class PeerReplica { unknown, stopped, unpromoted, promoted };

struct PeerInCluster {
    PeerNode node = PeerNode::unknown;
    std::uint32_t peer_id = 0; ///< the peer's node id, Corosync's too; 0: not known
    PeerReplica replica = PeerReplica::unknown;
    bool quorum = false;
    /// The node whose replica a ban of ours keeps from promotion, "" when there is none.
    std::string banned_node{};
    /// The promotable clone, "" when the cluster has none of that name.
    std::string clone{};
    /// What the operator's word on our node says (see below), "" when there is none.
    std::string accepted_loss{};

    friend bool operator==(const PeerInCluster&, const PeerInCluster&) = default;
};

struct FenceQuestion {
    std::string own_node;
    Observation local; ///< of three copies only the pair that the question is about (pair_with())
    PeerInCluster cluster;
    std::optional<Contact> contact{}; ///< none: when the peer was last connected is not known
    quorum::Share votes{};            ///< since then
    /// The peer's generations showed that it wrote what this copy lacks.
    bool peer_is_ahead = false;
    bool two_primaries = false; ///< DRBD allows them: a lost peer may be promoted as well
    bool loss_accepted = false; ///< an operator accepts that the peer's last writes are lost
    /// For how long Corosync may wait for the witness before it tells that the quorum is gone
    /// (quorum.device.sync_timeout, by default 30 s; corosync-qdevice(8)).
    Milliseconds witness_timeout{30'000};
    /// For how long another partition may take a node for its member that has left: Corosync's
    /// token and consensus. The present membership has to stand so long before it counts, unless
    /// its members have been together all the while (quorum::Share::agreed).
    Milliseconds stale_for{30'000};
    /// Under the policy "arbitrated" the witness decides, and nothing else counts: who has lost the
    /// most votes may go on all the same, and so may the other side.
    std::optional<arbiter::Verdict> witness{};
};

struct FenceVerdict {
    FenceAnswer answer = FenceAnswer::failed;
    /// Ban the peer from promotion first, and have its own cluster confirm that; else the answer is
    /// FAILED. At a cut that Corosync has not noticed yet, the losing side too can place a ban.
    bool ban_peer = false;
    /// Nothing is proven yet, but it may be soon: ask again.
    bool ask_again = false;
    std::string reason;

    friend bool operator==(const FenceVerdict&, const FenceVerdict&) = default;
};

FenceVerdict decide_fence(const FenceQuestion& question);

/// Why an unpromoted copy may lack acknowledged writes of the peer that it last saw at CONTACT,
/// with VOTES since then; "" when it does not.
std::string missing_writes(const Contact& contact, const quorum::Share& votes);

/// The same for a copy with several peers, about each one that it cannot compare itself with.
std::string missing_writes(const PeerRecord& record, const Observation& seen, TimePoint now);

/// The kernel lets standing I/O go on after this ANSWER (drbd_nl.c, conn_try_outdate_peer).
bool proves(const Observation& local, FenceAnswer answer);

/// No peer is out of sight: the question is void.
bool is_connected(const Observation& local);
FenceVerdict connected_again();

// I/O that DRBD holds back on a promoted side. Pure.

/// Promoted, and held back by the lost peer's fencing alone. Only then may I/O be released from
/// outside: resume-io ends every suspension, also one by hand or for want of data.
bool waits_for_fencing(const Observation& seen);

/// What it waits for and what to do, "" when I/O runs. FENCE_HANDLER: what that said last, or "".
std::string standing_io(const Observation& seen, std::string_view fence_handler);

// An operator's word that writes may be missing: a node attribute that go-live sets and DRBD's
// fence handler reads.

/// mirror-accept-loss-RESOURCE: when it was accepted, in seconds since 1970.
std::string accept_loss_attribute(std::string_view resource);

/// Seconds for which the word counts. It is meant for the takeover at hand: fencing, quorum and the
/// promotion take minutes, and a later occasion deserves a look of its own.
inline constexpr std::int64_t acceptance_lasts = 3600;
/// By how many seconds the clocks of two nodes may differ.
inline constexpr std::int64_t clocks_differ = 300;

/// VALUE as it stands in the attribute. Anything but a time is no acceptance.
bool loss_is_accepted(std::string_view value, std::int64_t now);

/// Acceptances that are taken back unless they are kept.
class AcceptedLosses {
public:
    explicit AcceptedLosses(process::CommandRunner& runner)
        : runner_(runner) {}
    AcceptedLosses(const AcceptedLosses&) = delete;
    AcceptedLosses& operator=(const AcceptedLosses&) = delete;
    /// What cannot be taken back counts no longer than acceptance_lasts.
    ~AcceptedLosses();

    /// On NODE, for RESOURCE. Errors: attrd_updater's.
    Status accept(const std::string& resource, const std::string& node, std::int64_t now,
                  const Deadline& deadline);
    void keep() { accepted_.clear(); }

private:
    process::CommandRunner& runner_;
    std::vector<std::pair<std::string, std::string>> accepted_; ///< resource, node
};

} // namespace twinsite::mirror
