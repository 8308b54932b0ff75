#include "lib/site/model/domain_elements.hpp"
#include "lib/site/model/domain_settings.hpp"
#include "lib/site/storage/driver.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/domain/editor.hpp>
#include <twinsite/site/addition.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/disk_move.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/firmware_state.hpp>
#include <twinsite/site/marks.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>

namespace twinsite::site {

namespace {

using Phase = DiskMove::Phase;
constexpr std::array<std::string_view, 4> phases{"copying", "switching", "switched", "moved"};

/// A running guest keeps its cache mode when its disk is switched.
Status check_uncached(const Vm& vm, const Xml& domain, const std::string& device) {
    for (const Xml& disk : devices_of(domain)) {
        if (is_data_disk(disk) && child_or_empty(disk, "target").get("dev") == device &&
            !bypasses_host_cache(child_or_empty(disk, "driver").get("cache"))) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} would use the host's page cache; run \"twinsite vm fix "
                                    "{}\" and restart the VM first",
                                    device, vm.name));
        }
    }
    return {};
}

/// DISK comes from another LUN. An admin's own login stays only if LUN has no known password.
Xml with_target_login(Xml disk, const std::string& vm, const std::string& uuid, const Lun& lun) {
    const bool ours = source_of(disk).secret.starts_with(chap_secret_usage({}));
    if (ours || !lun.target.chap_secret_file.empty()) {
        domain::remove_login(disk);
    }
    Topology only;
    only.luns = {lun};
    Xml domain{"domain", {}, {}};
    domain.ensure("name").text = vm;
    domain.ensure("uuid").text = uuid;
    domain.ensure("devices").add(std::move(disk));
    add_target_logins(domain, only);
    return devices_of(domain).front();
}

} // namespace

Result<DomainDisk> choose_disk(const Topology& topology, const Xml& domain,
                               std::string_view which) {
    std::vector<DomainDisk> named;
    std::vector<std::string> all;
    for (const DomainDisk& disk : domain_disks(topology, domain)) {
        all.push_back(fmt::format("{} on {}", disk.device, disk.place));
        if ((which.empty() && !is_firmware_volume(disk)) || which == disk.device ||
            which == disk.place) {
            named.push_back(disk);
        }
    }
    if (named.size() != 1) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("name one of its disks, as VM:DEVICE: it has {}",
                                all.empty() ? "none" : join(all, ", ")));
    }
    Xml copy = domain;
    const Xml& disk = *disk_called(copy, named.front().device);

    // Others would go on with the old disk; the copy would be in the clear.
    for (const std::string_view obstacle : {"shareable", "transient", "encryption"}) {
        if (disk.child(obstacle) != nullptr ||
            (obstacle == "encryption" && source_of(disk).encrypted)) {
            return fail(ErrorKind::conflict, fmt::format("{} has <{}>, and cannot be moved",
                                                         named.front().device, obstacle));
        }
    }
    return named.front();
}

Status check_unused(const Topology& topology, const Lun& lun, const Volume& volume) {
    if (lun.is_grant_volume(volume)) {
        return fail(ErrorKind::conflict,
                    volume_name(lun, volume) + " is reserved for the grant record");
    }
    if (const Client* client = lun.client_of(volume)) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} is exported to {}; see \"twinsite volume unexport\"",
                                volume_name(lun, volume), client->initiator));
    }
    for (const Vm& vm : topology.vms) {
        if (vm.uses(lun, volume)) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} uses {}, which would be overwritten; create an empty "
                                    "volume with \"twinsite volume add\"",
                                    vm.name, volume_name(lun, volume)));
        }
    }
    return {};
}

Result<DiskMove> plan_disk_move(const Topology& topology, const Vm& vm, const Xml& domain,
                                const std::string& device, const Lun& lun, const Volume& volume) {
    return plan_disk_move(topology, vm, domain, device, lun, volume, "");
}

