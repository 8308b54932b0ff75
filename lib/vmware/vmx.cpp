#include "lib/vmware/spreadsheet.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/vmware/machine.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>

namespace twinsite::vmware {

namespace {

constexpr std::size_t most_vmx_lines = 20000;

std::string vmx_value(std::string_view text) {
    return unescaped(text.starts_with('"') ? text.substr(1, text.find('"', 1) - 1)
                                           : trim(text.substr(0, text.find('#'))),
                     '|');
}

/// Keys are in lower case.
class VmxSettings {
public:
    Status read(std::string_view text) {
        values_.clear();
        if (static_cast<std::size_t>(std::ranges::count(text, '\n')) > most_vmx_lines) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("it has more than {} lines", most_vmx_lines));
        }
        std::size_t number = 0;
        for (const std::string_view raw : lines(text)) {
            ++number;
            const std::string_view line = trim(raw);
            if (line.empty() || line.starts_with('#')) {
                continue;
            }
            const std::size_t equals = line.find('=');
            const std::string_view value = trim(line.substr(equals + 1));
            if (equals == std::string_view::npos || value.rfind('"') == 0) {
                return fail(ErrorKind::invalid_config,
                            fmt::format("line {} is not of the form KEY = \"VALUE\"", number));
            }
            values_[to_lower(trim(line.substr(0, equals)))] = vmx_value(value);
        }
        return {};
    }

    [[nodiscard]] std::string text(const std::string& key, const std::string& fallback = {}) const {
        asked_.insert(key);
        const auto found = values_.find(key);
        return found == values_.end() || found->second.empty() ? fallback : found->second;
    }

    [[nodiscard]] Result<bool> flag(const std::string& key, bool fallback = false) const {
        return parse_boolean(text(key, fallback ? "true" : "false"))
            .map_error([&](const Error& error) { return error.in(key); });
    }

    [[nodiscard]] Result<std::int64_t> number(const std::string& key, std::int64_t low = 1) const {
        return parse_integer(text(key, "1"), low, INT32_MAX).map_error([&](const Error& error) {
            return error.in(key);
        });
    }

    /// The devices KIND0 or KIND0:0 that are present, in numerical order.
    [[nodiscard]] Result<std::vector<std::string>> devices(std::string_view kind) const {
        std::vector<std::string> names;
        for (const auto& [key, value] : values_) {
            const std::size_t end = key.find_first_not_of("0123456789:", kind.size());
            if (key.starts_with(kind) && end != std::string::npos &&
                key.substr(end) == ".present") {
                const bool present = TRY(flag(key));
                const bool has_controller =
                    TRY(flag(key.substr(0, key.find_first_of(":.")) + ".present", true));
                if (present && has_controller) {
                    names.push_back(key.substr(0, end));
                }
            }
        }
        std::ranges::stable_sort(names, {}, [](const std::string& name) {
            return std::pair(name.substr(0, name.find(':') + 1), name.size());
        });
        return names;
    }

    /// Those that no other function has been asked for.
    [[nodiscard]] std::map<std::string, std::string> unread() const {
        auto rest = values_;
        std::erase_if(rest, [&](const auto& each) { return asked_.contains(each.first); });
        return rest;
    }

private:
    std::map<std::string, std::string> values_;
    mutable std::set<std::string> asked_;
};

/// By the name of the device: "scsi0:0", "ethernet1".
using VmxBootDevices = std::map<std::string, BootDevice>;

void add_vmx_drive(Machine& machine, VmxBootDevices& bootable, const VmxSettings& vmx,
                   const std::string& device) {
    const std::string file = vmx.text(device + ".filename");
    const std::string type = to_lower(vmx.text(device + ".devicetype", "disk"));
    if (type == "cdrom-image" && !file.empty() && file != "emptyBackingString") {
        machine.omitted.push_back(fmt::format("the CD image {}", one_line(file, 200)));
    }
    if (file.empty() || type.find("cdrom") != std::string::npos) {
        return;
    }
    if (!type.ends_with("disk")) {
        machine.omitted.push_back(fmt::format("{} ({})", device, printable(type)));
        return;
    }
    const std::string controller = device.substr(0, device.find(':'));
    note_disk_modes(machine, file, vmx.text(device + ".mode"),
                    to_lower(vmx.text(device + ".sharing")) == "multi-writer" ||
                        to_lower(vmx.text(controller + ".sharedbus", "none")) != "none");
    bootable[device] = {false, machine.disks.size()};
    machine.disks.push_back({.file = file, .ide = device.starts_with("ide")});
}

void read_vmx_boot_order(Machine& machine, const VmxBootDevices& bootable, const VmxSettings& vmx) {
    auto names = split(to_lower(vmx.text("bios.bootorder")), ", ");
    const auto disks = split(to_lower(vmx.text("bios.hddorder")), ", ");
    const auto at = names.insert(std::ranges::find(names, "hdd"), disks.begin(), disks.end());
    const bool names_a_disk = std::any_of(
        at, at + std::ssize(disks), [&](const auto& name) { return bootable.contains(name); });
    std::vector<BootDevice> order;
    for (const std::string& name : names) {
        if (const auto device = bootable.find(name); device != bootable.end()) {
            order.push_back(device->second);
        } else if (name == "hdd" && !names_a_disk && !machine.disks.empty()) {
            order.push_back({false, 0});
        }
    }
    set_boot_order(machine, std::move(order));
}

