// The subcommands of `twinsite vm`.
#pragma once

#include "cli/commands.hpp"

#include <twinsite/site/addition.hpp>

namespace twinsite::cli {

/// Paths of files on this host.
struct CloudInitFiles {
    std::vector<std::string> ssh_keys;
    std::string user_data;
    std::string network_config;

    [[nodiscard]] bool empty() const {
        return ssh_keys.empty() && user_data.empty() && network_config.empty();
    }
};

struct AddVmOptions {
    site::VmWish wish; ///< its config is the file to copy, if one is given
    std::string like;  ///< a VM whose domain XML is the model
    std::int64_t memory_mib = 0;
    std::int64_t cpus = 0;
    std::string image; ///< imported to its first disk; in any format that qemu-img reads
    bool yes = false;
    std::string site{};        ///< create its volume on a LUN of this site
    std::int64_t disk_mib = 0; ///< of the new volume; 0: the size of the image
    CloudInitFiles cloud_init{};
    // For virt-install, which is used if there is neither a file nor a model.
    std::vector<std::string> bridges{};
    std::string osinfo = "linux2020";
    std::string cpu_model{};
};
Exit run_vm_add(const Options& options, const AddVmOptions& add);

struct FixVmOptions {
    std::vector<std::string> names;
    bool all = false;
    std::string vm_config_dir; ///< change the copies in this directory, without a cluster
    bool yes = false;
};
Exit run_vm_fix(const Options& options, const FixVmOptions& fix);

} // namespace twinsite::cli
