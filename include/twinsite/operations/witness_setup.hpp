// The parts of `init`, `deploy` and `certificate renew` that concern witness.host.
#pragma once

#include <twinsite/deploy/migration.hpp>
#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

/// TOPOLOGY with the policy "arbitrated" and its witness on HOST; unchanged if HOST is "". The URL
/// has an IP address, because DNS may fail together with a site.
Result<site::Topology> with_witness(Environment& env, site::Topology topology,
                                    const std::string& host);

/// Installs etcd and the certificates, and tests the connection from every member. Empty without
/// witness.host.
Result<Plan> plan_witness(Environment& env, const site::Topology& topology,
                          deploy::Renewal renewal);

} // namespace twinsite::operations
