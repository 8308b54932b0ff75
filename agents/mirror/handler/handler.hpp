// The program DRBD's kernel module calls (through drbdadm) when something happens to a mirror.
#pragma once

#include "agents/mirror/arbitration.hpp"
#include "agents/mirror/caretaker.hpp"
#include "agents/mirror/handler/handler_call.hpp"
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

namespace twinsite::mirror {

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
