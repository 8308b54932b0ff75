#include "lib/deploy/disks.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/deploy/disk_preparation.hpp>
#include <twinsite/deploy/volumes.hpp>
#include <twinsite/site/domain.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::deploy {

namespace {

using site::Lun;
using site::Volume;
using site::volume_name;

constexpr Milliseconds drbd_timeout{60000};

bool is_nine(const Lun& lun) {
    return lun.mirror.drbd == "9";
}

Step step(const std::string& node, std::string what, std::vector<std::string> argv,
          Milliseconds timeout = drbd_timeout) {
    return {node, std::move(what), {.argv = std::move(argv), .input = {}, .timeout = timeout}};
}

/// drbdmeta(8) without drbdadm, which would need a file that names the volume.
Step drbdmeta(const Lun& lun, const Volume& volume, const site::Replica& at, std::string what,
              std::vector<std::string> words) {
    std::vector<std::string> argv{"drbdmeta", std::to_string(volume.drbd_minor()),
                                  is_nine(lun) ? "v09" : "v08", at.disk, "internal"};
    argv.insert(argv.end(), words.begin(), words.end());
    return step(at.node, std::move(what), std::move(argv));
}

/// What 9 keeps for each peer stays as it is; its commands want one named all the same.
std::vector<std::string> of_some_peer(const Lun& lun, std::vector<std::string> words) {
    if (is_nine(lun)) {
        words.insert(words.begin(), "--node-id=0");
    }
    return words;
}

Step make_metadata(const Lun& lun, const Volume& volume, const site::Replica& at) {
    std::vector<std::string> words{"create-md"};
    if (is_nine(lun)) {
        words.push_back(std::to_string(volume.replicas.size() - 1)); // peers with a copy
    }
    return drbdmeta(lun, volume, at, "make the metadata of " + volume_name(lun, volume), words);
}

/// Consistent and up to date; to 8.4 also that the peer is outdated, or a disk that is attached
/// while its peer is not there would be Consistent only (drbd_adm_attach in drbd_nl.c).
Step set_generation(const Lun& lun, const Volume& volume, const site::Replica& at,
                    const std::string& generation) {
    const std::string identifiers = generation + (is_nine(lun) ? "::::1:1" : "::::1:1::::1");
    return drbdmeta(lun, volume, at,
                    "declare the disks of " + volume_name(lun, volume) + " the same",
                    of_some_peer(lun, {"set-gi", "--force", identifiers}));
}

/// Unless its metadata state a size, DRBD 8.4 marks the whole disk as out of sync when it attaches.
/// drbdmeta has no other command that sets the size.
Step record_size(const Lun& lun, const Volume& volume, const site::Replica& at,
                 std::int64_t disk_bytes) {
    const std::string file = "/run/twinsite-metadata"; // it cannot read a pipe
    Step restore = drbdmeta(lun, volume, at, "record the size of " + volume_name(lun, volume),
                            {"restore-md", "--force", file});
    const std::string dump =
        fmt::format("version \"v08\";\n"
                    "uuid {{ 0x0000000000000004; {0}; {0}; {0}; flags 0x00000080; }}\n"
                    "la-size-sect {1};\nbm-byte-per-bit 4096;\ndevice-uuid {0};\n"
                    "la-peer-max-bio-size 0;\nal-stripes 1;\nal-stripe-size-4k 8;\nbm {{ }}\n",
                    "0x0000000000000000", drbd_data_bytes(disk_bytes) / 512);
    restore.files = {{.path = file, .content = dump, .mode = 0600}};
    return restore;
}

Status check_blank(const NewDisk& disk) {
    if (disk.blank) {
        return {};
    }
    if (!disk.generation) {
        return fail(disk_holds_data(disk.at));
    }
    return fail(ErrorKind::conflict,
                fmt::format("{} on {} has data of an earlier mirror that does not match the other "
                            "disk; delete it if it is no longer needed",
                            disk.at.disk, disk.at.node));
}

} // namespace

Error disk_holds_data(const site::Replica& at) {
    return {
        ErrorKind::conflict,
        fmt::format("{} on {} was used before and contains data; to erase it, add --use-disk {}",
                    at.disk, at.node, name_of_disk(at.node, at.disk))};
}

VolumeChanges volume_changes(std::string_view rehearsed) {
    VolumeChanges changes;
    for (const std::string_view line : lines(rehearsed)) {
        // "drbdsetup-84 new-minor red 2 2", "drbdsetup-84 del-minor 2"
        const auto words = split(line);
        const auto minor = [&](std::size_t at) {
            return at < words.size() ? parse_integer(words[at], 0, INT32_MAX).value_or(-1) : -1;
        };
        if (words.size() < 2) {
            continue;
        }
        if (words[1] == "new-resource") {
            return {.runs = false, .joining = {}, .leaving = {}};
        }
        if (words[1] == "new-minor") {
            changes.joining.insert(minor(3));
        } else if (words[1] == "del-minor") {
            changes.leaving.insert(minor(2));
        }
    }
    return changes;
}

std::vector<NewDisk> new_disks(const site::Topology& topology, const Reports& reports,
                               const Volume& volume) {
    std::vector<NewDisk> disks;
    for (const site::Replica& at : volume.replicas) {
        const DiskReport* disk = find_disk(reports, at);
        disks.push_back({.at = at,
                         .blank = disk != nullptr && (disk->blank || disk->missing),
                         .made_in_pool = !volume_in_pool(topology, at.node, at.disk).empty()});
    }
    return disks;
}

bool may_have_generation(const Reports& reports, const site::Replica& at) {
    const DiskReport* disk = find_disk(reports, at);
    return disk != nullptr &&
           std::find(disk->holds.begin(), disk->holds.end(), "drbd") != disk->holds.end();
}

