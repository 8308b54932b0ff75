#include "lib/deploy/disks.hpp"

#include <twinsite/deploy/catch_up.hpp>
#include <twinsite/deploy/volumes.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::deploy {

namespace {

constexpr Milliseconds replica_step_timeout = std::chrono::minutes(5);

/// The steps for one disk.
class ReplicaSteps {
public:
    ReplicaSteps(const site::Lun& lun, const site::Volume& volume, site::Replica at)
        : lun_(lun)
        , volume_(volume)
        , at_(std::move(at)) {}

    [[nodiscard]] Step create(const std::string& pool, const std::string& name,
                              std::int64_t mib) const {
        return step("create", lvcreate_command(pool, name, mib));
    }

    /// Without a generation, it becomes the target of a full resync.
    [[nodiscard]] std::vector<Step> initialize() const {
        std::vector<std::string> words{"create-md", "--force"};
        if (lun_.mirror.drbd == "9") {
            words.push_back(std::to_string(volume_.replicas.size() - 1));
        }
        return {drbdmeta("create the metadata of", words),
                step("mark as initialized:", {"lvchange", "--deltag", new_volume_tag, at_.disk})};
    }

    /// The activity log of a former Primary names blocks that its peer may lack. "check-resize"
    /// would move the metadata in one step, but misplaces the bitmap when that grows.
    [[nodiscard]] std::vector<Step> save_metadata() const {
        return {drbdmeta("apply the activity log of", {"apply-al"}),
                drbdmeta("save the metadata of", {"dump-md"})};
    }

    [[nodiscard]] Step extend(std::int64_t mib) const {
        return step("extend", {"lvextend", "--size", fmt::format("{}m", mib), at_.disk});
    }

    [[nodiscard]] Step restore_metadata() const {
        return drbdmeta("restore the metadata of",
                        {"restore-md", "--force", saved_metadata_file(volume_)});
    }

    [[nodiscard]] Step remove_saved() const {
        return step("remove the saved metadata of",
                    {"rm", "-f", "--", saved_metadata_file(volume_)});
    }

private:
    [[nodiscard]] Step step(const char* what, std::vector<std::string> argv) const {
        return {at_.node,
                fmt::format("{} {}", what, at_.disk),
                {.argv = std::move(argv), .input = {}, .timeout = replica_step_timeout}};
    }

    [[nodiscard]] Step drbdmeta(const char* what, std::vector<std::string> words) const {
        words.insert(words.begin(),
                     {"drbdmeta", std::to_string(volume_.drbd_minor()),
                      lun_.mirror.drbd == "9" ? "v09" : "v08", at_.disk, "internal"});
        return step(what, std::move(words));
    }

    const site::Lun& lun_;
    const site::Volume& volume_;
    site::Replica at_;
};

/// DRBD refuses a peer whose disk is smaller than the device, and extents differ between nodes.
std::int64_t mib_to_match(const site::Volume& volume, const std::string& node,
                          const Reports& reports) {
    std::int64_t mib = 0;
    for (const site::Replica& other : volume.replicas) {
        if (const DiskReport* disk = other.node == node ? nullptr : find_disk(reports, other)) {
            mib = std::max(mib, disk->size_mib);
        }
    }
    return mib > 0 ? mib : with_metadata(volume);
}

} // namespace

bool can_follow(const site::Topology& topology, const site::Volume& volume,
                const std::string& node) {
    const auto at = std::ranges::find(volume.replicas, node, &site::Replica::node);
    return at != volume.replicas.end() && can_create(topology, volume, *at);
}

std::string saved_metadata_file(const site::Volume& volume) {
    return fmt::format("/var/lib/twinsite/metadata-of-minor-{}", volume.drbd_minor());
}

Result<ReplicaWork> plan_replica(const site::Topology& topology, const site::Lun& lun,
                                 const site::Volume& volume, const std::string& node,
                                 const Reports& reports, const Lvm& lvm, bool has_saved) {
    const auto at = std::ranges::find(volume.replicas, node, &site::Replica::node);
    if (at == volume.replicas.end()) {
        return ReplicaWork(); // a tiebreaker
    }
    const DiskReport* disk = find_disk(reports, *at);
    const bool is_ours = can_create(topology, volume, *at);
    if (disk == nullptr || (disk->missing ? !is_ours : !disk->error.empty())) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} on {} is unusable: {}", at->disk, node,
                                disk == nullptr ? "it was not examined" : disk->error));
    }
    const ReplicaSteps steps(lun, volume, *at);
    const std::int64_t mib = mib_to_match(volume, node, reports);
    const LogicalVolume* existing = lvm.find(at->disk);
    ReplicaWork work;
    if (disk->missing || (existing != nullptr && existing->tags.contains(new_volume_tag))) {
        work.steps = steps.initialize();
        if (disk->missing) {
            work.steps.insert(work.steps.begin(),
                              steps.create(topology.node(node)->pool,
                                           volume_in_pool(topology, node, at->disk), mib));
        } else if (disk->size_mib < mib) {
            work.steps.insert(work.steps.begin(), steps.extend(mib));
        }
        return work;
    }
    const bool has_metadata = may_have_generation(reports, *at);
    if (!has_metadata && !has_saved) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} on {} has no DRBD metadata and may hold other data; rename or "
                                "remove it",
                                at->disk, node));
    }
    const bool grows = is_ours && disk->size_mib < mib;
    if (grows) {
        work.save = has_metadata ? steps.save_metadata() : std::vector<Step>();
        work.steps.push_back(steps.extend(mib));
    }
    if (grows || !has_metadata) {
        work.steps.push_back(steps.restore_metadata());
    }
    if (grows || has_saved) {
        work.steps.push_back(steps.remove_saved());
    }
    return work;
}

} // namespace twinsite::deploy
