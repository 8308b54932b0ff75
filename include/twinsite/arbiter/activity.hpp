// Pacemaker considers the resources of a contained host stopped, although that host is running.
// These rules use what hosts report at the witness to keep a VM from starting twice. Pure.
#pragma once

#include <twinsite/arbiter/fencing.hpp>

#include <string>

namespace twinsite::arbiter {

/// How to treat a host that may be running, but has no current report.
enum class Unreported { blocks, is_ignored };

/// The hosts of other partitions that may be serving LUN or running one of its VMS. A site that is
/// led from this partition is left out, because Pacemaker fences its lost hosts.
Names users_elsewhere(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                      const std::string& lun, const Names& vms, Unreported unreported);

/// Another host on which VM may be active, or "". STRAGGLERS are absent hosts that others have
/// recently left to join this partition: they may still count as contained, and not have
/// self-fenced yet.
std::string other_host_of(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                          const std::string& vm, const Names& stragglers);

/// Hosts that are recorded as dead, but are members of this or another running partition.
Names alive_despite_record(const Standing& here, const WitnessState& seen);

} // namespace twinsite::arbiter
