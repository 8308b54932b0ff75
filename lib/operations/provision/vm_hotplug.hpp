// Brings a running guest in line with its domain XML, as far as libvirt and the guest allow.
#pragma once

#include <twinsite/grant/client.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/site/hardware.hpp>

#include <set>

namespace twinsite::operations {

/// The kind and the device, as in site::HardwareItem.
using HardwareKey = std::pair<std::string, std::string>;

struct HardwareGoal {
    site::Xml domain;
    /// Other differences are left alone: an administrator may have made them with virsh.
    std::set<HardwareKey> requested{};
};

struct PendingHardware {
    site::HardwareChange change;
    std::string reason;
};

/// The virsh command that makes CHANGE to LIVE. The error says why it needs a restart. Pure.
Result<deploy::Program> hotplug_command(const HardwareGoal& goal, const site::Xml& live,
                                        const site::HardwareChange& change);

/// Returns what still differs afterwards. A change that libvirt or the guest refuses is no error.
Result<std::vector<PendingHardware>> hotplug(Environment& env, Session& host, grant::Client& grants,
                                             const site::Topology& topology,
                                             const HardwareGoal& goal);

/// Whether libvirt on HOST can build a QEMU command line for DOMAIN. Starts nothing.
Status validate_domain(Session& host, site::Xml domain);

} // namespace twinsite::operations
