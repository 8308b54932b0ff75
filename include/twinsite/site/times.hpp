// How long it takes until the loss of a node or a site is known, and until what is lost has ended:
// the numbers that Corosync, DRBD, sbd and Pacemaker are configured with, and what has to hold
// between them. All of them stand here and nowhere else. Pure.
#pragma once

#include <twinsite/site/topology.hpp>

#include <cstdint>

namespace twinsite::site {

/// Each part is the longest it can take, in ms.
struct Times {
    /// What is added to a sum of longest times before somebody is called dead.
    static constexpr std::int64_t proof_margin_ms = 2'000;
    /// quorum.device.timeout: a vote of the arbiter that is not repeated so long is none.
    static constexpr std::int64_t arbiter_device_timeout_ms = 5'000;

    /// Corosync calls a node lost that has been silent for a token, whatever the number of nodes:
    /// its own 650 ms more for each above two (token_coefficient) is rendered as 0.
    std::int64_t token_ms = 0;
    /// Then the others agree on a membership without it: 1.2 tokens, the least that
    /// corosync.conf(5) allows.
    std::int64_t consensus_ms = 0;
    /// Corosync waits that long for the witness, and lets nobody know meanwhile that the quorum is
    /// gone: quorum.device.sync_timeout, votequorum_qdevice_poll(3). 0 without a witness.
    std::int64_t witness_ms = 0;
    /// sbd sees that the quorum is gone, and its watchdog runs down (SBD_WATCHDOG_TIMEOUT; sbd(8)).
    /// 0 with keep-home: there nobody ends himself.
    std::int64_t watchdog_ms = 0;
    /// Each site goes on with the witness's word, whatever the other does.
    bool arbitrated = false;

    /// A lost node, or the loss of the other site, is known to all who are left.
    [[nodiscard]] std::int64_t noticed_ms() const { return token_ms + consensus_ms; }
    /// How long the writes of the side that goes on stand still at a cut.
    [[nodiscard]] std::int64_t pause_ms() const;
    /// A side without the quorum has ended itself; 0 with keep-home.
    [[nodiscard]] std::int64_t ended_ms() const {
        return watchdog_ms == 0 ? 0 : noticed_ms() + witness_ms + watchdog_ms;
    }
    /// arbitrated: who has been no member for so long has ended itself, unless the witness has
    /// heard of it or it is one of a majority of the hosts.
    [[nodiscard]] std::int64_t gone_dead_ms() const { return ended_ms() + proof_margin_ms; }
    /// And there has been no sign of life at the witness for so long.
    [[nodiscard]] std::int64_t silent_dead_ms() const {
        return arbiter_device_timeout_ms + watchdog_ms + proof_margin_ms;
    }
    /// A remote node is lost that has not answered for so long. Its daemon has no real-time
    /// priority as Corosync has, so it gets twice the time.
    [[nodiscard]] std::int64_t remote_timeout_s() const { return (2 * noticed_ms() + 999) / 1000; }
    /// Pacemaker's stonith-watchdog-timeout: the living side may learn of the cut at once, the
    /// dying one as late as it can. 0 with keep-home.
    [[nodiscard]] std::int64_t watchdog_timeout_seconds() const {
        return (ended_ms() + 999) / 1000;
    }
};

/// Corosync's default of 30 s would let a side live that long after it lost the witness as well.
inline constexpr std::int64_t witness_sync_timeout_ms = 10'000;

/// The same for the arbiter, which needs one answer of the witness and, in doubt, a few seconds to
/// let a larger part of its site go first.
inline constexpr std::int64_t arbiter_sync_timeout_ms = 8'000;

/// For how long the witness remembers a host that has gone silent.
inline constexpr std::int64_t arbiter_lease_ms = 8'000;

/// What SBD_WATCHDOG_TIMEOUT has to be. sbd distrusts a quorum whose witness may take longer than
/// its watchdog (src/sbd-cluster.c, CHECK_QDEVICE_SYNC_TIMEOUT), and no longer looks at Corosync
/// then. Its default of 5 s also is less than a new DC may need when nodes come up one after the
/// other.
inline constexpr std::int64_t sbd_watchdog_timeout_s = witness_sync_timeout_ms / 1000;

/// corosync-qnetd gives up a silent node after 1.5 of its heartbeats, which are 0.8 of sync_timeout
/// (qnetd's dpd_interval_coefficient; qdevices/qdevice-net-instance.c). Only then does the other
/// side get its vote.
inline constexpr std::int64_t witness_gives_up_ms = witness_sync_timeout_ms * 8 / 10 * 15 / 10;

/// DRBD: net.ping-int in seconds and net.ping-timeout in tenths of one. A lost peer is noticed
/// before Corosync has settled, and three packets in a row may be lost on a wire full of resyncs.
inline constexpr std::int64_t drbd_ping_interval_s = 2;
inline constexpr std::int64_t drbd_ping_timeout_ds = 15;

/// How often a remote node is asked whether it lives.
inline constexpr std::int64_t remote_interval_s = 2;
/// How often one that was lost is tried again. Each try can hold up other recoveries for
/// remote_timeout_s().
inline constexpr std::int64_t remote_reconnect_s = 60;

/// What a BMC gets to switch its host off and on before the outlets are tried. One that is silent
/// takes fence_ipmilan 20 s of it.
inline constexpr std::int64_t bmc_timeout_s = 40;

Times times(const Topology& topology);

/// The shortest token with which the winning side hears from the witness before Corosync gives up
/// waiting for it: token + consensus + sync_timeout >= witness_gives_up_ms and a margin. With less
/// it would lose the quorum for a moment, and end itself too. 0 where nothing asks for one.
std::int64_t shortest_token_ms(const Topology& topology);

/// What a guest's disk may be away for when its LUN moves by itself, in seconds: the loss is
/// noticed, all fencing devices are tried, the LUN starts.
std::int64_t longest_takeover_s(const Topology& topology);

/// Pacemaker's stonith-timeout: what the PDUs may take, and then the wait for the watchdog.
std::int64_t fencing_timeout_s(const Topology& topology);

} // namespace twinsite::site
