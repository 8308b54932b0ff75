// The grant service of an ALUA target's standby node, which cannot read the record. It admits the
// active node's initiators so that their sessions exist before a failover. No write depends on it.
#pragma once

#include <twinsite/grant/authority.hpp>

#include <mutex>
#include <utility>

namespace twinsite::grant {

/// How a standby node answers every request.
inline Error standby_error() {
    return {ErrorKind::unreachable, "the target is not active on any node that responds"};
}

/// The grants of the active node at PEER.
Result<Record> fetch_record(Client& client, const Endpoint& peer, const Clock& clock);

class Follower final : public Responder {
public:
    Follower(Client& client, Endpoint peer, Gate& gate, const Clock& clock)
        : client_(client)
        , peer_(std::move(peer))
        , gate_(gate)
        , clock_(clock) {}

    /// Changes nothing unless the peer is active and has an intact record.
    void follow();

    [[nodiscard]] std::uint64_t generation() const override { return 0; }
    /// A verify request makes it follow first.
    Result<Reply> handle(const Request& request, std::uint64_t seen) override;

private:
    Client& client_;
    Endpoint peer_;
    Gate& gate_;
    const Clock& clock_;
    std::timed_mutex following_;
};

} // namespace twinsite::grant
