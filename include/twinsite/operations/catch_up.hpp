// Updates the nodes that return after they have missed changes.
#pragma once

#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

/// Unlike `sync`, it refuses to distribute manual edits, and keeps conflicting files.
struct CatchUpRequest {
    std::string node;

    [[nodiscard]] static bool resumable() { return false; }
};
Result<Plan> plan(Environment& env, const CatchUpRequest& request);

/// The outdated nodes that are members again. None if this node is outdated itself.
std::vector<std::string> returned_nodes(Environment& env);

/// Runs "twinsite catch-up" for each node that returns, until none is outdated or DURATION has
/// passed.
void await_outdated_nodes(Environment& env, Milliseconds duration);

} // namespace twinsite::operations
