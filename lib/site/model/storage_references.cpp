#include "lib/site/model/domain_elements.hpp"

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/domain/references.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/firmware_state.hpp>
#include <twinsite/site/storage.hpp>
#include <twinsite/site/storage_references.hpp>

#include <algorithm>

namespace twinsite::site {

namespace {

using ReferenceKind = StorageReference::Kind;

void collect_from_source(const Source& source, std::vector<StorageReference>& found) {
    DomainDisk slice;
    take_slice(source, slice);
    const auto add = [&](ReferenceKind kind, const std::string& name) {
        if (!name.empty()) {
            found.push_back({kind, name, source.pool, slice.offset, slice.bytes});
        }
    };
    if (source.is_iscsi()) {
        add(ReferenceKind::iscsi, source.name == source.iqn() ? source.name + "/0" : source.name);
    }
    add(ReferenceKind::block, source.device);
    add(source.file.starts_with("/dev/") ? ReferenceKind::block : ReferenceKind::file, source.file);
    add(ReferenceKind::file, source.memory_file);
    add(ReferenceKind::directory, source.directory);
    add(ReferenceKind::pool_volume, source.volume);
    add(ReferenceKind::scsi_device, source.scsi_address);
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
           is_disk_of({.device = path}, disk) ||
           std::ranges::any_of(disk.volume.replicas, is_backing_disk);
}

} // namespace

std::vector<StorageReference> storage_references(const Xml& domain) {
    std::vector<StorageReference> found;
    Xml outline{"domain", {}, {child_or_empty(domain, "metadata")}};
    for (const auto& reference :
         domain::references_of(domain::View(&domain), domain::View(firmware_disk(outline)))) {
        collect_from_source(reference.source, found);
    }
    for (const Xml& setting : child_or_empty(domain, "os").children) {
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
        if (is_path && reference.kind == ReferenceKind::directory &&
            capabilities_of(disk.lun).image_files) {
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
