// The program DRBD's kernel module calls (through drbdadm) when something happens to a mirror.
#pragma once

#include "agents/mirror/arbitration.hpp"
#include "agents/mirror/caretaker.hpp"
#include "agents/mirror/promotion_ban.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/mirror/contact.hpp>
#include <twinsite/mirror/drbd.hpp>
#include <twinsite/mirror/fence.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/quorum/history.hpp>

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace twinsite::mirror {

// What the handler needs of crm_mon's XML.

struct ClusterNames {
    std::string resource; ///< the DRBD resource
    std::string mirror;   ///< the primitive's id in the cluster
    std::string peer;     ///< the peer's node
    std::string own_node;
};

/// TEXT is the output of `crm_mon -1 --output-as=xml` (Pacemaker 2.1 and 3.0). Errors: protocol.
Result<PeerInCluster> parse_cluster_status(const std::string& text, const ClusterNames& names);

// What drbdadm calls the handler for: its arguments and its environment.

struct HandlerCall {
    std::string event;     ///< fence-peer, after-resync-target, split-brain, ...
    std::string resource;  ///< DRBD_RESOURCE
    std::string peer;      ///< a node name, from DRBD_PEER (8.4) or DRBD_PEER_NODE_ID (9)
    std::string mirror;    ///< the primitive's id; mirror_RESOURCE when not given
    std::string own_node;  ///< uname -n
    bool review = false;   ///< the monitor asks, not the kernel (fence_review.hpp)
    int peer_node_id = -1; ///< DRBD_PEER_NODE_ID; -1 on 8.4

    /// From argv and drbdadm's environment. Errors: invalid_config.
    static Result<HandlerCall> from(std::span<const char* const> arguments);
};

class Handler {
public:
    using WallClock = std::function<UnixTime()>;

    struct Adapters {
        LocalReplica& mirror;
        process::CommandRunner& runner;
        Clock& clock;
        WallClock now;
        Folders folders{};
    };

    Handler(HandlerCall call, Adapters adapters);

    /// The exit code for the kernel.
    int run();

private:
    int fence_peer();
    int review();
    /// Offers the promoted role to the peer if only that can serve. True if it was given up.
    bool hand_over();
    /// Why the peer cannot take over; "" if it can. An error may be temporary.
    Result<std::string> handover_obstacle();
    /// Once there is proof: what DRBD itself does when its handler brings it.
    Status release_io(const Deadline& deadline);
    /// Releasing I/O ends the wait for every lost peer, so the others need their proof too.
    Status fence_other_peers(const Deadline& deadline);
    /// Places the ban KEY on the peer, in the place of EARLIER.
    Result<Ban> replace_ban(const std::string& key, const std::optional<Ban>& earlier,
                            const std::string& clone, const Deadline& deadline);
    void note_word(const FenceVerdict& verdict);
    /// NODE's copy is good again.
    void end_doubts();
    int unfence(const std::string& node);
    int split_brain();
    int out_of_sync();
    Result<PeerInCluster> cluster(const Deadline& deadline);
    FenceVerdict ask(const Deadline& deadline);
    FenceVerdict ask_witness(const Observation& local, const Deadline& deadline);
    FenceVerdict judge(const PeerInCluster& seen, const Observation& local,
                       const std::optional<PeerRecord>& record, const Deadline& deadline);
    /// Bans the peer and has its own cluster confirm it; VERDICT, or why that failed.
    FenceVerdict ban_peer(const FenceVerdict& verdict, const PeerInCluster& seen,
                          const Deadline& deadline);
    /// Votes since CONTACT: what the link watcher noted, or what Corosync says to us now.
    quorum::Share votes(std::uint32_t peer, const std::optional<PeerRecord>& record,
                        const Deadline& deadline);
    [[nodiscard]] bool peer_has_gone() const;
    /// The sum of Corosync's settings KEYS below FOLDER; nothing when one is not known.
    std::optional<Milliseconds> corosync_times(const std::string& folder,
                                               const std::vector<std::string>& keys,
                                               const Deadline& deadline);
    bool two_primaries(const Deadline& deadline);
    void note_acceptance(const std::string& value);
    void remember(const std::function<void(Memory&)>& change);

    HandlerCall call_;
    Adapters adapters_;
    MemoryFile memory_;
    Arbitration arbitration_;
    quorum::History members_{}; ///< as this process saw them
    // What does not change while the handler runs, once it is known.
    std::uint32_t peer_id_ = 0;
    std::optional<bool> two_primaries_{};
    std::optional<Milliseconds> witness_timeout_{};
    std::optional<Milliseconds> stale_for_{};
    std::string acceptance_{}; ///< of a loss, as last seen
    Observation local_{};      ///< as last seen
};

} // namespace twinsite::mirror
