#include "cli/disks/storage.hpp"

#include "cli/command.hpp"
#include "cli/output.hpp"

#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/site/disk_move.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/marks.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <ctime>

namespace twinsite::cli {

namespace {

using backup::Snapshot;

/// After so long without a word from a command, a session takes it for dead.
constexpr std::chrono::hours longest_silence{1};
constexpr Milliseconds between_looks{2000};
/// For the session of a command that was killed to clean up.
constexpr Milliseconds to_clean_up{20000};

Status check_stopped(const Subject& subject) {
    const auto live = TRY(look_at_cluster());
    for (const Subject::User& user : subject.users) {
        const std::string& name = user.vm->name;
        if (subject.is_vm() && subject.key != "vm:" + name) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} uses the same disk, and would lose its data, too", name));
        }
        if (site::disk_move_in(name, site::mark_of(live.cib, name))) {
            return check_unmarked(live.cib, name);
        }
        if (const std::string host = TRY(host_of(live.state, name)); !host.empty()) {
            return fail(
                ErrorKind::conflict,
                fmt::format("{} runs on {}: stop it first (\"pcs resource disable {} --wait\")",
                            name, host, site::vm_id(name)));
        }
    }
    return {};
}

} // namespace

Storage::Storage(const Options& options, const site::Topology& topology, bool quiet)
    : options_(options)
    , topology_(topology)
    , tell_([&options, quiet](const std::string& node, const std::string& what) {
        if (quiet) {
            fmt::print(stderr, "{}: {}\n", node, what);
        } else {
            Progress(options).doing(node, what);
        }
    }) {}

Result<Session*> Storage::session(const std::string& node) {
    if (!sessions_.contains(node)) {
        sessions_.emplace(node, session_with(node));
    }
    return sessions_.at(node).map([](Session& open) { return &open; });
}

Status Storage::all_answered() const {
    for (const auto& [node, opened] : sessions_) {
        if (!opened) {
            return fail(opened.error().in("a node that may have snapshots does not answer"));
        }
    }
    return {};
}

Result<Snapshots> Storage::list(const std::string& key) {
    Snapshots all;
    for (const site::Node& node : topology_.nodes) {
        Session* there = node.storage ? session(node.name).value_or(nullptr) : nullptr;
        auto listing = there == nullptr ? std::string() : there->run(backup::list_command());
        if (!listing && listing.error().kind != ErrorKind::not_installed) {
            return fail(listing.error());
        }
        std::ranges::copy_if(
            backup::snapshots_in(node.name, listing.value_or("")), std::back_inserter(all),
            [&](const Snapshot& each) { return key.empty() || each.subject == key; });
    }
    std::ranges::stable_sort(all, {}, &Snapshot::time);
    return all;
}

Status Storage::remove(const Snapshots& snapshots) {
    for (const Snapshot& snapshot : snapshots) {
        tell_(snapshot.node, "remove " + snapshot.path);
        Session* node = TRY(session(snapshot.node));
        TRY(node->execute(backup::remove_command(snapshot)));
    }
    return {};
}

Result<backup::Copy> Storage::look_at_copy(const site::Lun& lun, const std::string& node) {
    Session* there = TRY(session(node));
    const std::string roles = TRY(there->run({"drbdadm", "role", lun.name}));
    const std::string states = TRY(there->run({"drbdadm", "dstate", lun.name}));
    return backup::copy_from(lun, node, roles, states);
}

Result<std::string> Storage::node_for(const site::Lun& lun) {
    if (!copies_.contains(&lun)) {
        std::vector<backup::Copy> all;
        for (const site::Replica& replica : lun.replicas()) {
            const auto copy = look_at_copy(lun, replica.node);
            if (copy) {
                all.push_back(*copy);
            } else {
                tell_(own_name(),
                      fmt::format("a copy of {} is left out: {}", lun.name, copy.error().message));
            }
        }
        const backup::Copy chosen = TRY(backup::choose_copy(topology_, lun, all));
        copies_.emplace(&lun, chosen);
    }
    return copies_.at(&lun).node;
}

