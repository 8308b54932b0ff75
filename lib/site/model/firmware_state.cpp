#include "lib/site/model/domain_elements.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/firmware_state.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

bool is_firmware_metadata(const Xml& element) {
    return element.name == std::string(firmware_state::namespace_prefix) + ":state" ||
           std::ranges::any_of(element.attributes, [](const auto& attribute) {
               return attribute.second == firmware_state::namespace_uri;
           });
}

/// "virsh metadata" gives all elements the prefix.
void strip_namespace_prefixes(Xml& parent) {
    for (Xml& child : parent.children) {
        child.name.erase(0, child.name.find(':') + 1);
        strip_namespace_prefixes(child);
    }
}

bool is_emulated_tpm(const Xml& device) {
    return device.name == "tpm" && child_or_empty(device, "backend").get("type") == "emulator";
}

} // namespace

Xml* firmware_disk(Xml& domain) {
    if (!has_firmware_volume(domain)) {
        return nullptr;
    }
    Xml& state = *std::ranges::find_if(domain.ensure("metadata").children, is_firmware_metadata);
    strip_namespace_prefixes(state);
    Xml& disk = state.ensure("disk");
    disk.ensure("target").set("dev", firmware_state::device);
    return &disk;
}

bool has_firmware_volume(const Xml& domain) {
    return std::ranges::any_of(child_or_empty(domain, "metadata").children, is_firmware_metadata);
}

std::vector<Xml> devices_and_firmware_disk(const Xml& domain) {
    std::vector<Xml> devices = devices_of(domain);
    Xml outline{"domain", {}, {child_or_empty(domain, "metadata")}};
    if (Xml* disk = firmware_disk(outline)) {
        devices.push_back(std::move(*disk));
    }
    return devices;
}

std::vector<DomainDisk> guest_disks(const Topology& topology, const Xml& domain) {
    auto disks = domain_disks(topology, domain);
    std::erase_if(disks, is_firmware_volume);
    return disks;
}

bool has_nvram_file(const Xml& domain) {
    const Xml& os = child_or_empty(domain, "os");
    const Xml& loader = child_or_empty(os, "loader");
    return (os.get("firmware") == "efi" || loader.get("type") == "pflash" ||
            os.child("nvram") != nullptr) &&
           loader.get("stateless") != "yes" && child_or_empty(os, "nvram").get("type") != "network";
}

bool has_emulated_tpm(const Xml& domain) {
    return std::ranges::any_of(devices_of(domain), is_emulated_tpm);
}

void add_tpm(Xml& domain) {
    if (Xml& devices = domain.ensure("devices"); devices.child("tpm") == nullptr) {
        devices.add({"tpm", {{"model", "tpm-crb"}}, {}})
            .add({"backend", {{"type", "emulator"}, {"version", "2.0"}}, {}});
    }
}

std::string firmware_directory(const Xml& domain) {
    std::string uuid = join(split(to_lower(child_or_empty(domain, "uuid").text), "- "), "");
    for (const std::size_t at : {8U, 13U, 18U, 23U}) {
        uuid.insert(std::min(at, uuid.size()), "-");
    }
    return firmware_state::directory(uuid);
}

Status use_firmware_volume(Xml& domain) {
    const auto refuse = [](std::string_view what) {
        return fail(ErrorKind::invalid_config, fmt::format("a firmware volume requires {}", what));
    };
    Xml& os = domain.ensure("os");
    const std::string_view arch = child_or_empty(os, "type").get("arch");
    if (domain.get("type") == "xen" || (!arch.empty() && arch != "x86_64" && arch != "i686")) {
        return refuse("an x86 guest on KVM");
    }
    if (!has_nvram_file(domain)) {
        return refuse("UEFI; add --firmware uefi");
    }
    Xml& nvram = os.ensure("nvram");
    if (nvram.get("type") == "block" || nvram.get("format") == "qcow2") {
        return refuse("a raw NVRAM file");
    }
    std::erase_if(nvram.attributes, [](const auto& pair) { return pair.first == "type"; });
    nvram.children.clear();
    nvram.text = firmware_directory(domain) + firmware_state::variables_file;
    for (Xml& device : domain.ensure("devices").children) {
        if (is_emulated_tpm(device)) {
            Xml& backend = device.ensure("backend");
            if (backend.get("version") == "1.2" || source_of(backend).present) {
                return refuse("a TPM of version 2.0 without <source>");
            }
            backend.set("version", "2.0");
        }
    }
    return {};
}

void remove_firmware_volume(Xml& domain) {
    if (has_firmware_volume(domain)) {
        std::erase_if(domain.ensure("metadata").children, is_firmware_metadata);
        if (Xml* nvram = domain.ensure("os").child("nvram")) {
            nvram->text.clear(); // its template still applies
        }
    }
}

} // namespace twinsite::site