Step ask_for_generation(const Lun& lun, const Volume& volume, const site::Replica& at) {
    return drbdmeta(lun, volume, at, "read the DRBD metadata on " + at.disk,
                    of_some_peer(lun, {"get-gi"}));
}

Result<std::optional<std::string>> generation_in(const process::Output& output) {
    constexpr int no_metadata = 1;
    constexpr std::string_view just_created = "0000000000000004";
    const std::string_view said = trim(output.out);
    const std::string generation(said.substr(0, said.find(':')));
    if (output.ok() && generation.size() == just_created.size()) {
        return generation == just_created ? "" : generation;
    }
    return output.exit_code == no_metadata && said.empty()
               ? Result<std::optional<std::string>>(std::nullopt)
               : fail(ErrorKind::internal, printable(output.error_text(), 200));
}

Result<std::vector<Step>> metadata_steps(const Lun& lun, const Volume& volume,
                                         const std::vector<NewDisk>& disks,
                                         const std::string& generation) {
    std::string common = generation;
    bool same = true;
    for (const NewDisk& disk : disks) {
        const std::string own = disk.generation.value_or("");
        same &= !own.empty() && own == disks.front().generation;
        common = own.empty() ? common : own;
    }
    std::vector<Step> steps;
    for (const NewDisk& disk : disks) {
        if (!same) {
            TRY(check_blank(disk));
        }
        if (!disk.generation) {
            steps.push_back(make_metadata(lun, volume, disk.at));
        }
        const std::int64_t smallest = std::ranges::min(disks, {}, &NewDisk::bytes).bytes;
        if (!same && !is_nine(lun) && smallest > 0) {
            steps.push_back(record_size(lun, volume, disk.at, smallest));
        }
    }
    for (const NewDisk& disk : disks) {
        steps.push_back(set_generation(lun, volume, disk.at, common));
    }
    return steps;
}

std::vector<Step> joining_steps(const Lun& lun, std::vector<RunningCopy> copies) {
    // On 9 a copy adopts the empty generation of a Primary that has no disk for the volume yet
    // (receive_current_uuid), and is then resynchronized in full.
    std::stable_partition(copies.begin(), copies.end(),
                          [&](const RunningCopy& copy) { return copy.promoted == is_nine(lun); });
    std::vector<Step> steps;
    for (RunningCopy& copy : copies) {
        steps.push_back(step(copy.node,
                             "reconfigure mirror " + lun.name + " to attach the new volume",
                             drbdadm::command({"adjust", lun.name}), drbdadm_timeout(lun)));
        steps.back().files = {std::move(copy.file)};
    }
    if (copies.size() < 2) {
        return steps;
    }
    steps.push_back(step(copies.back().node, "wait for the other copy of " + lun.name,
                         drbdadm::command({"wait-connect", lun.name}), drbdadm_timeout(lun)));
    // On 8.4 a copy takes its peer's resync rates, which are the defaults until that has its disk.
    if (!is_nine(lun)) {
        for (const RunningCopy& copy : copies) {
            steps.push_back(step(copy.node, "set the resync rates of " + lun.name,
                                 drbdadm::command({"adjust", lun.name}), drbdadm_timeout(lun)));
        }
    }
    return steps;
}

std::vector<Step> promotion_steps(const site::Topology& topology, const Reports& reports) {
    std::vector<Step> steps;
    for (const auto& [node, report] : reports) {
        for (const MirrorReport& mirror : report.mirrors) {
            const bool ours =
                std::any_of(topology.luns.begin(), topology.luns.end(), [&](const Lun& lun) {
                    return lun.name == mirror.name && !is_nine(lun);
                });
            if (ours && mirror.promoted == Promoted::partly) {
                std::vector<std::string> words{"primary"};
                for (const int volume : mirror.unpromoted) {
                    words.push_back(fmt::format("{}/{}", mirror.name, volume));
                }
                if (mirror.unpromoted.empty()) {
                    words.push_back(mirror.name);
                }
                steps.push_back(step(node, "promote the new volume of " + mirror.name,
                                     drbdadm::command(std::move(words))));
            }
        }
    }
    return steps;
}

std::vector<Step> leaving_steps(const Lun& lun, const Volume& volume,
                                std::vector<RunningCopy> copies) {
    std::stable_partition(copies.begin(), copies.end(),
                          [](const RunningCopy& copy) { return copy.promoted; });
    const std::string minor = std::to_string(volume.drbd_minor());
    std::vector<Step> steps;
    for (RunningCopy& copy : copies) {
        if (!copy.changes.runs) {
            continue; // adjust would start it
        }
        if (copy.promoted && !is_nine(lun) && copy.changes.leaving.contains(volume.drbd_minor())) {
            steps.push_back(step(copy.node, "demote " + volume_name(lun, volume),
                                 {"drbdsetup", "secondary", minor}));
        }
        steps.push_back(step(copy.node, "detach " + volume_name(lun, volume),
                             drbdadm::command({"adjust", lun.name}), drbdadm_timeout(lun)));
        steps.back().files = {std::move(copy.file)};
    }
    return steps;
}

std::vector<Step> deletion_steps(const site::Topology& topology, const Volume& volume) {
    std::vector<Step> steps;
    for (const site::Replica& at : volume.replicas) {
        const std::string name = volume_in_pool(topology, at.node, at.disk);
        if (!name.empty()) {
            const std::string& pool = topology.node(at.node)->pool;
            // Selected, not named: one that an earlier run has deleted is no error.
            steps.push_back(
                step(at.node, "delete the data on " + at.disk,
                     {"lvremove", "--yes", "--select", fmt::format("lv_name=\"{}\"", name),
                      pool.substr(0, pool.find('/'))}));
        }
    }
    return steps;
}

} // namespace twinsite::deploy
