// Guests hold still while their disks are snapshotted.
#pragma once

#include "cli/disks/subject.hpp"

#include <functional>

namespace twinsite::cli {

struct Quiesce {
    bool freeze = true; ///< file systems, where a guest agent answers
    bool pause = false; ///< CPUs: several volumes are to show one moment
};

/// Tells that a node does something.
using Tell = std::function<void(const std::string& node, const std::string& what)>;

/// Calls WORK while the running guests of SUBJECT hold still. Their hosts let them go on by
/// themselves when this process dies, or takes longer than a minute; that is an error.
Status while_quiesced(const site::Topology& topology, const Subject& subject, Quiesce how,
                      const Tell& tell, const std::function<Status()>& work);

} // namespace twinsite::cli
