// Guests that a change of the CIB stops or restarts. They are shut down before the change, so that
// no stop action waits for them.
#pragma once

#include <twinsite/operations/environment.hpp>

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::operations {

/// VMs that a lease keeps stopped.
struct HeldGuests {
    std::vector<std::string> resources{};
    std::string token{};
    std::int64_t expired = 0; ///< Unix time: the shutdown has deleted the leases that ended by then

    /// Lets Pacemaker start them.
    void release(site::Xml& cib) const;
    /// Erases all that their shutdown may have changed, in order to compare the rest.
    void erase_traces(site::Xml& configuration) const;
};

/// Shuts down the running VMs among RESOURCES, powers them off at their timeouts, and calls CHANGE.
/// That should release them with its own edit, because a second one would abort its transition.
/// They are released in any case.
Status with_guests_shut_down(Environment& env, const std::vector<std::string>& resources,
                             const std::function<Status(const HeldGuests&)>& change);

std::vector<std::string> moved_resources(const std::vector<site::Movement>& movements);

/// The value of NAME in those SETS of PRIMITIVE that have no rule, or "".
std::string configured_value(const site::Xml& primitive, std::string_view sets,
                             std::string_view name);
std::string slow_stop_warning(const std::string& vm, const std::string& cause);

} // namespace twinsite::operations
