// DRBD's three ways to say how it is, read into one Observation. Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/mirror/events.hpp>
#include <twinsite/mirror/observation.hpp>

#include <string_view>
#include <vector>

namespace twinsite::mirror {

// The parser of DRBD 9's `drbdsetup status --json` (drbd-utils 9.x; DRBD 8.4 has no JSON).

/// OUTPUT lists every resource of the node: one that is not in it is not configured.
/// Errors: protocol.
Result<Observation> parse_status(std::string_view output, std::string_view resource);

// The parser of DRBD 8.4's /proc/drbd: what is left when the kernel does not answer drbdsetup.

/// The resource whose volumes 0, 1, ... are MINORS. The file has no names, so what it does not show
/// proves nothing. Errors: not_found when a minor is not there; protocol.
Result<Observation> parse_proc_drbd(std::string_view text, const std::vector<int>& minors);

} // namespace twinsite::mirror
