#include <twinsite/grant/follower.hpp>
#include <twinsite/log/log.hpp>

namespace twinsite::grant {

namespace {

constexpr Milliseconds peer_timeout{2000};

} // namespace

Result<Record> fetch_record(Client& client, const Endpoint& peer, const Clock& clock) {
    Reply listed = TRY(client.ask(peer, {Verb::list}, Deadline::after(clock, peer_timeout)));
    if (!listed.damage.empty()) {
        return fail(ErrorKind::conflict, listed.damage);
    }
    return Record{.grants = std::move(listed.grants)};
}

void Follower::follow() {
    const std::unique_lock lock(following_, peer_timeout);
    if (!lock) {
        return;
    }
    const auto record = fetch_record(client_, peer_, clock_);
    if (const auto enforced = record ? gate_.enforce(*record) : Status(); !enforced) {
        log::warning("cannot copy the active node's ACLs: {}", enforced.error().message);
    }
}

Result<Reply> Follower::handle(const Request& request, std::uint64_t /*seen*/) {
    if (request.verb == Verb::verify) {
        follow();
    }
    return fail(standby_error());
}

} // namespace twinsite::grant
