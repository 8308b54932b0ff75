#include "lib/deploy/disks.hpp"

#include <twinsite/deploy/disk_preparation.hpp>
#include <twinsite/deploy/volumes.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::deploy {

namespace {

/// Reading more would delay the command for longer than a background synchronization is worth.
constexpr std::int64_t largest_read_mib = 16384;

enum class DiskPurpose { new_mirror, new_volume, replacement };

const LogicalVolume* surveyed_volume(const DiskSurvey& survey, const std::string& node,
                                     const std::string& name) {
    const auto lvm = survey.lvm.find(node);
    return lvm == survey.lvm.end() ? nullptr : lvm->second.find(name);
}

Preparation prepare_foreign_disk(DiskPurpose purpose, const DiskReport& disk, bool erasable,
                                 const LogicalVolume* volume) {
    if (erasable && volume != nullptr && volume->starts_zeroed() && volume->discards) {
        return Preparation::discard;
    }
    // While one volume synchronizes, none of the LUN's volumes can fail over.
    if (purpose == DiskPurpose::new_volume) {
        return erasable ? Preparation::zero : Preparation::demand_zeros;
    }
    if (erasable) {
        return Preparation::clear_start;
    }
    // Data without a known signature, such as an encrypted volume, is still data.
    if (purpose == DiskPurpose::new_mirror && !disk.blank &&
        std::ranges::count(disk.holds, "drbd") == 0) {
        return Preparation::demand_zeros;
    }
    return purpose == DiskPurpose::new_mirror && disk.blank && disk.size_mib <= largest_read_mib
               ? Preparation::prefer_zeros
               : Preparation::check_start;
}

/// The most that a synchronization of VOLUME writes to a thin volume on NODE.
std::int64_t synchronized_bytes(const DiskSurvey& survey, const site::Volume& volume,
                                const std::string& node) {
    std::int64_t bytes = 0;
    for (const site::Replica& peer : volume.replicas) {
        const LogicalVolume* source = surveyed_volume(survey, peer.node, peer.disk);
        if (peer.node != node) {
            bytes = std::max(bytes,
                             source == nullptr ? volume.size_mib << 20 : source->allocated_bytes());
        }
    }
    return bytes;
}

DiskPreparation prepare_disk(const site::Topology& topology, const DiskSurvey& survey,
                             const site::Volume& volume, const site::Replica& at,
                             DiskPurpose purpose) {
    const DiskReport& disk = *find_disk(survey.reports, at);
    const LogicalVolume* existing = surveyed_volume(survey, at.node, at.disk);
    DiskPreparation plan{.at = at, .has_metadata = may_have_generation(survey.reports, at)};
    if (disk.missing) {
        plan.ours = true;
        plan.pool = topology.node(at.node)->pool;
    } else if (existing != nullptr) {
        plan.ours = existing->tags.contains(new_volume_tag) && !plan.has_metadata;
        plan.pool = existing->pool;
    }
    const LogicalVolume* thin_pool = surveyed_volume(survey, at.node, plan.pool);
    if (!plan.ours) {
        const auto is_named = [&](const site::Replica& each) {
            return survey.named.contains(name_of_disk(each.node, each.disk));
        };
        // The replicas that "volume remove" has kept are erased together or not at all.
        const bool erasable = plan.has_metadata ? purpose == DiskPurpose::new_volume &&
                                                      std::ranges::all_of(volume.replicas, is_named)
                                                : is_named(at);
        plan.action = prepare_foreign_disk(purpose, disk, erasable, existing);
    } else if (thin_pool != nullptr && thin_pool->zeroing) {
        plan.action = Preparation::new_thin;
    } else {
        plan.action =
            purpose == DiskPurpose::replacement ? Preparation::clear_start : Preparation::zero;
    }
    if (disk.missing && thin_pool != nullptr && purpose != DiskPurpose::replacement) {
        plan.committed_bytes = backing_bytes(volume);
    }
    if (plan.has_metadata && plan.action == Preparation::check_start) {
        plan.action = Preparation::none;
    }
    if (thin_pool == nullptr || plan.action == Preparation::zero) {
        plan.needed_bytes = std::max(with_metadata(volume), disk.size_mib) << 20;
    } else if (purpose == DiskPurpose::replacement) {
        plan.needed_bytes = synchronized_bytes(survey, volume, at.node);
    } else {
        plan.needed_bytes = (with_metadata(volume) - volume.size_mib) << 20;
    }
    return plan;
}

void prepare_volume(const site::Topology& topology, const DiskSurvey& survey, const site::Lun& lun,
                    const site::Volume& volume, std::vector<DiskPreparation>& plans) {
    const bool all_new = std::ranges::all_of(volume.replicas, [&](const site::Replica& at) {
        const Copy copy = copy_on(survey.reports, lun, at.node);
        return copy == Copy::none || copy == Copy::fresh;
    });
    DiskPurpose purpose = all_new ? DiskPurpose::new_mirror : DiskPurpose::replacement;
    if (survey.joining.contains(volume.device)) {
        purpose = DiskPurpose::new_volume;
    }
    for (const site::Replica& at : volume.replicas) {
        const DiskReport* disk = find_disk(survey.reports, at);
        if (disk == nullptr) {
            continue;
        }
        const Copy copy = copy_on(survey.reports, lun, at.node);
        const bool is_new = purpose != DiskPurpose::replacement || copy == Copy::none;
        if (disk->missing ? can_create(topology, volume, at) : is_new && disk->error.empty()) {
            plans.push_back(prepare_disk(topology, survey, volume, at, purpose));
            if (!is_new && copy == Copy::data) {
                plans.back().action = Preparation::none; // a replica with data is never erased
            }
        }
    }
}

} // namespace

