// One more disk for a LUN, or one less, while its others serve.
#include "cli/commands.hpp"
#include "cli/edited_topology.hpp"
#include "cli/names.hpp"
#include "cli/removal.hpp"
#include "cli/running_copies.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/domain.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace twinsite::cli {

namespace {

constexpr Milliseconds to_let_go{60000};
constexpr Milliseconds look_again{1000};

/// VMs that had the only disk of LUN go on with that one alone.
Result<std::string> with_named_disks(std::string text, const site::Topology& before,
                                     const site::Lun& lun) {
    text = TRY(setting("luns", lun.name, config::to_text(lun))(text));
    for (const site::Vm& vm : before.vms) {
        std::vector<std::string> disks = vm.disks();
        const auto whole = std::find(disks.begin(), disks.end(), lun.name);
        if (whole != disks.end()) {
            *whole = site::volume_name(lun, lun.volumes.front());
            text = TRY(config::set_member(text,
                                          std::array<std::string_view, 3>{"vms", vm.name, "luns"},
                                          fmt::format("[\"{}\"]", join(disks, "\", \""))));
        }
    }
    return text;
}

Edit adding(const site::Topology& before, const site::Lun& lun, const std::string& name) {
    return [&before, &lun, &name](const std::string& text) -> Result<std::string> {
        const auto old = std::find_if(before.luns.begin(), before.luns.end(),
                                      [&](const site::Lun& each) { return each.name == lun.name; });
        const auto volume =
            std::find_if(lun.volumes.begin(), lun.volumes.end(),
                         [&](const site::Volume& each) { return each.name == name; });
        if (old->volumes.size() == lun.volumes.size()) {
            return text; // an interrupted run has written it
        }
        return old->has_named_volumes()
                   ? config::set_member(
                         text, std::array<std::string_view, 4>{"luns", lun.name, "volumes", name},
                         config::to_text(*volume))
                   : with_named_disks(text, before, lun);
    };
}

Status may_leave(const site::Topology& topology, const NamedDisk& disk,
                 const RemoveOptions& remove) {
    if (remove.again != remove.name) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("--confirm says {}, not {}", remove.again, remove.name));
    }
    if (disk.lun->volumes.size() == 1) {
        return fail(ErrorKind::conflict,
                    fmt::format("{0} is the only disk of {1}: \"twinsite lun remove {1}\"",
                                remove.name, disk.lun->name));
    }
    TRY(site::may_change_volumes(*disk.lun));
    for (const site::Vm& vm : topology.vms) {
        if (vm.uses(*disk.lun, *disk.volume)) {
            const auto disks = vm.disks();
            const bool whole = std::find(disks.begin(), disks.end(), disk.lun->name) != disks.end();
            return fail(ErrorKind::conflict,
                        whole ? fmt::format("{} uses all of {}: name its volumes in the topology "
                                            "first",
                                            vm.name, disk.lun->name)
                              : fmt::format("{} uses {}", vm.name, remove.name));
        }
    }
    return {};
}

/// The target has been told to let go of the device, and does so in a moment.
Status take_when_free(Machines& machines, const std::vector<deploy::Step>& steps) {
    SystemClock clock;
    for (const deploy::Step& step : steps) {
        machines.progress().doing(step.node, step.what);
        const bool done = poll_until(clock, Deadline::after(clock, to_let_go), look_again, [&] {
            const auto output = machines.run(step);
            return output && output->ok();
        });
        if (!done) {
            TRY(machines.take({step})); // which says why
        }
    }
    return {};
}

/// The cluster does not export it any more.
Status let_go(const Options& options, const site::Topology& before, const NamedDisk& disk) {
    site::Topology after = before;
    site::Lun& lun = after.luns.at(static_cast<std::size_t>(disk.lun - before.luns.data()));
    std::erase(lun.volumes, *disk.volume);
    Machines machines(options, after);
    TRY(machines.collect_files());
    machines.look(Machines::Scope::storage);
    auto copies = TRY(running_copies(machines, lun));
    return take_when_free(machines, deploy::leaving_steps(lun, *disk.volume, std::move(copies)));
}

} // namespace

Exit run_volume_add(const Options& options, AddVolumeOptions add) {
    const auto slash = add.name.find('/');
    if (slash == std::string::npos) {
        return report(options,
                      {ErrorKind::invalid_config,
                       fmt::format("\"{}\" is not of the form LUN/VOLUME", printable(add.name))},
                      Exit::usage);
    }
    add.wish.lun = add.name.substr(0, slash);
    add.wish.name = add.name.substr(slash + 1);
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    const auto lun = site::with_volume(*loaded.topology, add.wish);
    if (!lun) {
        return report(options, lun.error(), Exit::usage);
    }
    return add_and_deploy(options, adding(*loaded.topology, *lun, add.wish.name), add.yes,
                          add.use_disks);
}

Exit run_volume_remove(const Options& options, const RemoveOptions& remove) {
    if (is_unfinished(options)) {
        return run_sync(options, true);
    }
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    const site::Topology& before = *loaded.topology;
    const auto disk = find_disk(before, remove.name);
    if (!disk) {
        return report(options, disk.error(), Exit::usage);
    }
    if (const auto may = may_leave(before, *disk, remove); !may) {
        return report(options, may.error(),
                      may.error().kind == ErrorKind::invalid_config ? Exit::usage : Exit::findings);
    }
    return take_away(options, before,
                     {.section = "luns",
                      .names = {},
                      .prepare =
                          [&](const std::string& text) {
                              return config::remove_member(
                                  text,
                                  std::array<std::string_view, 4>{"luns", disk->lun->name,
                                                                  "volumes", disk->volume->name});
                          },
                      .clean_up = [&] { return let_go(options, before, *disk); },
                      .disks = {*disk},
                      .delete_data = remove.delete_data},
                     remove.yes);
}

} // namespace twinsite::cli
