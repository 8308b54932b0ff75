// Whether a host can take running guests. twinsited publishes it; the location rules, the agents
// and `status` read it. A host without these node attributes counts as ready.
#pragma once

namespace twinsite::readiness {

inline constexpr const char* attribute = "twinsite-readiness";
/// The cause and the remedy, while the state is `unready`.
inline constexpr const char* reason_attribute = "twinsite-readiness-reason";

inline constexpr const char* ready = "ready";
/// It can take guests, but has not been stable for long enough to attract them.
inline constexpr const char* settling = "settling";
inline constexpr const char* unready = "unready";

/// Has the value uplink_lost while guests have no network here, but would have on another host.
inline constexpr const char* uplink_attribute = "twinsite-uplink";
inline constexpr const char* uplink_lost = "lost";

/// Words such as "degraded:bond0" and "single:eth1", for findings.
inline constexpr const char* links_attribute = "twinsite-links";
/// A bond with a port that is down.
inline constexpr const char* degraded_bond = "degraded:";
/// The interface for replication, if it has only one port.
inline constexpr const char* single_port = "single:";

} // namespace twinsite::readiness
