// Keeps a target that is being stopped from answering the commands that it still waits for.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/target/config_tree.hpp>

#include <string_view>

namespace twinsite::target {

// Steps of Engine::stop().

/// tgt has closed all connections.
inline constexpr const char* deleting_step = "the target, after its I/O completes";
/// An ALUA target rejects new commands.
inline constexpr const char* unmapping_step = "unmapping the devices after their I/O completes";

/// For a stop that is blocked at STEP. With LIO, it ends the connections of all targets on this
/// node, and the initiators of the others log in again. Error conflict: the target still accepts
/// commands.
Status silence_target(ConfigTree& tree, std::string_view iqn, std::string_view step,
                      const TimeLimit& limit);

} // namespace twinsite::target