std::vector<DiskPreparation> plan_preparation(const site::Topology& topology,
                                              const DiskSurvey& survey) {
    std::vector<DiskPreparation> plans;
    for (const site::Lun& lun : topology.luns) {
        for (const site::Volume& volume : lun.volumes) {
            prepare_volume(topology, survey, lun, volume, plans);
        }
    }
    return plans;
}

Status check_preparation_space(const std::vector<DiskPreparation>& disks,
                               const DiskSurvey& survey) {
    std::map<std::pair<std::string, std::string>, std::vector<std::int64_t>> needs;
    for (const DiskPreparation& disk : disks) {
        if (!disk.pool.empty()) {
            needs[{disk.at.node, disk.pool}].push_back(disk.needed_bytes);
        }
    }
    for (const auto& [place, sizes] : needs) {
        if (auto fits = survey.lvm.at(place.first).check_allocation(place.second, sizes); !fits) {
            return fail(fits.error().in(place.first));
        }
    }
    return {};
}

Result<std::int64_t> check_growth(const site::Volume& volume, const std::map<std::string, Lvm>& lvm,
                                  std::int64_t old_bytes) {
    return check_growth(volume, lvm, old_bytes, {});
}

Result<std::int64_t> check_growth(const site::Volume& volume, const std::map<std::string, Lvm>& lvm,
                                  std::int64_t old_bytes, const std::set<std::string>& zeroed) {
    // Thick volumes end at an extent, whose size may differ between the nodes.
    constexpr std::int64_t extent_rounding = std::int64_t{32} << 20;
    const std::int64_t wanted = backing_bytes(volume);
    const std::int64_t metadata = wanted - (volume.size_mib << 20);
    bool all_thin = true;
    bool all_zero = true;
    std::int64_t stale = 0;
    std::vector<site::Replica> surveyed = volume.replicas;
    std::erase_if(surveyed, [&](const site::Replica& at) { return !lvm.contains(at.node); });
    for (const site::Replica& at : surveyed) {
        const LogicalVolume* disk = lvm.at(at.node).find(at.disk);
        all_thin &= disk != nullptr && disk->starts_zeroed();
        all_zero &= disk != nullptr && (disk->starts_zeroed() || zeroed.contains(at.node));
        stale = std::max(stale, disk == nullptr ? 0 : disk->bytes - old_bytes);
    }
    for (const site::Replica& at : surveyed) {
        const Lvm& node = lvm.at(at.node);
        const LogicalVolume* disk = node.find(at.disk);
        if (disk == nullptr) {
            continue;
        }
        if (const auto snapshots = node.thick_snapshots_of(at.disk); !snapshots.empty()) {
            return fail(ErrorKind::conflict,
                        fmt::format("{}: {} cannot grow while snapshot {} exists; remove it, or "
                                    "wait for the backup to finish",
                                    at.node, at.disk, snapshots.front().path));
        }
        const Status fits =
            disk->thin()
                ? node.check_allocation(disk->pool, {all_thin ? metadata : wanted - old_bytes})
                : node.check_allocation(disk->group, {wanted - disk->bytes});
        if (!fits) {
            return fail(fits.error().in(at.node));
        }
    }
    // Nothing is known about space that was added to a disk earlier.
    return all_zero && stale <= metadata + (all_thin ? 0 : extent_rounding) ? stale : 0;
}

std::int64_t backing_bytes(const site::Volume& volume) {
    return with_metadata(volume) << 20;
}

std::int64_t volume_mib_for(std::int64_t bytes, const site::Lun* on) {
    const std::int64_t rounded = (bytes + (1 << 20) - 1) >> 20;
    site::Volume volume{.name = {}, .size_mib = rounded, .device = {}, .replicas = {}};
    volume.replicas.resize(on == nullptr ? 2 : on->replicas().size());
    const auto capacity = [&] {
        return drbd_data_bytes(backing_bytes(volume), std::ssize(volume.replicas) - 1);
    };
    while (volume.size_mib > 1 && capacity() > bytes) {
        --volume.size_mib;
    }
    return capacity() == bytes ? volume.size_mib : rounded;
}

/// In blocks of 4 KiB: a bitmap for each peer, eight for the activity log, one superblock.
std::int64_t drbd_data_bytes(std::int64_t disk_bytes, std::int64_t peers) {
    constexpr std::int64_t block = 4096;
    constexpr std::int64_t covered = block * 8 * block;
    const std::int64_t bitmap = (disk_bytes + covered - 1) / covered * peers;
    return std::max<std::int64_t>(0, disk_bytes / block - bitmap - 9) * block;
}

} // namespace twinsite::deploy
