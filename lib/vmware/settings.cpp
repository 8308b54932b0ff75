// Settings that mean the same in OVF and VMX files.
#include <twinsite/base/text.hpp>
#include <twinsite/vmware/machine.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::vmware {

std::string genid_of(std::string_view low, std::string_view high) {
    const auto half = [](std::string_view text) {
        return static_cast<std::uint64_t>(parse_integer(text, INT64_MIN, INT64_MAX).value_or(0));
    };
    const std::uint64_t first = half(low);
    std::uint64_t second = half(high);
    if (first == 0 && second == 0) {
        return {};
    }
    // Both halves are little-endian in the guest's memory, and so are the first fields of a GUID.
    std::string text = fmt::format("{:08x}-{:04x}-{:04x}", first & 0xffffffffU,
                                   (first >> 32U) & 0xffffU, first >> 48U);
    for (int byte = 0; byte < 8; ++byte, second >>= 8U) {
        text += fmt::format("{}{:02x}", byte == 0 || byte == 2 ? "-" : "", second & 0xffU);
    }
    return text;
}

void set_boot_order(Machine& machine, std::vector<BootDevice> order) {
    const auto disk = std::ranges::find(order, false, &BootDevice::is_nic);
    machine.boot_disk = disk == order.end() ? 0 : disk->index;
    machine.boot_order = std::move(order);
}

void note_disk_modes(Machine& machine, const std::string& file, std::string_view mode,
                     bool shared) {
    if (shared) {
        machine.omitted.push_back(fmt::format("the sharing of {} with other VMs", one_line(file)));
    }
    const std::string kind = to_lower(mode);
    if (!kind.empty() && kind != "persistent") {
        machine.omitted.push_back(
            fmt::format("the mode {} of {}; the disk will keep its changes and be backed up",
                        printable(kind), one_line(file)));
    }
}

void note_ignored_setting(Machine& machine, std::string_view key, std::string_view value) {
    static const auto defaults = split("false 0 -1 none off no normal default automatic all");
    static const auto prefixes = split(
        ".encoding cleanshutdown config. cpuid.corespersocket. deploymentplatform displayname ehci "
        "extendedconfigfile flags. guest.commands. guestcpuid. guestinfo.appinfo "
        "guestinfo.detailed guestinfo.vmtools guestinfo.vmware guestos gui. hostcpuid. hpet0 log. "
        "migrate. monitor. numa.autosize nvram pcibridge poweropinfo. powertype. replay. "
        "sched.swap. softpoweroff svga tools usercpuid. uuid.action uuid.location vc.uuid "
        "virtualhw. viv. vm.createdate vmci0 vmotion. vmware.tools. vmxstats.");
    static const auto suffixes =
        split(".allowguestconnectioncontrol .autodetect .clientdevice .generatedaddressoffset "
              ".pcislotnumber .redo .saswwid .startconnected .units .uptcompatibility .virtualdev");
    const std::string name = to_lower(key);
    if (!value.empty() && std::ranges::count(defaults, to_lower(value)) == 0 &&
        std::ranges::none_of(prefixes, [&](const auto& each) { return name.starts_with(each); }) &&
        std::ranges::none_of(suffixes, [&](const auto& each) { return name.ends_with(each); })) {
        machine.ignored_settings.insert(printable(key));
    }
}

} // namespace twinsite::vmware
