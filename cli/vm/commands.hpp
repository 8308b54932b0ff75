// The subcommands of `twinsite vm`.
#pragma once

#include "cli/commands.hpp"

namespace twinsite::cli {

struct AddVmOptions {
    site::VmWish wish; ///< its config is the file to take, wherever it lies; "" with LIKE
    std::string like;  ///< a VM whose domain XML is the model
    std::int64_t memory_mib = 0;
    std::int64_t cpus = 0;
    std::string image; ///< copied to its disk; in any format of qemu's
    bool yes = false;
};
Exit run_vm_add(const Options& options, const AddVmOptions& add);

} // namespace twinsite::cli
