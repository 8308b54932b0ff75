// Which backing devices a copy has.
#pragma once

#include <twinsite/base/canonical.hpp>
#include <twinsite/deploy/lvm.hpp>
#include <twinsite/deploy/plan.hpp>
#include <twinsite/deploy/preflight.hpp>
#include <twinsite/site/topology.hpp>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::deploy {

/// For a drbdadm command on all volumes of LUN, which it handles one after the other.
inline Milliseconds drbdadm_timeout(const site::Lun& lun) {
    return std::chrono::seconds(60 + 3 * (std::ssize(lun.volumes) - 1));
}

/// Of LUN's copy on NODE, in the order of its volumes.
inline std::vector<std::string> disks_on(const site::Lun& lun, std::string_view node) {
    std::vector<std::string> devices;
    for (const site::Volume& volume : lun.volumes) {
        for (const site::Replica& replica : volume.replicas) {
            if (replica.node == node) {
                devices.push_back(replica.disk);
            }
        }
    }
    return devices;
}

/// As --use-disk takes it.
inline std::string name_of_disk(std::string_view node, std::string_view device) {
    return std::string(node).append(":").append(device);
}

/// The name that DEVICE has in the pool of NODE, "red" of /dev/vg0/red; "" when it is not there.
inline std::string volume_in_pool(const site::Topology& topology, std::string_view node,
                                  std::string_view device) {
    const site::Node* known = topology.node(node);
    if (known == nullptr || known->pool.empty()) {
        return {};
    }
    const std::string folder = "/dev/" + known->pool.substr(0, known->pool.find('/')) + "/";
    const std::string path = canonical_device(device);
    return path.starts_with(folder) ? path.substr(folder.size()) : std::string();
}

inline bool can_create(const site::Topology& topology, const site::Volume& volume,
                       const site::Replica& at) {
    return volume.size_mib > 0 && !volume_in_pool(topology, at.node, at.disk).empty();
}

inline const DiskReport* find_disk(const NodeReport& report, const std::string& device) {
    const auto found = std::find_if(report.disks.begin(), report.disks.end(),
                                    [&](const DiskReport& each) { return each.device == device; });
    return found == report.disks.end() ? nullptr : &*found;
}

inline const DiskReport* find_disk(const Reports& reports, const site::Replica& at) {
    const auto report = reports.find(at.node);
    return report == reports.end() ? nullptr : find_disk(report->second, at.disk);
}

/// DRBD keeps a bit for every 4 KiB and every other copy, and its activity log.
inline std::int64_t with_metadata(const site::Volume& volume) {
    return volume.size_mib + volume.size_mib * (std::ssize(volume.replicas) - 1) / 32768 + 4;
}

/// For a new volume in POOL, which is a volume group or "GROUP/THIN_POOL".
inline std::vector<std::string> lvcreate_command(const std::string& pool, const std::string& name,
                                                 std::int64_t mib) {
    const std::string size = std::to_string(mib) + "m";
    std::vector<std::string> argv{"lvcreate", "--yes",        "--wipesignatures", "y",
                                  "--addtag", new_volume_tag, "--name",           name};
    if (pool.find('/') == std::string::npos) {
        argv.insert(argv.end(), {"--size", size, pool});
    } else {
        argv.insert(argv.end(), {"--virtualsize", size, "--thinpool", pool});
    }
    return argv;
}

/// A tiebreaker does, whatever its roles.
inline bool needs_drbd(const site::Topology& topology, const site::Node& node) {
    return node.storage ||
           std::any_of(topology.luns.begin(), topology.luns.end(),
                       [&](const site::Lun& lun) { return lun.has_member(node.name); });
}

} // namespace twinsite::deploy
