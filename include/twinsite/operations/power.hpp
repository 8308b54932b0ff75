// Planned shutdown and startup of a site or the whole cluster, and the response to a UPS.
#pragma once

#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

struct ShutdownRequest {
    std::string site{}; ///< "": the whole cluster
    bool force = false; ///< destroy guests that do not shut down, and stop VMs that cannot migrate
    bool no_poweroff = false;
};
Result<Plan> plan(Environment& env, const ShutdownRequest& request);
Result<Locks> locks(Environment& env, const ShutdownRequest& request);

struct StartupRequest {
    std::string site{};                 ///< "": the whole cluster
    std::vector<std::string> without{}; ///< nodes or sites that stay down
};
Result<Plan> plan(Environment& env, const StartupRequest& request);
Result<Locks> locks(Environment& env, const StartupRequest& request);

/// Evacuates the local site while it is on battery, and returns it to service afterwards.
struct UpsRequest {
    std::vector<std::string> names{}; ///< as for upsc; one UPS on line power is enough
    bool record = false;              ///< only tell the other site
    bool critical = false;            ///< the battery is low: shut down

    /// Each run starts from the current state; a low battery is no reason to shut down later.
    [[nodiscard]] static bool resumable() { return false; }
};
Result<Plan> plan(Environment& env, const UpsRequest& request);
Result<Locks> locks(Environment& env, const UpsRequest& request);

} // namespace twinsite::operations
