#include "cli/command.hpp"
#include "cli/disks/commands.hpp"
#include "cli/disks/storage.hpp"
#include "cli/edited_topology.hpp"
#include "cli/output.hpp"
#include "cli/vm/commands.hpp"

#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <ctime>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

using backup::Snapshot;

Result<Snapshots> find_snapshot(Storage& storage, const std::string& key, const std::string& name) {
    Snapshots all = TRY(storage.list(key));
    std::vector<std::string> others;
    std::erase_if(all, [&](const Snapshot& each) {
        if (others.empty() || others.back() != each.name) {
            others.push_back(each.name);
        }
        return each.name != name;
    });
    if (all.empty()) {
        TRY(storage.all_answered());
        return fail(ErrorKind::invalid_config, no_such("snapshot", name, others));
    }
    return all;
}

void show(const Options& options, const Snapshots& snapshots) {
    Json all = Json::array();
    std::vector<Row> rows{{{"OF"}, {"NAME"}, {"TAKEN"}, {"VOLUME"}, {"NODE"}, {"STATE"}}};
    for (const Snapshot& each : snapshots) {
        const std::string state(to_string(each.state));
        rows.push_back({{each.subject},
                        {each.name},
                        {local_time(each.time)},
                        {each.volume},
                        {each.node},
                        {state, each.state == Snapshot::State::good ? Tone::good : Tone::bad}});
        all.push_back({{"of", each.subject},
                       {"name", each.name},
                       {"taken", each.time},
                       {"volume", each.volume},
                       {"bytes", each.bytes},
                       {"node", each.node},
                       {"device", each.path},
                       {"state", state}});
    }
    if (options.json) {
        print_json({{"snapshots", std::move(all)}}, true);
        return;
    }
    for (const std::string& line : table_lines(rows, options.colour)) {
        fmt::print("{}\n", line);
    }
}

Status copy_for_clone(const Options& options, const site::Topology& topology,
                      const CloneOptions& how) {
    const Subject subject = TRY(find_subject(topology, "vm:" + how.vm));
    if (subject.disks.size() != 1) {
        return fail(ErrorKind::conflict, how.vm +
                                             " has several disks: back it up, restore them with "
                                             "--to, and add the VM with its own domain XML");
    }
    if (find_vm(topology, how.name)) {
        return fail(ErrorKind::conflict, fmt::format("VM {} already exists", how.name));
    }
    Storage storage(options, topology);
    TRY(storage.fill({how.to}, {{"", subject.disks.front().bytes}}, false));
    if (!how.yes) {
        Progress(options).end(fmt::format(
            "The disk of {} would be copied to {}, overwriting its contents.", how.vm, how.to));
        return {};
    }
    const Snapshots taken =
        TRY(storage.take(subject, backup::temporary, !how.no_freeze, how.freeze_timeout_s));
    const Images images = TRY(storage.images(subject, taken));
    TRY(storage.fill({how.to}, images, true));
    return storage.discard();
}

} // namespace

Exit run_snapshot_create(const Options& options, const SnapshotOptions& how) {
    return with_topology(options, [&](const site::Topology& topology) -> Status {
        const std::string name =
            how.name.empty() ? fmt::format("{:%Y%m%d-%H%M%S}", fmt::localtime(std::time(nullptr)))
                             : how.name;
        TRY(backup::check_snapshot_name(name));
        const Subject subject = TRY(find_subject(topology, how.subject));
        Storage storage(options, topology);
        Snapshots taken = TRY(storage.take(subject, name, !how.no_freeze, how.freeze_timeout_s));
        TRY(storage.keep(taken));
        return find_snapshot(storage, subject.key, name).map([&](const auto& made) {
            show(options, made);
        });
    });
}

Exit run_snapshot_list(const Options& options, const SnapshotOptions& how) {
    return with_topology(options, [&](const site::Topology& topology) -> Status {
        const std::string key =
            TRY(how.subject.empty() ? std::string() : subject_key(topology, how.subject));
        Storage storage(options, topology);
        const Snapshots all = TRY(storage.list(key));
        show(options, all);
        return storage.all_answered();
    });
}

Exit run_snapshot_remove(const Options& options, const SnapshotOptions& how) {
    return with_topology(options, [&](const site::Topology& topology) -> Status {
        const std::string key = TRY(subject_key(topology, how.subject));
        Storage storage(options, topology);
        const Snapshots found = TRY(find_snapshot(storage, key, how.name));
        if (how.yes) {
            TRY(storage.remove(found));
        } else {
            show(options, found);
            Progress(options).end("This would be removed. Add --yes to do it.");
        }
        return storage.all_answered();
    });
}

Exit run_snapshot_rollback(const Options& options, const SnapshotOptions& how) {
    return with_topology(options, [&](const site::Topology& topology) -> Status {
        const Subject subject = TRY(find_subject(topology, how.subject));
        Storage storage(options, topology);
        const Snapshots found = TRY(find_snapshot(storage, subject.key, how.name));
        TRY(backup::check_rollback(found));
        const Images images = TRY(storage.images(subject, found));
        TRY(storage.overwrite(subject, images, how.yes, found));
        const std::string then = local_time(found.front().time);
        Progress(options).end(
            how.yes ? fmt::format("Rolled {} back to its state at {}.", how.subject, then)
                    : fmt::format("{} would lose all changes made since {}. Add --yes to do it.",
                                  how.subject, then));
        return {};
    });
}

Exit run_clone(const Options& options, const CloneOptions& how) {
    // Once the VM is in the topology it has its disk, and may be running on it.
    const Exit copied =
        is_unfinished(options) ? Exit::fine : with_topology(options, [&](const auto& topology) {
            return copy_for_clone(options, topology, how);
        });
    AddVmOptions add;
    add.wish = {how.name, {how.to}, {}};
    add.like = how.vm;
    add.yes = how.yes;
    return copied == Exit::fine ? run_vm_add(options, add) : copied;
}

} // namespace twinsite::cli
