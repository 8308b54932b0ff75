// The command lines of `twinsite lun` and `twinsite volume`.
#pragma once

#include "cli/common_arguments.hpp"

namespace twinsite::cli {

inline void add_size(CLI::App* command, std::int64_t& size_mib, const char* what) {
    command->add_option("--size-mib", size_mib, what)
        ->required()
        ->check(CLI::Range(std::int64_t{1}, std::int64_t{1} << 40));
}

inline void describe_growth(CLI::App* grow, Arguments& all) {
    grow->add_option("NAME", all.grow.name, "LUN or LUN/VOLUME")->required();
    add_size(grow, all.grow.size_mib, "New size in MiB");
    grow->add_flag("--yes", all.grow.yes, only_planned);
    grow->callback([&all] { all.action = [&all] { return run_lun_grow(all.options, all.grow); }; });
}

inline void describe_luns(CLI::App& app, Arguments& all) {
    auto* lun =
        app.add_subcommand("lun", "Add, grow or remove a LUN, with its disks and its target");
    lun->require_subcommand(1);
    auto* add = lun->add_subcommand("add", "Add a LUN, configured like the existing ones");
    site::LunWish& wish = all.add_lun.wish;
    add->add_option("NAME", wish.name, "Name of the LUN")->required();
    add->add_option("--home", wish.home, "Home site, where the LUN is normally promoted")
        ->required();
    add_size(add, wish.size_mib, "Size in MiB");
    add->add_option("--ip", wish.ip, "IP address of the iSCSI target");
    add->add_option("--second-ip", wish.second_ip,
                    "IP address of the target on a second storage network");
    add->add_option("--disk", wish.disks,
                    "NODE:DEVICE, one per site; by default disks are created in the nodes' pools")
        ->allow_extra_args(false);
    add_use_disk(add, all.add_lun.use_disks);
    add->add_flag("--yes", all.add_lun.yes, only_shown);
    add->callback(
        [&all] { all.action = [&all] { return run_lun_add(all.options, all.add_lun); }; });

    describe_growth(lun->add_subcommand("grow", "Grow a LUN online"), all);

    auto* remove = lun->add_subcommand("remove", "Remove a LUN that no VM uses; its data is kept");
    add_removal(remove, all.remove_lun, only_planned);
    remove->add_flag("--delete-data", all.remove_lun.delete_data,
                     "Delete its logical volumes, too");
    remove->callback(
        [&all] { all.action = [&all] { return run_lun_remove(all.options, all.remove_lun); }; });
}

inline void describe_volumes(CLI::App& app, Arguments& all) {
    auto* volume =
        app.add_subcommand("volume", "Add, grow or remove a volume while its LUN stays online");
    volume->require_subcommand(1);
    auto* add = volume->add_subcommand("add", "Add a disk to a LUN");
    site::VolumeWish& wish = all.add_volume.wish;
    add->add_option("NAME", all.add_volume.name, "LUN/VOLUME")->required();
    add_size(add, wish.size_mib, "Size in MiB");
    add->add_option("--disk", wish.disks,
                    "NODE:DEVICE, one per site; by default disks are created in the nodes' pools")
        ->allow_extra_args(false);
    add->add_option("--name-first", wish.name_first,
                    "Name for the existing disk of a LUN that has no named volumes");
    add_use_disk(add, all.add_volume.use_disks);
    add->add_flag("--yes", all.add_volume.yes, only_shown);
    add->callback(
        [&all] { all.action = [&all] { return run_volume_add(all.options, all.add_volume); }; });

    describe_growth(volume->add_subcommand("grow", "Grow a volume online"), all);

    auto* remove =
        volume->add_subcommand("remove", "Remove a disk that no VM uses; its data is kept");
    add_removal(remove, all.remove_volume, only_planned);
    remove->add_flag("--delete-data", all.remove_volume.delete_data,
                     "Delete its logical volumes, too");
    remove->callback([&all] {
        all.action = [&all] { return run_volume_remove(all.options, all.remove_volume); };
    });
}

} // namespace twinsite::cli
