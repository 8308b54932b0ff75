// The targets and VMs that take part in grants, as the CIB defines them.
#pragma once

#include <twinsite/deploy/plan.hpp>
#include <twinsite/grant/domain.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/site/cib_values.hpp>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::operations {

/// Long enough for a LUN failover.
inline constexpr Milliseconds grant_change_timeout{60000};
inline constexpr Milliseconds grant_list_timeout{5000};

/// The parameters of each ocf:twinsite:AGENT resource, by ID.
std::map<std::string, site::Values> parameters_by_resource(const site::Xml& cib,
                                                           std::string_view agent);

grant::Targets grant_targets_in(const site::Topology& topology);
/// ADDRESSES: all portals of a multipath LUN.
void set_grant_hosts(grant::Endpoint& endpoint, const std::vector<std::string>& addresses);

struct GrantingTarget {
    std::string resource{};
    grant::Endpoint endpoint{};
    std::shared_ptr<grant::Client> client{};
    std::vector<std::string> multipath_ids{}; ///< the NAA identifiers of a multipath LUN's volumes
};

/// All of them if LUN is "". A bad request if LUN names none.
Result<std::vector<GrantingTarget>> granting_targets(Environment& env, const Live& live,
                                                     const std::string& lun);

/// The disks on TARGET of the instance that Pacemaker is running; nothing if there is no instance
/// or no such disk. An error if that is unknown.
Result<std::optional<grant::Holding>> running_holding(Environment& env, const Live& live,
                                                      const std::string& resource,
                                                      site::Values parameters,
                                                      const grant::Endpoint& target);

/// The command that registers that instance's multipath devices, whose initiator names only its
/// host knows. Nothing if it has none on TARGET, or holds their grants.
Result<std::optional<deploy::Step>> multipath_registration(Environment& env, const Live& live,
                                                           const std::string& resource,
                                                           site::Values parameters,
                                                           const GrantingTarget& target);

} // namespace twinsite::operations
