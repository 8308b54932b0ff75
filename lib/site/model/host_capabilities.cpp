#include <twinsite/base/text.hpp>
#include <twinsite/site/host_capabilities.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// The <arch> that describes guests of the host's own architecture.
const Xml* native_guest_arch(const Xml& capabilities) {
    const Xml* host = capabilities.child("host");
    const Xml* cpu = host == nullptr ? nullptr : host->child("cpu");
    const Xml* native = cpu == nullptr ? nullptr : cpu->child("arch");
    for (const Xml& guest : capabilities.children) {
        const Xml* arch = guest.child("arch");
        if (native != nullptr && arch != nullptr && arch->get("name") == native->text) {
            return arch;
        }
    }
    return nullptr;
}

/// Each host resolves ALIAS to its newest version. That of the oldest QEMU is known to all.
std::string common_machine(const std::vector<const Xml*>& hosts, std::string_view alias) {
    for (const Xml* host : hosts) {
        const auto machine = std::ranges::find(host->children, alias, &Xml::text);
        if (machine == host->children.end() || !machine->has("canonical")) {
            continue;
        }
        const std::string_view version = machine->get("canonical");
        if (std::ranges::all_of(hosts, [&](const Xml* other) {
                return std::ranges::count(other->children, version, &Xml::text) > 0;
            })) {
            return std::string(version);
        }
    }
    return {};
}

} // namespace

Result<Platform> common_platform(const std::map<std::string, Xml>& capabilities) {
    Platform platform;
    std::vector<const Xml*> hosts;
    for (const auto& [host, xml] : capabilities) {
        const Xml* arch = native_guest_arch(xml);
        if (arch == nullptr) {
            return fail(ErrorKind::conflict,
                        fmt::format("libvirt on {} finds no emulator; install QEMU there", host));
        }
        if (!hosts.empty() && platform.arch != arch->get("name")) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} is {}, but other compute hosts are {}; a VM needs the "
                                    "same architecture on all of them",
                                    host, arch->get("name"), platform.arch));
        }
        platform.arch = arch->get("name");
        if (std::ranges::none_of(arch->children,
                                 [](const Xml& each) { return each.get("type") == "kvm"; })) {
            platform.without_kvm.push_back(host);
        }
        hosts.push_back(arch);
    }
    for (const char* alias : {"q35", "pc", "virt", "pseries", "s390-ccw-virtio"}) {
        platform.machine = common_machine(hosts, alias);
        if (!platform.machine.empty()) {
            return platform;
        }
    }
    return fail(ErrorKind::conflict, "the compute hosts have no machine type in common; install "
                                     "the same QEMU version on all of them");
}

Xml without_orphaned_features(Xml cpu) {
    const auto requires_one_of = [](const std::vector<std::string>& names) {
        return [names](const Xml& feature) {
            return feature.get("policy") == "require" &&
                   std::ranges::count(names, feature.get("name")) > 0;
        };
    };
    if (std::ranges::none_of(cpu.children, requires_one_of({"svm"}))) {
        std::erase_if(
            cpu.children,
            requires_one_of(
                split("avic decodeassists flushbyasid lbrv npt nrip-save pause-filter pfthreshold "
                      "svm-lock svme-addr-chk tsc-scale v-vmsave-vmload vgif vmcb-clean vnmi")));
    }
    return cpu;
}

} // namespace twinsite::site
