#include "agents/mirror/failover_window.hpp"

namespace twinsite::mirror {

bool in_failover_window(const Observation& seen, const PeerRecord& record, bool arbitrated,
                        TimePoint now) {
    if (seen.peers.size() != 1 || seen.peers.front().connection != Connection::connecting ||
        !record.contact || now - record.contact->seen >= failover_window) {
        return false;
    }
    // On a busy host, the link watcher can learn of the loss after Corosync.
    const TimePoint since = record.contact->seen - quorum::History::longest_gap;
    const quorum::Share votes = record.members.share(0, since, now);
    const bool node_left = votes.lost > 0 && votes.settled < now - since;
    return votes.known && votes.agreed && node_left &&
           (arbitrated || 2 * votes.kept > votes.expected_most);
}

} // namespace twinsite::mirror
