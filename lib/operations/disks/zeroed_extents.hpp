// Free extents hold the data of deleted volumes. They are zeroed in a temporary volume before a
// thick volume gets them: DRBD may grow at any reconnect, and a guest may then write to them.
#pragma once

#include <twinsite/operations/disks/space.hpp>

namespace twinsite::operations {

/// For each node, ranges of physical extents as lvextend accepts them.
using ExtentRanges = std::map<std::string, Session::Words>;

/// Removes what a node that lost power has left behind.
Status remove_zeroing_volumes(NodeSessions& nodes, const site::Volume& volume);

/// Returns free, zeroed extents that bring the disks to the size of VOLUME. Warns about each disk
/// whose new space will not be zero.
Result<ExtentRanges> zero_free_extents(NodeSessions& nodes, const site::Volume& volume,
                                       const std::map<std::string, deploy::Lvm>& lvm);

} // namespace twinsite::operations