/// One command at a time takes snapshots of a subject. So what is unfinished is no running
/// command's: its node has lost power.
Status Storage::make_way(const Subject& subject, const std::string& name) {
    for (const site::Node& node : topology_.nodes) {
        if (Session* there = node.storage ? session(node.name).value_or(nullptr) : nullptr) {
            TRY(there->lock(fmt::format("/run/twinsite-snapshot-{}.lock", subject.key), to_clean_up)
                    .map_error([&](const Error& error) {
                        return error.in("another snapshot or backup of it is under way");
                    }));
        }
    }
    const Snapshots all = TRY(list(subject.key));
    for (const Snapshot& old : all) {
        if (old.state == Snapshot::State::unfinished || old.name == backup::temporary) {
            TRY(remove({old}));
        } else if (old.name == name) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} has a snapshot {} already", subject.key, name));
        }
    }
    return {};
}

Status Storage::check_copies(bool current) {
    for (const auto& [lun, then] : copies_) {
        const backup::Copy now = TRY(look_at_copy(*lun, then.node));
        if (now.promoted && !then.promoted) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} has moved to {}, where its snapshot would slow the guests "
                                    "down: it is given up; try again",
                                    lun->name, then.node));
        }
        if (current && !now.current) {
            return fail(
                ErrorKind::conflict,
                fmt::format("the copy of {} on {} fell behind during the snapshot: try again",
                            lun->name, then.node));
        }
    }
    next_look_ = SystemClock().now() + between_looks;
    return {};
}

