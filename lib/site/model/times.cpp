#include <twinsite/site/times.hpp>

#include <algorithm>

namespace twinsite::site {

namespace {

/// sbd looks every second, and asks a pacemaker that is busy.
constexpr std::int64_t sbd_look_ms = 2'000;
/// DRBD's fence handler looks twice a second, and has a few tools to ask.
constexpr std::int64_t handler_ms = 1'000;
/// The arbiter asks the witness once a second, and is answered.
constexpr std::int64_t arbiter_turn_ms = 1'500;
/// The witness's answer has to arrive, too.
constexpr std::int64_t witness_margin_ms = 500;
/// Pacemaker's default for stonith-timeout.
constexpr std::int64_t pdus_s = 60;
/// Promotion, target and address of a LUN, and an initiator that tries again.
constexpr std::int64_t lun_start_s = 30;

constexpr std::int64_t consensus_for(std::int64_t token_ms) {
    return token_ms * 6 / 5;
}

} // namespace

std::int64_t Times::pause_ms() const {
    const std::int64_t drbd_ms = drbd_ping_interval_s * 1'000 + drbd_ping_timeout_ds * 100;
    // With a witness the winner goes on only when the other side can no longer take itself for
    // quorate: it may notice later, by as much again.
    const std::int64_t settled_ms = watchdog_ms == 0 ? noticed_ms()
                                    : arbitrated     ? noticed_ms() + arbiter_turn_ms
                                                     : 2 * noticed_ms() + witness_ms;
    return std::max(drbd_ms, settled_ms) + handler_ms;
}

Times times(const Topology& topology) {
    const bool majority = topology.policy.isolation == Isolation::majority;
    const bool arbitrated = topology.policy.isolation == Isolation::arbitrated;
    return {.token_ms = topology.wire.token_ms,
            .consensus_ms = consensus_for(topology.wire.token_ms),
            // Also for majority without a witness: it asks for one, and a topology that was
            // imported from a CIB alone does not know it.
            .witness_ms = arbitrated                              ? arbiter_sync_timeout_ms
                          : majority || !topology.witness.empty() ? witness_sync_timeout_ms
                                                                  : 0,
            .watchdog_ms =
                majority || arbitrated ? sbd_look_ms + sbd_watchdog_timeout_s * 1'000 : 0,
            .arbitrated = arbitrated};
}

std::int64_t shortest_token_ms(const Topology& topology) {
    if (topology.policy.isolation != Isolation::majority) {
        return 0;
    }
    const std::int64_t left = witness_gives_up_ms + witness_margin_ms - witness_sync_timeout_ms;
    std::int64_t token = left * 5 / 11; // token + consensus are 2.2 tokens
    while (token + consensus_for(token) < left) {
        ++token;
    }
    return token;
}

std::int64_t fencing_timeout_s(const Topology& topology) {
    return pdus_s + times(topology).watchdog_timeout_seconds();
}

std::int64_t longest_takeover_s(const Topology& topology) {
    const bool bmc = std::any_of(topology.nodes.begin(), topology.nodes.end(),
                                 [](const Node& node) { return node.bmc.has_value(); });
    const std::int64_t longer_lease_s = topology.arbitration.lease_s - arbiter_lease_ms / 1'000;
    return longer_lease_s + (times(topology).noticed_ms() + 999) / 1'000 +
           (bmc ? bmc_timeout_s : 0) + fencing_timeout_s(topology) + lun_start_s;
}

} // namespace twinsite::site
