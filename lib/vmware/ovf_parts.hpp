// Access to an OVF descriptor whose elements have lost their prefixes.
#pragma once

#include <twinsite/vmware/machine.hpp>

namespace twinsite::vmware {

/// CIM_ResourceAllocationSettingData.ResourceType
enum class OvfResource {
    cpu = 3,
    memory = 4,
    ide = 5,
    scsi = 6,
    nic = 10,
    cd = 15,
    dvd = 16,
    drive = 17,
    other_storage = 20,
    usb = 23,
    graphics = 24,
    disk = 31
};
OvfResource resource_of(const site::Xml& item);

/// An empty element if there is none.
const site::Xml& ovf_part(const site::Xml& parent, std::string_view name,
                          std::string_view attribute = {}, std::string_view value = {});
/// The value of the Config or ExtraConfig KEY, in lower case.
std::string ovf_setting(const site::Xml& parent, std::string_view key);

/// Notes what the VM does not get of ITEM.
void note_item_omissions(Machine& machine, const site::Xml& envelope, const site::Xml& item);
/// The same for the sections and settings of SYSTEM, a VM or the collection around it.
void note_section_omissions(Machine& machine, const site::Xml& system);

/// VirtualBox states the firmware, the MAC addresses and the boot order only in its own section.
Status read_virtualbox_section(Machine& machine, const site::Xml& system);

} // namespace twinsite::vmware
