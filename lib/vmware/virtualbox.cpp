// The section vbox:Machine of an OVF descriptor.
#include "lib/vmware/ovf_parts.hpp"

#include <twinsite/base/text.hpp>

#include <algorithm>
#include <map>

namespace twinsite::vmware {

namespace {

using site::Xml;

/// The children of PARENT by their number in ATTRIBUTE.
std::multimap<std::int64_t, const Xml*> numbered_by(const Xml& parent, std::string_view attribute) {
    std::multimap<std::int64_t, const Xml*> children;
    for (const Xml& child : parent.children) {
        children.emplace(parse_integer(child.get(attribute), 0, INT32_MAX).value_or(0), &child);
    }
    return children;
}

/// The hardware section has an item for each adapter that is enabled.
Status read_virtualbox_adapters(Machine& machine, const Xml& network) {
    auto nic = machine.nics.begin();
    for (const auto& [slot, adapter] : numbered_by(network, "slot")) {
        if (nic == machine.nics.end() || !parse_boolean(adapter->get("enabled")).value_or(false)) {
            continue;
        }
        if (nic->mac.empty()) {
            nic->mac = TRY(canonical_mac(adapter->get("MACAddress")));
        }
        nic->connected = nic->connected && parse_boolean(adapter->get("cable")).value_or(true);
        ++nic;
    }
    return {};
}

} // namespace

Status read_virtualbox_section(Machine& machine, const Xml& system) {
    const Xml& section = ovf_part(system, "Machine");
    const Xml& hardware = ovf_part(section, "Hardware");
    machine.uefi |= to_lower(ovf_part(hardware, "Firmware").get("type")).starts_with("efi");
    machine.windows |= section.get("OSType").starts_with("Windows");
    std::vector<BootDevice> order;
    for (const auto& [position, entry] : numbered_by(ovf_part(hardware, "Boot"), "position")) {
        if (entry->get("device") == "Network" && !machine.nics.empty()) {
            order.push_back({true, 0});
        } else if (entry->get("device") == "HardDisk" && !machine.disks.empty()) {
            order.push_back({false, machine.boot_disk});
        }
    }
    if (machine.boot_order.empty()) {
        machine.boot_order = std::move(order);
    }
    if (const Xml& tpm = ovf_part(hardware, "TrustedPlatformModule");
        tpm.has("type") && tpm.get("type") != "None") {
        machine.omitted.emplace_back("the TPM");
    }
    if (!ovf_part(hardware, "SharedFolders").children.empty()) {
        machine.omitted.emplace_back("the shared folders");
    }
    for (const Xml& port : ovf_part(hardware, "UART").children) {
        if (parse_boolean(port.get("enabled")).value_or(false)) {
            machine.omitted.emplace_back("the serial port");
        }
    }
    return read_virtualbox_adapters(machine, ovf_part(hardware, "Network"));
}

} // namespace twinsite::vmware
