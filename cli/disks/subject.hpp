// The VM or LUN that a snapshot or a backup is of.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/domain.hpp>

#include <chrono>
#include <functional>
#include <string>
#include <vector>

namespace twinsite::cli {

/// It points into the topology.
struct Subject {
    struct User {
        const site::Vm* vm = nullptr;
        site::Xml domain;
    };

    std::string key; ///< "vm:web", "lun:red"
    /// All on volumes. Those of a LUN have the names of the volumes for their devices.
    std::vector<site::DomainDisk> disks{};
    std::vector<User> users{}; ///< all VMs that can write to them

    [[nodiscard]] bool is_vm() const { return key.starts_with("vm:"); }
};

/// Error invalid_config: WORD is the name of none, or of two.
Result<std::string> subject_key(const site::Topology& topology, const std::string& word);
/// Errors besides: a domain XML cannot be read; conflict for a VM with a disk that is on no LUN.
Result<Subject> find_subject(const site::Topology& topology, const std::string& word);

// Guests hold still while their disks are snapshotted.

struct Quiesce {
    bool freeze = true; ///< file systems, where a guest agent answers
    bool pause = false; ///< CPUs: several volumes are to show one moment
    std::chrono::seconds freeze_timeout{};
};

/// Tells that a node does something.
using Tell = std::function<void(const std::string& node, const std::string& what)>;

/// Calls WORK while the running guests of SUBJECT hold still. Their hosts let them go on by
/// themselves when this process dies, or is silent for too long; that is an error.
Status while_quiesced(const site::Topology& topology, const Subject& subject, Quiesce how,
                      const Tell& tell, const std::function<Status()>& work);

} // namespace twinsite::cli
