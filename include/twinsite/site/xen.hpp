// Xen guests: their domain XML. Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

namespace twinsite::site {

inline bool is_xen_domain(const Xml& domain) {
    return domain.get("type") == "xen";
}

/// Whether the guest has firmware and emulated devices, unlike a PV or PVH guest.
bool is_hvm_domain(const Xml& domain);

/// GRUB from the package grub-xen-host, which boots the kernel on a PV or PVH guest's own disk.
inline constexpr std::string_view xen_boot_loader_directory = "/usr/lib/grub-xen/";

/// WANTED (hvm, pvh or pv) if every host supports it; for "", hvm if possible and otherwise pv.
/// CAPABILITIES: of `virsh capabilities`, by host. Errors: invalid_config, conflict.
Result<std::string> common_xen_type(const std::map<std::string, Xml>& capabilities,
                                    const std::string& wanted);

struct XenGuest {
    std::string name;
    std::string type; ///< hvm, pvh or pv
    std::int64_t memory_mib = 0;
    std::int64_t cpus = 1;
    std::vector<std::string> bridges{};
};

/// With one disk that has no source yet, and without a UUID and MAC addresses.
Xml xen_domain(const XenGuest& guest);

/// A <target> with the first of xvda, xvdb ... that is neither in DOMAIN nor in USED. To Xen, hda
/// and sda are the same disk as xvda.
Xml unused_xen_target(const Xml& domain, std::vector<std::string> used = {});

/// Whether the firmware sees DRIVE. Only the first four drives of an HVM guest are emulated.
bool is_emulated_xen_drive(const Xml& domain, const Xml& drive);

/// Rewrites the drives and the boot order of a Xen guest as libxl needs them. Ignores other guests.
void adapt_to_xen(Xml& domain);

} // namespace twinsite::site
