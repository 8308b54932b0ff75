// A VMware VM as its OVF or VMX file describes it, and its counterpart in libvirt. Pure.
// Errors have the kind invalid_config.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <set>

namespace twinsite::vmware {

struct Disk {
    std::string file{};          ///< as the descriptor names it; "" for a blank disk
    std::int64_t bytes = 0;      ///< capacity; a VMX file does not state it
    std::int64_t file_bytes = 0; ///< 0: not stated
    bool gzip = false;
    bool ide = false;
};

struct Nic {
    std::string network{};
    std::string mac{}; ///< in lower case; "": not stated
    bool connected = true;
};

struct BootDevice {
    bool is_nic = false;
    std::size_t index = 0; ///< of the disk or the card
    bool operator==(const BootDevice&) const = default;
};

struct Machine {
    std::int64_t memory_mib = 0;
    std::int64_t cpus = 1;
    std::int64_t cores_per_socket = 1;
    bool uefi = false;
    bool secure_boot = false;
    bool windows = false;
    std::vector<Disk> disks{};
    std::size_t boot_disk = 0;
    std::vector<Nic> nics{};
    std::vector<std::string> omitted{}; ///< what cannot be imported: "the device vtpm"
    bool states_cores = false;          ///< the source has chosen CORES_PER_SOCKET
    std::string genid{};                ///< as a UUID; "": none
    /// As far as the source states it. Its first disk gives way to BOOT_DISK.
    std::vector<BootDevice> boot_order{};
    std::set<std::string> ignored_settings{}; ///< the names of those that are not imported

    /// As "vm add --firmware" takes it.
    [[nodiscard]] const char* firmware() const {
        return !uefi ? "bios" : secure_boot ? "uefi-secure" : "uefi";
    }
};

Result<Machine> parse_ovf(const site::Xml& envelope);
Result<Machine> parse_vmx(std::string_view bytes);

struct Checksum {
    std::string algorithm; ///< sha1, sha256 or sha512
    std::string file;
    std::string digest; ///< in lower case
};
Result<std::vector<Checksum>> parse_manifest(std::string_view bytes);

/// Decodes |22 in a VMX file, or %22 in a URL.
std::string unescaped(std::string_view text, char escape);
/// Of vm.genid and vm.genidX, so that the guest sees the same 16 bytes. "" if there is none.
std::string genid_of(std::string_view low, std::string_view high);
/// Sets the boot order, and the boot disk with it.
void set_boot_order(Machine& machine, std::vector<BootDevice> order);
/// Notes what the disk FILE loses of its MODE, and of being SHARED.
void note_disk_modes(Machine& machine, const std::string& file, std::string_view mode, bool shared);
/// Adds KEY to the ignored settings, unless it is off or is VMware's own bookkeeping.
void note_ignored_setting(Machine& machine, std::string_view key, std::string_view value);
/// FIRMWARE is "bios", "efi" or "".
Result<bool> is_uefi(std::string_view firmware);
/// Accepts colons, hyphens or no separators. "" stays "".
Result<std::string> canonical_mac(std::string_view text);

/// The bridge of each card. MAPPINGS are NETWORK=BRIDGE or MAC=BRIDGE; FALLBACK may be "".
Result<std::vector<std::string>> map_networks(const std::vector<Nic>& nics,
                                              const std::vector<std::string>& mappings,
                                              const std::string& fallback);

/// The devices that a guest has drivers for. The defaults suit one that was not converted.
struct GuestDrivers {
    std::string disk_bus = "sata";
    std::string nic_model = "e1000";
    bool legacy_virtio = false;
    bool q35 = true;
    bool windows = false;
};

/// a, b, ... z, aa, ab ...
std::string drive_letters(std::size_t index);
/// The input of "virt-v2v -i libvirtxml". FILES has a VMDK file for each disk.
site::Xml conversion_input(const Machine& machine, const std::vector<std::string>& files);
/// CONVERTED is the domain that virt-v2v wrote for MACHINE.
Result<GuestDrivers> drivers_of(const Machine& machine, const site::Xml& converted);
/// Sets the chipset, CPU topology, device models, boot order and link states of DOMAIN, which
/// already has the disks and interfaces of MACHINE.
Status adapt_domain(site::Xml& domain, const Machine& machine, const GuestDrivers& drivers);

} // namespace twinsite::vmware
