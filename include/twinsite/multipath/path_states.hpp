// Which portals of a multipath LUN a host can reach. Hosts publish this in a private node
// attribute, whose changes abort no transition.
#pragma once

#include <twinsite/multipath/host.hpp>

namespace twinsite::multipath {

/// "192.0.2.1=up 192.0.2.2=down", followed by "multipathd=down" if that does not respond. A standby
/// path is up. Without attachments, a connection to the grant port stands in for a session.
Result<std::string> path_states(const Host& host, const Target& target, const Deadline& deadline);

/// Whether a volume could be attached now, as far as that can be told without a login.
Status check_reachable(const Host& host, const Target& target, const Deadline& deadline);

/// Whether a host with the states OTHER reaches a storage node that one with OWN does not; pure.
[[nodiscard]] bool reaches_more(const Target& target, std::string_view other, std::string_view own);

/// The hosts on which a guest that has lost TARGET here is likely to reach it.
Result<std::vector<std::string>> better_connected_hosts(const Host& host, const Target& target,
                                                        const Deadline& deadline);

} // namespace twinsite::multipath
