#include "lib/operations/disks/storage.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/json.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

using backup::Snapshot;

/// Shared by a plan and its steps.
struct SnapshotWork {
    SnapshotWork(Environment& env, site::Topology loaded)
        : topology(std::move(loaded))
        , storage(env, topology) {}

    site::Topology topology;
    Storage storage;
};

Result<std::shared_ptr<SnapshotWork>> begin_snapshot_work(Environment& env) {
    site::Topology topology = TRY(load_topology(env));
    return std::make_shared<SnapshotWork>(env, std::move(topology));
}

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
        return bad_request(unknown_object("snapshot", name, others));
    }
    return all;
}

void report_snapshots(Environment& env, const Snapshots& snapshots) {
    env.reporter.result("snapshots", to_json(snapshots));
    for (const std::string& line : split(snapshot_table(snapshots), "\n")) {
        env.reporter.note(line);
    }
}

} // namespace

Json to_json(const Snapshots& snapshots) {
    Json all = Json::array();
    for (const Snapshot& each : snapshots) {
        all.push_back({{"of", each.subject},
                       {"name", each.name},
                       {"taken", each.time},
                       {"volume", each.volume},
                       {"bytes", each.bytes},
                       {"node", each.node},
                       {"device", each.path},
                       {"state", to_string(each.state)}});
    }
    return all;
}

std::string snapshot_table(const Snapshots& snapshots, bool colour) {
    std::vector<Row> rows{{{"OF"}, {"NAME"}, {"TAKEN"}, {"VOLUME"}, {"NODE"}, {"STATE"}}};
    for (const Snapshot& each : snapshots) {
        const std::string state(to_string(each.state));
        rows.push_back({{each.subject},
                        {each.name},
                        {local_time(each.time)},
                        {each.volume},
                        {each.node},
                        {state, each.state == Snapshot::State::good ? Tone::good : Tone::bad}});
    }
    return join(table_lines(rows, colour), "\n");
}

Result<SnapshotList> list_snapshots(Environment& env, const std::string& subject, bool with_bases) {
    const auto work = TRY(begin_snapshot_work(env));
    const std::string key = TRY(subject.empty() ? subject : subject_key(work->topology, subject));
    Snapshots all = TRY(work->storage.list(key));
    std::erase_if(all, [&](const Snapshot& each) { return each.is_base() && !with_bases; });
    return SnapshotList{std::move(all), work->storage.all_answered()};
}

/// Storage::take() locks the subject on the storage nodes.
Result<Locks> locks(Environment& /*env*/, const CreateSnapshotRequest& /*request*/) {
    return Locks{Locks::Mode::none};
}

Result<Plan> plan(Environment& env, const CreateSnapshotRequest& request) {
    const std::string name =
        request.name.empty()
            ? fmt::format("{:%Y%m%d-%H%M%S}", fmt::localtime(env.unix_time_ms() / 1000))
            : request.name;
    TRY(or_bad_request(backup::check_snapshot_name(name)));
    const auto work = TRY(begin_snapshot_work(env));
    const Subject subject = TRY(find_subject(work->topology, request.subject));
    const auto create = [&env, work, subject, name, freeze = request.freeze]() -> Status {
        Snapshots taken = TRY(work->storage.take(subject, name, freeze));
        TRY(work->storage.keep(taken));
        taken = TRY(find_snapshot(work->storage, subject.key, name));
        report_snapshots(env, taken);
        return {};
    };
    return Plan{
        {{.name = fmt::format("create snapshot {} of {}", name, request.subject), .run = create}}};
}

Result<Locks> locks(Environment& env, const RemoveSnapshotRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    // A subject that has left the topology cannot be in a rollback.
    return find_subject(topology, request.subject) ? disk_locks(env, request.subject)
                                                   : Locks{Locks::Mode::shared};
}

Result<Plan> plan(Environment& env, const RemoveSnapshotRequest& request) {
    const auto work = TRY(begin_snapshot_work(env));
    const std::string key = TRY(subject_key(work->topology, request.subject));
    const auto search = find_snapshot(work->storage, key, request.name);
    if (!search && search.error().kind == ErrorKind::invalid_config && env.checkpoint.resumed) {
        return Plan();
    }
    const Snapshots found = TRY(search);
    TRY(backup::check_supported(found));
    report_snapshots(env, found);
    return Plan{{{.name = fmt::format("remove snapshot {} of {}", request.name, request.subject),
                  .effect = Effect::destructive,
                  .run = [work, found]() -> Status {
                      TRY(work->storage.remove(found));
                      return work->storage.all_answered();
                  }}}};
}

Result<Locks> locks(Environment& env, const RollbackRequest& request) {
    return disk_locks(env, request.subject);
}

Result<Plan> plan(Environment& env, const RollbackRequest& request) {
    const auto work = TRY(begin_snapshot_work(env));
    const Subject subject = TRY(find_subject(work->topology, request.subject));
    const Snapshots found = TRY(find_snapshot(work->storage, subject.key, request.name));
    TRY(backup::check_rollback(found));
    const Images images = TRY(work->storage.images(subject, found));
    TRY(work->storage.overwrite(subject, images, false, found));
    const std::string then = local_time(found.front().time);
    return Plan{{{.name = fmt::format("discard all changes to {} since {}", request.subject, then),
                  .effect = Effect::destructive,
                  .run = [=] { return work->storage.overwrite(subject, images, true, found); }}},
                fmt::format("Rolled {} back to its state at {}.", request.subject, then)};
}

} // namespace twinsite::operations
