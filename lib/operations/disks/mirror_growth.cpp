#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/deploy/disk_preparation.hpp>
#include <twinsite/operations/disks/mirror_growth.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

constexpr std::chrono::minutes longest_growth_silence{15};
constexpr std::chrono::seconds resize_timeout{30};

Status check_resizable(Session& promoted, const site::Lun& lun, const site::Volume& volume) {
    const std::string states = TRY(promoted.run(
        drbdadm::command({"dstate", fmt::format("{}/{}", lun.name, lun.drbd_volume(volume))})));
    if (std::ranges::count(split(states, "/\n"), "UpToDate") >= std::ssize(volume.replicas)) {
        return {};
    }
    return fail(ErrorKind::conflict,
                fmt::format("{} can only grow while all replicas are connected and up to date; "
                            "their state is {}",
                            lun.name, printable(trim(states))));
}

/// DRBD adopts the size only after its peers have answered.
Result<std::int64_t> await_mirror_size(Environment& env, Session& promoted,
                                       const site::Volume& volume, std::int64_t old_bytes) {
    Result<std::int64_t> bytes = 0;
    if (!poll_until(env.clock, env.deadline(resize_timeout), Milliseconds(200), [&] {
            bytes = size_of(promoted, volume);
            return !bytes || (*bytes > old_bytes && *bytes >= volume.size_mib << 20);
        })) {
        return fail(ErrorKind::timeout, volume.device + " has not reached its new size");
    }
    return bytes;
}

} // namespace

Result<std::int64_t> grow_mirror(Machines& machines, const site::Topology& topology,
                                 const NamedDisk& disk) {
    Environment& env = machines.env();
    const site::Volume& volume = *disk.volume;
    auto steps = TRY(deploy::growth_steps(topology, machines.reports(), *disk.lun, volume));
    NodeSessions nodes(env);
    const auto live = TRY(read_cluster(env));
    const std::string name = TRY(promoted_on(live.state, *disk.lun));
    Session* promoted = TRY(nodes.open(name));
    const std::int64_t old_bytes = TRY(size_of(*promoted, volume));
    if (steps.size() == 1 && old_bytes >= volume.size_mib << 20) {
        return old_bytes; // an interrupted run has done this part
    }
    TRY(check_resizable(*promoted, *disk.lun, volume));
    std::map<std::string, deploy::Lvm> lvm;
    for (const site::Replica& replica : volume.replicas) {
        Session* node = TRY(nodes.open(replica.node));
        lvm[replica.node] = TRY(lvm_on(*node));
    }
    const std::int64_t stale_bytes = TRY(deploy::check_growth(volume, lvm, old_bytes));
    Session::Words resize = steps.back().program.argv;
    steps.pop_back();
    // Even after a failure: this moves DRBD's metadata to the end of a disk that was extended.
    TRY(promoted->defer(resize, longest_growth_silence));
    TRY(machines.take(steps));
    TRY(promoted->commit());
    if (stale_bytes > 0) {
        resize.insert(resize.begin() + 1, {"--", "--assume-clean"}); // for drbdsetup
        TRY(promoted->defer({"blkdiscard", "--force", "--zeroout", "--offset",
                             std::to_string(old_bytes), "--length", std::to_string(stale_bytes),
                             volume.device},
                            longest_growth_silence));
    }
    env.reporter.activity(name, "resize the mirror");
    TRY(promoted->execute(resize));
    const std::int64_t bytes = TRY(await_mirror_size(env, *promoted, volume, old_bytes));
    TRY(promoted->undo());
    if (stale_bytes == 0) {
        env.reporter.note(fmt::format(
            "{} cannot fail over until DRBD has synchronized the new space.", disk.lun->name));
    }
    return bytes;
}

} // namespace twinsite::operations
