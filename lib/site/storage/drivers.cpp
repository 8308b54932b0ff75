#include "lib/site/model/address_bits.hpp"
#include "lib/site/storage/driver.hpp"

#include <twinsite/domain/editor.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

bool is_network_disk_of(const Source& source, const Disk& disk) {
    if (!names_target_of(source, disk)) {
        return false;
    }
    const domain::Server host = source.server();
    return (host.port.empty() || host.port == "3260") &&
           std::ranges::any_of(disk.lun.service_ips(), [&](const std::string& ip) {
               return address_bits(host.name) == address_bits(ip);
           });
}

/// The names that udev and multipath derive from the NAA identifier of a LUN.
bool is_wwid_of(std::string_view device, const Disk& disk) {
    return (device.starts_with("/dev/disk/by-id/") || device.starts_with("/dev/mapper/")) &&
           whole_device(device).ends_with(wwid_of(disk.lun, disk.volume).substr(1));
}

bool is_iscsi_disk_of(const Source& source, const Disk& disk) {
    return is_network_disk_of(source, disk) || is_session_disk_of(source.device, disk) ||
           is_wwid_of(source.device, disk);
}

void use_block_device(Xml& element, const Lun& /*lun*/, const std::string& name) {
    domain::set_block_device(element, name);
}

std::vector<std::string> address_and_server(const Lun& lun) {
    return {address_id(lun.name), target_id(lun.name)};
}

/// A target on a floating address, which QEMU logs in to.
constexpr StorageDriver floating_driver{
    .capabilities = {.kind = "floating",
                     .access = "a single path",
                     .fails_over = true,
                     .iscsi = true,
                     .shared_disks = true},
    .matches = is_iscsi_disk_of,
    .may_match =
        [](const Source& source, const Disk& disk) {
            const std::string portal = source.server().name;
            return is_opaque_source(source) || (names_target_of(source, disk) && !portal.empty() &&
                                                address_bits(portal).empty());
        },
    .times_out = [](const Source& source,
                    const Disk& disk) { return is_session_disk_of(source.device, disk); },
    .source_remedy =
        [](const Disk& disk) {
            return fmt::format("Use the target: <source protocol='iscsi' name='{}/{}'><host "
                               "name='{}'/></source>.",
                               disk.lun.target.iqn, disk.volume.number, disk.lun.address.ip);
        },
    .source_name =
        [](const Disk& disk, std::string_view /*file*/) {
            return fmt::format("{}/{}", disk.lun.target.iqn, disk.volume.number);
        },
    .set_source =
        [](Xml& element, const Lun& lun, const std::string& name) {
            domain::set_iscsi_volume(element, name, lun.address.ip);
        },
    .service_ids = address_and_server};

/// A target on fixed portals of both storage nodes, which the hosts log in to.
constexpr StorageDriver multipath_driver{
    .capabilities = {.kind = "multipath",
                     .access = "multipath",
                     .fails_over = true,
                     .iscsi = true,
                     .several_paths = true,
                     .block_device = true,
                     .needs_direct_io = true},
    .matches = is_iscsi_disk_of,
    .bypasses_paths =
        [](const Source& source, const Disk& disk) {
            return (is_iscsi_disk_of(source, disk) || names_target_of(source, disk)) &&
                   source.device != multipath_device(disk.lun, disk.volume);
        },
    .source_remedy =
        [](const Disk& disk) {
            return fmt::format("Use <disk type='block'> with <source dev='{}'/>.",
                               multipath_device(disk.lun, disk.volume));
        },
    .source_name =
        [](const Disk& disk, std::string_view /*file*/) {
            return multipath_device(disk.lun, disk.volume);
        },
    .set_source = use_block_device,
    .service_ids = [](const Lun& lun) { return std::vector{target_id(lun.name)}; },
    .clone_ids =
        [](const Lun& lun) {
            return std::vector{portals_id(lun.name), initiator_id(lun.name)};
        }};

/// A file system that the hosts mount by NFS.
constexpr StorageDriver datastore_driver{
    .capabilities = {.kind = "datastore",
                     .access = "NFS",
                     .fails_over = true,
                     .image_files = true,
                     .shared_disks = true,
                     .needs_direct_io = true},
    .matches = [](const Source& source,
                  const Disk& disk) { return !image_on(disk.lun, source.file).empty(); },
    .source_name = [](const Disk& disk,
                      std::string_view file) { return image_path(disk.lun, file); },
    .set_source = [](Xml& element, const Lun& /*lun*/,
                     const std::string& name) { domain::set_image_file(element, name); },
    .service_ids = address_and_server,
    .clone_ids = [](const Lun& lun) { return std::vector{mount_id(lun.name)}; }};

/// Both replicas are promoted, and guests open the DRBD device of their host.
constexpr StorageDriver converged_driver{
    .capabilities = {.kind = "converged",
                     .access = "a single path",
                     .block_device = true,
                     .shared_disks = true},
    .matches = [](const Source& source,
                  const Disk& disk) { return is_mirror_device_of(source.device, disk); },
    .source_name = [](const Disk& disk, std::string_view /*file*/) { return disk.volume.device; },
    .set_source = use_block_device};

} // namespace

const StorageDriver& driver_of(const Lun& lun) {
    if (lun.is_datastore()) {
        return datastore_driver;
    }
    if (lun.multipath()) {
        return multipath_driver;
    }
    return lun.has_target() ? floating_driver : converged_driver;
}

const Capabilities& capabilities_of(const Lun& lun) {
    return driver_of(lun).capabilities;
}

std::array<Capabilities, 4> all_capabilities() {
    return {floating_driver.capabilities, multipath_driver.capabilities,
            datastore_driver.capabilities, converged_driver.capabilities};
}

bool any_lun_has(const Topology& topology, bool Capabilities::*capability) {
    return std::ranges::any_of(topology.luns,
                               [&](const Lun& lun) { return capabilities_of(lun).*capability; });
}

void set_disk_source(Xml& disk, const Lun& lun, const Volume& volume, std::string_view file) {
    const StorageDriver& driver = driver_of(lun);
    driver.set_source(disk, lun, driver.source_name({lun, volume}, file));
}

} // namespace twinsite::site
