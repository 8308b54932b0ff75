#include "lib/operations/disks/backup_job.hpp"

#include "lib/operations/disks/storage.hpp"
#include "lib/operations/disks/store_ownership.hpp"

#include <twinsite/backup/provenance.hpp>
#include <twinsite/backup/transfer.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/base/value_rules.hpp>
#include <twinsite/operations/disks/space.hpp>
#include <twinsite/operations/domains.hpp>
#include <twinsite/site/backup_schedule.hpp>
#include <twinsite/site/domain_edit.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr std::string_view ssh_scheme = "ssh://";

class BackupJob {
public:
    BackupJob(Environment& env, const BackupRequest& request, const site::Topology& topology,
              const Subject& subject, const BackupLocation& location, Session& session)
        : env_(env)
        , request_(request)
        , topology_(topology)
        , subject_(subject)
        , location_(location)
        , store_(session, location.directory_of(subject.key))
        , storage_(env, topology)
        , family_(
              fmt::format("{}{:.8}-", backup::base_prefix, backup::digest_of(location.text()))) {}

    Status run() {
        const Live live = TRY(read_cluster(env_));
        Destination destination(env_, topology_, location_, store_.session(), &live);
        TRY(destination.open(store_, subject_.key, uuid_of(subject_), request_.take_over));
        const auto name = fmt::format("{}{:08x}{:08x}", family_, system_random(), system_random());
        FreezeOptions freeze = request_.freeze;
        freeze.optional = true;
        taken_ = TRY(storage_.take(subject_, name, freeze));
        env_.reporter.activity(store_.session().name(), "write to " + store_.directory());
        auto added = write();
        // Pruning first still leaves as many backups as --keep says.
        if (!added && is_out_of_space(added.error()) && prune()) {
            added = write();
        }
        if (!added) {
            if (is_out_of_space(
                    added.error())) { // its blocks would keep other backups from fitting
                static_cast<void>(store_.prune(0));
                return fail(added.error().kind,
                            fmt::format("no backup was made: {}; enlarge the destination, or keep "
                                        "fewer backups",
                                        added.error().message));
            }
            return fail(added.error().in("no backup was made"));
        }
        report(*added);
        if (const Status recorded = record().and_then([&] { return destination.remember(); });
            !recorded) {
            env_.reporter.warning("warning: the cluster has not recorded this backup: " +
                                  recorded.error().message);
        }
        const Status replaced = replace_base();
        const Status pruned = prune();
        return (replaced ? pruned : replaced).map_error([](const Error& error) {
            return error.in("the backup succeeded, but the cleanup failed");
        });
    }

private:
    Status prune() { return store_.retain(request_.retention()); }

    /// The newest backup is the base if its snapshot of this disk still exists, unmodified.
    /// Returns that snapshot's path, or "".
    std::string choose_base(backup::Transfer& transfer, const deploy::Lvm& lvm) {
        const auto numbers = store_.numbers();
        if (request_.full || !numbers || numbers->empty()) {
            return "";
        }
        const auto newest = store_.load(numbers->back()).value_or(backup::StoredBackup());
        const auto source = backup::provenance_of(store_, newest.outline).sources[transfer.name];
        const auto image = std::ranges::find(newest.images, transfer.name, &backup::Image::name);
        const deploy::LogicalVolume* base = lvm.find(source.snapshot);
        if (image == newest.images.end() || base == nullptr || !base->read_only ||
            !backup::is_own_snapshot(*base) || base->pool != lvm.find(transfer.source.path)->pool ||
            source.node != transfer.source.session->name() ||
            source.offset != transfer.source.offset) {
            return "";
        }
        transfer.base = *image;
        return source.snapshot;
    }

    /// Narrows TRANSFER to the changed blocks where the snapshot is thin.
    Status track_changes(backup::Transfer& transfer) {
        const backup::Device& device = transfer.source;
        const deploy::Lvm lvm(TRY(storage_.listing(device.session->name())));
        if (const auto* volume = lvm.find(device.path); volume == nullptr || !volume->thin()) {
            return {};
        }
        if (!request_.no_base) {
            provenance_.sources[transfer.name] = {device.session->name(), device.path,
                                                  device.offset};
        }
        const std::string base = choose_base(transfer, lvm);
        Session own = TRY(transfer.open_source());
        if (auto states =
                backup::find_changes({&own, device.path, device.offset}, transfer.bytes, base)) {
            transfer.states = *std::move(states);
        } else {
            env_.reporter.warning(fmt::format("warning: reading all of {}: {}", transfer.name,
                                              states.error().message));
        }
        return {};
    }

    Result<backup::Transferred> copy(const site::DomainDisk& disk, const backup::Image& image) {
        const auto& snapshot = *std::ranges::find(
            taken_, site::volume_name(*disk.lun, *disk.volume), &backup::Snapshot::volume);
        const ExportedImage raw = TRY(storage_.exported(snapshot, disk));
        backup::Transfer transfer{.source = raw.device,
                                  .name = image.name,
                                  .bytes = image.bytes,
                                  .rewrite = request_.full,
                                  .same_host =
                                      location_.host.empty() && snapshot.node == env_.node};
        transfer.open_source = [&] { return env_.remote.open_session(snapshot.node); };
        transfer.open_store = [&] { return location_.open(env_); };
        transfer.states = allocated_blocks(raw);
        TRY(track_changes(transfer));
        transfer.progress = [&, began = env_.clock.now()](std::int64_t done, std::int64_t total) {
            report_bytes(env_, snapshot.node, image.name, done, total);
            limit_rate(env_.clock, began, done, request_.bandwidth_mib);
            return storage_.watch();
        };
        return backup::transfer_blocks(transfer, store_);
    }

