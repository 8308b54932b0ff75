#include "lib/operations/disks/storage.hpp"

#include "lib/operations/disks/image_writes.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/snapshot_conventions.hpp>
#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/deploy/thin_pool.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/disks/unused.hpp>
#include <twinsite/operations/domains.hpp>
#include <twinsite/site/disk_move.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/marks.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::operations {

namespace {

using backup::Snapshot;

/// After so long without a word from a command, a session takes it for dead.
constexpr std::chrono::hours longest_snapshot_silence{1};
constexpr Milliseconds replica_check_interval{2000};
/// For the session of a command that was killed to clean up.
constexpr Milliseconds to_clean_up{20000};

/// A Windows guest learns from a new generation ID that its disks have been reverted.
Status renew_generation_id(NodeSessions& nodes, const site::Topology& topology,
                           const site::Vm& vm) {
    const std::string old = TRY(read_file(vm.config));
    const std::string renewed = TRY(with_new_genid(old));
    TRY(renewed == old ? Status() : record_missed(nodes.env(), topology, {.vms = {vm.name}}));
    for (const site::Node& node : topology.nodes) {
        if (renewed == old || (!node.compute && node.name != nodes.env().node)) {
            continue;
        }
        if (Session* there = TRY(nodes.unless_down(node.name))) {
            const auto written =
                there->ask({"rewrite", vm.config, renewed}).or_else([&](const Error&) {
                    return there->ask({"put", vm.config, renewed}); // an earlier release
                });
            if (!written) {
                return fail(written.error());
            }
        }
    }
    return {};
}

/// A user's snapshot can keep all data that DISK has now. KEPT_BYTES: by those taken with it.
Status check_snapshot_commitment(const site::Topology& topology, const Snapshot& snapshot,
                                 const deploy::Lvm& lvm, const std::string& disk,
                                 std::int64_t& kept_bytes) {
    const deploy::LogicalVolume* origin = lvm.find(disk);
    if (origin == nullptr || snapshot.name.starts_with(snapshot_conventions::internal_prefix)) {
        return {};
    }
    kept_bytes += origin->allocated_bytes();
    return deploy::check_commitment(lvm, origin->pool, topology.policy.thin_commit_percent,
                                    {.snapshots = kept_bytes})
        .map_error([&](const Error& error) { return error.in(snapshot.node); });
}

} // namespace

Result<Locks> disk_locks(Environment& env, const std::string& subject,
                         const std::vector<std::string>& volumes) {
    const site::Topology topology = TRY(load_topology(env));
    std::set<std::string> objects;
    for (const std::string& name : volumes) {
        const NamedDisk disk = TRY(find_disk(topology, name));
        objects.insert("volume:" + name_of(disk));
    }
    const Subject found = TRY(volumes.empty() ? find_subject(topology, subject) : Subject());
    for (const Subject::User& user : found.users) {
        objects.insert("vm:" + user.vm->name);
    }
    for (const site::DomainDisk& disk : found.disks) {
        if (disk.bytes == 0) { // a slice is covered by its VM
            objects.insert("volume:" + disk.place);
        }
    }
    return Locks{Locks::Mode::shared, {objects.begin(), objects.end()}};
}

Status Storage::all_answered() const {
    return nodes_.all_reached().map_error([](const Error& error) {
        return error.in("a node that may have snapshots does not answer");
    });
}

Result<std::string> Storage::listing(const std::string& node) {
    if (!listings_.contains(node)) {
        Session* there = TRY(nodes_.open(node));
        listings_.emplace(node, TRY(there->run(backup::list_command())));
    }
    return listings_.at(node);
}

bool Storage::can_snapshot(const std::string& node, const std::string& disk) {
    const auto volumes = listing(node);
    Snapshot trial;
    return volumes && backup::create_command(trial, disk, *volumes);
}

