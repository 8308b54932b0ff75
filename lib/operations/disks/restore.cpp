#include "lib/operations/disks/backup_job.hpp"
#include "lib/operations/disks/image_files.hpp"
#include "lib/operations/disks/storage.hpp"

#include <twinsite/backup/provenance.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/json.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

backup::Image with_zeros_for(const std::set<std::string>& damaged, const backup::Image& image) {
    const auto is_lost = [damaged, image](std::int64_t block) {
        return damaged.contains(image.digest(block).value_or(""));
    };
    const auto zeros = [bytes = image.bytes](std::int64_t block) {
        return std::string(static_cast<std::size_t>(
                               std::min(backup::block_size, bytes - block * backup::block_size)),
                           '\0');
    };
    return {image.name, image.bytes,
            [=](std::int64_t block) {
                return is_lost(block) ? backup::digest_of(zeros(block)) : image.digest(block);
            },
            [=](std::int64_t block) { return is_lost(block) ? zeros(block) : image.read(block); }};
}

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

/// The backups of one subject, shared by a plan and its steps.
struct RestoreWork {
    RestoreWork(Environment& env, site::Topology loaded, Session opened, std::string directory)
        : topology(std::move(loaded))
        , session(std::move(opened))
        , store(session, std::move(directory))
        , storage(env, topology) {}

    BackupSummary summary_of(std::int64_t number, const backup::Manifest& of) {
        BackupSummary summary{number, of.cluster, of.time,
                              backup::provenance_of(store, of).consistency};
        for (const backup::Manifest::Disk& disk : of.disks) {
            summary.disks.emplace_back(disk.name, disk.bytes);
        }
        return summary;
    }

    /// NUMBER 0 is the newest.
    Result<BackupSummary> select(std::int64_t number) {
        TRY(store.open_to_read());
        number = number == 0 ? numbers.back() : number;
        manifest = TRY(store.manifest(number).map_error([](Error error) {
            if (!is_newer_format(error)) {
                error.message += "; see --list, and choose another backup with --backup";
            }
            return error;
        }));
        images = store.images(manifest);
        return summary_of(number, manifest);
    }

    site::Topology topology;
    Session session;
    backup::Store store;
    Storage storage;
    std::vector<std::int64_t> numbers;
    backup::Manifest manifest;
    Images images;
};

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
    auto work = std::make_shared<RestoreWork>(env, std::move(topology), std::move(session),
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

/// Limits each block, so that skipped blocks earn no burst.
void limit_reads(Environment& env, backup::Image& image, std::int64_t mib) {
    image.read = [&env, mib, plain = image.read,
                  last = env.clock.now()](std::int64_t block) mutable {
        limit_rate(env.clock, last, backup::block_size, mib);
        last = env.clock.now();
        return plain(block);
    };
}

Status restore_elsewhere(Environment& env, RestoreWork& work, const RestoreRequest& request) {
    std::set<std::string> damaged;
    if (request.skip_damaged) {
        damaged = TRY(work.store.find_damaged(work.manifest));
        for (backup::Image& image : work.images) {
            image = with_zeros_for(damaged, image);
        }
    }
    for (std::size_t i = 0; request.to_files() && i < work.images.size(); ++i) {
        TRY(export_image(env, work.images[i], request.to[i]));
    }
    TRY(request.to_files() ? Status() : work.storage.fill(request.to, work.images, true));
    return damaged.empty()
               ? Status()
               : fail(ErrorKind::protocol, "the backup was restored with zeros in place of " +
                                               backup::describe_blocks(work.manifest, damaged));
}

Status check_restored_files(const std::vector<std::string>& files, std::size_t disks) {
    if (files.size() != disks || std::set(files.begin(), files.end()).size() != disks ||
        !std::ranges::all_of(files, names_a_file)) {
        return bad_request(
            fmt::format("--to must name one file for each disk, {} in total", disks));
    }
    return {};
}

} // namespace

