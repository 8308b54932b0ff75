// What a monitor checks of a guest that runs.
#pragma once

#include "agents/vm/context.hpp"

#include <twinsite/hypervisor/disk_drift.hpp>

namespace twinsite::vm {

// The guest's own health: its agent, its check, the monitor scripts.

ocf::Outcome check_health(const Context& context, const Definition& definition, unsigned level,
                          const Deadline& deadline);

/// Until the monitor scripts succeed.
ocf::Outcome wait_for_health(const Context& context, const Definition& definition);

// Whether the guest runs on the disks that its file names.

/// What a start from the file would get wrong. Notes where the newest data is, here and in the
/// cluster. Empty also when the daemon does not say.
[[nodiscard]] std::vector<hypervisor::DiskDrift>
look_at_disks(const Context& context, const Definition& definition, const Deadline& deadline);

/// What this node knows, and what the cluster does.
[[nodiscard]] NewestData known_newest_data(const Context& context);

void tell_cluster(const Context& context, const NewestData& newest);

/// The monitor's word about a guest that is healthy otherwise.
ocf::Outcome check_disks(const Context& context, const Definition& definition,
                         const Deadline& deadline);

/// Error when a start from the file would leave out what the guest wrote last.
Status check_newest_data(const Context& context, const Definition& definition);

} // namespace twinsite::vm
