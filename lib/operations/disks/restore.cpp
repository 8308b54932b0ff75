#include "lib/operations/disks/image_files.hpp"
#include "lib/operations/disks/store_ownership.hpp"
#include "lib/operations/disks/stored_backups.hpp"

#include <twinsite/base/text.hpp>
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

/// Error conflict: the backup is of an earlier VM of that name, and was not chosen by its number.
Status check_same_vm(Environment& env, RestoreWork& work, const Subject& subject,
                     const RestoreRequest& request, std::int64_t number) {
    if (!are_namesakes(saved_uuid(work.store, work.manifest, subject.key), uuid_of(subject))) {
        return {};
    }
    const std::string problem = "this backup is of an earlier VM of that name, with another UUID";
    if (request.number == 0) {
        return fail(ErrorKind::conflict,
                    fmt::format("{}; to use it all the same, add --backup {}", problem, number));
    }
    env.reporter.warning("warning: " + problem);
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
    Json json{{"backup", summary.number},
              {"cluster", summary.cluster},
              {"taken", summary.time},
              {"consistency", summary.consistency},
              {"disks", std::move(disks)}};
    if (!summary.subject.empty()) {
        json["subject"] = summary.subject;
    }
    return json;
}

std::string describe_backup(const BackupSummary& summary) {
    std::vector<std::string> disks(summary.disks.size());
    std::ranges::transform(summary.disks, disks.begin(), [](const auto& disk) {
        return fmt::format("{} ({})", disk.first, in_mib(disk.second));
    });
    return fmt::format("Backup {}{}, taken in {} at {}: {}{}", summary.number,
                       summary.subject.empty() ? "" : " of " + summary.subject, summary.cluster,
                       local_time(summary.time), join(disks, ", "),
                       summary.consistency == "unknown" ? "" : "; " + summary.consistency);
}

Result<BackupInspection> inspect_backups(Environment& env, const RestoreRequest& request,
                                         const BackupQuery& query) {
    if (request.subject.empty()) {
        return inspect_store(env, request.from);
    }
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
            found.backups.push_back(summary_of(work->store, number, stored->outline));
        } else if (found.status) {
            found.status = fail(stored.error());
        }
    }
    return found;
}

Result<Locks> locks(Environment& env, const RestoreRequest& request) {
    if (request.adds_vms()) {
        return Locks{};
    }
    return request.to_files() || request.test ? Locks{Locks::Mode::none}
                                              : disk_locks(env, request.subject, request.to);
}

Result<Plan> plan(Environment& env, const RestoreRequest& request) {
    if (request.test) {
        return plan_restore_test(env, request);
    }
    if (request.adds_vms()) {
        return plan_vm_recreation(env, request);
    }
    if (std::ranges::count(request.to, "-") > 0 && !env.options.yes && !env.options.dry_run) {
        return bad_request("--to - requires --yes");
    }
    const auto work = TRY(open_backups(env, request, !request.to_files()));
    const BackupSummary chosen = TRY(select_backup(env, *work, request));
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
        TRY(check_same_vm(env, *work, subject, request, chosen.number));
        TRY(work->storage.overwrite(subject, work->images, false));
        write.run = [=] { return work->storage.overwrite(subject, work->images, true); };
    }
    if (request.to.empty() || (!request.to_files() && !request.skip_damaged)) {
        steps.add(verification_of(env, work));
    }
    steps.add(std::move(write));
    return steps;
}

} // namespace twinsite::operations