Result<Snapshots> Storage::take(const Subject& subject, const std::string& name, bool freeze) {
    TRY(make_way(subject, name));
    Snapshots taken;
    std::vector<std::function<Status()>> steps;
    const std::int64_t time = std::time(nullptr);
    for (const site::DomainDisk& disk : subject.disks) {
        if (std::ranges::count(taken, disk.place, &Snapshot::volume) > 0) {
            continue;
        }
        Snapshot snapshot{subject.key, name, time, disk.place};
        snapshot.node = TRY(node_for(*disk.lun));
        Session* node = TRY(session(snapshot.node));
        snapshot.bytes = TRY(size_of(*node, *disk.volume));
        const std::string listing = TRY(node->run(backup::list_command()));
        const auto below =
            std::ranges::find(disk.volume->replicas, snapshot.node, &site::Replica::node);
        const auto create =
            TRY(backup::create_command(snapshot, below->disk, listing)
                    .map_error([&](const Error& error) { return error.in(snapshot.node); }));
        TRY(node->defer(backup::remove_command(snapshot), longest_silence));
        steps.emplace_back([this, node, create, &disk] {
            tell_(node->name(),
                  fmt::format("take a snapshot of {}{}", disk.place,
                              copies_.at(disk.lun).promoted ? ", below the promoted copy" : ""));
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
    const Quiesce how{.freeze = freeze, .pause = steps.size() > 1};
    TRY(while_quiesced(topology_, subject, how, tell_, create_all));
    return taken;
}

Status Storage::keep(const Snapshots& snapshots) {
    for (const Snapshot& snapshot : snapshots) {
        TRY(sessions_.at(snapshot.node)->execute(backup::finish_command(snapshot)));
    }
    for (const auto& [lun, copy] : copies_) {
        TRY(sessions_.at(copy.node)->commit());
    }
    return {};
}

Status Storage::discard() {
    for (const auto& [lun, copy] : copies_) {
        tell_(copy.node, "remove the snapshot of " + lun->name);
        TRY(sessions_.at(copy.node)->undo());
    }
    return {};
}

Result<Images> Storage::images(const Subject& subject, const Snapshots& snapshots) {
    Images all;
    for (const site::DomainDisk& disk : subject.disks) {
        const auto snapshot = std::ranges::find(snapshots, disk.place, &Snapshot::volume);
        if (snapshot == snapshots.end() || disk.offset + disk.bytes > snapshot->bytes) {
            TRY(all_answered());
            return fail(ErrorKind::conflict,
                        fmt::format("the snapshot does not have {}: the disks have changed since",
                                    disk.place));
        }
        Session* node = TRY(session(snapshot->node));
        auto image = backup::image_of({node, snapshot->path, disk.offset}, disk.device,
                                      disk.bytes > 0 ? disk.bytes : snapshot->bytes);
        for (auto* access : {&image.digest, &image.read}) {
            *access = [this, plain = *access](std::int64_t block) -> Result<std::string> {
                TRY(SystemClock().now() < next_look_ ? Status() : check_copies(false));
                return plain(block).map_error([](const Error& error) {
                    return error.in("the snapshot is lost or has overflowed");
                });
            };
        }
        all.push_back(std::move(image));
    }
    return all;
}

Result<backup::Device> Storage::device_for(const site::DomainDisk& disk,
                                           const backup::Image& image) {
    const auto live = TRY(look_at_cluster());
    const std::string name = TRY(promoted_on(live.state, *disk.lun));
    Session* node = TRY(session(name));
    const std::int64_t room = TRY(disk.bytes > 0 ? disk.bytes : size_of(*node, *disk.volume));
    TRY(check_fits({disk.lun, disk.volume}, room, image.bytes));
    return backup::Device{node, disk.volume->device, disk.offset};
}

Status Storage::write(const Images& images, const std::vector<backup::Device>& devices) {
    for (std::size_t i = 0; i < images.size(); ++i) {
        const std::string& node = devices[i].session->name();
        tell_(node, fmt::format("write {} ({}) to {}", images[i].name, in_mib(images[i].bytes),
                                devices[i].path));
        const auto written = backup::write_image(images[i], devices[i]);
        if (!written) {
            return fail(written.error().in("not finished, run it again"));
        }
    }
    return {};
}

Status Storage::overwrite(const Subject& subject, const Images& images, bool yes) {
    std::vector<backup::Device> devices;
    for (const backup::Image& image : images) {
        const auto disk = std::ranges::find(subject.disks, image.name, &site::DomainDisk::device);
        if (disk == subject.disks.end() || images.size() != subject.disks.size()) {
            return fail(ErrorKind::conflict,
                        subject.key +
                            " had other disks then: restore them to empty volumes, with --to");
        }
        devices.push_back(TRY(device_for(*disk, image)));
    }
    TRY(check_stopped(subject));
    if (!yes) {
        return {};
    }
    Session* here = TRY(session(own_name()));
    for (const Subject::User& user : subject.users) {
        TRY(set_mark(*here, user.vm->name,
                     {{site::finish_with, "twinsite " + options_.command_line},
                      {vm_attribute::start_refused, "its disks are only partly restored"}}));
    }
    TRY(check_stopped(subject)); // one may have been started before it had its mark
    TRY(write(images, devices));
    for (const Subject::User& user : subject.users) {
        TRY(set_mark(*here, user.vm->name, {}));
    }
    return {};
}

Status Storage::fill(const std::vector<std::string>& volumes, const Images& images, bool yes) {
    if (volumes.size() != images.size() ||
        std::set(volumes.begin(), volumes.end()).size() != volumes.size()) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("--to has to name one volume for each disk: {} in all", images.size()));
    }
    std::vector<backup::Device> devices;
    for (std::size_t i = 0; i < images.size(); ++i) {
        const NamedDisk to = TRY(find_unused(topology_, volumes[i]));
        devices.push_back(TRY(device_for({{}, volumes[i], to.lun, to.volume}, images[i])));
    }
    return yes ? write(images, devices) : Status();
}

} // namespace twinsite::cli
