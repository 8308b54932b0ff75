#include "lib/site/check/datastores.hpp"
#include "lib/site/model/domain_elements.hpp"
#include "lib/site/storage/driver.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/domain/editor.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/firmware_state.hpp>
#include <twinsite/site/storage_references.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

std::vector<Disk> disks_of(const Topology& topology, const Vm& vm) {
    std::vector<Disk> own;
    for (const Disk& disk : all_disks(topology)) {
        if (vm.uses(disk.lun, disk.volume)) {
            own.push_back(disk);
        }
    }
    return own;
}

bool is_any_of(const Source& source, const std::vector<Disk>& disks) {
    return std::any_of(disks.begin(), disks.end(),
                       [&](const Disk& disk) { return is_disk_of(source, disk); });
}

void check_memory(const Vm& vm, const Xml& domain, std::vector<Finding>& findings) {
    const Xml* current_element = domain.child("currentMemory");
    const auto most = bytes_of(domain.child("memory"));
    const auto current = current_element == nullptr ? most : bytes_of(current_element);
    if (!most || !current) {
        findings.push_back({"vm-config-missing", Severity::error, vm.config,
                            fmt::format("libvirt refuses the domain XML of {}: {}: {}", vm.name,
                                        most ? "<currentMemory>" : "<memory>",
                                        (most ? current : most).error().message),
                            "Write a whole number, with unit='MiB' for example."});
        return;
    }
    const Xml* devices = domain.child("devices");
    const Xml* balloon = devices == nullptr ? nullptr : devices->child("memballoon");
    const bool can_balloon = balloon == nullptr || balloon->get("model") != "none";
    if (can_balloon && *current < *most) {
        findings.push_back(
            {"balloon-enabled", Severity::warning, vm.config,
             fmt::format("{} starts with {} MiB and may grow to {} MiB: memory that is reserved "
                         "for a failover may be in use",
                         vm.name, to_mib(*current), to_mib(*most)),
             "Make <currentMemory> equal to <memory>, or set <memballoon model='none'/>."});
    }
    if (vm.memory_mib > 0 && to_mib(*most) > static_cast<std::uint64_t>(vm.memory_mib)) {
        findings.push_back({"balloon-enabled", Severity::warning, vm.config,
                            fmt::format("{} may use {} MiB, but the topology counts {} MiB",
                                        vm.name, to_mib(*most), vm.memory_mib),
                            fmt::format("Set \"memory_mib\": {} for this VM.", to_mib(*most))});
    }
}

/// The disk whose device a VM opens on its own host though it has a target.
const Disk* bypassed_target(const Source& source, const std::vector<Disk>& disks) {
    const auto found = std::find_if(disks.begin(), disks.end(), [&](const Disk& disk) {
        return capabilities_of(disk.lun).iscsi && is_mirror_device_of(source.device, disk);
    });
    return found == disks.end() ? nullptr : &*found;
}

/// Whether SOURCE may be one of OWN under a name that only its host can resolve.
bool may_be_any_of(const Source& source, const std::vector<Disk>& own) {
    return std::ranges::any_of(
        own, [&](const Disk& disk) { return driver_of(disk.lun).may_match(source, disk); });
}

std::string source_remedy(const Disk& disk) {
    return driver_of(disk.lun).source_remedy(disk);
}

/// The disk with fixed portals that SOURCE refers to by anything but its multipath device.
const Disk* bypassed_multipath(const Source& source, const std::vector<Disk>& disks) {
    const auto found = std::ranges::find_if(
        disks, [&](const Disk& disk) { return driver_of(disk.lun).bypasses_paths(source, disk); });
    return found == disks.end() ? nullptr : &*found;
}

Finding wrong_disk(const Topology& topology, const Vm& vm, const Source& source) {
    const auto own = disks_of(topology, vm);
    if (const Disk* disk = bypassed_target(source, own)) {
        return {"vm-disk-not-on-lun", Severity::error, vm.config,
                fmt::format("{} opens {}, the DRBD device of {}, bypassing the iSCSI target: the "
                            "VM can run on only one host, and prevents demotion of the mirror",
                            vm.name, source.describe(), disk->name()),
                source_remedy(*disk)};
    }
    for (const Disk& disk : all_disks(topology)) {
        if (disk.lun.is_grant_volume(disk.volume) && is_disk_of(source, disk)) {
            return {"vm-disk-not-on-lun", Severity::error, vm.config,
                    fmt::format("{} opens {}, which stores the grant record", vm.name, disk.name()),
                    "Put the disk on another volume."};
        }
        const bool same_lun =
            std::find(vm.luns.begin(), vm.luns.end(), disk.lun.name) != vm.luns.end();
        if (same_lun && is_disk_of(source, disk)) {
            return {
                "vm-disk-not-on-lun", Severity::error, vm.config,
                fmt::format("{} opens {}, but the topology gives it {}: two guests that write to "
                            "one disk corrupt its data",
                            vm.name, disk.name(), join(vm.disks(), ", ")),
                fmt::format("Correct the disk, or add \"{}\" to the VM's \"luns\".", disk.name())};
        }
    }
    if (may_be_any_of(source, own) && !is_any_of(source, all_disks(topology))) {
        return {"vm-disk-unverified", Severity::warning, vm.config,
                fmt::format("the domain XML of {} does not show whether {} is one of its LUNs ({})",
                            vm.name, source.describe(), join(vm.disks(), ", ")),
                "Refer to the disk by the LUN's IP address and IQN, or as "
                "/dev/disk/by-id/dm-uuid-mpath-WWID."};
    }
    return {"vm-disk-not-on-lun", Severity::error, vm.config,
            fmt::format("{} has a disk on {}, which is not one of its LUNs ({}): the disk is not "
                        "protected against a host or site failure",
                        vm.name, source.describe(), join(vm.disks(), ", ")),
            "Put the disk on one of the VM's LUNs, or add the LUN to the topology."};
}

