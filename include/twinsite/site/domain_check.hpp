// Checks of all domain XMLs together, and of what a VM needs in order to fail over. Pure.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <vector>

namespace twinsite::site {

struct VmDomain {
    Vm vm;
    Xml domain;
};

/// vm-disks-overlap and duplicate-identity. A conflict is reported for the later of two VMs.
std::vector<Finding> check_domain_conflicts(const Topology& topology,
                                            const std::vector<VmDomain>& domains);

/// vm-disk-unsafe for unsuitable defaults, vm-slow-failover, vm-tied-to-host, vm-console-open.
std::vector<Finding> check_failover(const Vm& vm, const Xml& domain);

/// Both of the above, and check_domain() for each VM.
std::vector<Finding> check_domains(const Topology& topology, const std::vector<VmDomain>& domains);

/// sites-routed: the address of a LUN is in a subnet that only some of its storage nodes are in.
std::vector<Finding> check_lun_subnets(const Topology& topology);

/// The settings that the topology's hypervisor does not support.
std::vector<Finding> check_hypervisor(const Topology& topology);
std::vector<Finding> check_hypervisor(const Topology& topology, const Vm& vm, const Xml& domain);

} // namespace twinsite::site
