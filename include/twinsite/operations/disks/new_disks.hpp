// Turns the disks that a topology adds into replicas, as deploy/disk_preparation.hpp decides.
#pragma once

#include <twinsite/deploy/disk_preparation.hpp>
#include <twinsite/operations/machines.hpp>

#include <set>
#include <string>
#include <vector>

namespace twinsite::operations {

class NewDisks {
public:
    /// MACHINES and TOPOLOGY outlive it. NAMED: the NODE:DEVICE arguments of --use-disk.
    /// NEW_LUN may begin with one replica, because the other cannot have data.
    NewDisks(Machines& machines, const site::Topology& topology, std::set<std::string> named,
             std::string new_lun = {});

    /// Comes first, and changes nothing. Error conflict: space is short, or a disk holds data.
    Status check();
    /// What prepare() and create_mirrors() would do.
    [[nodiscard]] Result<std::vector<deploy::Step>> preview_preparation() const;
    [[nodiscard]] std::vector<deploy::Step> preview_mirrors() const;
    /// Whether prepare() erases a disk that twinsite has not created.
    [[nodiscard]] bool erases() const;
    /// Creates and erases disks, and adds new volumes to running mirrors. Call it before the nodes
    /// get DRBD files that name those disks.
    Status prepare();
    /// Call it once the nodes have their DRBD files.
    Status create_mirrors();

private:
    /// The nodes' reports, in which only the disks that are known to be all zeros are blank.
    [[nodiscard]] deploy::Reports proven_reports() const;

    [[nodiscard]] Result<std::vector<deploy::Step>> joining(const deploy::Reports& proven) const;

    Machines& machines_;
    const site::Topology& topology_;
    std::set<std::string> named_;
    std::string new_lun_;
    const site::Lun* alone_ = nullptr; ///< that LUN, if it does begin so
    std::vector<deploy::DiskPreparation> disks_;
    std::set<std::pair<std::string, std::string>> zeroed_; ///< node and device, after prepare()
    std::vector<deploy::Step> pool_steps_;
    std::vector<deploy::Step> filter_steps_;
    bool joins_ = false;
};

/// What hides the guests' data on the disks of NODE from its LVM and udev.
Result<std::vector<deploy::Step>> steps_to_hide_disks(Machines& machines, const std::string& node);

} // namespace twinsite::operations
