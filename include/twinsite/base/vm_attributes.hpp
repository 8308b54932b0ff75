// Meta attributes of a VM's resource, by which the command tells the agent on every node that it
// is working on the VM's disks.
#pragma once

namespace twinsite::vm_attribute {

/// A sentence: why the VM must not be started.
inline constexpr const char* start_refused = "start_refused";
/// The source of a disk, as libvirt names it. A domain XML without it is out of date.
inline constexpr const char* required_disk = "required_disk";
/// The device ("vda") that is being copied. A migration cancels the copy.
inline constexpr const char* block_copy = "block_copy";

} // namespace twinsite::vm_attribute
