// The files of a VMware VM. They are never modified.
#pragma once

#include "lib/operations/vmware/workspace.hpp"

#include <twinsite/vmware/machine.hpp>

namespace twinsite::operations {

struct VmwareSource {
    enum class Kind { ova, ovf, vmx };

    std::filesystem::path path{}; ///< absolute
    Kind kind = Kind::ova;
    vmware::Machine machine{}; ///< with the capacity of every disk
    /// The OVF file and the sizes of the files, relative to the archive or to the directory of
    /// PATH.
    std::filesystem::path descriptor{};
    std::map<std::string, std::int64_t> members{};
    std::vector<std::filesystem::path> files{}; ///< on this host: all that the import reads
};

/// Changes whenever one of FILES does.
std::string files_fingerprint(const std::vector<std::filesystem::path>& files);

/// Reads only metadata. Fails if a file is missing or truncated, or if the VM seems to be running.
Result<VmwareSource> open_vmware_source(Environment& env, const std::string& path);

/// Unpacks and verifies the source. Returns a VMDK file for each disk.
Result<std::vector<std::string>> stage_disks(Environment& env, const VmwareSource& source,
                                             const ImportWorkspace& workspace);

} // namespace twinsite::operations
