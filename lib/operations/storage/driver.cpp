#include "lib/operations/storage/driver.hpp"

#include "lib/operations/storage/host_setup.hpp"
#include "lib/operations/storage/images.hpp"
#include "lib/operations/storage/multipath.hpp"

#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/site/datastore.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

class ConvergedDriver final : public DiskDriver {
public:
    Result<Plan> plan_contents(Environment& env, const site::Topology& topology,
                               const DesignedDisk& disk, const std::string& vm,
                               std::int64_t data_bytes) const override {
        if (const site::Lun* lun = lun_of(topology, disk.name);
            disk.image && !lun->has_replica_on(env.node)) {
            return fail(ErrorKind::conflict,
                        fmt::format("this host has no replica of {}; run the command on {}",
                                    disk.name, lun->replicas().front().node));
        }
        return DiskDriver::plan_contents(env, topology, disk, vm, data_bytes);
    }

    [[nodiscard]] std::string location(const NamedDisk& disk) const override {
        return disk.volume->device;
    }

    Status check_exported(Environment& /*env*/, const NamedDisk& /*disk*/,
                          const std::string& /*vm*/, bool /*is_new*/) const override {
        return {};
    }
};

} // namespace

const DiskDriver& driver_of(const site::Lun* lun) {
    static const DiskDriver floating;
    static const ConvergedDriver converged;
    if (lun == nullptr) {
        return floating;
    }
    if (lun->is_datastore()) {
        return datastore_driver();
    }
    if (lun->multipath()) {
        return multipath_driver();
    }
    return lun->converged() ? converged : floating;
}

Result<HostSetup> plan_storage_hosts(Machines& machines) {
    HostSetup setup = TRY(plan_datastore_hosts(machines));
    setup.append(TRY(plan_multipath_hosts(machines)));
    return setup;
}

std::string name_of(const NamedDisk& disk) {
    return site::disk_name(*disk.lun, *disk.volume, disk.file);
}

const site::Lun* lun_of(const site::Topology& topology, const std::string& name) {
    return topology.lun(name.substr(0, name.find('/')));
}

bool holds_image_files(const site::Lun* lun) {
    return lun != nullptr && site::capabilities_of(*lun).image_files;
}

std::string topology_entry_of(const site::Topology& topology, const std::string& name) {
    const site::Lun* lun = lun_of(topology, name);
    return holds_image_files(lun) ? lun->name : name;
}

std::string default_disk_name(const site::Topology& topology, const std::string& lun,
                              const std::string& stem) {
    std::set<std::string> taken;
    for (const site::Vm& vm : topology.vms) {
        taken.insert(vm.volumes.begin(), vm.volumes.end());
        if (holds_image_files(topology.lun(lun)) && std::ranges::count(vm.luns, lun) > 0) {
            for (const site::DomainDisk& disk :
                 site::domain_disks(topology, read_domain(vm).value_or(site::Xml()))) {
                taken.insert(disk.place);
            }
        }
    }
    const DiskDriver& driver = driver_of(topology, lun);
    std::string name = driver.disk_name(lun, stem);
    for (int number = 1; taken.contains(name); ++number) {
        name = driver.disk_name(lun, fmt::format("{}-disk{}", stem, number));
    }
    return name;
}

std::string iscsi_portal(const std::string& ip) {
    return ip.find(':') == std::string::npos ? ip + ":3260" : fmt::format("[{}]:3260", ip);
}

void release_disks(Environment& env, Session& host, const site::Topology& topology,
                   const site::Xml& domain, const std::vector<site::DomainDisk>& disks) {
    const auto used = site::domain_disks(topology, domain);
    for (const site::DomainDisk& each : disks) {
        const auto disk = find_disk(topology, each.place);
        if (!disk || std::ranges::count(used, each.place, &site::DomainDisk::place) > 0) {
            continue;
        }
        if (const Status released = driver_of(disk->lun).log_out(host, domain, *disk); !released) {
            env.reporter.warning(fmt::format("warning: cannot log out of {} yet: {}", each.place,
                                             released.error().message));
        }
    }
}

} // namespace twinsite::operations
