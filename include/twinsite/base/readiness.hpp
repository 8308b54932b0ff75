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

} // namespace twinsite::readiness
