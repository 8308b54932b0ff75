#include "cli/commands.hpp"
#include "cli/edited_topology.hpp"
#include "cli/machines.hpp"
#include "cli/removal.hpp"

#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/node_files.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::cli {

namespace {

using deploy::Step;

/// What remains of a LUN that the cluster has given up.
std::vector<Step> leftovers(const site::Lun& lun) {
    std::vector<Step> steps;
    for (const std::string& member : lun.members()) {
        steps.push_back(
            {.node = member,
             .what = fmt::format("remove the DRBD configuration of {}", lun.name),
             .program = {.argv = {"rm", "-f", "--", fmt::format("/etc/drbd.d/{}.res", lun.name)},
                         .input = {}}});
    }
    return steps;
}

} // namespace

Exit run_lun_add(const Options& options, const AddLunOptions& add) {
    if (is_unfinished(options)) {
        return finish_addition(options, add.use_disks);
    }
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    auto lun = site::new_lun(*loaded.topology, add.wish);
    if (!lun) {
        return report(options, lun.error(), Exit::usage);
    }
    if (lun->mirror.drbd == loaded.topology->drbd) {
        lun->mirror.drbd.clear(); // it follows the cluster's
    }
    if (lun->mirror.secret_file.empty()) {
        lun->mirror.secret_file = deploy::mirror_secret_file;
    }
    return add_and_deploy(options, setting("luns", lun->name, config::to_text(*lun)), add.yes,
                          add.use_disks);
}

Exit run_lun_remove(const Options& options, const RemoveOptions& remove) {
    if (is_unfinished(options)) {
        return run_sync(options, true);
    }
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    const site::Topology& before = *loaded.topology;
    const auto lun = std::find_if(before.luns.begin(), before.luns.end(),
                                  [&](const site::Lun& each) { return each.name == remove.name; });
    if (lun == before.luns.end() || remove.again != remove.name) {
        return report(options,
                      {ErrorKind::invalid_config,
                       lun == before.luns.end()
                           ? fmt::format("there is no LUN {}", remove.name)
                           : fmt::format("--confirm says {}, not {}", remove.again, remove.name)},
                      Exit::usage);
    }
    std::vector<NamedDisk> disks;
    disks.reserve(lun->volumes.size());
    for (const site::Volume& volume : lun->volumes) {
        disks.push_back({&*lun, &volume});
    }
    return take_away(options, before,
                     {.section = "luns",
                      .names = {remove.name},
                      .clean_up = [&] { return Machines(options, before).take(leftovers(*lun)); },
                      .disks = std::move(disks),
                      .delete_data = remove.delete_data},
                     remove.yes);
}

} // namespace twinsite::cli
