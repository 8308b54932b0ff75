// One command at a time changes a cluster's files.
#pragma once

#include "cli/command.hpp"

#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>

namespace twinsite::cli {

/// Held until the descriptor is closed, so a command that is killed leaves nothing behind. Takes
/// this node's lock and then asks for those of the others: of two commands that begin at once, at
/// least one sees the other. A node that does not answer is left to the command.
/// Error conflict: another command runs, and where.
Result<FileDescriptor> lock_cluster(const Options& options);

/// The far end: prints "busy" while a command holds this node's lock.
Exit run_busy();

} // namespace twinsite::cli
