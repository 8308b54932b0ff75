// Changes to a libvirt domain XML. Pure.
#pragma once

#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace twinsite::site {

using RandomSource = std::function<std::uint32_t()>;

/// Sets error policy, cache mode, discard and QEMU's iSCSI timeouts. Suitable values are kept.
void apply_failover_settings(Xml& domain);

/// Adds the UUID and the MAC addresses that libvirt would otherwise generate at every start.
void complete_identity(Xml& domain, const RandomSource& random);

/// With QEMU's prefix.
std::string random_mac(const RandomSource& random);

/// Tells the guest that its disk was copied or rolled back. False if DOMAIN has no fixed <genid>.
bool renew_genid(Xml& domain, const RandomSource& random);

/// Makes VOLUME, in raw format, a disk of DOMAIN: the disk that already refers to it, otherwise
/// the first one, otherwise a new one.
void attach_volume(Xml& domain, const Lun& lun, const Volume& volume);

/// Adds the CHAP login and the initiator name that a disk's target requires, if they are missing.
void add_target_logins(Xml& domain, const Topology& topology);

/// The name under which VM logs in to LUN; "" if the target admits every initiator.
std::string initiator_for(const Lun& lun, std::string_view vm);

/// The usage name of the libvirt secret that add_target_logins() refers to.
std::string chap_secret_usage(const Lun& lun);
bool uses_chap_secret(const Xml& domain, const Lun& lun);

/// The cloud-init data of VM, on every compute node. AppArmor and SELinux let QEMU read it there.
std::string seed_image_path(std::string_view vm);
bool has_seed_image(const Xml& domain, std::string_view vm);
/// Attaches it as a CD-ROM that the VM can start without, in place of that of the VM MODEL.
void attach_seed_image(Xml& domain, std::string_view vm, std::string_view model);

} // namespace twinsite::site
