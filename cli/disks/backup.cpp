#include "cli/command.hpp"
#include "cli/disks/commands.hpp"
#include "cli/disks/image_files.hpp"
#include "cli/disks/storage.hpp"
#include "cli/output.hpp"

#include <twinsite/backup/store.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

struct Place {
    Session session;
    std::string folder; ///< of one subject's backups
};

Result<Place> open_place(const std::string& where, std::string key) {
    constexpr std::string_view ssh = "ssh://";
    std::ranges::replace(key, ':', '-');
    if (!where.empty() && where.find("://") == std::string::npos) {
        Session here = TRY(session_with(own_name()));
        return Place{std::move(here), std::filesystem::absolute(where) / key};
    }
    const auto path = where.find('/', ssh.size());
    if (!where.starts_with(ssh) || path == std::string::npos || path == ssh.size()) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("\"{}\" is neither a directory nor ssh://[USER@]HOST[:PORT]/DIRECTORY",
                        printable(where)));
    }
    const std::string host = where.substr(0, path);
    Session there = TRY(Session::open(host.substr(ssh.size()),
                                      deploy::over_ssh(host, "session", {}), TWINSITE_VERSION));
    return Place{std::move(there), std::filesystem::path(where.substr(path)) / key};
}

Status back_up_to_stdout(const Options& options, const site::Topology& topology,
                         const Subject& subject, const BackupOptions& how) {
    if (subject.disks.size() != 1 || options.json || how.keep != 0 ||
        ::isatty(STDOUT_FILENO) == 1) {
        return fail(ErrorKind::invalid_config,
                    "--to - writes the raw image of a single disk to a pipe "
                    "or file, without --keep and --output");
    }
    Storage storage(options, topology, true);
    const Snapshots taken =
        TRY(storage.take(subject, backup::temporary, !how.no_freeze, how.freeze_timeout_s));
    const Images images = TRY(storage.images(subject, taken));
    for (std::int64_t block = 0; block < images.front().blocks(); ++block) {
        const std::string bytes = TRY(images.front().read(block));
        if (std::fwrite(bytes.data(), 1, bytes.size(), stdout) != bytes.size()) {
            return fail(error_from_errno(errno, "standard output"));
        }
    }
    return storage.discard();
}

/// On a full file system, pruning comes first. It still leaves as many backups as --keep says.
Result<backup::Store::Added> add_making_room(backup::Store& store, const backup::Contents& contents,
                                             const BackupOptions& how) {
    auto added = store.add(contents, how.full);
    // A session passes on the text of an error, but not its number.
    const auto failed_with = [&](int number) {
        return !added && added.error().message.find(std::strerror(number)) != std::string::npos;
    };
    return (failed_with(ENOSPC) || failed_with(EDQUOT)) && store.prune(how.keep)
               ? store.add(contents, how.full)
               : added;
}

Status prune_backups(const Options& options, const site::Topology& topology,
                     const BackupOptions& how) {
    const std::string key = TRY(subject_key(topology, how.subject));
    Place place = TRY(open_place(how.to, key));
    backup::Store store(place.session, place.folder);
    const auto before = TRY(store.numbers());
    TRY(store.open_for(topology.cluster));
    TRY(store.prune(how.keep));
    const auto after = TRY(store.numbers());
    Progress(options).end(fmt::format("Kept {} of {} backups.", after.size(), before.size()));
    return {};
}

Status back_up(const Options& options, const site::Topology& topology, const Subject& subject,
               const BackupOptions& how) {
    const Progress progress(options);
    Place place = TRY(open_place(how.to, subject.key));
    backup::Store store(place.session, place.folder);
    TRY(store.open_for(topology.cluster));
    Storage storage(options, topology);
    const Snapshots taken =
        TRY(storage.take(subject, backup::temporary, !how.no_freeze, how.freeze_timeout_s));
    backup::Contents contents{topology.cluster, taken.front().time, {}};
    contents.images = TRY(storage.images(subject, taken));
    for (const Subject::User& user : subject.users) {
        contents.files[user.vm->name + ".xml"] = TRY(read_file(user.vm->config));
    }
    contents.files["topology.json"] = TRY(read_file(options.topology, process::largest_message));
    progress.doing(place.session.name(), "write to " + place.folder);
    const auto added = TRY(add_making_room(store, contents, how).map_error([](const Error& error) {
        return error.in("no backup was made");
    }));
    const Status tidy = storage.discard().and_then([&] { return store.prune(how.keep); });
    if (options.json) {
        print_json(
            {{"backup", added.number}, {"bytes", added.bytes}, {"new_bytes", added.new_bytes}},
            true);
    }
    progress.end(fmt::format("Backup {} of {}: {}, of which {} are new.", added.number, how.subject,
                             in_mib(added.bytes), in_mib(added.new_bytes)));
    return tidy.map_error([](const Error& error) {
        return error.in("the backup succeeded, but the cleanup failed");
    });
}

void show(const Options& options, std::int64_t number, const backup::Manifest& manifest) {
    Json disks = Json::array();
    std::vector<std::string> words;
    for (const backup::Manifest::Disk& disk : manifest.disks) {
        disks.push_back({{"name", disk.name}, {"bytes", disk.bytes}});
        words.push_back(fmt::format("{} ({})", disk.name, in_mib(disk.bytes)));
    }
    if (options.json) {
        print_json({{"backup", number},
                    {"cluster", manifest.cluster},
                    {"taken", manifest.time},
                    {"disks", std::move(disks)}},
                   true);
    } else {
        fmt::print("Backup {}, taken in {} at {}: {}\n", number, manifest.cluster,
                   local_time(manifest.time), join(words, ", "));
    }
}

