// Requests to libvirt on the compute hosts.
#pragma once

#include "cli/vm/commands.hpp"
#include "cli/vm/domains.hpp"

#include <vector>

namespace twinsite::cli {

/// The domain that virt-install proposes, with a machine type and a CPU that every compute host
/// provides. Its disk is a placeholder. Changes nothing on the hosts.
Result<DomainFile> generate_domain(const site::Topology& topology, const AddVmOptions& add);

/// vm-cpu-unavailable. Errors: a host could not be asked.
Result<std::vector<site::Finding>> check_host_cpus(const site::Topology& topology,
                                                   const std::vector<site::VmDomain>& domains);

/// Stores in libvirt the CHAP passwords that the domains of `vm add` refer to. Idempotent.
Status define_chap_secrets(const site::Topology& topology);

} // namespace twinsite::cli
