#include "lib/operations/disks/stopped_copy.hpp"

#include "lib/operations/disks/image_writes.hpp"
#include "lib/operations/disks/switchover.hpp"

#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/firmware/record.hpp>
#include <twinsite/operations/disks/unused.hpp>
#include <twinsite/site/firmware_state.hpp>

#include <fmt/format.h>

namespace twinsite::operations {

namespace {

constexpr std::chrono::seconds keep_alive_interval{10};

Status check_still_stopped(Environment& env, const std::string& vm) {
    const Live live = TRY(read_cluster(env));
    return TRY(host_of(live.state, vm)).empty()
               ? Status()
               : fail(ErrorKind::conflict, vm + " was started in the meantime");
}

/// Returns the session with the host of MOVE.
Result<Session> copy_stopped_disk(Environment& env, const site::Topology& topology,
                                  const site::Xml& domain, const site::DiskMove& move,
                                  Session& guard) {
    const site::Vm& vm = *TRY(find_vm(topology, move.vm));
    const std::int64_t bytes = TRY(probe_stopped_disk(env, topology, vm, domain, move.device));
    const site::DomainDisk from = TRY(site::choose_disk(topology, domain, move.device));
    const NamedDisk to = TRY(find_disk(topology, move.to));
    NodeSessions nodes(env);
    ImageExports exports;
    backup::Image image = backup::image_of(
        TRY(driver_of(from.lun).open(exports, nodes, from)).device, move.device, bytes);
    std::optional<Session> host;
    TimePoint next = env.clock.now();
    for (auto* access : {&image.digest, &image.read}) {
        *access = [&, plain = *access](std::int64_t block) -> Result<std::string> {
            if (host && env.clock.now() >= next) {
                TRY(host->keep_alive());
                TRY(guard.keep_alive());
                next = env.clock.now() + keep_alive_interval;
            }
            return plain(block);
        };
    }
    ImageWrites writes(nodes);
    TRY(writes.add(image, {{}, move.to, to.lun, to.volume, 0, 0, to.file}));
    TRY(writes.check_space());
    TRY(erase_after(env, bytes, to));

    Session& locked = host.emplace(TRY(session_for_move(env, move.host, move.vm)));
    TRY(guard.defer({own_program(), "end-disk-move", "--", move.vm}, longest_silence_in_move));
    site::Values mark = site::to_mark(move);
    mark[vm_attribute::start_refused] =
        fmt::format("disk {} is being copied to {}", move.device, move.to);
    TRY(set_mark(locked, move.vm, mark));
    TRY(check_still_stopped(env, move.vm)); // it may have been started before it had its mark
    TRY(writes.write());
    TRY(check_still_stopped(env, move.vm));
    return std::move(locked);
}

} // namespace

Result<std::int64_t> probe_stopped_disk(Environment& env, const site::Topology& topology,
                                        const site::Vm& vm, site::Xml domain,
                                        const std::string& device) {
    const site::DomainDisk disk = TRY(site::choose_disk(topology, domain, device));
    if (disk.lun == nullptr ||
        !site::has_plain_contents(*site::disk_called(domain, device), *disk.lun) ||
        (holds_image_files(disk.lun) && disk.bytes > 0)) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} of {} is neither a raw volume nor an image on a datastore, so "
                                "it can be moved only while the VM is running",
                                device, vm.name));
    }
    NodeSessions nodes(env);
    TRY(prove_stopped(nodes, topology, {"vm:" + vm.name, {disk}, {{&vm, std::move(domain)}}}));
    return site::is_firmware_volume(disk) ? firmware::volume_mib << 20
                                          : driver_of(disk.lun).contents_bytes(nodes, disk);
}

Result<std::string> move_stopped_disk(Environment& env, const site::Topology& topology,
                                      const site::Xml& domain, const site::DiskMove& move,
                                      Session& guard) {
    Session host = TRY(copy_stopped_disk(env, topology, domain, move, guard));
    Switchover switchover(env, topology, host, domain, move);
    TRY(switchover.begin_stopped());
    return switchover.end();
}

} // namespace twinsite::operations
