#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/catch_up.hpp>
#include <twinsite/deploy/sync.hpp>
#include <twinsite/operations/disks/running_copies.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/site/addition.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <random>

namespace twinsite::operations {

namespace {

using deploy::RunningCopy;

/// DRBD keeps the lowest bit for itself.
std::string new_drbd_generation() {
    std::random_device random;
    return fmt::format("{:08X}{:08X}", random() | 1U, random() & ~1U);
}

Result<RunningCopy> running_copy_on(Machines& machines, const site::Lun& lun,
                                    const std::string& node) {
    const auto report = machines.reports().find(node);
    const auto* file = machines.file(node, fmt::format("/etc/drbd.d/{}.res", lun.name));
    if (report == machines.reports().end() || file == nullptr) {
        return fail(ErrorKind::unreachable, node + " does not answer");
    }
    RunningCopy copy{
        .node = node, .file = *file, .changes = {.runs = false, .joining = {}, .leaving = {}}};
    for (const deploy::MirrorReport& mirror : report->second.mirrors) {
        copy.promoted |= mirror.name == lun.name && mirror.promoted != deploy::Promoted::no;
    }
    const auto rehearsals = deploy::rehearsals(report->second, node, true, [&](const auto& path) {
        return path == file->path ? file : nullptr;
    });
    for (const deploy::Rehearsal& rehearsal : rehearsals) {
        const auto said = TRY(machines.run(rehearsal.look));
        if (!said.ok()) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("{}: drbdadm rejects the new configuration of {}: {}", node,
                                    lun.name, printable(said.error_text(), 200)));
        }
        copy.changes = deploy::volume_changes(said.out);
    }
    return copy;
}

/// Their metadata are made before the first node takes the volume.
Result<std::vector<deploy::Step>> steps_for_disks(Machines& machines,
                                                  const site::Topology& topology,
                                                  const site::Lun& lun, const site::Volume& volume,
                                                  const deploy::Reports& proven) {
    auto disks = deploy::new_disks(topology, proven, volume);
    std::erase_if(disks, [absent = machines.left_out(lun)](const deploy::NewDisk& disk) {
        return absent.contains(disk.at.node);
    });
    for (deploy::NewDisk& disk : disks) {
        if (std::ranges::any_of(proven.at(disk.at.node).disks, [&](const auto& each) {
                return each.device == disk.at.disk && !each.missing;
            })) {
            disk.bytes = TRY(disk_bytes(machines, disk.at));
        }
        if (deploy::may_have_generation(machines.reports(), disk.at)) {
            const auto said = TRY(machines.run(deploy::ask_for_generation(lun, volume, disk.at)));
            disk.generation = TRY(deploy::generation_in(said));
        }
    }
    return deploy::metadata_steps(lun, volume, disks, new_drbd_generation());
}

std::ptrdiff_t copies_lacking(const std::vector<RunningCopy>& copies, const site::Volume& volume) {
    return std::ranges::count_if(copies, [&](const RunningCopy& copy) {
        return copy.changes.joining.contains(volume.drbd_minor());
    });
}

/// A mirror that lacks all of its volumes is only about to start.
bool joins_everywhere(const std::vector<RunningCopy>& copies, const site::Lun& lun,
                      const site::Volume& volume) {
    return !copies.empty() && copies_lacking(copies, volume) == std::ssize(copies) &&
           std::ranges::any_of(lun.volumes, [&](const site::Volume& other) {
               return copies_lacking(copies, other) == 0;
           });
}

Error may_not_join(const site::Lun& lun, const std::string& node) {
    return {ErrorKind::conflict,
            fmt::format(
                "the mirror {} is not running on {}; all replicas must be running to add a volume",
                lun.name, node)};
}

bool all_copies_stopped(const std::vector<RunningCopy>& copies) {
    return std::none_of(copies.begin(), copies.end(),
                        [](const RunningCopy& copy) { return copy.changes.runs; });
}

/// Some disk of a LUN that has data: its next start would fail.
bool lacks_metadata(const deploy::Reports& reports, const site::Lun& lun) {
    const bool has_data = std::any_of(reports.begin(), reports.end(), [&](const auto& report) {
        const auto& mirrors = report.second.mirrors;
        return std::any_of(mirrors.begin(), mirrors.end(), [&](const deploy::MirrorReport& each) {
            return each.name == lun.name && each.copy == deploy::Copy::data;
        });
    });
    return has_data &&
           std::any_of(lun.volumes.begin(), lun.volumes.end(), [&](const site::Volume& volume) {
               return std::none_of(volume.replicas.begin(), volume.replicas.end(),
                                   [&](const site::Replica& at) {
                                       return deploy::may_have_generation(reports, at);
                                   });
           });
}

