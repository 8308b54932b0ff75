// Which hosts receive each other's Ethernet frames on a bridge. It needs no IP address.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>

#include <map>
#include <set>
#include <string>
#include <vector>

namespace twinsite::deploy {

/// All hosts run it at about the same time, with the same token.
struct FrameProbe {
    std::string token{};
    std::int64_t own = 0;   ///< this host's number, from 0
    std::int64_t hosts = 0; ///< it ends early when it has heard all others
    std::vector<std::string> bridges{};
};

/// The numbers of the other hosts that were heard.
using HeardHosts = std::set<std::int64_t>;

/// For each bridge. Error not_found: it does not exist; unreachable: it is down.
std::map<std::string, Result<HeardHosts>> probe_with_frames(const FrameProbe& probe, Clock& clock,
                                                            const Deadline& deadline);

/// The sets of hosts that all hear each other, the largest first. HEARD: by host number. Pure.
std::vector<HeardHosts> connected_groups(const std::map<std::int64_t, HeardHosts>& heard);

} // namespace twinsite::deploy