Result<Snapshots> Storage::list(const std::string& key) {
    Snapshots all;
    for (const site::Node& node : topology_.nodes) {
        const auto volumes = node.storage && nodes_.open(node.name) ? listing(node.name) : "";
        if (!volumes && volumes.error().kind != ErrorKind::not_installed) {
            return fail(volumes.error());
        }
        std::ranges::copy_if(
            backup::snapshots_in(node.name, volumes.value_or("")), std::back_inserter(all),
            [&](const Snapshot& each) { return key.empty() || each.subject == key; });
    }
    std::ranges::stable_sort(all, {}, &Snapshot::time);
    return all;
}

Status Storage::remove(const Snapshots& snapshots) {
    TRY(backup::check_supported(snapshots));
    TRY(exports_.close());
    for (const Snapshot& snapshot : snapshots) {
        env_.reporter.activity(snapshot.node, "remove " + snapshot.path);
        Session* node = TRY(nodes_.open(snapshot.node));
        listings_.erase(snapshot.node);
        TRY(node->execute(backup::remove_command(snapshot)));
    }
    return {};
}

Result<backup::Copy> Storage::look_at_copy(const site::Lun& lun, const std::string& node) {
    Session* there = TRY(nodes_.open(node));
    return replica_state(*there, lun);
}

Result<std::string> Storage::node_for(const site::DomainDisk& disk) {
    const site::Lun& lun = *disk.lun;
    if (!copies_.contains(&lun)) {
        std::vector<backup::Copy> all;
        for (const site::Replica& replica : lun.replicas()) {
            const auto copy = look_at_copy(lun, replica.node);
            if (copy) {
                all.push_back(*copy);
            } else {
                env_.reporter.activity(env_.node, fmt::format("skipping a replica of {}: {}",
                                                              lun.name, copy.error().message));
            }
        }
        const backup::Copy preferred = TRY(backup::choose_copy(topology_, lun, all));
        std::erase_if(all, [&](const backup::Copy& copy) {
            return !can_snapshot(
                copy.node,
                std::ranges::find(disk.volume->replicas, copy.node, &site::Replica::node)->disk);
        });
        const backup::Copy chosen = backup::choose_copy(topology_, lun, all).value_or(preferred);
        copies_.emplace(&lun, chosen);
    }
    return copies_.at(&lun).node;
}

/// One command at a time takes snapshots of a subject. So what is unfinished is no running
/// command's: its node has lost power.
Status Storage::make_way(const Subject& subject, const std::string& name) {
    for (const site::Node& node : topology_.nodes) {
        if (Session* there = node.storage ? nodes_.open(node.name).value_or(nullptr) : nullptr) {
            TRY(there->lock(fmt::format("/run/twinsite-snapshot-{}.lock", subject.key), to_clean_up)
                    .map_error([&](const Error& error) {
                        return error.in("another snapshot or backup of it is under way");
                    }));
        }
    }
    listings_.clear();
    const Snapshots all = TRY(list(subject.key));
    for (const Snapshot& old : all) {
        // A base only saves time, so it is the first to go when its pool is short of space.
        if (old.state == Snapshot::State::unfinished || old.name == backup::temporary ||
            (old.is_base() && !can_snapshot(old.node, old.path))) {
            TRY(remove({old}));
        } else if (old.name == name) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} already has a snapshot named {}", subject.key, name));
        }
    }
    return {};
}

Status Storage::check_copies(bool current) {
    for (const auto& [lun, then] : copies_) {
        if (!current && then.promoted) {
            TRY(nodes_.open(then.node).and_then([](Session* node) { return node->keep_alive(); }));
            continue;
        }
        const backup::Copy now = TRY(look_at_copy(*lun, then.node));
        if (now.promoted && !then.promoted) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} has moved to {}, where its snapshot would slow the guests "
                                    "down; the operation was aborted, try again",
                                    lun->name, then.node));
        }
        if (current && !now.current) {
            return fail(
                ErrorKind::conflict,
                fmt::format("the copy of {} on {} fell behind during the snapshot: try again",
                            lun->name, then.node));
        }
    }
    next_look_ = env_.clock.now() + replica_check_interval;
    return {};
}

