// Errands on many nodes at once.
#pragma once

#include "cli/command.hpp"

#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/deploy/errand.hpp>

#include <map>
#include <string>

namespace twinsite::cli {

using Answers = std::map<std::string, Result<deploy::Answer>>;

/// Each node gets its errand at the same time, this one without ssh.
Answers ask_each(const std::map<std::string, deploy::Errand>& errands, Milliseconds timeout);

/// The same for one node.
Result<deploy::Answer> ask_one(const std::string& node, const deploy::Errand& errand,
                               Milliseconds timeout);

/// The far end: an errand from stdin, its answer to stdout.
int run_on_node();

// One command at a time changes a cluster's files.

/// Held until the descriptor is closed, so a command that is killed leaves nothing behind. Takes
/// this node's lock and then asks for those of the others: of two commands that begin at once, at
/// least one sees the other. A node that does not answer is left to the command.
/// Error conflict: another command runs, and where.
Result<FileDescriptor> lock_cluster(const Options& options);

/// The far end: prints "busy" while a command holds this node's lock.
Exit run_busy();

} // namespace twinsite::cli
