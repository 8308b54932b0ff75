// Everything that `vm add` works out and checks before it changes anything.
#pragma once

#include "lib/operations/provision/stages.hpp"
#include "lib/operations/provision/vm_firmware.hpp"
#include "lib/operations/provision/vm_media.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/operations/domains.hpp>

namespace twinsite::operations {

struct VmDesign {
    std::vector<DesignedDisk> disks; ///< the first one, and the additional new ones
    Edit add_volumes = unchanged;
    EditedTopology storage; ///< with those volumes, but without the VM
    bool is_copy = false;   ///< a step of the clone command writes the disks
    std::vector<IsoImage> isos;
    FirmwareDesign firmware; ///< its volume is the last of the disks
    site::VmDomain guest;
    PendingFiles files; ///< the domain XML and any cloud-init image
};

Result<VmDesign> design_vm(Environment& env, const site::Topology& topology,
                           const AddVmRequest& add);

/// Checks the new VM together with the others, and reports its warnings. Findings that concern
/// only other VMs are no reason to refuse it.
Status check_designed_vm(Environment& env, const VmDesign& design);

/// PREFERRED, otherwise the first LUN of the site HOME that can take another volume.
Result<std::string> lun_for_new_volumes(const site::Topology& topology, const std::string& home,
                                        const std::string& preferred);
/// The same, or PREFERRED if it holds image files.
Result<std::string> lun_for_new_disks(const site::Topology& topology, const std::string& home,
                                      const std::string& preferred);
/// Returns the name of the new device.
std::string add_named_disk(site::Xml& domain, const site::Xml& live, const site::Topology& topology,
                           const NamedDisk& disk);
/// "red/web-2".
std::string additional_disk_name(const site::Topology& topology, const std::string& lun,
                                 const std::string& vm, int number);
/// Of a size such as "40G".
Result<std::int64_t> parse_disk_mib(const std::string& text);

/// The domain that virt-install proposes, with a machine type and a CPU that every compute host
/// provides. Its disk is a placeholder. Changes nothing on the hosts.
Result<DomainFile> generate_domain(Environment& env, const site::Topology& topology,
                                   const AddVmRequest& add);

/// Error conflict: a compute host lacks the UEFI firmware or the number of CPUs that ADD asks for.
Status check_host_capabilities(Environment& env, const site::Topology& topology,
                               const AddVmRequest& add, site::Xml domain);

/// The ISO 9660 image for cloud-init, which configures a guest once for each INSTANCE_ID.
Result<std::string> make_seed_image(Environment& env, const CloudInitFiles& files,
                                    const std::string& host_name, const std::string& instance_id);

/// "+UID:+GID" of QEMU on this host, according to libvirt. Debian's if that does not respond.
std::string qemu_owner(Environment& env);

} // namespace twinsite::operations
