// Reads what host_faults() judges from this host and from Pacemaker.
#pragma once

#include "twinsited/host_faults.hpp"

#include <twinsite/process/command.hpp>

#include <filesystem>

namespace twinsite::daemon {

/// What rarely changes, and is expensive to read.
struct HostConfiguration {
    std::string node{};
    HostNeeds needs{};
    std::vector<deploy::CertificateExpiry> certificates{};
    std::optional<network::IpAddress> storage_address{};
    Milliseconds delay{};
};

/// A missing or invalid TOPOLOGY file is no error. Errors: the CIB cannot be read.
Result<HostConfiguration> read_host_configuration(const std::filesystem::path& topology,
                                                  process::CommandRunner& runner,
                                                  const Clock& clock);

/// Everything but libvirt and the unreached LUNs. Starts no program.
HostFacts read_host_facts(const HostConfiguration& host);

/// From what the multipath and datastore agents have published.
std::set<std::string> read_unreached_luns(const HostConfiguration& host,
                                          process::CommandRunner& runner, const Deadline& deadline);

/// Changes whenever pacemaker-attrd starts; "" while it is not running. Starts no program.
std::string attribute_daemon_identity();

} // namespace twinsite::daemon
