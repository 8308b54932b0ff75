// The backups of one VM or LUN: a folder of blocks that are named by their digests, and one
// numbered manifest for each backup (docs/admin/backup.md, "Backup format").
#pragma once

#include <twinsite/backup/blocks.hpp>
#include <twinsite/backup/retention.hpp>

#include <map>
#include <set>
#include <string>
#include <vector>

namespace twinsite::backup {

struct Manifest {
    struct Disk {
        std::string name;
        std::int64_t bytes = 0;
        std::vector<std::string> digests{}; ///< one for each block
        bool operator==(const Disk&) const = default;
    };
    std::string cluster;
    std::int64_t time = 0; ///< seconds since 1970; only for people: the numbers give the order
    std::vector<Disk> disks{};
    std::map<std::string, std::string> files{}; ///< the digests of domain XMLs, by name
    bool operator==(const Manifest&) const = default;
};

std::string to_text(const Manifest& manifest);
/// Error protocol, also for one that is cut off or changed.
Result<Manifest> parse_manifest(std::string_view text);

/// The files and byte ranges that DIGESTS stand for.
std::string describe_blocks(const Manifest& manifest, const std::set<std::string>& digests);

std::string block_file(const std::string& directory, const std::string& digest);

/// A backup in about half the memory of its Manifest.
struct StoredBackup {
    Manifest outline; ///< its disks have no digests
    std::vector<Image> images{};
};

/// What is to be backed up.
struct Contents {
    std::string cluster;
    std::int64_t time = 0;
    std::vector<Image> images;
    std::map<std::string, std::string> files{}; ///< their text, by name
};

class Store {
public:
    /// SESSION outlives the store and its images.
    Store(Session& session, std::string folder)
        : session_(session)
        , folder_(std::move(folder)) {}

    [[nodiscard]] Session& session() const { return session_; }
    [[nodiscard]] const std::string& directory() const { return folder_; }

    /// Before add() and prune(): makes the folder, not its parent, and takes its lock.
    /// Error conflict: another command has it, or the backups are those of another cluster.
    Status open_for(const std::string& cluster);
    /// The same, whichever cluster has made the backups.
    Status open_to_write();
    /// Keeps others from pruning. Error conflict; none where the medium is read-only.
    Status open_to_read();

    /// The oldest first. Error not_found: there is no such folder.
    Result<std::vector<std::int64_t>> numbers();
    Result<Manifest> manifest(std::int64_t number);
    Result<StoredBackup> load(std::int64_t number);
    /// Of the newest backup, from the start of its manifest alone; 0 if CLUSTER has none here.
    Result<std::int64_t> newest_time(const std::string& cluster);
    std::vector<Image> images(const Manifest& manifest);
    /// Reads every block of a backup. The error names those that are missing or damaged.
    Status verify(const Manifest& manifest);
    /// The digests of those. They are set aside, so that the next backup stores them again.
    Result<std::set<std::string>> find_damaged(const Manifest& manifest);
    /// PROGRESS gets the numbers of blocks that are done, and of all.
    void on_verification(std::function<void(std::int64_t, std::int64_t)> progress) {
        progress_ = std::move(progress);
    }
    /// Also visits the partial files of killed writers.
    Status for_each_block(const std::function<Status(const std::string&)>& visit);
    Status write_block(const std::string& digest, std::string bytes);
    /// Error protocol: its contents do not match DIGEST.
    Result<std::string> read_block(const std::string& digest);

    struct Added {
        std::int64_t number = 0;
        std::int64_t bytes = 0;     ///< of its disks
        std::int64_t new_bytes = 0; ///< of those, what was not here yet
    };
    /// FULL: also the blocks that are here already, which mends damaged ones. After an error there
    /// is no new backup, and the next one takes over the blocks that have arrived.
    Result<Added> add(const Contents& contents, bool full);
    /// Removes all but the newest KEEP backups (0: none of them), and blocks that none needs.
    /// Removes nothing if any manifest has a newer format.
    Status prune(std::size_t keep);
    /// The same with more rules. Days are those of the local time zone.
    Status retain(const Retention& retention);

private:
    [[nodiscard]] std::string manifest_path(std::int64_t number) const;
    [[nodiscard]] std::string block_path(const std::string& digest) const;
    Status put(const std::string& path, std::string bytes);
    Result<std::string> get(const std::string& path);
    Status change(const deploy::Message& request);

    Session& session_;
    std::string folder_;
    std::function<void(std::int64_t, std::int64_t)> progress_;
};

} // namespace twinsite::backup
