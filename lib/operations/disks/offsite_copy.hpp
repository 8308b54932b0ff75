// Copies of the scheduled backups in a restic repository.
#pragma once

#include <twinsite/operations/environment.hpp>

namespace twinsite::operations {

/// The VMs whose last backup has no off-site copy, the longest without one first.
std::vector<std::string> vms_to_copy_offsite(const site::Topology& topology, const site::Xml& cib);

/// Copies those, records each, and applies the retention. DEADLINE keeps it from delaying backups.
Status copy_offsite(Environment& env, const site::Topology& topology, const Deadline& deadline);

} // namespace twinsite::operations
