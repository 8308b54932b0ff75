// Moves the promoted role away from a node that cannot serve the LUN, if another one can.
#pragma once

#include "agents/mirror/attributes.hpp"
#include "agents/mirror/files.hpp"

#include <twinsite/mirror/drbd.hpp>
#include <twinsite/mirror/service.hpp>

#include <string>

namespace twinsite::mirror {

struct ServicePolicy {
    std::string addresses{}; ///< the parameter service_addresses
    std::string node{};      ///< this one
};

class ServiceWatch {
public:
    /// RUNNER and CLOCK outlive this object.
    ServiceWatch(const std::string& resource, const Folders& folders, ServicePolicy policy,
                 process::CommandRunner& runner, Clock& clock);

    /// no_carrier, no_grants or "".
    [[nodiscard]] std::string fault(const Observation& seen) const;
    /// Publishes the fault, and applies weigh_service(). Starts no program on a node without one.
    [[nodiscard]] Assessment weigh(const Observation& seen, Assessment now, UnixTime time,
                                   const Deadline& deadline) const;
    /// Takes the fence handler's offer, unless the stop of a busy target has done so.
    void prepare_demotion(const Observation& seen, const Deadline& deadline) const;
    /// Attaches the disks of an unpromoted MIRROR whose suspended writes were dropped.
    void finish_handover(LocalReplica& mirror, const Deadline& deadline) const;
    void withdraw(const Deadline& deadline) const;

private:
    void note_addresses() const;
    [[nodiscard]] bool has_fit_peer(const Observation& seen, const Deadline& deadline) const;

    std::string resource_;
    Folders folders_;
    ServicePolicy policy_;
    process::CommandRunner& runner_;
    Clock& clock_;
    ShownFacts facts_;
    Handover handover_;
};

} // namespace twinsite::mirror
