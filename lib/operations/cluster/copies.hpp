// The DRBD state of a LUN's copies, on any node.
#pragma once

#include <twinsite/operations/environment.hpp>
#include <twinsite/site/resolve.hpp>

namespace twinsite::operations {

/// By LUN, then by node. Without the facts about the peer.
using ObservedCopies = std::map<std::string, std::map<std::string, Result<site::CopyFacts>>>;

ObservedCopies observe_copies(Environment& env, const std::vector<std::string>& luns,
                              std::vector<std::string> nodes);

/// In this node's time zone, which it names; "" for 0.
std::string zoned_time(std::int64_t at);

} // namespace twinsite::operations
