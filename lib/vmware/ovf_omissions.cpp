// What an import leaves out of an OVF descriptor. Only what is known to be kept gets no note.
#include "lib/vmware/ovf_parts.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace twinsite::vmware {

namespace {

using site::Xml;

bool is_listed(std::string_view word, std::string_view list) {
    return std::ranges::count(split(list), word) > 0;
}

void note_ovf_settings(Machine& machine, const Xml& parent) {
    for (const Xml& each : parent.children) {
        if (each.name.ends_with("Config") &&
            !is_listed(each.get("key"),
                       "firmware bootOptions.efiSecureBootEnabled uefi.secureBoot.enabled vm.genid "
                       "vm.genidX backing.diskMode backing.sharing slotInfo.pciSlotNumber "
                       "connectable.allowGuestControl")) {
            note_ignored_setting(machine, each.get("key"), each.get("value"));
        }
    }
}

/// The new VM has controllers and a display of its own.
bool is_replaced(const Xml& item) {
    using enum OvfResource;
    const OvfResource type = resource_of(item);
    const std::string subtype = to_lower(ovf_part(item, "ResourceSubType").text);
    return type == ide || type == scsi || type == usb || type == graphics ||
           subtype == "vmware.vmci" ||
           (type == other_storage && !subtype.starts_with("vmware.nvd"));
}

std::string ovf_device_name(const Xml& item) {
    static const std::map<std::string, std::string> kinds{{"14", "floppy drive"},
                                                          {"21", "serial port"},
                                                          {"22", "parallel port"},
                                                          {"35", "sound card"}};
    const std::string& type = ovf_part(item, "ResourceType").text;
    const std::string& subtype = ovf_part(item, "ResourceSubType").text;
    const std::string& label = ovf_part(item, "ElementName").text;
    if (const auto kind = kinds.find(type); kind != kinds.end()) {
        return "the " + kind->second;
    }
    return "the device " + printable(!subtype.empty() ? to_lower(subtype)
                                     : label.empty()  ? "of type " + type
                                                      : label);
}

} // namespace

void note_item_omissions(Machine& machine, const Xml& envelope, const Xml& item) {
    using enum OvfResource;
    const OvfResource type = resource_of(item);
    const std::string& medium = ovf_part(item, "HostResource").text; // ovf:/file/ID
    if (type == cpu || type == memory || type == nic || type == drive || type == disk) {
        note_ovf_settings(machine, item);
        const std::string& label = ovf_part(item, "ElementName").text;
        for (const char* key : {"Reservation", "Limit"}) {
            note_ignored_setting(machine,
                                 fmt::format("{} of {}", key, label.empty() ? "a device" : label),
                                 ovf_part(item, key).text);
        }
    } else if (type == cd || type == dvd) {
        const Xml& file = ovf_part(ovf_part(envelope, "References"), "File", "id",
                                   medium.substr(medium.rfind('/') + 1));
        if (!medium.empty()) {
            machine.omitted.push_back(
                fmt::format("the CD image {}; insert it with \"twinsite vm set --cdrom\"",
                            one_line(file.has("href") ? file.get("href") : medium, 200)));
        }
    } else if (!is_replaced(item)) {
        machine.omitted.push_back(ovf_device_name(item));
    }
}

void note_section_omissions(Machine& machine, const Xml& system) {
    const std::string properties = "the OVF properties that configure the appliance";
    for (const Xml& section : system.children) {
        if (section.name == "ProductSection") {
            if (section.child("Property") != nullptr &&
                std::ranges::count(machine.omitted, properties) == 0) {
                machine.omitted.push_back(properties);
            }
        } else if (section.name == "VirtualHardwareSection") {
            note_ovf_settings(machine, section);
        } else if (!is_listed(section.name,
                              "Info Name OperatingSystemSection BootOrderSection EulaSection "
                              "Machine VirtualSystem VirtualSystemCollection")) {
            machine.ignored_settings.insert(printable(section.name));
        }
    }
}

} // namespace twinsite::vmware
