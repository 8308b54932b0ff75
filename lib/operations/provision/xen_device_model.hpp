// The QEMU that libvirt starts for each HVM guest of Xen.
#pragma once

#include <twinsite/deploy/preflight.hpp>
#include <twinsite/operations/environment.hpp>

namespace twinsite::operations {

inline constexpr const char* xen_device_model = "/usr/libexec/xen-qemu-system-i386";

/// Debian 12's AppArmor profile does not let libvirtd start it. That is an error for the first VM
/// that needs it, and otherwise a warning. Asks the hosts that run Xen according to REPORTS.
std::vector<deploy::Check> check_xen_device_model(Environment& env, const site::Topology& topology,
                                                  const deploy::Reports& reports,
                                                  const std::map<std::string, site::Xml>& domains);

} // namespace twinsite::operations