Status Storage::check_room_for_snapshots(const Subject& subject) {
    for (const site::DomainDisk& disk : subject.disks) {
        Snapshot trial{subject.key, backup::temporary, 0,
                       site::volume_name(*disk.lun, *disk.volume)};
        const std::string node = TRY(node_for(disk));
        const std::string volumes = TRY(listing(node));
        const auto below = std::ranges::find(disk.volume->replicas, node, &site::Replica::node);
        if (const auto create = backup::create_command(trial, below->disk, volumes); !create) {
            return fail(create.error().in(node));
        }
    }
    return {};
}

Result<Snapshots> Storage::take(const Subject& subject, const std::string& name,
                                const FreezeOptions& freeze) {
    TRY(make_way(subject, name));
    Snapshots taken;
    std::vector<std::function<Status()>> steps;
    std::map<std::string, std::int64_t> kept_bytes; // by node
    const std::int64_t time = env_.unix_time_ms() / 1000;
    for (const site::DomainDisk& disk : subject.disks) {
        const std::string volume = site::volume_name(*disk.lun, *disk.volume);
        if (std::ranges::count(taken, volume, &Snapshot::volume) > 0) {
            continue;
        }
        Snapshot snapshot{subject.key, name, time, volume};
        snapshot.node = TRY(node_for(disk));
        Session* node = TRY(nodes_.open(snapshot.node));
        snapshot.bytes = TRY(size_of(*node, *disk.volume));
        const std::string volumes = TRY(listing(snapshot.node));
        const auto below =
            std::ranges::find(disk.volume->replicas, snapshot.node, &site::Replica::node);
        const auto create =
            TRY(backup::create_command(snapshot, below->disk, volumes)
                    .map_error([&](const Error& error) { return error.in(snapshot.node); }));
        TRY(check_snapshot_commitment(topology_, snapshot, deploy::Lvm(volumes), below->disk,
                                      kept_bytes[snapshot.node]));
        TRY(node->defer(backup::remove_command(snapshot), longest_snapshot_silence));
        steps.emplace_back([this, node, create, &disk] {
            env_.reporter.activity(
                node->name(),
                fmt::format("take a snapshot of {}{}", disk.place,
                            copies_.at(disk.lun).promoted ? ", below the promoted copy" : ""));
            listings_.erase(node->name());
            return node->execute(create);
        });
        taken.push_back(std::move(snapshot));
    }
    const auto create_all = [&]() -> Status {
        TRY(check_copies(true)); // what is being resynced is no image of any moment
        for (const auto& step : steps) {
            TRY(step());
        }
        return check_copies(true);
    };
    const Quiesce how{.freeze = !freeze.disabled,
                      .pause = steps.size() > 1,
                      .freeze_timeout = std::chrono::seconds(freeze.timeout_s),
                      .freeze_optional = freeze.optional};
    consistency_ = TRY(while_quiesced(env_, topology_, subject, how, create_all));
    return taken;
}

Status Storage::watch() {
    return env_.clock.now() < next_look_ ? Status() : check_copies(false);
}

Status Storage::keep(const Snapshots& snapshots) {
    TRY(exports_.close());
    for (const Snapshot& snapshot : snapshots) {
        Session* node = TRY(nodes_.open(snapshot.node));
        listings_.erase(snapshot.node);
        TRY(node->execute(backup::finish_command(snapshot)));
    }
    for (const auto& [lun, copy] : copies_) {
        Session* node = TRY(nodes_.open(copy.node));
        TRY(node->commit());
    }
    return {};
}

Status Storage::discard() {
    exports_ = {}; // the sessions undo them first
    for (const auto& [lun, copy] : copies_) {
        env_.reporter.activity(copy.node, "remove the snapshot of " + lun->name);
        Session* node = TRY(nodes_.open(copy.node));
        listings_.erase(copy.node);
        TRY(node->undo());
    }
    return {};
}