bool RestoreRequest::to_files() const {
    return std::ranges::any_of(to, names_a_file);
}

Json to_json(const BackupSummary& summary) {
    Json disks = Json::array();
    for (const auto& [name, bytes] : summary.disks) {
        disks.push_back({{"name", name}, {"bytes", bytes}});
    }
    return {{"backup", summary.number},
            {"cluster", summary.cluster},
            {"taken", summary.time},
            {"consistency", summary.consistency},
            {"disks", std::move(disks)}};
}

std::string describe_backup(const BackupSummary& summary) {
    std::vector<std::string> disks(summary.disks.size());
    std::ranges::transform(summary.disks, disks.begin(), [](const auto& disk) {
        return fmt::format("{} ({})", disk.first, in_mib(disk.second));
    });
    return fmt::format("Backup {}, taken in {} at {}: {}{}", summary.number, summary.cluster,
                       local_time(summary.time), join(disks, ", "),
                       summary.consistency == "unknown" ? "" : "; " + summary.consistency);
}

Result<BackupInspection> inspect_backups(Environment& env, const RestoreRequest& request,
                                         const BackupQuery& query) {
    const auto work = TRY(open_backups(env, request, false));
    BackupInspection found;
    if (!query.list) {
        found.backups.push_back(TRY(work->select(request.number)));
        found.status = query.verify
                           ? work->store.verify(work->manifest)
                           : export_configuration(work->store, work->manifest, query.config_to);
        return found;
    }
    for (const std::int64_t number : work->numbers) {
        if (const auto stored = work->store.load(number)) {
            found.backups.push_back(work->summary_of(number, stored->outline));
        } else if (found.status) {
            found.status = fail(stored.error());
        }
    }
    return found;
}

Result<Locks> locks(Environment& env, const RestoreRequest& request) {
    return request.to_files() ? Locks{Locks::Mode::none}
                              : disk_locks(env, request.subject, request.to);
}

Result<Plan> plan(Environment& env, const RestoreRequest& request) {
    if (std::ranges::count(request.to, "-") > 0 && !env.options.yes && !env.options.dry_run) {
        return bad_request("--to - requires --yes");
    }
    const auto work = TRY(open_backups(env, request, !request.to_files()));
    const BackupSummary chosen = TRY(work->select(request.number));
    env.reporter.note(describe_backup(chosen));
    const Json members = to_json(chosen);
    for (const auto& member : members.items()) {
        env.reporter.result(member.key(), member.value());
    }
    for (backup::Image& image : work->images) {
        limit_reads(env, image, request.bandwidth_mib);
    }
    const std::string target = request.to.empty() ? request.subject : join(request.to, ", ");
    Plan steps{.summary = fmt::format("Restored the backup to {}.", target)};
    Step write{.name = fmt::format("overwrite {} with backup {}", target, chosen.number),
               .effect = Effect::destructive,
               .run = [&env, work, request] { return restore_elsewhere(env, *work, request); }};
    if (request.to_files()) {
        TRY(check_restored_files(request.to, work->images.size()));
        write.name = fmt::format("export backup {} to {}", chosen.number, target);
        write.effect = Effect::change;
    } else if (!request.to.empty()) {
        TRY(work->storage.fill(request.to, work->images, false));
    } else {
        const Subject subject = TRY(find_subject(work->topology, request.subject));
        TRY(work->storage.overwrite(subject, work->images, false));
        write.run = [=] { return work->storage.overwrite(subject, work->images, true); };
    }
    if (request.to.empty() || (!request.to_files() && !request.skip_damaged)) {
        steps.add({.node = env.node,
                   .name = "verify the backup before anything is overwritten",
                   .effect = Effect::none,
                   .run = [work] { return work->store.verify(work->manifest); }});
    }
    steps.add(std::move(write));
    return steps;
}

} // namespace twinsite::operations