/// Whatever has not been read is a device or a setting that the new VM does not get.
void note_vmx_omissions(Machine& machine, const VmxSettings& vmx) {
    const auto imported = split("scsi nvme sata ide ethernet");
    const auto replaced = split("pcibridge vmci svga hpet ehci usb");
    for (const auto& [key, value] : vmx.unread()) {
        const std::string device = key.substr(0, key.find('.'));
        const std::string kind = device.substr(0, device.find_first_of("0123456789:_"));
        const std::string present = vmx.text(device + ".present");
        if (std::ranges::count(replaced, kind) > 0) {
            continue;
        }
        // VMware adds this drive unless it is turned off.
        if ((key == device + ".present" && parse_boolean(value).value_or(true)) ||
            (key == "floppy0.filename" && present.empty())) {
            machine.omitted.push_back("the device " + printable(device));
        } else if (present.empty() || (parse_boolean(present).value_or(true) &&
                                       std::ranges::count(imported, kind) > 0)) {
            note_ignored_setting(machine, key, value);
        }
    }
}

Result<Nic> vmx_nic(const VmxSettings& vmx, const std::string& device) {
    Nic nic{device};
    // Workstation, NSX, a standard switch and a distributed switch; the last one applies.
    for (const char* key :
         {".connectiontype", ".vnet", ".opaquenetwork.id", ".networkname", ".dvs.portgroupid"}) {
        nic.network = vmx.text(device + key, nic.network);
    }
    const std::string manual = vmx.text(device + ".address");
    const bool is_static = to_lower(vmx.text(device + ".addresstype", "static")) == "static";
    const std::string generated = vmx.text(device + ".generatedaddress", manual);
    nic.mac = TRY(canonical_mac(is_static && !manual.empty() ? manual : generated));
    nic.connected = TRY(vmx.flag(device + ".startconnected", true));
    return nic;
}

Status add_vmx_devices(Machine& machine, const VmxSettings& vmx) {
    VmxBootDevices bootable;
    for (const char* bus : {"scsi", "nvme", "sata", "ide"}) {
        const auto drives = TRY(vmx.devices(bus));
        for (const std::string& device : drives) {
            add_vmx_drive(machine, bootable, vmx, device);
        }
    }
    const auto cards = TRY(vmx.devices("ethernet"));
    for (const std::string& device : cards) {
        bootable[device] = {true, machine.nics.size()};
        machine.nics.push_back(TRY(vmx_nic(vmx, device)));
    }
    read_vmx_boot_order(machine, bootable, vmx);
    return {};
}

} // namespace

std::string unescaped(std::string_view text, char escape) {
    std::string value;
    while (!text.empty()) {
        unsigned char code = 0;
        const bool escaped =
            text.size() >= 3 && text.front() == escape &&
            std::from_chars(text.data() + 1, text.data() + 3, code, 16).ptr == text.data() + 3;
        value += escaped ? static_cast<char>(code) : text.front();
        text.remove_prefix(escaped ? 3 : 1);
    }
    return value;
}

Result<Machine> parse_vmx(std::string_view bytes) {
    VmxSettings vmx;
    const std::string text = TRY(to_utf8(bytes));
    TRY(vmx.read(text));
    // The declaration is outdated if an editor has saved the file as Unicode.
    if (!bytes.ends_with(text) && bytes.find('\0') == std::string_view::npos) {
        TRY(vmx.read(to_utf8(bytes, vmx.text(".encoding")).value_or(text)));
    }
    if (vmx.text("memsize").empty()) {
        return fail(ErrorKind::invalid_config, vmx.text("encryption.data").empty()
                                                   ? "memSize is missing; copy the VMX file again"
                                                   : "the VM is encrypted; decrypt it in VMware");
    }
    if (!vmx.text("checkpoint.vmstate").empty()) {
        return fail(ErrorKind::invalid_config,
                    "the VM is suspended; resume it in VMware and shut it down");
    }
    Machine machine;
    machine.memory_mib = TRY(vmx.number("memsize"));
    machine.cpus = TRY(vmx.number("numvcpus"));
    machine.cores_per_socket = TRY(vmx.number("cpuid.corespersocket", 0));
    machine.states_cores = !vmx.text("cpuid.corespersocket").empty() &&
                           vmx.text("cpuid.corespersocket.cookie").empty();
    machine.genid = genid_of(vmx.text("vm.genid"), vmx.text("vm.genidx"));
    machine.uefi = TRY(is_uefi(vmx.text("firmware")));
    machine.secure_boot = TRY(vmx.flag("uefi.secureboot.enabled"));
    machine.windows = to_lower(vmx.text("guestos")).starts_with("win");
    TRY(add_vmx_devices(machine, vmx));
    note_vmx_omissions(machine, vmx);
    return machine;
}

} // namespace twinsite::vmware
