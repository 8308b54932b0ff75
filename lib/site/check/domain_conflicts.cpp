#include "lib/site/model/domain_elements.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/domain/references.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/domain_check.hpp>
#include <twinsite/site/firmware_state.hpp>
#include <twinsite/site/storage.hpp>
#include <twinsite/site/xen.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace twinsite::site {

namespace {

struct DiskWriter {
    const Vm* vm = nullptr;
    DomainDisk extent;
    std::int64_t partition = 0;
    bool shareable = false;

    /// OTHER writes to the same volume or file.
    [[nodiscard]] bool collides_with(const DiskWriter& other) const {
        const bool other_partition =
            partition != 0 && other.partition != 0 && partition != other.partition;
        return !(shareable && other.shareable) && !other_partition &&
               slices_overlap(extent, other.extent);
    }
};

/// The name of the storage behind SOURCE, the same however a volume is reached.
std::string storage_behind(const Source& source, const Vm& vm, const std::vector<Disk>& volumes) {
    std::vector<std::string> own;
    for (const Disk& disk : volumes) {
        if (names_target_of(source, disk) || is_disk_of(source, disk) ||
            is_mirror_device_of(source.device, disk)) {
            return disk_name(disk.lun, disk.volume, image_on(disk.lun, source.file));
        }
        if (vm.uses(disk.lun, disk.volume)) {
            own.push_back(disk.name());
        }
    }
    if (is_opaque_source(source) && own.size() == 1) {
        return own.front(); // according to the topology
    }
    std::vector<std::string> parts{source.server().name, source.pool,   source.volume,
                                   source.name,          source.device, source.file};
    std::erase(parts, "");
    return join(parts, " ");
}

void check_disk_overlaps(const Topology& topology, const std::vector<VmDomain>& domains,
                         std::vector<Finding>& findings) {
    const auto volumes = all_disks(topology);
    std::map<std::string, std::vector<DiskWriter>> writers;
    for (const VmDomain& each : domains) {
        for (const Xml& disk : devices_and_firmware_disk(each.domain)) {
            const Source source = is_data_disk(disk) ? source_of(disk) : Source();
            const domain::Access access = domain::access_of(domain::View(&disk));
            if (!source.present || access == domain::Access::read) {
                continue;
            }
            DiskWriter writer{
                &each.vm, {}, partition_of(source.device), access == domain::Access::shared};
            take_slice(source, writer.extent);
            const std::string storage = storage_behind(source, each.vm, volumes);
            auto& earlier = writers[storage];
            const auto other = std::ranges::find_if(
                earlier, [&](const DiskWriter& one) { return one.collides_with(writer); });
            if (other != earlier.end() && !storage.empty()) {
                findings.push_back(
                    {"vm-disks-overlap", Severity::error, each.vm.config,
                     fmt::format("{} and {} both write to {}, which corrupts its data",
                                 other->vm == &each.vm ? "one disk of " + each.vm.name
                                                       : each.vm.name,
                                 other->vm == &each.vm ? "another" : other->vm->name,
                                 printable(storage, 200)),
                     "Give each disk its own volume (\"twinsite volume add\"), or mark both "
                     "<shareable/> if the guests coordinate their writes."});
            }
            earlier.push_back(std::move(writer));
        }
    }
}

/// A host has one multipath device for a volume, and removes it when a VM stops.
void check_multipath_sharing(const Topology& topology, const std::vector<VmDomain>& domains,
                             std::vector<Finding>& findings) {
    if (std::ranges::all_of(topology.luns,
                            [](const Lun& lun) { return capabilities_of(lun).shared_disks; })) {
        return;
    }
    std::map<const Volume*, const Vm*> users;
    for (const auto& [vm, domain] : domains) {
        for (const DomainDisk& disk : domain_disks(topology, domain)) {
            const Vm* first = users.emplace(disk.volume, &vm).first->second;
            if (disk.lun != nullptr && !capabilities_of(*disk.lun).shared_disks && first != &vm) {
                findings.push_back(
                    {"vm-disks-overlap", Severity::error, vm.config,
                     fmt::format("{} and {} both use {}, but VMs cannot share a volume of a LUN "
                                 "with fixed portals",
                                 vm.name, first->name, disk.place),
                     "Give each VM its own volume, or use a LUN with a floating address."});
            }
        }
    }
}

/// Kind and value, spelled so that what libvirt considers equal is equal.
std::vector<std::pair<std::string, std::string>> domain_identities(const Xml& domain) {

    std::vector<std::pair<std::string, std::string>> all{
        {"domain name", child_or_empty(domain, "name").text},
        {"UUID", join(split(to_lower(child_or_empty(domain, "uuid").text), "- "), "")},
        {"NVRAM file", domain::nvram_file(domain::View(&domain))}};
    for (const Xml& device : devices_of(domain)) {
        auto octets = split(to_lower(child_or_empty(device, "mac").get("address")), ":");
        for (std::string& octet : octets) {
            octet = fmt::format("{:0>2}", octet);
        }
        all.emplace_back("MAC address", join(octets, ":"));
    }
    std::erase_if(all, [](const auto& each) { return each.second.empty(); });
    return all;
}

} // namespace

std::vector<Finding> check_domain_conflicts(const Topology& topology,
                                            const std::vector<VmDomain>& domains) {
    std::vector<Finding> findings;
    check_disk_overlaps(topology, domains, findings);
    check_multipath_sharing(topology, domains, findings);
    std::map<std::pair<std::string, std::string>, const Vm*> owners;
    for (const auto& [vm, domain] : domains) {
        for (const auto& identity : domain_identities(domain)) {
            // Teamed interfaces of one VM share a MAC address.
            if (const Vm* owner = owners.emplace(identity, &vm).first->second; owner != &vm) {
                findings.push_back(
                    {"duplicate-identity", Severity::error, vm.config,
                     fmt::format("{} and {} have the same {} \"{}\"", vm.name, owner->name,
                                 identity.first, printable(identity.second, 120)),
                     fmt::format("Give each VM its own {}.", identity.first)});
            }
        }
    }
    return findings;
}

std::vector<Finding> check_domains(const Topology& topology, const std::vector<VmDomain>& domains) {
    std::vector<Finding> findings = check_domain_conflicts(topology, domains);
    for (const auto& [vm, domain] : domains) {
        for (const auto& more : {check_hypervisor(topology, vm, domain),
                                 check_domain(topology, vm, domain), check_failover(vm, domain)}) {
            findings.insert(findings.end(), more.begin(), more.end());
        }
    }
    return findings;
}

} // namespace twinsite::site
