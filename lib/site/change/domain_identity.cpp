// What two guests cannot share, and a domain that is modelled on another.
#include "lib/site/model/domain_elements.hpp"

#include <twinsite/site/addition.hpp>
#include <twinsite/site/domain_edit.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>

namespace twinsite::site {

namespace {

using XmlNames = std::initializer_list<std::string_view>;

void drop_children(Xml* parent, XmlNames names) {
    if (parent != nullptr) {
        std::erase_if(parent->children,
                      [&](const Xml& child) { return std::ranges::count(names, child.name) > 0; });
    }
}

void drop_attributes(Xml* element, XmlNames names) {
    if (element != nullptr) {
        std::erase_if(element->attributes,
                      [&](const auto& pair) { return std::ranges::count(names, pair.first) > 0; });
    }
}

/// Version 4, RFC 9562.
std::string random_uuid(const RandomSource& random) {
    return fmt::format("{:08x}-{:04x}-4{:03x}-{:04x}-{:04x}{:08x}", random(), random() & 0xffffU,
                       random() & 0xfffU, (random() & 0x3fffU) | 0x8000U, random() & 0xffffU,
                       random());
}

/// Gives the new VM its own file in the same directory, which is known to exist.
struct FileRenamer {
    std::string from;
    std::string to;

    [[nodiscard]] std::string renamed(std::string path) const {
        const std::size_t base = path.rfind('/') + 1;
        const auto is_border = [&](std::size_t at) {
            return at >= path.size() ||
                   std::string_view("/-_.").find(path[at]) != std::string::npos;
        };
        const std::size_t at = path.find(from, base);
        if (!from.empty() && from != to && at != std::string::npos && is_border(at - 1) &&
            is_border(at + from.size())) {
            return path.replace(at, from.size(), to);
        }
        return path.empty() || path == "/dev/null" ? path : path.insert(base, to + "-");
    }

