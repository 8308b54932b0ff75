#include "lib/site/model/domain_elements.hpp"

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/firmware_state.hpp>
#include <twinsite/site/storage_references.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

using ReferenceKind = StorageReference::Kind;

void collect_sources(const Xml& element, std::vector<StorageReference>& found) {
    for (const Xml& child : element.children) {
        collect_sources(child, found);
    }
    if (element.name != "source") {
        return;
    }
    DomainDisk slice;
    take_slice(element, slice);
    const auto add = [&](ReferenceKind kind, std::string_view name) {
        if (!name.empty()) {
            found.push_back({kind, std::string(name), std::string(element.get("pool")),
                             slice.offset, slice.bytes});
        }
    };
    if (const std::string name(element.get("name")); element.get("protocol") == "iscsi") {
        add(ReferenceKind::iscsi, name.find('/') == std::string::npos ? name + "/0" : name);
    }
    add(ReferenceKind::block, element.get("dev"));
    add(element.get("file").starts_with("/dev/") ? ReferenceKind::block : ReferenceKind::file,
        element.get("file"));
    add(ReferenceKind::file, trim(child_or_empty(element, "path").text));
    add(ReferenceKind::directory, element.get("dir"));
    add(ReferenceKind::pool_volume, element.get("volume"));
    if (const Xml* adapter = element.child("adapter")) {
        const std::string_view host = adapter->get("name");
        const Xml& address = child_or_empty(element, "address");
        add(ReferenceKind::scsi_device,
            fmt::format("{}:{}:{}:{}", host.substr(host.find_last_not_of("0123456789") + 1),
                        address.get("bus"), address.get("target"), address.get("unit")));
    }
}

/// ARGUMENT is a path, a list of options or JSON.
void collect_from_argument(std::string_view argument, std::vector<StorageReference>& found) {
    found.push_back({ReferenceKind::iscsi, std::string(argument)});
    for (std::string& word : split(argument, ",=\"'")) {
        if (word.starts_with('/')) {
            found.push_back({ReferenceKind::file, std::move(word)});
        }
    }
}

/// In a URL or a by-path name. An IQN without a number after it stands for all volumes.
bool mentions_target_of(std::string_view name, const Disk& disk) {
    const std::string text = to_lower(name);
    const std::string iqn = to_lower(disk.lun.target.iqn);
    for (auto at = text.find(iqn); !iqn.empty() && at != std::string::npos;
         at = text.find(iqn, at + 1)) {
        std::string_view rest = std::string_view(text).substr(at + iqn.size());
        if (rest.starts_with('/') || rest.starts_with("-lun-")) {
            rest.remove_prefix(rest.front() == '/' ? 1 : std::string_view("-lun-").size());
            const auto number =
                parse_integer(rest.substr(0, rest.find_first_of("-,?\"' ")), 0, 65535);
            if (!number || *number == disk.volume.number) {
                return true;
            }
        } else if (rest.empty() || rest.find_first_of(",\"' ") == 0) {
            return true;
        }
    }
    return false;
}

bool is_any_device_of(const std::string& path, const Disk& disk, std::string_view node) {
    if (!path.starts_with("/dev/")) {
        return false;
    }
    const auto is_backing_disk = [&](const Replica& replica) {
        return replica.node == node && canonical_device(replica.disk) == canonical_device(path);
    };
    return mentions_target_of(path, disk) || is_mirror_device_of(path, disk) ||
           is_disk_of({"source", {{"dev", path}}, {}}, disk) ||
           std::ranges::any_of(disk.volume.replicas, is_backing_disk);
}

} // namespace

std::vector<StorageReference> storage_references(const Xml& domain) {
    std::vector<StorageReference> found;
    for (const Xml& device : devices_and_firmware_disk(domain)) {
        if (device.name != "interface") { // its <source dev> is a network device
            collect_sources(device, found);
        }
    }
    for (const Xml& setting : child_or_empty(domain, "os").children) {
        collect_sources(setting, found);
        if (trim(setting.text).starts_with('/')) {
            found.push_back({ReferenceKind::file, std::string(trim(setting.text))});
        }
    }
    for (const Xml& section : domain.children) {
        for (const Xml& argument : section.children) {
            if (section.name.ends_with("commandline") && argument.name.ends_with("arg")) {
                collect_from_argument(argument.get("value"), found);
            }
        }
    }
    return found;
}

std::vector<DomainDisk> disks_named_by(const Topology& topology, const StorageReference& reference,
                                       std::string_view node) {
    const bool is_path = reference.kind != ReferenceKind::iscsi && reference.name.starts_with('/');
    const std::string path = is_path ? canonical_path(reference.name) : "";
    std::vector<DomainDisk> named;
    for (const Disk& disk : all_disks(topology)) {
        std::string file = image_on(disk.lun, path);
        bool matches = is_path ? !file.empty() || is_any_device_of(path, disk, node)
                               : mentions_target_of(reference.name, disk);
        if (is_path && reference.kind == ReferenceKind::directory && disk.lun.is_datastore()) {
            matches |= image_path(disk.lun, "").starts_with(path == "/" ? path : path + "/");
            file.clear();
        }
        if (matches) {
            named.push_back({"", disk_name(disk.lun, disk.volume, file), &disk.lun, &disk.volume,
                             reference.offset, reference.bytes, file});
        }
    }
    return named;
}

std::vector<DomainDisk> referenced_disks(const Topology& topology, const Xml& domain) {
    std::vector<DomainDisk> all;
    for (const StorageReference& reference : storage_references(domain)) {
        std::ranges::move(disks_named_by(topology, reference), std::back_inserter(all));
    }
    return all;
}

} // namespace twinsite::site
