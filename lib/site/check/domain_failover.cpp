#include "lib/site/model/domain_elements.hpp"
#include "lib/site/model/domain_settings.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/domain_check.hpp>
#include <twinsite/site/firmware_state.hpp>
#include <twinsite/site/xen.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

void check_disk_defaults(const Vm& vm, const Xml& disk, std::vector<Finding>& findings) {
    const Xml& driver = child_or_empty(disk, "driver");
    const Source source = source_of(disk);
    const std::string name = source.describe();
    // Without rerror_policy, libvirt applies error_policy to reads as well.
    if (!driver.has("error_policy") || driver.get("error_policy") == "default") {
        findings.push_back({"vm-disk-unsafe", Severity::warning, vm.config,
                            fmt::format("{} has no error_policy on {}: by default, a LUN outage "
                                        "reaches the guest as an I/O error",
                                        vm.name, name),
                            fix_remedy(vm)});
    }
    const std::string_view cache = driver.has("cache") ? driver.get("cache") : "default";
    const bool uncached_by_default = cache == "default" && disk.child("shareable") != nullptr;
    // QEMU's own initiator never uses the page cache. check_domain() reports cache='unsafe'.
    if (source.protocol.empty() && !bypasses_host_cache(cache) && !uncached_by_default &&
        cache != "unsafe") {
        findings.push_back({"vm-disk-unsafe", Severity::warning, vm.config,
                            fmt::format("{} uses the host's page cache for {} (cache mode {}): it "
                                        "can read stale data after running on another host",
                                        vm.name, name, printable(cache)),
                            fix_remedy(vm)});
    }
}

/// The resource of its host that DEVICE needs; "" if there is none.
std::string host_resource_of(const Xml& device) {
    const Source source = source_of(device);
    const std::string_view type = device.get("type");
    if (device.name == "disk" && !is_data_disk(device)) {
        const bool local = !source.file.empty() || !source.device.empty() || !source.volume.empty();
        return local && source.startup_policy != "optional"
                   ? "the local medium " + source.describe()
                   : "";
    }
    if (device.name == "filesystem") {
        return !source.directory.empty() ? "the host directory " + source.describe()
                                         : "a host file system";
    }
    if (device.name == "hostdev") {
        return fmt::format("a passed-through {} device", printable(type));
    }
    if (device.name == "shmem" || (device.name == "memory" && !source.memory_file.empty())) {
        return "memory that is shared with the host";
    }
    if (type == "hostdev" || type == "vdpa" || type == "dev" || type == "evdev" ||
        (device.name == "input" && type == "passthrough") || device.get("mode") == "host" ||
        child_or_empty(device, "backend").get("type") == "passthrough") {
        return fmt::format("a host device as its <{}>", device.name);
    }
    return child_or_empty(device, "gl").get("enable") == "yes" || type == "egl-headless"
               ? "the host's GPU"
               : "";
}

void check_host_resources(const Vm& vm, const Xml& domain, std::vector<Finding>& findings) {
    std::vector<std::string> resources;
    for (const Xml& device : devices_of(domain)) {
        resources.push_back(host_resource_of(device));
    }
    for (const Xml& part : child_or_empty(domain, "os").children) {
        if ((part.name == "kernel" || part.name == "initrd" || part.name == "dtb") &&
            !part.text.starts_with(xen_boot_loader_directory)) {
            resources.push_back(fmt::format("the local file \"{}\"", printable(part.text, 120)));
        }
    }
    std::erase(resources, "");
    for (const std::string& resource : resources) {
        findings.push_back({"vm-tied-to-host", Severity::warning, vm.config,
                            fmt::format("{} uses {}, which can prevent it from starting on or "
                                        "migrating to another host",
                                        vm.name, resource),
                            "Remove it from the domain XML. A CD-ROM can stay if its <source> has "
                            "startupPolicy='optional'."});
    }
}

/// These are harmless on hosts that are set up for them, which the XML does not show.
void check_host_state(const Vm& vm, const Xml& domain, std::vector<Finding>& findings) {
    const auto notice = [&](std::string_view problem, const char* remedy) {
        findings.push_back({"vm-tied-to-host", Severity::notice, vm.config,
                            fmt::format("{} {}", vm.name, problem), remedy});
    };
    const char* add_volume = "Give it a firmware volume: see docs/admin/uefi-tpm.md.";
    if (has_nvram_file(domain) && !has_firmware_volume(domain)) {
        notice("keeps its UEFI variables in a file on its host, which is not mirrored", add_volume);
    }
    if (has_emulated_tpm(domain) && !has_firmware_volume(domain)) {
        notice("keeps its TPM state on its host, where it is not mirrored", add_volume);
    }
    if (const Xml& cpu = child_or_empty(domain, "cpu");
        cpu.has("mode") && cpu.get("mode") != "custom") {
        notice("uses the CPU model of its host, so it can migrate only between equal hosts",
               "Run \"twinsite check --live\" to compare the hosts, or name a CPU model.");
    }
    if (child_or_empty(domain, "vcpu").has("cpuset") || domain.child("numatune") != nullptr ||
        child_or_empty(domain, "cputune").child("vcpupin") != nullptr ||
        child_or_empty(domain, "memoryBacking").child("hugepages") != nullptr) {
        notice("needs particular CPUs, NUMA nodes or huge pages of its host",
               "Make sure that every compute host has them.");
    }
}

bool is_external_listener(std::string_view address) {
    return !address.empty() && !address.starts_with("127.") && address != "::1" &&
           address != "localhost";
}

bool is_open_console(const Xml& device) {
    if (device.name == "serial" || device.name == "console") {
        const Xml& source = child_or_empty(device, "source");
        return device.get("type") == "tcp" && source.get("mode") == "bind" &&
               source.get("tls") != "yes" && is_external_listener(source.get("host"));
    }
    return device.name == "graphics" && device.get("passwd").empty() &&
           (is_external_listener(device.get("listen")) ||
            std::ranges::any_of(device.children, [](const Xml& listen) {
                return listen.has("network") || is_external_listener(listen.get("address"));
            }));
}

} // namespace

std::vector<Finding> check_failover(const Vm& vm, const Xml& domain) {
    std::vector<Finding> findings;
    for (const Xml& device : devices_of(domain)) {
        if (is_data_disk(device) && !is_xen_domain(domain)) {
            check_disk_defaults(vm, device, findings);
        } else if (is_open_console(device)) {
            findings.push_back(
                {"vm-console-open", Severity::warning, vm.config,
                 fmt::format("the {} console of {} listens on the network without a password",
                             printable(device.get("type")), vm.name),
                 "Listen on 127.0.0.1 or on a UNIX socket, and connect through ssh."});
        }
    }
    if (const auto timeouts = unsuitable_iscsi_timeouts(domain); !timeouts.empty()) {
        findings.push_back({"vm-slow-failover", Severity::notice, vm.config,
                            fmt::format("{} can take two minutes to detect a failed iSCSI target: "
                                        "{} is unset or too high",
                                        vm.name, timeouts.front().name),
                            fix_remedy(vm)});
    }
    check_host_resources(vm, domain, findings);
    check_host_state(vm, domain, findings);
    return findings;
}

} // namespace twinsite::site
