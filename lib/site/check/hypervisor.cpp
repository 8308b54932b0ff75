// What libvirt's Xen driver rejects, or silently ignores (src/libxl of libvirt 9.0 and 11.3).
#include "lib/site/model/domain_elements.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/domain_check.hpp>
#include <twinsite/site/xen.hpp>

#include <fmt/format.h>

namespace twinsite::site {

namespace {

Finding unsupported_by_hypervisor(std::string where, std::string problem, std::string remedy) {
    return {"hypervisor-unsupported", Severity::error, std::move(where), std::move(problem),
            std::move(remedy)};
}

class XenDomainCheck {
public:
    XenDomainCheck(const Vm& vm, const Xml& domain)
        : vm_(vm)
        , domain_(domain) {}

    std::vector<Finding> run() {
        check_machine();
        for (const Xml& device : devices_of(domain_)) {
            if (device.name == "disk") {
                check_drive(device);
            } else {
                check_device(device);
            }
        }
        return std::move(findings_);
    }

private:
    void refuse(std::string_view what, std::string_view reason,
                std::string remedy = "Remove it from the domain XML.") {
        findings_.push_back(unsupported_by_hypervisor(
            vm_.config,
            fmt::format("{} has {}, but libvirt's Xen driver {}", vm_.name, what, reason),
            std::move(remedy)));
    }

    void check_machine() {
        const Xml& os = child_or_empty(domain_, "os");
        if (os.get("firmware") == "efi" || os.child("nvram") != nullptr ||
            child_or_empty(os, "loader").get("type") == "pflash") {
            refuse("UEFI firmware", "neither stores UEFI variables nor supports Secure Boot",
                   "Use BIOS firmware.");
        }
        if (domain_.child("maxMemory") != nullptr) {
            refuse("<maxMemory>", "cannot hot-plug memory", "Remove it, or omit --max-memory.");
        }
    }

    void check_drive(const Xml& disk) {
        const Xml& target = child_or_empty(disk, "target");
        const std::string name = printable(target.get("dev"));
        if (target.get("bus") == "virtio" || name.starts_with("vd")) {
            refuse("the virtio disk " + name, "has no virtio disks",
                   "Use bus='xen' and a name such as xvda.");
        }
        if (disk.get("device") == "lun" || disk.child("transient") != nullptr) {
            refuse("device='lun' or <transient/> on " + name, "supports neither");
        }
        if (is_data_disk(disk)) {
            check_source(disk, name);
        } else if (is_hvm_domain(domain_) && !is_emulated_xen_drive(domain_, disk)) {
            refuse("the CD-ROM drive " + name, "emulates only the first four drives",
                   "To boot from it, give it a name from xvda to xvdd.");
            findings_.back().severity = Severity::warning;
        }
    }

    void check_source(const Xml& disk, const std::string& name) {
        constexpr const char* use_multipath =
            "Put the disk on a multipath LUN (\"portals\"), as a raw block device.";
        const Source source = source_of(disk);
        const Xml& driver = child_or_empty(disk, "driver");
        if (source.is_iscsi()) {
            refuse("the network disk " + name, "has no iSCSI initiator", use_multipath);
        } else if (source.device.empty() || (driver.has("type") && driver.get("type") != "raw")) {
            refuse("an image as its disk " + name,
                   "cannot bypass the host's cache for images, so migration is unsafe",
                   use_multipath);
        } else if (driver.has("name") && driver.get("name") != "phy") {
            refuse(fmt::format("the driver '{}' on {}", printable(driver.get("name")), name),
                   "bypasses the host's cache only with 'phy'", fix_remedy(vm_));
        }
        if (source.sliced || source.encrypted) {
            refuse("<slices> or <encryption> on " + name,
                   "ignores both, so the guest would write to the whole device as it is",
                   "Give the disk a volume of its own, and encrypt it inside the guest.");
        }
    }

    void check_device(const Xml& device) {
        const std::string_view nic = child_or_empty(device, "model").get("type");
        if (device.name == "tpm" || device.name == "watchdog") {
            refuse(fmt::format("a <{}>", device.name), "ignores this device");
        } else if (device.name == "channel" &&
                   child_or_empty(device, "target").get("type") != "xen") {
            refuse("a <channel> for QEMU", "supports only the target type 'xen'");
        } else if (device.name == "memballoon" && device.get("model") != "xen") {
            refuse(fmt::format("<memballoon model='{}'/>", printable(device.get("model"))),
                   "supports only the model 'xen'");
        } else if (device.name == "interface" && !is_hvm_domain(domain_) && !nic.empty() &&
                   nic != "netfront") {
            refuse(fmt::format("a NIC of the model '{}'", printable(nic)),
                   "supports only 'netfront' for PV and PVH guests", "Omit the model.");
        } else if (device.name == "interface" && device.get("type") == "direct") {
            refuse("a NIC of the type 'direct'", "does not support macvtap", "Use a bridge.");
        }
    }

    const Vm& vm_;
    const Xml& domain_;
    std::vector<Finding> findings_;
};

} // namespace

std::vector<Finding> check_hypervisor(const Topology& topology) {
    std::vector<Finding> findings;
    const auto refuse = [&](bool used, std::string where, std::string_view reason,
                            const char* remedy = "Remove this key.") {
        if (used && topology.xen()) {
            findings.push_back(unsupported_by_hypervisor(
                std::move(where), fmt::format("libvirt's Xen driver {}", reason), remedy));
        }
    };
    const Migration& migration = topology.migration;
    refuse(migration.speed_mib > 0, "/migration/speed_mib",
           "cannot limit the bandwidth of a migration");
    refuse(migration.downtime_ms > 0, "/migration/downtime_ms",
           "cannot limit the downtime of a migration");
    refuse(migration.max_downtime_ms > 0, "/migration/max_downtime_ms",
           "cannot limit the downtime of a migration");
    refuse(migration.auto_converge, "/migration/auto_converge",
           "cannot throttle a guest during its migration");
    refuse(migration.encrypt, "/migration/encrypt", "cannot use TLS for the memory stream",
           "Remove this key, and migrate over a trusted network.");
    for (const Vm& vm : topology.vms) {
        refuse(!vm.guest_check.empty(), "/vms/" + vm.name + "/guest_check",
               "cannot reach a guest agent", "Use \"monitor_scripts\" instead.");
        refuse(vm.restart_on_failure != vm.restart_on_shutdown, "/vms/" + vm.name,
               "does not record whether a guest shut down or failed",
               R"(Give "restart_on_failure" and "restart_on_shutdown" the same value.)");
    }
    return findings;
}

std::vector<Finding> check_hypervisor(const Topology& topology, const Vm& vm, const Xml& domain) {
    if (topology.xen() == is_xen_domain(domain)) {
        return topology.xen() ? XenDomainCheck(vm, domain).run() : std::vector<Finding>();
    }
    Finding finding = unsupported_by_hypervisor(
        vm.config,
        fmt::format("{} has <domain type='{}'>, but the topology's hypervisor is {}", vm.name,
                    printable(domain.get("type")), topology.hypervisor),
        "Correct the domain XML, or \"hypervisor\" in the topology.");
    if (!topology.xen()) { // the resource's parameter may have been set manually
        finding.severity = Severity::warning;
    }
    return {finding};
}

} // namespace twinsite::site
