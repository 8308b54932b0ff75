// The command line of `twinsite vm`.
#pragma once

#include "cli/common_arguments.hpp"

#include <twinsite/base/text.hpp>

#include <memory>

namespace twinsite::cli {

/// A size with a unit, rounded up to whole MiB.
inline CLI::Option* add_size_with_unit(CLI::App* command, const std::string& flag,
                                       std::int64_t& mib, const std::string& help) {
    const auto store = [flag, &mib](const std::string& text) {
        const std::size_t unit = text.find_first_not_of("0123456789");
        const std::uint64_t bytes =
            unit == std::string::npos
                ? 0
                : parse_data_size(text.substr(0, unit), text.substr(unit)).value_or(0);
        if (bytes == 0) {
            throw CLI::ValidationError(
                flag, "expected a positive whole number with a unit, such as 512M or 40G");
        }
        mib = static_cast<std::int64_t>((bytes - 1) >> 20) + 1;
    };
    return command->add_option_function<std::string>(flag, store, help)->type_name("SIZE");
}

inline void describe_vm_hardware(CLI::App* add, AddVmOptions& how) {
    auto* config = add->add_option("--config", how.wish.config,
                                   "Use this domain XML instead of generating one");
    auto* like = add->add_option("--like", how.like, "Derive the domain XML from that of this VM")
                     ->excludes(config);
    auto* memory =
        add_size_with_unit(add, "--memory", how.memory_mib, "Memory, such as 4G")->excludes(config);
    add->add_option("--memory-mib", how.memory_mib, "Memory in MiB")
        ->check(CLI::Range(std::int64_t{1}, std::int64_t{1} << 40))
        ->excludes(config, memory);
    add->add_option("--cpus", how.cpus, "Number of virtual CPUs (default: 1, or as with --like)")
        ->check(CLI::Range(std::int64_t{1}, std::int64_t{65536}))
        ->excludes(config);
    add->add_option("--bridge", how.bridges, "Host bridge to connect to; may be repeated")
        ->type_name("BRIDGE")
        ->allow_extra_args(false)
        ->excludes(config, like);
    add->add_option("--osinfo", how.osinfo,
                    "Guest OS from \"virt-install --osinfo list\" (default: " + how.osinfo + ")")
        ->type_name("ID")
        ->excludes(config, like);
    add->add_option("--cpu-model", how.cpu_model,
                    "CPU model (default: the best that all compute hosts provide)")
        ->type_name("MODEL")
        ->excludes(config, like);
}

inline void describe_vm_contents(CLI::App* add, AddVmOptions& how) {
    auto* site = add->add_option("--site", how.site, "Create a volume for the VM in this site")
                     ->type_name("SITE");
    add->add_option("--lun", how.wish.luns, "LUN or LUN/VOLUME to use instead; may be repeated")
        ->allow_extra_args(false)
        ->excludes(site);
    add_size_with_unit(add, "--disk-size", how.disk_mib,
                       "Size of the new volume, such as 40G (default: that of the image)");
    add->add_option("--image", how.image,
                    "Disk image to import, in any format that qemu-img reads");
    add->add_option("--ssh-key", how.cloud_init.ssh_keys,
                    "Public key for cloud-init to install; may be repeated")
        ->type_name("FILE")
        ->allow_extra_args(false);
    add->add_option("--user-data", how.cloud_init.user_data, "User data for cloud-init")
        ->type_name("FILE");
    add->add_option("--network-config", how.cloud_init.network_config,
                    "Network configuration for cloud-init")
        ->type_name("FILE");
}

inline void describe_vms(CLI::App& app, Arguments& all) {
    auto* vm = app.add_subcommand("vm", "Add, correct or remove a VM");
    vm->require_subcommand(1);
    auto* add = vm->add_subcommand("add", "Create a VM and start it");
    add->add_option("NAME", all.add_vm.wish.name, "Name of the new VM")->required();
    describe_vm_contents(add, all.add_vm);
    describe_vm_hardware(add, all.add_vm);
    add->add_flag("--yes", all.add_vm.yes, only_shown);
    add->callback([&all] { all.action = [&all] { return run_vm_add(all.options, all.add_vm); }; });

    auto* fix = vm->add_subcommand("fix", "Add the settings that failover needs to a domain XML");
    const auto how = std::make_shared<FixVmOptions>();
    auto* names = fix->add_option("NAME", how->names, "The VMs to correct");
    fix->add_flag("--all", how->all, "Correct every VM")->excludes(names);
    fix->add_option("--vm-config-dir", how->vm_config_dir,
                    "Correct the files NAME.xml in this directory, without contacting any node");
    fix->add_flag("--yes", how->yes, "Write the files; without --yes, only show the differences");
    fix->callback(
        [&all, how] { all.action = [&all, how] { return run_vm_fix(all.options, *how); }; });

    auto* remove = vm->add_subcommand("remove", "Shut down and remove a VM, but keep its disks");
    add_removal(remove, all.remove_vm, only_planned);
    remove->callback(
        [&all] { all.action = [&all] { return run_vm_remove(all.options, all.remove_vm); }; });
}

} // namespace twinsite::cli
