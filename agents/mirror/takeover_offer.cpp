#include "agents/mirror/takeover_offer.hpp"

#include <twinsite/base/service_addresses.hpp>
#include <twinsite/mirror/fence.hpp>
#include <twinsite/mirror/service.hpp>

#include <utility>

namespace twinsite::mirror {

namespace {

/// The watcher must not leave a gap in its record of the membership.
constexpr Milliseconds offer_timeout{1000};

} // namespace

TakeoverOffer::TakeoverOffer(std::string resource, Folders folders, std::string node,
                             process::CommandRunner& runner, Clock& clock)
    : resource_(std::move(resource))
    , folders_(std::move(folders))
    , node_(std::move(node))
    , attribute_{offer_attribute(resource_), runner}
    , clock_(clock) {}

bool TakeoverOffer::could_be_promoted(const PeerRecord& record) const {
    const auto memory = MemoryFile(folders_.state, folders_.run, resource_).load();
    return memory && !memory->incomplete && !memory->peer_is_ahead && !memory->split_brain &&
           record.contact && record.contact->peer == Role::primary &&
           missing_writes(*record.contact,
                          record.members.share(0, record.contact->seen, clock_.now()))
               .empty();
}

void TakeoverOffer::update(const LinkHistory& link, const PeerRecord& record) {
    const auto addresses = read_file(service_addresses::note_of(folders_.run, resource_));
    in_use_ = in_use_ || addresses.has_value();
    if (addresses && lacks_carrier(*addresses, local_networks())) {
        publish(no_carrier);
    } else {
        publish(addresses && link.is_left_up_to_date() && could_be_promoted(record) ? takes_over
                                                                                    : "");
    }
}

void TakeoverOffer::publish(const std::string& value) {
    if (!in_use_ || published_ == value) {
        return;
    }
    const auto deadline = Deadline::after(clock_, offer_timeout);
    const Status done =
        value.empty() ? attribute_.remove(node_, deadline) : attribute_.set(node_, value, deadline);
    published_ = done ? std::optional(value) : std::nullopt;
}

} // namespace twinsite::mirror
