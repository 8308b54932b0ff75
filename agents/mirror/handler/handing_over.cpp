// One cable usually carries both the replication and the LUN. Continuing alone would then ban the
// only replica that the hosts can still reach. See twinsite/mirror/handover.hpp.
#include "agents/mirror/handler/handler.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/service.hpp>

#include <string>

namespace twinsite::mirror {

namespace {

// Without a carrier, continuing alone helps only this host's guests, and cannot be undone. So a
// busy peer is worth waiting for, and so is a transition that Pacemaker has to finish first.
constexpr Milliseconds offer_wait{20'000};
constexpr Milliseconds handover_wait{120'000};
constexpr Milliseconds handover_poll{500};
constexpr Milliseconds handover_question{5000};

constexpr const char* no_offer = "it does not offer to take over";

} // namespace

Result<std::string> Handler::handover_obstacle() {
    const auto question = [&] { return Deadline::after(adapters_.clock, handover_question); };
    local_ = TRY(adapters_.mirror.observe(question()));
    if (!waits_for_fencing(local_) || local_.peers.size() != 1 || is_connected(local_)) {
        return "the mirror is not waiting for a single peer";
    }
    const auto offers =
        TRY(attrd::values_of(offer_attribute(call_.resource), adapters_.runner, question()));
    for (const auto& [node, offer] : offers) {
        if (to_lower(node) == to_lower(call_.peer) && !offer.empty()) {
            return offer == takes_over ? "" : "it has no carrier either";
        }
    }
    return no_offer;
}

bool Handler::hand_over() {
    Clock& clock = adapters_.clock;
    const auto has_no_carrier = [&] {
        return lacks_carrier_now(adapters_.folders.run, call_.resource);
    };
    if (!has_no_carrier()) {
        return false;
    }
    const auto contact = read_contact(adapters_.folders.run, call_.resource);
    Result<std::string> obstacle = "it was not a Secondary that was in sync";
    if (contact && contact->peer == Role::secondary && contact->disk == Disk::up_to_date) {
        poll_until(clock, Deadline::after(clock, offer_wait), handover_poll, [&] {
            obstacle = handover_obstacle();
            return (obstacle && *obstacle != no_offer) || !has_no_carrier();
        });
    }
    if (!obstacle || !obstacle->empty()) {
        log::notice("{}: this node has no carrier, but {} cannot take over: {}", call_.resource,
                    call_.peer, obstacle ? *obstacle : obstacle.error().message);
        return false;
    }
    const Handover handover(adapters_.folders.run, call_.resource);
    const auto until = Deadline::after(clock, handover_wait);
    attrd::NodeAttribute score("master-" + call_.mirror, adapters_.runner);
    if (handover.offer(until)) {
        log::notice("{}: this node has no carrier; I/O stays suspended so that {} can take over",
                    call_.resource, call_.peer);
        bool lowered = false;
        poll_until(clock, until, handover_poll, [&] {
            lowered = lowered || score.set(std::to_string(unfit_score),
                                           until.within(clock, handover_question));
            return handover.state(clock.now()) != Handover::State::offered ||
                   !handover_obstacle().value_or("").empty();
        });
    }
    return !handover.withdraw() || local_.role != Role::primary;
}

} // namespace twinsite::mirror
