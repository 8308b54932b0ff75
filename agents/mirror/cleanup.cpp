// The part of a monitor that removes what earlier faults left behind.
#include "agents/mirror/caretaker.hpp"
#include "agents/mirror/promotion_ban.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/fence.hpp>

#include <fmt/chrono.h>

namespace twinsite::mirror {
namespace {

constexpr Milliseconds timeout{3000};

} // namespace

/// Both sides are whole: whatever trouble there was is over.
void LocalCaretaker::clean_up(const Memory& memory, const Deadline& deadline) {
    const auto soon = deadline.within(clock_, timeout);
    if (!memory.banned_node.empty()) {
        const auto lifted =
            lift_ban_when_whole(resource_, memory.banned_node, mirror_, runner_, clock_, soon);
        if (!lifted) {
            log::warning("{} is in sync, but {} is still banned from promotion: {}", resource_,
                         memory.banned_node, lifted.error().message);
            return;
        }
        log::notice("{} is in sync: {} may be promoted again", resource_, memory.banned_node);
    }
    if (memory.split_brain) {
        if (const auto gone =
                attrd::NodeAttribute(split_attribute(resource_), runner_).remove(soon);
            !gone) {
            log::warning("{}", gone.error().message);
            return; // with the record the next monitor tries again
        }
        log::notice("{} is in sync: the split brain of {:%Y-%m-%d %H:%M:%S} is resolved", resource_,
                    fmt::localtime(memory.split_brain->detected));
    }
    if (memory.loss_accepted) {
        // It was meant for that one loss.
        const auto gone =
            attrd::NodeAttribute(accept_loss_attribute(resource_), runner_).remove(soon);
        if (!gone) {
            log::warning("{}", gone.error().message);
            return;
        }
        log::notice("{} is in sync: data loss is no longer accepted", resource_);
    }
    remember(
        [](Memory& changed) {
            changed.banned_node.clear();
            changed.split_brain.reset();
            changed.loss_accepted = false;
            changed.incomplete = false;
            changed.peer_is_ahead = false;
        },
        deadline);
}

/// Three copies: each ban ends by itself, while another copy may stay away for weeks.
void LocalCaretaker::lift_bans(const Memory& memory, const Observation& seen,
                               const Deadline& deadline) {
    const auto soon = deadline.within(clock_, timeout);
    for (const std::string& node : memory.bans_to_lift) {
        if (!vouches_for(seen, node)) {
            continue;
        }
        const auto lifted =
            lift_ban_when_whole(ban_key(resource_, node), node, mirror_, runner_, clock_, soon);
        if (!lifted) {
            log::warning("{}: {} may still be banned from promotion: {}", resource_, node,
                         lifted.error().message);
            continue;
        }
        if (*lifted) {
            log::notice("{}: {} is resynced and may be promoted again", resource_, node);
        }
        remember([&](Memory& changed) { changed.bans_to_lift.erase(node); }, deadline);
    }
}

/// Three copies: one that is in sync with the promoted one need not wait for the third to be
/// trusted again. And a loss that was accepted for it must not cover the next one.
void LocalCaretaker::forget_doubts(const Memory& memory, const Observation& seen,
                                   const Deadline& deadline) {
    const bool any = memory.loss_accepted || memory.incomplete || memory.peer_is_ahead;
    if (!any || !follows_promoted(seen) || unsent_since_verify(seen, memory) > 0) {
        return;
    }
    if (memory.loss_accepted) {
        const auto gone = attrd::NodeAttribute(accept_loss_attribute(resource_), runner_)
                              .remove(deadline.within(clock_, timeout));
        if (!gone) {
            log::warning("{}", gone.error().message);
            return;
        }
    }
    remember(
        [](Memory& changed) {
            changed.loss_accepted = false;
            changed.incomplete = false;
            changed.peer_is_ahead = false;
        },
        deadline);
}

} // namespace twinsite::mirror
