// The firmware volume in a domain XML (base/firmware_state.hpp). Pure.
#pragma once

#include <twinsite/base/firmware_state.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/site/domain.hpp>

#include <optional>

namespace twinsite::site {

/// The <disk> of the firmware volume; null if there is none.
Xml* firmware_disk(Xml& domain);
bool has_firmware_volume(const Xml& domain);
/// The children of <devices>, followed by that <disk>.
std::vector<Xml> devices_and_firmware_disk(const Xml& domain);

inline bool is_firmware_volume(const DomainDisk& disk) {
    return disk.device == firmware_state::device;
}
/// domain_disks() without the firmware volume.
std::vector<DomainDisk> guest_disks(const Topology& topology, const Xml& domain);

/// Whether DOMAIN has UEFI variables, and keeps them in a file.
bool has_nvram_file(const Xml& domain);
bool has_emulated_tpm(const Xml& domain);
/// Unless it has a TPM.
void add_tpm(Xml& domain);

/// Where libvirt keeps the TPM of DOMAIN, which has a UUID.
std::string firmware_directory(const Xml& domain);

void set_firmware_volume(Xml& domain, const Lun& lun, const Volume& volume);
/// Adapts <nvram> and <tpm> to a firmware volume. Error invalid_config: they cannot be kept on one.
Status use_firmware_volume(Xml& domain);
void remove_firmware_volume(Xml& domain);

} // namespace twinsite::site
