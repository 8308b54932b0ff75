// An admin's topology as the lab can run it. Pure.
#pragma once

#include "lab/rehearsal/guest_image.hpp"

#include <twinsite/base/result.hpp>
#include <twinsite/site/topology.hpp>

#include <cstdint>
#include <optional>
#include <set>
#include <string>

namespace twinsite::lab {

struct Miniature {
    /// It keeps the memory of hosts and VMs as numbers, so Pacemaker places as it really would.
    site::Topology topology;
    std::int64_t node_mib = 0;         ///< what each node really gets
    std::set<std::string> stand_ins{}; ///< a sentence on each thing that is not as in the file
    std::int64_t images_mib = 0;       ///< of the machine's disk, for all copies of a guest image

    /// Of the memory of the machine that runs it.
    [[nodiscard]] std::int64_t needed_mib() const;
};

/// REAL under POLICY, with the witness and watchdogs that this needs. Error conflict: what the lab
/// cannot stand in for; invalid_config: IMAGE names no VM of it.
Result<Miniature> scale_down(const site::Topology& real, site::Isolation policy,
                             const std::optional<GuestImage>& image = {});

/// Nodes that share few CPUs would take each other for dead: their token gets longer.
void allow_for_cpus(Miniature& small, unsigned cpus);

} // namespace twinsite::lab
