// The link watcher's part in a handover: it keeps offer_attribute() current, because the promoted
// peer cannot wait for a monitor.
#pragma once

#include "agents/mirror/files.hpp"
#include "agents/mirror/link_history.hpp"

#include <twinsite/attrd/node_attribute.hpp>

#include <optional>
#include <string>

namespace twinsite::mirror {

class TakeoverOffer {
public:
    /// RUNNER and CLOCK outlive this object.
    TakeoverOffer(std::string resource, Folders folders, std::string node,
                  process::CommandRunner& runner, Clock& clock);

    /// Starts a program only when the value changes. Does nothing without service addresses.
    void update(const LinkHistory& link, const PeerRecord& record);
    void withdraw() { publish(""); }

private:
    [[nodiscard]] bool could_be_promoted(const PeerRecord& record) const;
    void publish(const std::string& value);

    std::string resource_;
    Folders folders_;
    std::string node_;
    attrd::PrivateAttribute attribute_;
    Clock& clock_;
    bool in_use_ = false;
    std::optional<std::string> published_; ///< none: a predecessor may have left a value
};

} // namespace twinsite::mirror