Result<std::vector<deploy::Step>> steps_for_lun(Machines& machines, const site::Topology& topology,
                                                const site::Lun& lun,
                                                const deploy::Reports& proven) {
    auto copies = TRY(running_copies(machines, lun));
    if (!copies.empty() && all_copies_stopped(copies) && lacks_metadata(machines.reports(), lun)) {
        return fail(may_not_join(lun, copies.front().node));
    }
    std::vector<deploy::Step> steps;
    std::size_t joining = 0;
    for (const site::Volume& volume : lun.volumes) {
        const auto without = copies_lacking(copies, volume);
        if (joins_everywhere(copies, lun, volume)) {
            const auto more = TRY(steps_for_disks(machines, topology, lun, volume, proven));
            steps.insert(steps.end(), more.begin(), more.end());
        }
        joining += without > 0 ? 1 : 0;
    }
    if (joining == 0 || joining == lun.volumes.size()) {
        return std::vector<deploy::Step>(); // with all of them missing, it is only about to start
    }
    TRY(site::may_change_volumes(lun));
    for (const RunningCopy& copy : copies) {
        if (!copy.changes.runs) {
            return fail(may_not_join(lun, copy.node));
        }
    }
    const auto more = deploy::joining_steps(lun, std::move(copies));
    steps.insert(steps.end(), more.begin(), more.end());
    return steps;
}

} // namespace

Result<std::vector<RunningCopy>> running_copies(Machines& machines, const site::Lun& lun) {
    std::vector<RunningCopy> copies;
    const site::NodeNames absent = machines.left_out(lun);
    for (const site::Replica& replica : lun.replicas()) {
        if (!absent.contains(replica.node)) {
            copies.push_back(TRY(running_copy_on(machines, lun, replica.node)));
        }
    }
    return copies;
}

Result<std::vector<deploy::Step>> steps_to_begin_alone(Machines& machines, const site::Lun& lun,
                                                       const deploy::Reports& proven) {
    std::vector<deploy::Step> steps;
    for (const site::Volume& volume : lun.volumes) {
        const auto more = TRY(steps_for_disks(machines, machines.topology(), lun, volume, proven));
        steps.insert(steps.end(), more.begin(), more.end());
    }
    return steps;
}

Status check_single_replica(const Machines& machines, const NamedDisk& disk, bool is_new_lun) {
    const site::Lun& lun = *disk.lun;
    const site::NodeNames absent = machines.left_out(lun);
    if (absent.empty()) {
        return {};
    }
    const std::string name = name_of(disk);
    const std::string& node = *absent.begin();
    const auto refuse = [&](std::string_view why) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} cannot be created or grown without {}: {}", name, node, why));
    };
    if (lun.mirror.drbd == "9" || lun.members().size() > 2) {
        return refuse("that requires DRBD 8.4");
    }
    if (absent.size() > 1) {
        return refuse("no replica is available");
    }
    if (is_new_lun && site::capabilities_of(lun).image_files) {
        return refuse("a new datastore needs both replicas");
    }
    if (!deploy::can_follow(machines.topology(), *disk.volume, node)) {
        return refuse("its disk there is not in that node's pool");
    }
    if (!is_new_lun) {
        const Live live = TRY(read_cluster(machines.env()));
        TRY(promoted_on(live.state, lun).map([](const std::string&) {}));
    }
    machines.env().reporter.warning(fmt::format(
        "warning: {} has only one replica until {} has returned and caught up", name, node));
    return {};
}

Result<std::int64_t> disk_bytes(Machines& machines, const site::Replica& at) {
    const auto output =
        TRY(machines.run({at.node,
                          "read the size of " + at.disk,
                          {.argv = {"blockdev", "--getsize64", at.disk}, .input = {}}}));
    return parse_integer(trim(output.out), 1, INT64_MAX).map_error([&](const Error&) {
        return Error{ErrorKind::internal,
                     fmt::format("{}: cannot read the size of {}: {}", at.node, at.disk,
                                 printable(output.error_text(), 200))};
    });
}

Result<std::set<std::string>> joining_devices(Machines& machines, const site::Topology& topology) {
    std::set<std::string> devices;
    for (const site::Lun& lun : topology.luns) {
        if (lun.volumes.size() < 2) {
            continue;
        }
        const auto copies = TRY(running_copies(machines, lun));
        for (const site::Volume& volume : lun.volumes) {
            if (joins_everywhere(copies, lun, volume)) {
                devices.insert(volume.device);
            }
        }
    }
    return devices;
}

Result<std::vector<deploy::Step>> steps_to_join(Machines& machines, const site::Topology& topology,
                                                const deploy::Reports& proven) {
    std::vector<deploy::Step> steps;
    for (const site::Lun& lun : topology.luns) {
        if (lun.volumes.size() > 1) {
            const auto more = TRY(steps_for_lun(machines, topology, lun, proven));
            steps.insert(steps.end(), more.begin(), more.end());
        }
    }
    return steps;
}

} // namespace twinsite::operations
