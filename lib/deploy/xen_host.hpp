// Probes and checks a Xen host.
#pragma once

#include <twinsite/deploy/preflight.hpp>
#include <twinsite/process/command.hpp>

#include <filesystem>

namespace twinsite::deploy {

/// On dom0, fills in REPORT's Xen part and version, and replaces dom0's share of the memory and
/// CPUs with those of the machine. ROOT is "/" except in tests.
void probe_xen(NodeReport& report, process::CommandRunner& runner, const Clock& clock,
               const std::filesystem::path& root = "/");

std::vector<Check> check_xen_host(const site::Topology& topology, const site::Node& node,
                                  const NodeReport& report);

} // namespace twinsite::deploy
