// What a fault can do to a guest even if the cluster responds correctly. Pure.
#pragma once

#include "lab/campaign/fault.hpp"
#include "lab/scenario/site_plan.hpp"

#include <optional>
#include <string>
#include <vector>

namespace twinsite::lab {

namespace effect {
inline constexpr unsigned none = 0;
/// Can lead to the fencing of any host, and prevent the failover of a LUN.
inline constexpr unsigned failure = 1U << 0U;
/// Ends the guest that it names, or creates a second instance.
inline constexpr unsigned ends_guest = 1U << 1U;
/// The cluster cannot tell whether its hosts run a guest.
inline constexpr unsigned hides_guests = 1U << 2U;
/// Fails probes, so that any guest may seem to be active twice.
inline constexpr unsigned fails_probes = 1U << 3U;
inline constexpr unsigned cuts_storage = 1U << 4U;
/// Migrations from or to its hosts fail.
inline constexpr unsigned fails_migrations = 1U << 5U;
/// The replicas on its hosts cannot serve their LUNs.
inline constexpr unsigned takes_replica = 1U << 6U;
/// Moves a LUN, but only if the other replica can serve it.
inline constexpr unsigned moves_lun = 1U << 7U;
/// No guest can stay on its host.
inline constexpr unsigned shuts_down = 1U << 8U;
} // namespace effect

struct Effects {
    unsigned all = effect::none;
    std::vector<std::string> hosts; ///< every host, for a fault between them
};

/// On GUEST and its LUN. Nothing if the kind is not classified.
std::optional<Effects> effects_of(const Fault& fault, const SitePlan& plan,
                                  const std::string& guest);

} // namespace twinsite::lab