    Result<backup::Store::Added> write() {
        backup::Contents contents{topology_.cluster, taken_.front().time, {}};
        for (const Subject::User& user : subject_.users) {
            contents.files[user.vm->name + ".xml"] = TRY(read_file(user.vm->config));
            // Without it, cloud-init would treat the restored guest as a new instance.
            const auto seed = env_.path(site::seed_image_path(user.vm->name));
            if (std::error_code absent; std::filesystem::exists(seed, absent)) {
                contents.files[seed.filename()] = TRY(read_file(seed, process::largest_message));
            }
        }
        contents.files["topology.json"] = TRY(read_topology_text(env_));
        contents.images = TRY(storage_.images(subject_, taken_));
        std::int64_t new_bytes = 0;
        for (std::size_t i = 0; i < contents.images.size(); ++i) {
            const auto copied = TRY(copy(subject_.disks[i], contents.images[i]));
            contents.images[i].digest = copied.image.digest;
            new_bytes += copied.new_bytes;
            read_bytes_ += copied.read_bytes;
        }
        provenance_.consistency = storage_.consistency();
        contents.files[backup::provenance_file] = backup::to_text(provenance_);
        auto added = TRY(store_.add(contents, false));
        added.new_bytes += new_bytes;
        return added;
    }

    void report(const backup::Store::Added& added) const {
        if (!request_.scheduled) {
            env_.reporter.result("backup", added.number);
            env_.reporter.result("bytes", added.bytes);
            env_.reporter.result("new_bytes", added.new_bytes);
            env_.reporter.result("read_bytes", read_bytes_);
            env_.reporter.result("consistency", provenance_.consistency);
        }
        env_.reporter.note(fmt::format("Backup {} of {}: {}, of which {} are new. Read {}.",
                                       added.number, request_.subject, in_mib(added.bytes),
                                       in_mib(added.new_bytes), in_mib(read_bytes_)));
    }

    /// For each VM whose disks are all in the backup.
    Status record() {
        const Live live = TRY(read_cluster(env_));
        if (!site::may_record_backup(topology_, live.state)) {
            return fail(ErrorKind::conflict, "the cluster may be partitioned");
        }
        for (const Subject::User& user : subject_.users) {
            const auto is_included = [&](const site::DomainDisk& disk) {
                return std::ranges::count(subject_.disks, disk.volume, &site::DomainDisk::volume) >
                       0;
            };
            if (subject_.is_vm() ? subject_.key == "vm:" + user.vm->name
                                 : std::ranges::all_of(site::domain_disks(topology_, user.domain),
                                                       is_included)) {
                TRY(record_backup(env_, user.vm->name, taken_.front().time));
            }
        }
        return {};
    }

    /// Each destination has at most one base for each volume.
    Status replace_base() {
        const auto is_kept = [&](const backup::Snapshot& each) {
            return std::ranges::any_of(provenance_.sources, [&](const auto& source) {
                return source.second.node == each.node && source.second.snapshot == each.path;
            });
        };
        Snapshots obsolete = TRY(storage_.list(subject_.key));
        std::erase_if(obsolete, [&](const auto& each) {
            return !each.name.starts_with(family_) || is_kept(each);
        });
        TRY(storage_.remove(obsolete));
        std::erase_if(taken_, std::not_fn(is_kept));
        return storage_.keep(taken_);
    }

    Environment& env_;
    const BackupRequest& request_;
    const site::Topology& topology_;
    const Subject& subject_;
    const BackupLocation& location_;
    backup::Store store_;
    Storage storage_;
    std::string family_; ///< begins the names of the snapshots for this destination
    Snapshots taken_;
    backup::Provenance provenance_;
    std::int64_t read_bytes_ = 0;
};

} // namespace

Result<BackupLocation> BackupLocation::parse(const std::string& text) {
    TRY(or_bad_request(value_rules::backup_destination(text)));
    if (!text.starts_with(ssh_scheme)) {
        std::string directory = std::filesystem::absolute(text);
        directory.resize(std::max<std::size_t>(1, directory.find_last_not_of('/') + 1));
        return BackupLocation{"", directory};
    }
    const auto path = text.find('/', ssh_scheme.size());
    return BackupLocation{text.substr(0, path), text.substr(path)};
}

Result<Session> BackupLocation::open(Environment& env) const {
    return env.remote.open_session(host.empty() ? env.node : host);
}

std::string BackupLocation::directory_of(std::string key) const {
    std::ranges::replace(key, ':', '-');
    return std::filesystem::path(directory) / key;
}

std::string key_of_directory(std::string name) {
    for (const std::string_view kind : {"vm-", "lun-", "volume-"}) {
        if (name.starts_with(kind)) {
            name[kind.size() - 1] = ':';
            return name;
        }
    }
    return "";
}

bool is_out_of_space(const Error& error) {
    return error.message.find(std::strerror(ENOSPC)) != std::string::npos ||
           error.message.find(std::strerror(EDQUOT)) != std::string::npos;
}

Status record_backup(Environment& env, const std::string& vm, std::int64_t time) {
    const process::Command command{
        cibadmin::edit("--modify", "crm_config"), site::to_text(site::backup_record(vm, time)), {}};
    return env.commands.run_ok(command, env.deadline(Session::usual_timeout))
        .map([](const std::string&) {});
}

Status make_backup(Environment& env, const BackupRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    const Subject subject = TRY(find_subject(topology, request.subject));
    const BackupLocation location = TRY(BackupLocation::parse(request.to));
    Session session = TRY(location.open(env));
    return BackupJob(env, request, topology, subject, location, session).run();
}

} // namespace twinsite::operations
