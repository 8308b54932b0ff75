// The replicas of a volume during a long write, in which nodes and links can fail and return.
#pragma once

#include <twinsite/backup/mirror_writer.hpp>
#include <twinsite/operations/disks/space.hpp>

#include <functional>
#include <optional>
#include <vector>

namespace twinsite::operations {

using ReplicaSpaces = std::vector<ReplicaSpace>;
using WrittenReplicas = std::vector<backup::MirrorTarget::Replica>;

/// PROMOTED, and those of SPACE that receive its writes synchronously and can be compared with it.
Result<WrittenReplicas> comparable_replicas(const site::Lun& lun, const backup::Device& promoted,
                                            const ReplicaSpaces& space);

class ReplicaWatch {
public:
    /// NODES and VOLUME outlive it.
    ReplicaWatch(NodeSessions& nodes, const site::Volume& volume)
        : given_(nodes)
        , volume_(volume) {}

    /// Valid until space() is called. Those of the constructor are never closed.
    [[nodiscard]] NodeSessions& nodes() { return renewed_ ? *renewed_ : given_; }

    /// As replica_space(), but waits until every node responds or is known to be down, and then for
    /// IS_SETTLED, whose timeout is no error.
    Result<ReplicaSpaces> space(const std::function<bool(const ReplicaSpaces&)>& is_settled = {});

private:
    NodeSessions& given_;
    const site::Volume& volume_;
    std::optional<NodeSessions> renewed_;
};

} // namespace twinsite::operations
