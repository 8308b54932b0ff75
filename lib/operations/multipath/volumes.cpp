#include "lib/operations/multipath/volumes.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/block/switch_name.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/site/disk_move.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

/// A target adopts a new size in its next monitor.
constexpr std::chrono::minutes presented_size_timeout{1};

Status await_presented_size(Environment& env, const std::string& node, const NamedDisk& disk,
                            std::int64_t bytes) {
    const std::string name =
        block::switch_name(disk.lun->target.iqn, static_cast<std::uint64_t>(disk.volume->number));
    env.reporter.activity(node, "wait until the target has the new size");
    Result<std::string> table;
    if (poll_until(env.clock, env.deadline(presented_size_timeout), Milliseconds(1000), [&] {
            table = env.remote.run_ok(node, {{"dmsetup", "table", name}, {}});
            const auto fields = split(table.value_or(""));
            return fields.size() > 1 &&
                   parse_integer(fields[1], bytes / 512, INT64_MAX).has_value();
        })) {
        return {};
    }
    return table ? fail(ErrorKind::timeout,
                        fmt::format("{} still presents {} with its old size; check that {} is "
                                    "running and monitored",
                                    node, site::volume_name(*disk.lun, *disk.volume),
                                    site::portals_id(disk.lun->name)))
                 : fail(table.error());
}

bool has_disk_on_volume(const site::Topology& topology, const site::Xml& domain,
                        const std::string& place) {
    return std::ranges::count(site::domain_disks(topology, domain), place,
                              &site::DomainDisk::place) > 0;
}

} // namespace

std::string iscsi_portal(const std::string& ip) {
    return ip.find(':') == std::string::npos ? ip + ":3260" : fmt::format("[{}]:3260", ip);
}

bool writes_bypass_host_cache(const site::Xml& disk) {
    const site::Xml* driver = disk.child("driver");
    return driver != nullptr &&
           (driver->get("cache") == "none" || driver->get("cache") == "directsync");
}

Status check_movable_to(Session& host, const site::Xml& domain, const std::string& device,
                        const site::Lun& lun) {
    if (!lun.multipath()) {
        return {};
    }
    site::Xml live = TRY(live_domain(host, domain));
    const site::Xml* disk = site::disk_called(live, device);
    return disk != nullptr && writes_bypass_host_cache(*disk)
               ? Status()
               : fail(ErrorKind::conflict,
                      fmt::format("{} needs cache='none' on the multipath LUN {}; run \"twinsite "
                                  "vm fix\" and restart the VM first",
                                  device, lun.name));
}

Status attach_multipath_volume(Session& host, const site::Xml& domain, const NamedDisk& disk) {
    if (!disk.lun->multipath()) {
        return {};
    }
    const bool external =
        std::ranges::count(disk.lun->target.external_volumes, disk.volume->name) > 0;
    return host.execute({multipath_helper, "acquire", domain.child("name")->text,
                         site::multipath_device(*disk.lun, *disk.volume),
                         external ? "shared" : "exclusive"});
}

void release_multipath_volumes(Environment& env, Session& host, const site::Topology& topology,
                               const site::Xml& domain,
                               const std::vector<site::DomainDisk>& disks) {
    for (const site::DomainDisk& each : disks) {
        const auto disk = find_disk(topology, each.place);
        if (!disk || !disk->lun->multipath() || has_disk_on_volume(topology, domain, each.place)) {
            continue;
        }
        const Status released =
            host.execute({multipath_helper, "release", domain.child("name")->text,
                          site::multipath_device(*disk->lun, *disk->volume)});
        if (!released) {
            env.reporter.warning(fmt::format("warning: cannot log out of {} yet: {}", each.place,
                                             released.error().message));
        }
    }
}

Status resize_multipath_volume(Environment& env, const site::Topology& topology,
                               const NamedDisk& disk, std::int64_t bytes) {
    if (!disk.lun->multipath()) {
        return {};
    }
    Live live = TRY(read_cluster(env));
    if (const auto* portals = live.state.resource(site::portals_id(disk.lun->name))) {
        for (const auto& instance : portals->running) {
            TRY(await_presented_size(env, instance.node, disk, bytes));
        }
    }
    live = TRY(read_cluster(env));
    for (const site::Vm& vm : topology.vms) {
        const site::ResourceState* resource = live.state.resource(site::vm_id(vm.name));
        if (!vm.uses(*disk.lun, *disk.volume) || resource == nullptr || resource->running.empty()) {
            continue;
        }
        Session host = TRY(env.remote.open_session(resource->running.front().node));
        const site::Xml stored = TRY(read_domain(vm));
        const site::Xml domain = TRY(live_domain(host, stored));
        // Also for a slice: multipathd rejects a path whose size differs from the device's.
        if (has_disk_on_volume(topology, domain, site::volume_name(*disk.lun, *disk.volume))) {
            env.reporter.activity(host.name(), "resize the multipath device");
            TRY(host.execute({multipath_helper, "resize",
                              site::multipath_device(*disk.lun, *disk.volume),
                              std::to_string(bytes)}));
        }
    }
    return {};
}

} // namespace twinsite::operations
