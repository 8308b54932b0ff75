// Continuing an operation whose node has died. The other members keep a copy of its record, with
// the files that it has changed but may not have distributed.
#pragma once

#include "lib/operations/core/records.hpp"

namespace twinsite::operations {

/// Best effort: without a copy, the operation can still be continued on its own node.
class RecordCopies {
public:
    explicit RecordCopies(Environment& env)
        : env_(env) {}

    void add_node(const std::string& node) { nodes_.insert(node); }
    void update(const OperationRecord& record);
    /// RESUMED: an earlier run may have made copies.
    void remove(const std::string& request, bool resumed);

private:
    void send(const deploy::Errand& errand);

    Environment& env_;
    std::set<std::string> nodes_;
    std::set<std::string> silent_; ///< they get no further updates
    std::string sent_;
};

/// Those of nodes that are known to be down.
std::vector<UnfinishedOperation> orphaned_operations(Environment& env);
void forget_orphaned_operation(const Environment& env, const std::string& request);
/// On all nodes. This node's topology gets what it had added, so that commands can remove that.
Status dismiss_orphaned_operation(Environment& env, const UnfinishedOperation& operation);
/// If REQUEST is orphaned, makes it an unfinished operation of this node. Without ACT, only says
/// so.
Status take_over_operation(Environment& env, const std::string& request, bool act);

} // namespace twinsite::operations
