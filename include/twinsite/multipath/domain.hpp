// The multipath volumes of a libvirt domain.
#pragma once

#include <twinsite/hypervisor/definition.hpp>
#include <twinsite/multipath/volumes.hpp>

#include <algorithm>

namespace twinsite::multipath {

/// Of its disks and their backing stores, on registered targets.
[[nodiscard]] inline std::vector<Use> uses_of(const Host& host,
                                              const hypervisor::Definition& domain) {
    using grant::Access;
    std::vector<Use> uses;
    for (const hypervisor::Disk& disk : domain.disks) {
        if (const auto volume = volume_of(host, disk.source)) {
            const Access access = disk.read_only || disk.transient ? Access::read
                                  : disk.shareable                 ? Access::shared
                                                                   : Access::exclusive;
            uses.push_back({*volume, {volume->lun, access, disk.slice_offset, disk.slice_size}});
        }
        for (const std::string& source : disk.backing) {
            if (const auto volume = volume_of(host, source)) {
                uses.push_back({*volume, {volume->lun, Access::read}});
            }
        }
    }
    return uses;
}

/// Without those that an unplugged disk or an aborted copy has left behind.
inline Result<Attachments> used_attachments(const Host& host,
                                            const hypervisor::Definition& running) {
    Attachments all = TRY(attachments_of(host, running.identity.name));
    std::erase_if(all, [&](const Attachment& each) {
        const std::string device = each.volume.device();
        return each.closing ||
               std::ranges::none_of(running.disks, [&](const hypervisor::Disk& disk) {
                   return disk.source == device || std::ranges::count(disk.backing, device) != 0;
               });
    });
    return all;
}

} // namespace twinsite::multipath