Result<ExportedImage> Storage::exported(const Snapshot& snapshot, const site::DomainDisk& disk) {
    Session* node = TRY(nodes_.open(snapshot.node));
    return driver_of(disk.lun).in_snapshot(exports_, *node, snapshot.path, snapshot.bytes, disk);
}

Result<Images> Storage::images(const Subject& subject, const Snapshots& snapshots) {
    Images all;
    for (const site::DomainDisk& disk : subject.disks) {
        const auto snapshot = std::ranges::find(
            snapshots, site::volume_name(*disk.lun, *disk.volume), &Snapshot::volume);
        if (snapshot == snapshots.end() || disk.offset + disk.bytes > snapshot->bytes) {
            TRY(all_answered());
            return fail(ErrorKind::conflict,
                        fmt::format("the snapshot does not have {}: the disks have changed since",
                                    disk.place));
        }
        const ExportedImage raw = TRY(exported(*snapshot, disk));
        auto image = backup::image_of(raw.device, disk.device, raw.bytes);
        for (auto* access : {&image.digest, &image.read}) {
            *access = [this, plain = *access](std::int64_t block) -> Result<std::string> {
                TRY(watch());
                return plain(block).map_error([](const Error& error) {
                    return error.in("the snapshot is lost or has overflowed");
                });
            };
        }
        all.push_back(std::move(image));
    }
    return all;
}

Status Storage::overwrite(const Subject& subject, const Images& images, bool yes,
                          const Snapshots& sources) {
    ImageWrites writes(nodes_, sources);
    for (const backup::Image& image : images) {
        const auto disk = std::ranges::find(subject.disks, image.name, &site::DomainDisk::device);
        if (disk == subject.disks.end() || images.size() != subject.disks.size()) {
            return fail(
                ErrorKind::conflict,
                subject.key +
                    " had different disks at that time; restore them to unused volumes with --to");
        }
        const auto users = std::ranges::count_if(
            topology_.vms, [&](const site::Vm& vm) { return vm.uses(*disk->lun, *disk->volume); });
        TRY(writes.add(image, *disk, disk->bytes > 0 && users > 1));
    }
    TRY(prove_stopped(nodes_, topology_, subject));
    if (!yes) {
        return {};
    }
    TRY(writes.check_space());
    TRY(prove_stopped(nodes_, topology_, subject));
    Session* here = TRY(nodes_.open(env_.node));
    for (const Subject::User& user : subject.users) {
        TRY(set_mark(*here, user.vm->name,
                     {{site::finish_with, "twinsite " + env_.checkpoint.command},
                      {vm_attribute::start_refused, "its disks are only partly restored"}}));
    }
    TRY(prove_stopped(nodes_, topology_,
                      subject)); // one may have been started before it had its mark
    TRY(writes.write());
    for (const Subject::User& user : subject.users) {
        TRY(renew_generation_id(nodes_, topology_, *user.vm));
        TRY(set_mark(*here, user.vm->name, {}));
    }
    return {};
}

Status Storage::fill(const std::vector<std::string>& volumes, const Images& images, bool yes) {
    if (volumes.size() != images.size() ||
        std::set(volumes.begin(), volumes.end()).size() != volumes.size()) {
        return bad_request(
            fmt::format("--to must name one volume for each disk, {} in total", images.size()));
    }
    ImageWrites writes(nodes_);
    std::vector<NamedDisk> disks;
    for (std::size_t i = 0; i < images.size(); ++i) {
        const NamedDisk to = TRY(find_unused(env_, topology_, volumes[i]));
        TRY(writes.add(images[i], {{}, volumes[i], to.lun, to.volume, 0, 0, to.file}));
        TRY(writes.add_zeros_after(images[i].bytes, to));
        disks.push_back(to);
    }
    if (!yes) {
        return {};
    }
    env_.step_had_no_effect = true;
    TRY(writes.check_space());
    TRY(prove_unused(env_, topology_, disks)); // calculating the space may have taken hours
    env_.step_had_no_effect = false;
    return writes.write();
}

} // namespace twinsite::operations