/// One that is damaged does not hide the others.
Status list(const Options& options, backup::Store& store,
            const std::vector<std::int64_t>& numbers) {
    Status all;
    for (const std::int64_t number : numbers) {
        const Status shown =
            store.manifest(number).map([&](const auto& read) { show(options, number, read); });
        all = all ? shown : all;
    }
    return all;
}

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

bool restores_to_stdout(const RestoreOptions& how) {
    return std::ranges::count(how.to, "-") > 0;
}

Status restore_to_files(const RestoreOptions& how, const Images& images) {
    if (how.to.size() != images.size() ||
        std::set(how.to.begin(), how.to.end()).size() != images.size() ||
        !std::ranges::all_of(how.to, names_a_file)) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("--to must name one file for each disk, {} in total", images.size()));
    }
    if (restores_to_stdout(how) && !how.yes) {
        return fail(ErrorKind::invalid_config, "--to - requires --yes");
    }
    for (std::size_t i = 0; how.yes && i < images.size(); ++i) {
        TRY(export_image(images[i], how.to[i]));
    }
    return {};
}

Status restore(const Options& options, const site::Topology& topology, const RestoreOptions& how,
               backup::Store& store, const backup::Manifest& manifest) {
    const Progress progress(options);
    Storage storage(options, topology);
    Images images = store.images(manifest);
    std::set<std::string> damaged;
    if (how.skip_damaged && how.yes) {
        damaged = TRY(store.find_damaged(manifest));
        for (backup::Image& image : images) {
            image = with_zeros_for(damaged, image);
        }
    }
    const std::string target = how.to.empty() ? how.subject : join(how.to, ", ");
    if (how.to.empty()) {
        const Subject subject = TRY(find_subject(topology, how.subject));
        TRY(storage.overwrite(subject, images, false));
        if (how.yes) {
            progress.doing(own_name(), "verify the backup before anything is overwritten");
            TRY(store.verify(manifest));
            TRY(storage.overwrite(subject, images, true));
        }
    } else if (std::ranges::any_of(how.to, names_a_file)) {
        TRY(restore_to_files(how, images));
    } else {
        TRY(storage.fill(how.to, images, how.yes));
    }
    if (!damaged.empty()) {
        return fail(ErrorKind::protocol, "the backup was restored with zeros in place of " +
                                             backup::describe_blocks(manifest, damaged));
    }
    if (!restores_to_stdout(how)) {
        progress.end(how.yes ? fmt::format("Restored the backup to {}.", target)
                             : fmt::format("This would overwrite {}. Add --yes to do it.", target));
    }
    return {};
}

Status read_backups(const Options& options, const site::Topology& topology,
                    const RestoreOptions& how) {
    const auto key = subject_key(topology, how.subject);
    if (!key) {
        return topology.nodes.empty()
                   ? fail(ErrorKind::invalid_config,
                          fmt::format("without a topology, specify vm:{0} or lun:{0}",
                                      printable(how.subject)))
                   : fail(key.error());
    }
    Place place = TRY(open_place(how.from, *key));
    backup::Store store(place.session, place.folder);
    TRY(how.list ? Status() : store.open_to_read());
    const auto numbers = TRY(store.numbers());
    if (numbers.empty()) {
        return fail(ErrorKind::not_found, place.folder + " has no finished backup");
    }
    if (how.list) {
        return list(options, store, numbers);
    }
    const std::int64_t number = how.number == 0 ? numbers.back() : how.number;
    const backup::Manifest manifest = TRY(store.manifest(number));
    if (!restores_to_stdout(how)) {
        show(options, number, manifest);
    }
    if (!how.config_to.empty()) {
        return export_configuration(store, manifest, how.config_to);
    }
    if (!how.verify) {
        return restore(options, topology, how, store, manifest);
    }
    return store.verify(manifest).map([&] { Progress(options).end("All blocks are intact."); });
}

} // namespace

Exit run_backup(const Options& options, const BackupOptions& how) {
    return with_topology(options, [&](const site::Topology& topology) -> Status {
        if (how.prune_only) {
            return prune_backups(options, topology, how);
        }
        const Subject subject = TRY(find_subject(topology, how.subject));
        return how.to == "-" ? back_up_to_stdout(options, topology, subject, how)
                             : back_up(options, topology, subject, how);
    });
}

bool restores_into_cluster(const RestoreOptions& how) {
    return !how.list && !how.verify && how.config_to.empty() &&
           std::ranges::none_of(how.to, names_a_file);
}

Exit run_restore(const Options& options, const RestoreOptions& how) {
    if (restores_into_cluster(how)) {
        return with_topology(options, [&](const site::Topology& topology) {
            return read_backups(options, topology, how);
        });
    }
    const auto loaded = config::load_topology(options.topology);
    const Status done = read_backups(
        options, loaded && loaded->topology ? *loaded->topology : site::Topology(), how);
    if (done) {
        return Exit::fine;
    }
    return report(options, done.error(),
                  done.error().kind == ErrorKind::invalid_config ? Exit::usage : Exit::findings);
}

} // namespace twinsite::cli