Result<DiskMove> plan_disk_move(const Topology& topology, const Vm& vm, const Xml& domain,
                                const std::string& device, const Lun& lun, const Volume& volume,
                                const std::string& file) {
    TRY(file.empty() ? check_unused(topology, lun, volume) : Status());
    TRY(capabilities_of(lun).needs_direct_io ? check_uncached(vm, domain, device) : Status());
    DiskMove move{.vm = vm.name,
                  .host = {},
                  .device = device,
                  .to = disk_name(lun, volume, file),
                  .source = driver_of(lun).source_name({lun, volume}, file),
                  .home = lun.home};
    const auto disks = domain_disks(topology, domain);
    // A disk that is not recognized may be on any of them.
    const auto is_needed = [&](const Volume& part) {
        return std::ranges::any_of(disks, [&](const DomainDisk& disk) {
            return disk.device != device && (disk.volume == &part || disk.volume == nullptr);
        });
    };
    for (const Lun& each : topology.luns) {
        for (const Volume& part : each.volumes) {
            if (&part != &volume && vm.uses(each, part) && is_needed(part)) {
                move.luns.push_back(volume_name(each, part));
                move.home = each.home == lun.home ? move.home : vm.home;
            }
        }
    }
    move.luns.push_back(volume_name(lun, volume));
    return move;
}

Values to_mark(const DiskMove& move) {
    Values mark{{finish_with, fmt::format("twinsite move disk {}:{} --to {} --yes", move.vm,
                                          move.device, move.to)},
                {"move_phase", std::string(phases.at(static_cast<std::size_t>(move.phase)))},
                {"move_host", move.host},
                {"move_device", move.device},
                {"move_to", move.to},
                {"move_source", move.source},
                {"move_slice", std::to_string(move.slice)},
                {"move_luns", join(move.luns, " ")},
                {"move_home", move.home}};
    if (move.phase == Phase::copying) {
        mark[vm_attribute::block_copy] = move.device;
    } else if (move.phase == Phase::moved) {
        mark[vm_attribute::required_disk] = move.source;
    } else {
        mark["maintenance"] = "true";
        mark[vm_attribute::start_refused] =
            fmt::format("disk {} is being switched to {}", move.device, move.to);
    }
    return mark;
}

std::optional<DiskMove> disk_move_in(const std::string& vm, Values mark) {
    const auto* const phase = std::ranges::find(phases, mark["move_phase"]);
    const auto slice =
        parse_integer(mark["move_slice"], 0, std::numeric_limits<std::int64_t>::max());
    if (phase == phases.end() || !slice) {
        return std::nullopt;
    }
    return DiskMove{.phase = static_cast<Phase>(phase - phases.begin()),
                    .vm = vm,
                    .host = mark["move_host"],
                    .device = mark["move_device"],
                    .to = mark["move_to"],
                    .source = mark["move_source"],
                    .slice = *slice,
                    .luns = split(mark["move_luns"]),
                    .home = mark["move_home"]};
}

Xml* disk_called(Xml& domain, std::string_view device) {
    for (Xml& disk : domain.ensure("devices").children) {
        const Xml* target = disk.child("target");
        if (disk.name == "disk" && target != nullptr && target->get("dev") == device) {
            return &disk;
        }
    }
    return device == firmware_state::device ? firmware_disk(domain) : nullptr;
}

Xml moved_disk(Xml disk, const DiskMove& move, const Lun& lun, const Volume& volume) {
    return moved_disk(std::move(disk), move, lun, volume, {});
}

Xml moved_disk(Xml disk, const DiskMove& move, const Lun& lun, const Volume& volume,
               const Xml& domain) {
    if (capabilities_of(lun).image_files) {
        set_image_source(disk, lun, move.to.substr(move.to.find('/') + 1));
        return disk;
    }
    disk.ensure("driver").set("type", "raw");
    const Source old = source_of(disk);
    set_source(disk, lun, volume);
    if (!old.is_iscsi() || old.iqn() != lun.target.iqn) {
        disk =
            with_target_login(std::move(disk), move.vm, child_or_empty(domain, "uuid").text, lun);
    }
    if (move.slice > 0) {
        domain::add_slice(disk, move.slice);
    }
    return disk;
}

Ending ending_of(Phase phase, Guest guest) {
    const bool committed = phase == Phase::switched || phase == Phase::moved;
    if (guest == Guest::on_old_disk) {
        return committed ? Ending::contradiction : Ending::give_up;
    }
    return committed || guest == Guest::on_new_disk ? Ending::complete : Ending::give_up;
}

} // namespace twinsite::site
