#include "lib/operations/storage/replica_watch.hpp"

#include "lib/operations/disks/image_writes.hpp"

#include <twinsite/base/tool_commands.hpp>

#include <algorithm>

namespace twinsite::operations {

namespace {

/// Enough for a node to be fenced, or for DRBD to reconnect.
constexpr std::chrono::seconds replica_recovery_timeout{60};
constexpr Milliseconds replica_recovery_poll{2000};

} // namespace

Result<WrittenReplicas> comparable_replicas(const site::Lun& lun, const backup::Device& promoted,
                                            const ReplicaSpaces& space) {
    // Both ends are asked, because a peer notices a lost connection only after its own timeout.
    const bool replicates =
        backup::is_in_sync(TRY(promoted.session->run(drbdadm::command({"dstate", lun.name}))));
    const auto is_current_peer = [&](Session& node) {
        return node.name() != promoted.session->name() &&
               replica_state(node, lun).value_or(backup::Copy()).current;
    };
    WrittenReplicas replicas{{promoted}};
    for (const ReplicaSpace& replica : space) {
        const std::int64_t chunk = replica.lvm.chunk_bytes(replica.disk);
        if (replicates && is_current_peer(*replica.node)) {
            replicas.push_back({{replica.node, replica.disk, promoted.offset}, chunk});
        } else { // one that lags shares the promoted replica's estimate
            replicas.front().chunk_bytes = std::max(replicas.front().chunk_bytes, chunk);
        }
    }
    return replicas;
}

Result<ReplicaSpaces>
ReplicaWatch::space(const std::function<bool(const ReplicaSpaces&)>& is_settled) {
    Environment& env = given_.env();
    Result<ReplicaSpaces> found;
    poll_until(env.clock, env.deadline(replica_recovery_timeout), replica_recovery_poll, [&] {
        found = replica_space(nodes(), volume_);
        if (!found) { // a session does not outlast a failure of its node
            found = replica_space(renewed_.emplace(env), volume_);
        }
        return found && (!is_settled || is_settled(*found));
    });
    return found;
}

} // namespace twinsite::operations
