#include "lib/operations/disks/zeroed_extents.hpp"

#include <twinsite/base/growth_lock.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/deploy/disk_preparation.hpp>
#include <twinsite/operations/disks/mirror_growth.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::operations {

namespace {

constexpr std::chrono::minutes longest_growth_silence{15};
/// Shorter than a VM takes to restart after a node failure: it may then use the new space.
constexpr std::chrono::seconds longest_resize_silence{5};
constexpr std::chrono::seconds resize_timeout{30};

using Replicas = std::vector<site::Replica>;

Replicas replicas_to_grow(const Machines& machines, const NamedDisk& disk) {
    Replicas replicas = disk.volume->replicas;
    std::erase_if(replicas, [absent = machines.left_out(*disk.lun)](const site::Replica& replica) {
        return absent.contains(replica.node);
    });
    return replicas;
}

Status check_resizable(Session& promoted, const site::Lun& lun, const site::Volume& volume,
                       const Replicas& replicas) {
    const std::string states = TRY(promoted.run(
        drbdadm::command({"dstate", fmt::format("{}/{}", lun.name, lun.drbd_volume(volume))})));
    if (std::ranges::count(split(states, "/\n"), "UpToDate") >= std::ssize(replicas)) {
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

struct GrowthSurvey {
    Session* promoted = nullptr;
    std::int64_t old_bytes = 0;
    Replicas replicas{};
    std::map<std::string, deploy::Lvm> lvm{};
    std::int64_t stale_bytes = 0; ///< see deploy::check_growth()
};

Result<GrowthSurvey> survey_mirror_size(NodeSessions& nodes, const NamedDisk& disk,
                                        const Replicas& replicas) {
    const auto live = TRY(read_cluster(nodes.env()));
    const std::string name = TRY(promoted_on(live.state, *disk.lun));
    Session* promoted = TRY(nodes.open(name));
    const std::int64_t bytes = TRY(size_of(*promoted, *disk.volume));
    return GrowthSurvey{promoted, bytes, replicas};
}

/// On DRBD 9, drbdadm cannot show the replication state of a single volume.
Result<bool> is_being_verified(Session& promoted, const NamedDisk& disk) {
    const site::Lun& lun = *disk.lun;
    const std::int64_t number = lun.drbd_volume(*disk.volume);
    if (lun.mirror.drbd != "9") {
        const auto query = drbdadm::command({"cstate", fmt::format("{}/{}", lun.name, number)});
        return TRY(promoted.run(query)).find("Verify") != std::string::npos;
    }
    const std::string state = TRY(promoted.run({"drbdsetup", "events2", "--now", lun.name}));
    return state.find(fmt::format(" volume:{} replication:Verify", number)) != std::string::npos;
}

/// The agent starts no further run on this volume while its growth lock is held.
Status await_verification(NodeSessions& nodes, const NamedDisk& disk, const GrowthSurvey& survey) {
    const auto is_verifying = [&]() -> Result<bool> {
        for (const site::Replica& replica : survey.replicas) {
            Session* node = TRY(nodes.open(replica.node));
            TRY(node->keep_alive());
        }
        return is_being_verified(*survey.promoted, disk);
    };
    Environment& env = nodes.env();
    Result<bool> verifying = false;
    poll_until(env.clock, env.deadline(longest_growth_silence), Milliseconds(1000), [&] {
        verifying = is_verifying();
        return !verifying.value_or(false);
    });
    return TRY(verifying) ? fail(ErrorKind::timeout,
                                 disk.volume->device + " is being verified; try again later")
                          : Status();
}

Status survey_growth_space(NodeSessions& nodes, const NamedDisk& disk, GrowthSurvey& survey,
                           const ExtentRanges& zeroed = {}) {
    TRY(check_resizable(*survey.promoted, *disk.lun, *disk.volume, survey.replicas));
    for (const site::Replica& replica : survey.replicas) {
        Session* node = TRY(nodes.open(replica.node));
        survey.lvm[replica.node] = TRY(lvm_on(*node));
    }
    std::set<std::string> zeroed_nodes;
    for (const auto& each : zeroed) {
        zeroed_nodes.insert(each.first);
    }
    survey.stale_bytes =
        TRY(deploy::check_growth(*disk.volume, survey.lvm, survey.old_bytes, zeroed_nodes));
    return {};
}

/// The new space begins with DRBD's former metadata, which are zeroed through the mirror.
Result<std::int64_t> resize_mirror(Environment& env, const site::Volume& volume,
                                   const GrowthSurvey& survey, Session::Words resize) {
    Session& promoted = *survey.promoted;
    const std::int64_t old_bytes = survey.old_bytes;
    const std::int64_t metadata =
        old_bytes - deploy::drbd_data_bytes(old_bytes, std::ssize(volume.replicas) - 1);
    const Session::Words zero{
        "blkdiscard",
        "--force",
        "--zeroout",
        "--offset",
        std::to_string(old_bytes),
        "--length",
        std::to_string(survey.stale_bytes > 0 ? survey.stale_bytes : 2 * metadata),
        volume.device};
    env.reporter.activity(promoted.name(), "resize the mirror");
    if (survey.stale_bytes > 0) {
        if (survey.replicas == volume.replicas) { // otherwise the new space is resynchronized
            resize.insert(resize.begin() + 1, {"--", "--assume-clean"}); // for drbdsetup
        }
        // Without a resync, only the zeroing makes the replicas equal. If this command is killed,
        // the session does it once the peers have had time to agree on the size.
        TRY(promoted.defer(zero, longest_resize_silence));
        TRY(promoted.defer({"sleep", "5"}, longest_resize_silence));
    }
    TRY(promoted.execute(resize));
    const std::int64_t bytes = TRY(await_mirror_size(env, promoted, volume, old_bytes));
    TRY(promoted.execute(zero));
    TRY(promoted.commit());
    return bytes;
}

} // namespace

Status check_mirror_growth(Machines& machines, const NamedDisk& disk) {
    const auto steps = TRY(deploy::growth_steps(machines.topology(), machines.reports(), *disk.lun,
                                                *disk.volume, machines.left_out(*disk.lun)));
    if (steps.size() == 1) {
        return {}; // an interrupted run may have left the new space synchronizing
    }
    NodeSessions nodes(machines.env());
    const Replicas replicas = replicas_to_grow(machines, disk);
    const GrowthSurvey survey = TRY(survey_mirror_size(nodes, disk, replicas));
    return check_resizable(*survey.promoted, *disk.lun, *disk.volume, replicas);
}

Result<bool> is_mirror_grown(Machines& machines, const NamedDisk& disk) {
    const auto steps = TRY(deploy::growth_steps(machines.topology(), machines.reports(), *disk.lun,
                                                *disk.volume, machines.left_out(*disk.lun)));
    if (steps.size() > 1) {
        return false;
    }
    NodeSessions nodes(machines.env());
    const GrowthSurvey survey =
        TRY(survey_mirror_size(nodes, disk, replicas_to_grow(machines, disk)));
    return survey.old_bytes >= disk.volume->size_mib << 20;
}

Result<std::int64_t> grow_mirror(Machines& machines, const site::Topology& topology,
                                 const NamedDisk& disk) {
    Environment& env = machines.env();
    const site::Volume& volume = *disk.volume;
    env.step_had_no_effect = true;
    const Replicas replicas = replicas_to_grow(machines, disk);
    auto steps = TRY(deploy::growth_steps(topology, machines.reports(), *disk.lun, volume,
                                          machines.left_out(*disk.lun)));
    NodeSessions nodes(env);
    for (const site::Replica& replica : replicas) { // a killed run may still be cleaning up
        Session* node = TRY(nodes.open(replica.node));
        TRY(node->lock(growth_lock_file(volume.drbd_minor()), longest_growth_silence));
    }
    GrowthSurvey survey = TRY(survey_mirror_size(nodes, disk, replicas));
    if (steps.size() == 1 && survey.old_bytes >= volume.size_mib << 20) {
        env.step_had_no_effect = false;
        return survey.old_bytes; // an interrupted run has done this part
    }
    TRY(disk.lun->mirror.verify_days > 0 ? await_verification(nodes, disk, survey) : Status());
    TRY(remove_zeroing_volumes(nodes, volume));
    TRY(survey_growth_space(nodes, disk, survey));
    ExtentRanges zeroed = TRY(zero_free_extents(nodes, volume, survey.lvm));
    if (!zeroed.empty()) { // that may have taken hours
        survey = TRY(survey_mirror_size(nodes, disk, replicas));
        TRY(survey_growth_space(nodes, disk, survey, zeroed));
    }
    env.step_had_no_effect = false;
    const Session::Words resize = steps.back().program.argv;
    steps.pop_back();
    for (deploy::Step& step : steps) {
        std::ranges::copy(zeroed[step.node], std::back_inserter(step.program.argv));
    }
    // Even after a failure: this moves DRBD's metadata to the end of a disk that was extended.
    TRY(survey.promoted->defer(resize, longest_growth_silence));
    TRY(machines.take(steps));
    TRY(survey.promoted->commit());
    const std::int64_t bytes = TRY(resize_mirror(env, volume, survey, resize));
    if (survey.stale_bytes == 0 && replicas == volume.replicas) {
        env.reporter.note(fmt::format(
            "{} cannot fail over until DRBD has synchronized the new space.", disk.lun->name));
    }
    return bytes;
}

} // namespace twinsite::operations