Finding unsafe(const Vm& vm, Severity severity, std::string problem, std::string remedy) {
    Finding finding{"vm-disk-unsafe", Severity::error, vm.config, std::move(problem),
                    std::move(remedy)};
    finding.severity = severity;
    return finding;
}

/// <driver cache= error_policy= rerror_policy=> of one disk; libvirt's "Hard drives" page.
void check_driver(const Vm& vm, const Xml& disk, std::vector<Finding>& findings) {
    const Xml* driver = disk.child("driver");
    if (driver == nullptr) {
        return;
    }
    const std::string name = source_of(disk).describe();
    if (driver->get("cache") == "unsafe") {
        findings.push_back(unsafe(vm, Severity::error,
                                  fmt::format("{} has cache='unsafe' on {}: flushes are ignored, "
                                              "so acknowledged writes are lost if the host fails",
                                              vm.name, name),
                                  fix_remedy(vm)));
    }
    for (const char* policy : {"error_policy", "rerror_policy"}) {
        const std::string_view value = driver->get(policy);
        if (value == "ignore") {
            findings.push_back(unsafe(
                vm, Severity::error,
                fmt::format("{} has {}='ignore' on {}: I/O fails silently while its LUN moves",
                            vm.name, policy, name),
                fix_remedy(vm)));
        } else if (value == "report" || value == "enospace") {
            findings.push_back(
                unsafe(vm, Severity::warning,
                       fmt::format("{} has {}='{}' on {}: an outage of its LUN reaches it as an "
                                   "I/O error, and most file systems then become read-only",
                                   vm.name, policy, value, name),
                       fix_remedy(vm)));
        }
    }
}

/// Backing stores, media and host devices. Data disks have findings of their own.
void check_other_references(const Topology& topology, const Vm& vm, Xml domain,
                            std::vector<Finding>& findings) {
    domain.ensure("metadata").children.clear();
    for (Xml& device : domain.ensure("devices").children) {
        if (is_data_disk(device)) {
            domain::clear_location(device);
        }
    }
    for (const DomainDisk& disk : referenced_disks(topology, domain)) {
        if (!vm.uses(*disk.lun, *disk.volume)) {
            findings.push_back(
                {"vm-storage-unlisted", Severity::warning, vm.config,
                 fmt::format("{} refers to {}, but the topology gives it only {}", vm.name,
                             printable(disk.place, 200), join(vm.disks(), ", ")),
                 fmt::format("Remove the reference, or add \"{}\" to the VM's \"luns\".",
                             volume_name(*disk.lun, *disk.volume))});
        }
    }
}

} // namespace

std::vector<Finding> check_initiator(const Topology& topology, const Vm& vm, const Xml& domain,
                                     const InitiatorTimeouts& timeout) {
    std::vector<Finding> findings;
    const Xml* devices = domain.child("devices");
    const std::int64_t needed = longest_takeover_s(topology);
    const auto disks = disks_of(topology, vm);
    for (const Lun& lun : topology.luns) {
        const auto opens = [&](const Xml& element) {
            const Source source = source_of(element);
            return is_data_disk(element) &&
                   std::any_of(disks.begin(), disks.end(), [&](const Disk& disk) {
                       return &disk.lun == &lun && driver_of(lun).times_out(source, disk);
                   });
        };
        if (devices == nullptr ||
            std::none_of(devices->children.begin(), devices->children.end(), opens)) {
            continue;
        }
        const auto session = timeout.by_target.find(lun.target.iqn);
        const std::int64_t waits =
            session == timeout.by_target.end() ? timeout.configured_s : session->second;
        if (waits >= 0 && waits < needed) {
            findings.push_back(unsafe(
                vm, Severity::error,
                fmt::format("{} uses {} through the kernel's initiator, which fails its writes "
                            "after {} s (replacement_timeout); a LUN may need {} s to move",
                            vm.name, lun.name, waits, needed),
                fmt::format("Write \"node.session.timeo.replacement_timeout = {}\" into "
                            "/etc/iscsi/iscsid.conf on every host, and log in again; -1 disables "
                            "the timeout.",
                            std::max<std::int64_t>(needed, 300))));
        }
    }
    return findings;
}

std::vector<Finding> check_domain(const Topology& topology, const Vm& vm, const Xml& domain) {
    std::vector<Finding> findings;
    const auto own = disks_of(topology, vm);
    for (const Xml& disk : devices_and_firmware_disk(domain)) {
        if (!is_data_disk(disk)) {
            continue;
        }
        check_driver(vm, disk, findings);
        check_image_disk(topology, vm, disk, findings);
        const Source source = source_of(disk);
        if (const Disk* bypassed = bypassed_multipath(source, own)) {
            findings.push_back(
                unsafe(vm, Severity::error,
                       fmt::format("{} opens {} as {}, but only its multipath device is attached "
                                   "at the start and follows the LUN",
                                   vm.name, bypassed->name(), source.describe()),
                       source_remedy(*bypassed)));
        } else if (!is_any_of(source, own)) {
            findings.push_back(wrong_disk(topology, vm, source));
        }
    }
    check_other_references(topology, vm, domain, findings);
    check_memory(vm, domain, findings);
    return findings;
}

} // namespace twinsite::site
