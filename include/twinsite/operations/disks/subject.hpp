// The VM, LUN or volume that a snapshot or a backup is of.
#pragma once

#include <twinsite/operations/environment.hpp>
#include <twinsite/site/domain.hpp>

#include <chrono>
#include <functional>
#include <string>
#include <vector>

namespace twinsite::operations {

/// It points into the topology.
struct Subject {
    struct User {
        const site::Vm* vm = nullptr;
        site::Xml domain;
    };

    std::string key; ///< "vm:web", "lun:red", "volume:red+data"
    /// All on volumes. Those of a LUN have the names of the volumes for their devices.
    std::vector<site::DomainDisk> disks{};
    std::vector<User> users{}; ///< all VMs that can write to them

    [[nodiscard]] bool is_vm() const { return key.starts_with("vm:"); }
};

/// Error invalid_config: WORD is the name of none, or of two.
Result<std::string> subject_key(const site::Topology& topology, const std::string& word);
/// Errors besides: a domain XML cannot be read; conflict for a VM with a disk that is on no LUN.
Result<Subject> find_subject(const site::Topology& topology, const std::string& word);

struct Quiesce {
    bool freeze = true; ///< file systems, where a guest agent answers
    bool pause = false; ///< CPUs: several volumes are to show one moment
    std::chrono::seconds freeze_timeout{};
    bool freeze_optional = false;
};

/// Calls WORK while the running guests of SUBJECT are quiesced. Their hosts resume them if this
/// process dies or is silent for too long; that is an error. Returns the weakest consistency among
/// the guests: "crash-consistent", "frozen" or "stopped".
Result<std::string> while_quiesced(Environment& env, const site::Topology& topology,
                                   const Subject& subject, Quiesce how,
                                   const std::function<Status()>& work);

} // namespace twinsite::operations
