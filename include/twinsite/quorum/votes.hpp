// Corosync's own answers about quorum and links, from votequorum and cmap. For the command: it
// links these libraries (twinsite_votes), which agents load only when they need them.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/state.hpp>

namespace twinsite::quorum {

/// Error unreachable when corosync does not answer.
Result<site::Quorum> read_quorum();

/// Tell votequorum how many votes to expect, and no longer to wait for all nodes. Only go-live
/// does this: after an operator said that the others are dead.
Status expect_votes(unsigned votes);

} // namespace twinsite::quorum
