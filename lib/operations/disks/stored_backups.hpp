// The backups of one subject, opened to be read.
#pragma once

#include "lib/operations/disks/backup_job.hpp"
#include "lib/operations/disks/storage.hpp"

#include <twinsite/backup/store.hpp>

namespace twinsite::operations {

BackupSummary summary_of(backup::Store& store, std::int64_t number, const backup::Manifest& of);
/// Error not_found: the backup has no file of that NAME.
Result<std::string> saved_file(backup::Store& store, const backup::Manifest& manifest,
                               const std::string& name);

/// Shared by a plan and its steps.
struct RestoreWork {
    RestoreWork(Environment& env, site::Topology loaded, Session opened, std::string subject,
                std::string directory)
        : topology(std::move(loaded))
        , key(std::move(subject))
        , session(std::move(opened))
        , store(session, std::move(directory))
        , storage(env, topology) {}

    /// Keeps the store from being pruned, and fills in the manifest and the images. NUMBER 0 is the
    /// newest.
    Result<BackupSummary> select(std::int64_t number);

    site::Topology topology;
    std::string key;
    Session session;
    backup::Store store;
    Storage storage;
    std::vector<std::int64_t> numbers;
    backup::Manifest manifest;
    Images images;
};

/// Without INTO_CLUSTER, it needs no topology.
Result<std::shared_ptr<RestoreWork>> open_backups(Environment& env, const RestoreRequest& request,
                                                  bool into_cluster);
/// The newest backup of each subject.
Result<BackupInspection> inspect_store(Environment& env, const std::string& from);
/// Selects the backup of REQUEST, reports it, and applies the limit on the bandwidth.
Result<BackupSummary> select_backup(Environment& env, RestoreWork& work,
                                    const RestoreRequest& request);
Step verification_of(Environment& env, const std::shared_ptr<RestoreWork>& work);

/// "web" for "vm:web" and for "vm:web@TIME".
inline std::string vm_of_key(const std::string& key) {
    return key.substr(3, key.find('@') - 3);
}
/// That of the selected backup.
Result<site::Topology> saved_topology(RestoreWork& work);

/// For RestoreRequest::test.
Result<Plan> plan_restore_test(Environment& env, const RestoreRequest& request);
/// Of VM's newest backup. Records the result.
Status run_scheduled_restore_test(Environment& env, const site::Topology& topology,
                                  const std::string& vm, const MountImages& mount);
/// For RestoreRequest::adds_vms().
Result<Plan> plan_vm_recreation(Environment& env, const RestoreRequest& request);

} // namespace twinsite::operations
