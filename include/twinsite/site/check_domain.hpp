// A VM's libvirt domain XML against the topology.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace twinsite::site {

/// Seconds after which the kernel's initiator stops waiting for a target and fails what guests
/// write (replacement_timeout, iscsid.conf(5)); negative: never.
struct InitiatorTimeouts {
    std::int64_t configured_s = 120;                    ///< for new sessions; open-iscsi's default
    std::map<std::string, std::int64_t> by_target = {}; ///< by iqn, of the sessions there are
};

/// vm-disk-unsafe: VM's disks come through the kernel's initiator, which waits for a shorter time
/// than a LUN may need to move.
std::vector<Finding> check_initiator(const Topology& topology, const Vm& vm, const Xml& domain,
                                     const InitiatorTimeouts& timeout);

/// vm-disk-unsafe: writes that are acknowledged before they are on disk, errors that the guest does
/// not learn of, or that it does not survive. vm-disk-not-on-lun: a disk that is not on one of the
/// VM's LUNs, through its target or, on a converged node, through its mirror device.
/// balloon-enabled: memory that the capacity check cannot count on. DOMAIN is the <domain> element,
/// texts included.
std::vector<Finding> check_domain(const Topology& topology, const Vm& vm, const Xml& domain);

} // namespace twinsite::site
