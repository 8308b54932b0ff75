#include <twinsite/site/domain_like.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

Xml leaf(std::string name, std::string text) {
    return {std::move(name), {}, {}, std::move(text)};
}

bool is_disk(const Xml& device) {
    return device.name == "disk" && (!device.has("device") || device.get("device") == "disk");
}

/// The disk of MODEL, on another volume.
Xml disk_like(Xml disk, const Lun& lun, const Volume& volume) {
    std::erase_if(disk.children,
                  [](const Xml& part) { return part.name == "serial" || part.name == "wwn"; });
    set_source(disk, lun, volume);
    return disk;
}

/// "/var/log/rot.log" of rot becomes neu's; "/srv/protocols" stays.
void rename_file(std::string& path, const std::string& from, const std::string& to) {
    constexpr std::string_view borders = "/-_.";
    const auto at = path.rfind(from);
    if (at != std::string::npos && at > 0 && borders.find(path[at - 1]) != std::string_view::npos) {
        path.replace(at, from.size(), to);
    }
}

/// Files that belong to one VM have its name in theirs: consoles, firmware variables.
void rename_files(Xml& xml, const std::string& from, const std::string& to) {
    for (auto& [key, value] : xml.attributes) {
        if (key == "path" || key == "file") {
            rename_file(value, from, to);
        }
    }
    if (xml.name == "nvram") {
        rename_file(xml.text, from, to);
    }
    for (Xml& child : xml.children) {
        rename_files(child, from, to);
    }
}

} // namespace

std::string source_name(const Lun& lun, const Volume& volume) {
    return lun.converged() ? volume.device : fmt::format("{}/{}", lun.target.iqn, volume.number);
}

void set_source(Xml& disk, const Lun& lun, const Volume& volume) {
    std::vector<Xml> login = disk.ensure("source").children;
    std::erase_if(login,
                  [](const Xml& part) { return part.name != "auth" && part.name != "initiator"; });
    std::erase_if(disk.children, [](const Xml& part) {
        return part.name == "source" || part.name == "backingStore";
    });
    disk.set("type", lun.converged() ? "block" : "network");
    Xml source{"source", {}, {}};
    if (lun.converged()) {
        source.set("dev", source_name(lun, volume));
    } else {
        source.set("protocol", "iscsi");
        source.set("name", source_name(lun, volume));
        source.add({"host", {{"name", lun.address.ip}, {"port", "3260"}}, {}});
        source.children.insert(source.children.end(), login.begin(), login.end());
    }
    disk.add(std::move(source));
}

Xml domain_like(const Xml& model, const NewDomain& wanted,
                const std::function<std::uint32_t()>& random) {
    Xml domain = model;
    const Xml* name = model.child("name");
    std::erase_if(domain.children, [&](const Xml& part) {
        return part.name == "name" || part.name == "uuid" || part.name == "currentMemory" ||
               (wanted.memory_mib > 0 && part.name == "memory") ||
               (wanted.cpus > 0 && part.name == "vcpu");
    });
    std::vector<Xml> first{
        leaf("name", wanted.name),
        // Version 4, RFC 9562.
        leaf("uuid", fmt::format("{:08x}-{:04x}-4{:03x}-{:04x}-{:04x}{:08x}", random(),
                                 random() & 0xffffU, random() & 0xfffU,
                                 (random() & 0x3fffU) | 0x8000U, random() & 0xffffU, random()))};
    if (wanted.memory_mib > 0) {
        first.push_back({"memory", {{"unit", "MiB"}}, {}, std::to_string(wanted.memory_mib)});
    }
    if (wanted.cpus > 0) {
        first.push_back(leaf("vcpu", std::to_string(wanted.cpus)));
    }
    domain.children.insert(domain.children.begin(), first.begin(), first.end());
    Xml& devices = domain.ensure("devices");
    const auto disk = std::find_if(devices.children.begin(), devices.children.end(), is_disk);
    const Xml usual{"disk", {}, {{"target", {{"dev", "vda"}, {"bus", "virtio"}}, {}}}};
    const Xml own = disk == devices.children.end() ? usual : *disk;
    std::erase_if(devices.children, is_disk);
    devices.children.insert(devices.children.begin(), disk_like(own, wanted.lun, wanted.volume));
    for (Xml& device : devices.children) {
        if (Xml* mac = device.child("mac"); device.name == "interface" && mac != nullptr) {
            // What qemu's own begin with.
            mac->set("address", fmt::format("52:54:00:{:02x}:{:02x}:{:02x}", random() & 0xffU,
                                            random() & 0xffU, random() & 0xffU));
        }
    }
    if (name != nullptr && !name->text.empty()) {
        rename_files(domain, name->text, wanted.name);
    }
    return domain;
}

} // namespace twinsite::site