    void rename(Xml* element, std::string_view attribute) const {
        if (element != nullptr && element->has(attribute)) {
            element->set(attribute, renamed(std::string(element->get(attribute))));
        }
    }
};

void renew_character_device(Xml& device, const FileRenamer& files) {
    const std::string type(device.get("type"));
    const Xml& source = child_or_empty(device, "source");
    if (type == "pty" || type == "dev" || type == "udp" ||
        (type == "tcp" && source.get("mode") == "bind")) {
        device.set("type", "pty");
        drop_attributes(&device, {"tty"});
        drop_children(&device, {"source", "protocol"});
    } else if (device.name == "channel" &&
               source.get("path").find("/qemu/channel/") != std::string_view::npos) {
        drop_children(&device, {"source"}); // libvirt generates the path
    } else if (source.get("mode") != "connect") {
        files.rename(device.child("source"), "path");
    }
    files.rename(device.child("log"), "file");
}

void renew_graphics(Xml& device) {
    if (device.has("port") || device.has("tlsPort")) {
        device.set("autoport", "yes");
    }
    if (device.has("websocket")) {
        device.set("websocket", "-1");
    }
    if (device.has("socket")) {
        device.ensure("listen").set("type", "socket");
    }
    drop_attributes(&device, {"port", "tlsPort", "socket"});
    drop_attributes(device.child("listen"), {"socket"});
}

void renew_device(Xml& device, const FileRenamer& files) {
    if (device.name == "interface") {
        drop_children(&device, {"target", "portForward"});
        drop_attributes(device.child("mac"), {"address"});
        drop_attributes(device.child("source"), {"portid"});
        files.rename(device.child("source"), "path");
        if (Xml* port = device.child("virtualport")) {
            drop_attributes(port->child("parameters"), {"interfaceid", "instanceid"});
        }
    } else if (device.name == "graphics") {
        renew_graphics(device);
    } else if (device.name == "vsock") {
        device.ensure("cid").attributes = {{"auto", "yes"}};
    } else if (device.name == "tpm") {
        files.rename(device.ensure("backend").child("source"), "path");
    } else if (device.name == "serial" || device.name == "console" || device.name == "parallel" ||
               device.name == "channel") {
        renew_character_device(device, files);
    } else if (device.name == "audio") {
        files.rename(&device, "path");
    } else if (Xml* path = device.name == "pstore" ? device.child("path") : nullptr) {
        path->text = files.renamed(path->text);
    }
}

/// Whether DEVICE holds something of its host that no second guest can have.
bool is_exclusive(const Xml& device) {
    const std::string_view type = device.get("type");
    const Xml& backend = child_or_empty(device, "backend");
    const Xml& source = child_or_empty(device.name == "rng" ? backend : device, "source");
    if (device.name == "interface") {
        return type == "hostdev" || type == "vdpa" || type == "server" || type == "udp" ||
               source.get("mode") == "passthrough";
    }
    if (device.name == "redirdev" || device.name == "smartcard" || device.name == "rng") {
        return source.get("mode") == "bind";
    }
    if (device.name == "input") {
        return type == "evdev" || type == "passthrough";
    }
    return device.name == "hostdev" || device.name == "lease" ||
           backend.get("type") == "passthrough" || source.child("path") != nullptr;
}

/// Keeps the first data disk, and no device that a guest owns exclusively.
void renew_devices(Xml& domain, const NewDomain& wanted, const FileRenamer& files) {
    std::vector<Xml> kept;
    bool has_disk = false;
    for (Xml& device : domain.ensure("devices").children) {
        if (is_exclusive(device) || (is_data_disk(device) && has_disk)) {
            continue;
        }
        if (is_data_disk(device)) {
            has_disk = true;
            drop_children(&device, {"serial", "wwn", "shareable"});
            set_source(device, wanted.lun, wanted.volume);
        }
        renew_device(device, files);
        kept.push_back(std::move(device));
    }
    domain.ensure("devices").children = std::move(kept);
    if (!has_disk) {
        attach_volume(domain, wanted.lun, wanted.volume);
    }
}

void renew_smbios(Xml& sysinfo, const std::string& uuid) {
    for (Xml& block : sysinfo.children) {
        for (Xml& entry : block.children) {
            if (entry.get("name") == "uuid" || entry.get("name") == "serial") {
                entry.text = uuid;
            }
        }
    }
}

/// Removes whatever spells out the old size; libvirt then derives it from the new one.
void resize_domain(Xml& domain, const NewDomain& wanted) {
    const bool memory = wanted.memory_mib > 0 && wanted.memory_mib != most_memory_mib(domain);
    const bool cpus = wanted.cpus > 0 && wanted.cpus != cpus_of(domain);
    if (memory) {
        domain.ensure("memory") = {
            "memory", {{"unit", "MiB"}}, {}, std::to_string(wanted.memory_mib)};
        drop_children(&domain, {"memtune"});
    }
    if (cpus) {
        domain.ensure("vcpu") = {"vcpu", {}, {}, std::to_string(wanted.cpus)};
        drop_children(&domain, {"vcpus"});
        drop_children(domain.child("cputune"), {"vcpupin", "vcpusched", "cachetune", "memorytune"});
        if (child_or_empty(domain, "cpu").child("topology") != nullptr) {
            // Cores, because desktop editions of Windows use at most two sockets.
            domain.ensure("cpu").ensure("topology").attributes = {
                {"sockets", "1"}, {"cores", std::to_string(wanted.cpus)}, {"threads", "1"}};
        }
    }
    if (memory || cpus) {
        drop_children(&domain, {"maxMemory"});
        drop_children(domain.child("cpu"), {"numa"});
        drop_children(domain.child("numatune"), {"memnode"});
        drop_children(domain.child("devices"), {"memory"});
        Xml* backing = domain.child("memoryBacking");
        if (Xml* pages = backing == nullptr ? nullptr : backing->child("hugepages")) {
            std::erase_if(pages->children, [](const Xml& page) { return page.has("nodeset"); });
        }
    }
}

} // namespace

std::string random_mac(const RandomSource& random) {
    return fmt::format("52:54:00:{:02x}:{:02x}:{:02x}", random() & 0xffU, random() & 0xffU,
                       random() & 0xffU);
}

void complete_identity(Xml& domain, const RandomSource& random) {
    if (child_or_empty(domain, "uuid").text.empty()) {
        std::string uuid = random_uuid(random);
        for (const Xml& entry :
             child_or_empty(child_or_empty(domain, "sysinfo"), "system").children) {
            if (entry.get("name") == "uuid") {
                uuid = entry.text; // libvirt requires the two to be equal
            }
        }
        domain.ensure("uuid").text = uuid;
    }
    for (Xml& device : domain.ensure("devices").children) {
        if (device.name == "interface" && !device.ensure("mac").has("address")) {
            device.ensure("mac").set("address", random_mac(random));
        }
    }
}

bool renew_genid(Xml& domain, const RandomSource& random) {
    if (child_or_empty(domain, "genid").text.empty()) {
        return false;
    }
    domain.ensure("genid").text = random_uuid(random);
    return true;
}

Xml domain_like(const Xml& model, const NewDomain& wanted, const RandomSource& random) {
    const FileRenamer files{child_or_empty(model, "name").text, wanted.name};
    const std::string uuid = random_uuid(random);
    Xml domain = model;
    drop_attributes(&domain, {"id"});
    drop_children(&domain, {"currentMemory", "title", "hwuuid"});
    domain.ensure("name").text = wanted.name;
    domain.ensure("uuid").text = uuid;
    renew_genid(domain, random);
    for (Xml& part : domain.children) {
        if (part.name == "sysinfo") {
            renew_smbios(part, uuid);
        } else if (part.name == "seclabel" && part.get("type") == "dynamic") {
            drop_children(&part, {"label", "imagelabel"});
        } else if (Xml* nvram = part.name == "os" ? part.child("nvram") : nullptr) {
            nvram->text = files.renamed(nvram->text);
            files.rename(nvram->child("source"), "file");
            if (nvram->has("type") && nvram->get("type") != "file") {
                drop_children(&part, {"nvram"});
            }
        }
    }
    resize_domain(domain, wanted);
    renew_devices(domain, wanted, files);
    complete_identity(domain, random);
    return domain;
}

} // namespace twinsite::site
