#include "lib/operations/disks/stored_backups.hpp"

#include <twinsite/backup/provenance.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/json.hpp>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

/// By the topology, or else by the backups that are present.
Result<std::string> backed_up_subject(const site::Topology& topology, const std::string& word,
                                      Session& session, const BackupLocation& location) {
    if (auto key = subject_key(topology, word)) {
        return key;
    }
    site::Topology present = topology;
    const auto names = TRY(session.ask({"list", location.directory}));
    for (const std::string& name : names) {
        const std::string own = name.substr(name.find('-') + 1);
        if (name.starts_with("vm-") && !subject_key(topology, own)) {
            present.vms.emplace_back().name = own;
        } else if (name.starts_with("lun-") && !subject_key(topology, own)) {
            present.luns.emplace_back().name = own;
        }
    }
    return subject_key(present, word);
}

/// Limits each block, so that skipped blocks earn no burst.
void limit_reads(Environment& env, backup::Image& image, std::int64_t mib) {
    image.read = [&env, mib, plain = image.read,
                  last = env.clock.now()](std::int64_t block) mutable {
        limit_rate(env.clock, last, backup::block_size, mib);
        last = env.clock.now();
        return plain(block);
    };
}

} // namespace

BackupSummary summary_of(backup::Store& store, std::int64_t number, const backup::Manifest& of) {
    BackupSummary summary{number, of.cluster, of.time,
                          backup::provenance_of(store, of).consistency};
    for (const backup::Manifest::Disk& disk : of.disks) {
        summary.disks.emplace_back(disk.name, disk.bytes);
    }
    return summary;
}

Result<std::string> saved_file(backup::Store& store, const backup::Manifest& manifest,
                               const std::string& name) {
    const auto file = manifest.files.find(name);
    return file == manifest.files.end() ? fail(ErrorKind::not_found, "the backup has no " + name)
                                        : store.read_block(file->second);
}

Result<site::Topology> saved_topology(RestoreWork& work) {
    const std::string text = TRY(saved_file(work.store, work.manifest, "topology.json"));
    auto loaded = TRY(config::parse_topology(text));
    if (!loaded.topology) {
        return fail(ErrorKind::protocol,
                    "the saved topology is invalid: " + loaded.findings.front().problem);
    }
    return *std::move(loaded.topology);
}

Result<BackupSummary> RestoreWork::select(std::int64_t number) {
    TRY(store.open_to_read());
    number = number == 0 ? numbers.back() : number;
    manifest = TRY(store.manifest(number).map_error([](Error error) {
        if (!is_newer_format(error)) {
            error.message += "; see --list, and choose another backup with --backup";
        }
        return error;
    }));
    images = store.images(manifest);
    return summary_of(store, number, manifest);
}

Result<std::shared_ptr<RestoreWork>> open_backups(Environment& env, const RestoreRequest& request,
                                                  bool into_cluster) {
    site::Topology topology;
    if (into_cluster) {
        topology = TRY(load_topology(env));
    } else if (const auto loaded = config::load_topology(env.topology_file)) {
        topology = loaded->topology.value_or(topology);
    }
    const BackupLocation location = TRY(BackupLocation::parse(request.from));
    Session session = TRY(location.open(env));
    const std::string key = TRY(backed_up_subject(topology, request.subject, session, location));
    auto work = std::make_shared<RestoreWork>(env, std::move(topology), std::move(session), key,
                                              location.directory_of(key));
    work->numbers = TRY(work->store.numbers());
    if (work->numbers.empty()) {
        return fail(ErrorKind::not_found, work->store.directory() + " has no finished backup");
    }
    work->store.on_verification([&env](std::int64_t done, std::int64_t total) {
        report_bytes(env, env.node, "verify", done * backup::block_size,
                     total * backup::block_size);
    });
    return work;
}

Result<BackupInspection> inspect_store(Environment& env, const std::string& from) {
    const BackupLocation location = TRY(BackupLocation::parse(from));
    Session session = TRY(location.open(env));
    auto names = TRY(session.ask({"list", location.directory}));
    std::ranges::sort(names);
    BackupInspection found;
    for (const std::string& name : names) {
        const std::string key = key_of_directory(name);
        backup::Store store(session, location.directory_of(key));
        const auto numbers = key.empty() ? std::vector<std::int64_t>() : store.numbers();
        if (numbers && numbers->empty()) {
            continue;
        }
        const auto newest =
            numbers.and_then([&](const auto& all) { return store.load(all.back()); });
        if (newest) {
            found.backups.push_back(summary_of(store, numbers->back(), newest->outline));
            found.backups.back().subject = printable(key, 200);
        } else if (found.status) {
            found.status = fail(newest.error());
        }
    }
    return found;
}

Result<BackupSummary> select_backup(Environment& env, RestoreWork& work,
                                    const RestoreRequest& request) {
    BackupSummary chosen = TRY(work.select(request.number));
    env.reporter.note(describe_backup(chosen));
    const Json members = request.all ? Json::object() : to_json(chosen);
    for (const auto& member : members.items()) {
        env.reporter.result(member.key(), member.value());
    }
    for (backup::Image& image : work.images) {
        limit_reads(env, image, request.bandwidth_mib);
    }
    return chosen;
}

Step verification_of(Environment& env, const std::shared_ptr<RestoreWork>& work) {
    return {.node = env.node,
            .name = "verify the backup before anything is overwritten",
            .effect = Effect::none,
            .run = [work] { return work->store.verify(work->manifest); }};
}

Status with_backup_images(Environment& env, const RestoreRequest& request,
                          const std::function<Status(const Images&)>& use) {
    const auto work = TRY(open_backups(env, request, false));
    const std::int64_t number = request.number == 0 ? work->numbers.back() : request.number;
    const backup::StoredBackup stored = TRY(work->store.load(number));
    env.reporter.note(describe_backup(summary_of(work->store, number, stored.outline)));
    return use(stored.images);
}

} // namespace twinsite::operations
