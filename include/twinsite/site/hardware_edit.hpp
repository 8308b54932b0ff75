// Changes to the virtual hardware in a domain XML. Pure. Errors are invalid_config.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/hardware.hpp>

namespace twinsite::site {

Status resize(Xml& domain, const DomainSize& wanted);

/// FIRMWARE: bios, uefi or uefi-secure.
Status set_firmware(Xml& domain, std::string_view firmware);
/// Moves all data disks to BUS: virtio, sata or scsi.
Status set_disk_bus(Xml& domain, std::string_view bus);

// LIVE is the running domain, or an empty element. New drives avoid the names that it has used.

/// On the bus of the first disk, with its login and the failover settings. Returns its name.
std::string add_disk(Xml& domain, const Xml& live, const Topology& topology, const Lun& lun,
                     const Volume& volume);
void remove_hardware(Xml& domain, std::string_view kind, std::string_view name);

/// A unicast address, in canonical form.
Result<std::string> parse_mac(std::string_view text);
/// MODEL "": that of the first NIC, or else virtio.
void add_nic(Xml& domain, const std::string& bridge, const std::string& mac, std::string model);
Status connect_nic(Xml& domain, const std::string& mac, const std::string& bridge);

/// The names of the CD-ROM drives, except for the one with the cloud-init data of VM.
std::vector<std::string> cd_drives(const Xml& domain, std::string_view vm);
/// An empty drive, which can be hot-plugged if LIVE has a SCSI controller. Returns its name.
std::string add_cd_drive(Xml& domain, const Xml& live);
/// FILE "" ejects. The VM can also start on a host that lacks the file.
void set_medium(Xml& domain, std::string_view drive, const std::string& file);
/// Boots from DRIVE as long as the disk is not bootable.
void boot_installer_from(Xml& domain, std::string_view drive);

/// Copies the PCI addresses that libvirt has assigned in LIVE. Without them, adding or removing a
/// device would move others at the next start, and the guest would rename its interfaces.
void pin_pci_addresses(Xml& domain, const Xml& live);

} // namespace twinsite::site
