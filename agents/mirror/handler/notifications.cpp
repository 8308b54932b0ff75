// The events that the kernel only reports: it does not act on the handler's answer.
#include "agents/mirror/handler/handler.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/decision.hpp>

namespace twinsite::mirror {
namespace {

constexpr Milliseconds timeout{10000};
/// Less than anybody waits for the record's lock.
constexpr Milliseconds under_lock{1000};

} // namespace

/// The next monitor would do it too, but the peer may die before: then this good copy would wait
/// for an operator.
void Handler::end_doubts() {
    const auto noted = memory_.load();
    if (!noted || !(noted->peer_is_ahead || noted->incomplete || noted->split_brain)) {
        return;
    }
    remember([&](Memory& memory) {
        // Under the lock: a doubt that arises after this look is written after this change.
        const auto seen = adapters_.mirror.observe(Deadline::after(adapters_.clock, under_lock));
        if (!seen || !(is_whole(*seen) || follows_promoted(*seen)) || unsent_kib(*seen) > 0) {
            return;
        }
        memory.peer_is_ahead = false;
        memory.incomplete = false;
        if (memory.split_brain && is_whole(*seen)) {
            memory.split_brain->reconnected = true;
        }
    });
}

int Handler::unfence(const std::string& node) {
    const auto deadline = Deadline::after(adapters_.clock, timeout);
    std::string key = call_.resource;
    if (call_.peer_node_id >= 0) {
        const auto seen = adapters_.mirror.observe(deadline);
        if (seen && has_several_peers(*seen)) {
            if (!vouches_for(*seen, node)) {
                return 0; // left to the promoted side's monitor
            }
            key = ban_key(call_.resource, node);
        }
    }
    const auto lifted = lift_ban_when_whole(key, node, adapters_.mirror, adapters_.runner,
                                            adapters_.clock, deadline);
    if (!lifted) {
        log::warning("{}: {} may still be banned from promotion: {}; the next monitor will retry",
                     call_.resource, node, lifted.error().message);
        return 1;
    }
    if (*lifted) {
        log::notice("{}: {} is resynced and may be promoted again", call_.resource, node);
    }
    return 0;
}

int Handler::split_brain() {
    const auto deadline = Deadline::after(adapters_.clock, timeout);
    SplitBrain split{.detected = adapters_.now()};
    if (const auto seen = adapters_.mirror.observe(deadline); seen && !seen->volumes.empty()) {
        const Observation pair = pair_with(*seen, call_.peer);
        split.role = seen->role;
        split.out_of_sync_kib = out_of_sync_kib(pair);
        if (auto generation = adapters_.mirror.generation(pair, deadline); generation) {
            split.generation = *generation;
        }
    }
    remember([&](Memory& memory) { memory.split_brain = split; });
    log::error("{}: SPLIT BRAIN: this replica is {} and has written {} KiB since the disconnect; "
               "run twinsite resolve {}",
               call_.resource, to_string(split.role), split.out_of_sync_kib, call_.resource);
    const auto told = attrd::NodeAttribute(split_attribute(call_.resource), adapters_.runner)
                          .set(split_attribute_value(split), deadline);
    if (!told) {
        log::warning("{}", told.error().message);
    }
    return 0;
}

int Handler::out_of_sync() {
    const auto seen = adapters_.mirror.observe(Deadline::after(adapters_.clock, timeout));
    const std::uint64_t differing = seen ? out_of_sync_kib(*seen) : 0;
    remember([&](Memory& memory) {
        memory.verified = adapters_.now();
        memory.differing_kib = differing;
    });
    log::error("{}: online verification found {} KiB that differ", call_.resource, differing);
    return 0;
}

} // namespace twinsite::mirror
