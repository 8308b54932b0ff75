// How a domain XML refers to the volume with its UEFI variables and TPM state:
//   <metadata><firmware:state xmlns:firmware="URI"><disk>...</disk></firmware:state></metadata>
#pragma once

#include <string>
#include <string_view>

namespace twinsite::firmware_state {

inline constexpr const char* namespace_uri = "urn:twinsite:firmware:1";
inline constexpr const char* namespace_prefix = "firmware";
/// The target of that <disk>. qemu does not open it, and libvirt does not list it.
inline constexpr const char* device = "firmware";
inline constexpr const char* program = "twinsite-firmware-state";
/// Begins its messages, which libvirt appends to a long one of its own.
inline constexpr const char* error_prefix = "firmware volume: ";

/// Relative to directory(). Without the mount, the first has no parent directory, so libvirt cannot
/// start the VM with new state.
inline constexpr const char* variables_file = "/uefi/VARS.fd";
inline constexpr const char* tpm_file = "/tpm2/tpm2-00.permall";

/// Where libvirt keeps a domain's TPM, and where the state is mounted. UUID is in canonical form.
inline std::string directory(std::string_view uuid) {
    return "/var/lib/libvirt/swtpm/" + std::string(uuid);
}

} // namespace twinsite::firmware_state
