// The command line of `twinsite vm`.
#pragma once

#include "cli/common_arguments.hpp"

namespace twinsite::cli {

inline void describe_vms(CLI::App& app, Arguments& all) {
    auto* vm = app.add_subcommand("vm", "Add or remove a VM");
    vm->require_subcommand(1);
    auto* add = vm->add_subcommand("add", "Add a VM; its home is that of its LUN");
    site::VmWish& wish = all.add_vm.wish;
    add->add_option("NAME", wish.name, "Its name")->required();
    auto* config =
        add->add_option("--config", wish.config, "Its domain XML; it is copied to every host");
    add->add_option("--like", all.add_vm.like, "Make its domain XML from that of this VM")
        ->excludes(config);
    add->add_option("--memory-mib", all.add_vm.memory_mib, "With --like: its memory")
        ->check(CLI::Range(std::int64_t{1}, std::int64_t{1} << 40))
        ->excludes(config);
    add->add_option("--cpus", all.add_vm.cpus, "With --like: its CPUs")
        ->check(CLI::Range(std::int64_t{1}, std::int64_t{65536}))
        ->excludes(config);
    add->add_option("--image", all.add_vm.image,
                    "Disk image to copy to the LUN first, in any format that qemu reads");
    add->add_option("--lun", wish.luns, "LUN or LUN/VOLUME of its disks; may be repeated")
        ->required()
        ->allow_extra_args(false);
    add->add_flag("--yes", all.add_vm.yes, only_shown);
    add->callback([&all] { all.action = [&all] { return run_vm_add(all.options, all.add_vm); }; });

    auto* remove = vm->add_subcommand("remove", "Shut a VM down and remove it; its disks stay");
    add_removal(remove, all.remove_vm, only_planned);
    remove->callback(
        [&all] { all.action = [&all] { return run_vm_remove(all.options, all.remove_vm); }; });
}

} // namespace twinsite::cli
