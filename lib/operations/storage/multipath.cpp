
#include "lib/operations/storage/multipath.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/block/switch_name.hpp>
#include <twinsite/operations/live.hpp>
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

class MultipathDriver final : public DiskDriver {
public:
    Status announce_size(Environment& env, const site::Topology& topology, const NamedDisk& disk,
                         std::int64_t bytes) const override {
        TRY(resize_multipath_volume(env, topology, disk, bytes));
        return DiskDriver::announce_size(env, topology, disk, bytes);
    }

    [[nodiscard]] std::string location(const NamedDisk& disk) const override {
        return fmt::format("iscsi://ACTIVE-PORTAL/{}/{}", disk.lun->target.iqn,
                           disk.volume->number);
    }

    /// QEMU's initiator knows no ALUA, so it must log in to the node that serves the LUN.
    Result<std::vector<std::string>> addresses(Environment& env,
                                               const site::Lun& lun) const override {
        const Live live = TRY(read_cluster(env));
        const std::string node = TRY(promoted_on(live.state, lun));
        std::vector<std::string> all;
        for (const site::Portal& portal : lun.portals()) {
            if (portal.node == node) {
                all.push_back(portal.ip);
            }
        }
        return all;
    }

    /// Acquires the grant, and waits for the device. An unused one is released eventually.
    Status log_in(Session& host, const site::Xml& domain, const NamedDisk& disk) const override {
        const bool external =
            std::ranges::count(disk.lun->target.external_volumes, disk.volume->name) > 0;
        return host.execute({multipath_helper, "acquire", domain.child("name")->text,
                             site::multipath_device(*disk.lun, *disk.volume),
                             external ? "shared" : "exclusive"});
    }

    Status log_out(Session& host, const site::Xml& domain, const NamedDisk& disk) const override {
        return host.execute({multipath_helper, "release", domain.child("name")->text,
                             site::multipath_device(*disk.lun, *disk.volume)});
    }

    /// The host has the grant.
    Result<std::string> grant_to(Environment& /*env*/, const site::Xml& /*domain*/,
                                 const NamedDisk& /*disk*/) const override {
        return "";
    }
};

} // namespace

const DiskDriver& multipath_driver() {
    static const MultipathDriver driver;
    return driver;
}

Status resize_multipath_volume(Environment& env, const site::Topology& topology,
                               const NamedDisk& disk, std::int64_t bytes) {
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
        if (std::ranges::count(site::domain_disks(topology, domain), disk.volume,
                               &site::DomainDisk::volume) > 0) {
            env.reporter.activity(host.name(), "resize the multipath device");
            TRY(host.execute({multipath_helper, "resize",
                              site::multipath_device(*disk.lun, *disk.volume),
                              std::to_string(bytes)}));
        }
    }
    return {};
}

} // namespace twinsite::operations
