// The certificates for live migration: `twinsite certificate`, and their part of `deploy`.
#pragma once

#include "cli/machines.hpp"

#include <twinsite/deploy/migration.hpp>

namespace twinsite::cli {

/// The steps after which live migration works. MACHINES has examined libvirt on every node.
Result<std::vector<deploy::Step>> plan_migration_setup(const Machines& machines,
                                                       const site::Topology& topology,
                                                       deploy::Renewal renewal);

Exit run_certificate_list(const Options& options);
Exit run_certificate_renew(const Options& options, bool yes);

} // namespace twinsite::cli
