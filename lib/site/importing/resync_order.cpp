// The priorities of LUNs whose "resync-after" options queue them one after the other.
#include "lib/site/importing/lun_parts.hpp"

#include <algorithm>

namespace twinsite::site::importing {

namespace {

using Predecessors = std::map<std::string, const Lun*>; // by LUN

/// None if the volumes of several LUNs take turns.
Predecessors resync_predecessors(const Working& work) {
    Predecessors all;
    for (const DrbdResource& resource : work.drbd) {
        if (resource.follows.size() > 1) {
            return {};
        }
        if (const Lun* lun =
                resource.follows.empty() ? nullptr : work.topology.lun(resource.follows[0])) {
            all[resource.name] = lun;
        }
    }
    return all;
}

bool is_in_device_order(const Lun& before, const Lun& after) {
    return before.volumes.empty() || after.volumes.empty() ||
           std::ranges::max_element(before.volumes, {}, &Volume::drbd_minor)->drbd_minor() <
               std::ranges::min_element(after.volumes, {}, &Volume::drbd_minor)->drbd_minor();
}

} // namespace

void read_resync_order(Working& work) {
    constexpr std::int64_t highest_priority = 1000;
    const Predecessors predecessors = resync_predecessors(work);
    std::vector<Lun>& luns = work.topology.luns;
    if (std::ranges::all_of(luns, [&](const Lun& lun) {
            return !predecessors.contains(lun.name) ||
                   is_in_device_order(*predecessors.at(lun.name), lun);
        })) {
        return;
    }
    std::vector<std::int64_t> places;
    for (const Lun& lun : luns) {
        std::int64_t& place = places.emplace_back();
        for (const Lun* at = &lun; predecessors.contains(at->name);
             at = predecessors.at(at->name)) {
            if (++place == highest_priority) {
                return; // they follow each other, so they take turns
            }
        }
    }
    const std::int64_t last = std::ranges::max(places);
    for (std::size_t i = 0; i < luns.size(); ++i) {
        luns[i].mirror.resync_priority = last - places[i] + 1;
    }
}

} // namespace twinsite::site::importing
