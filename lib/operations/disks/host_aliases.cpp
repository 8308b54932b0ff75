#include "lib/operations/disks/host_aliases.hpp"

#include "lib/operations/guest/commands.hpp"

#include <twinsite/base/text.hpp>

#include <algorithm>

namespace twinsite::operations {

namespace {

using AliasKind = site::StorageReference::Kind;

/// The kernel and udev names of the devices that lsblk lists for SELECTION, optionally only of that
/// with SCSI_ADDRESS.
Result<Session::Words> block_device_names(Session& host, Session::Words selection,
                                          const std::string& scsi_address = {}) {
    selection.insert(selection.begin(),
                     {"lsblk", "--raw", "--noheadings", "--paths", "--output=KNAME,HCTL"});
    const std::string listing = TRY(host.run(selection));
    Session::Words names;
    for (const std::string_view line : lines(listing)) {
        const auto words = split(line);
        if (!words.empty() && (scsi_address.empty() || words.back() == scsi_address)) {
            const std::string links = TRY(
                host.run({"udevadm", "info", "--root", "--query=symlink", "--name=" + words[0]}));
            names.push_back(words[0]);
            std::ranges::move(split(links), std::back_inserter(names));
        }
    }
    return names;
}

Result<Session::Words> other_names_of(Session& host, site::StorageReference reference) {
    if (reference.kind == AliasKind::scsi_device) {
        return block_device_names(host, {"--nodeps"}, reference.name);
    }
    if (reference.kind == AliasKind::pool_volume) {
        const std::string path =
            TRY(host.run(DomainCommands::volume_path(reference.pool, reference.name)));
        reference.name = trim(path);
        reference.kind = path.starts_with("/dev/") ? AliasKind::block : AliasKind::file;
    }
    if (reference.kind == AliasKind::block) {
        return block_device_names(host, {"--inverse", "--", reference.name});
    }
    if (reference.kind == AliasKind::iscsi || !reference.name.starts_with('/')) {
        return Session::Words{reference.name};
    }
    return split(TRY(host.run({"realpath", "--canonicalize-missing", "--", reference.name})), "\n");
}

} // namespace

Result<std::vector<site::DomainDisk>> resolve_reference(Session& host,
                                                        const site::Topology& topology,
                                                        const site::StorageReference& reference) {
    auto disks = site::disks_named_by(topology, reference, host.name());
    const auto names = TRY(disks.empty() ? other_names_of(host, reference) : Session::Words());
    for (const std::string& name : names) {
        // Without the slice, which need not start at the same offset on a lower device.
        std::ranges::move(site::disks_named_by(topology, {reference.kind, name}, host.name()),
                          std::back_inserter(disks));
    }
    return disks;
}

} // namespace twinsite::operations
