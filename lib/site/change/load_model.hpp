// The load of hosts and sites, in a form in which moves are cheap to try. Hosts, sites, LUNs and
// VMs are indices into the topology.
#pragma once

#include "lib/site/model/placement.hpp"

#include <twinsite/site/move.hpp>

#include <array>
#include <limits>
#include <vector>

namespace twinsite::site {

/// The imbalance is quadratic: a move scaled by t lowers it by slope * t - curvature * t * t.
struct BalanceGain {
    double slope = 0;
    double curvature = 0;

    /// A term weight * used * used of the imbalance, in which USED grows by AMOUNT.
    void add(double weight, double used, double amount) {
        slope -= 2 * weight * used * amount;
        curvature += weight * amount * amount;
    }
    [[nodiscard]] double value() const { return slope - curvature; }
    /// Whether it narrows a real difference, however small the VM is.
    [[nodiscard]] bool useful() const;
};

/// LUNs and VMs that can only change sites together.
struct StorageGroup {
    std::vector<std::size_t> luns;
    std::vector<std::size_t> vms;
};

class LoadModel {
public:
    static constexpr std::size_t nowhere = std::numeric_limits<std::size_t>::max();

    /// Starts with everything at home. TOPOLOGY must outlive the model.
    LoadModel(const Topology& topology, const Load& load);

    [[nodiscard]] double imbalance() const;
    [[nodiscard]] std::vector<HostLoad> host_loads() const;

    [[nodiscard]] std::size_t host_of(std::size_t vm) const { return vms_[vm].host; }
    [[nodiscard]] std::size_t site_of_vm(std::size_t vm) const { return vms_[vm].site; }
    [[nodiscard]] std::size_t site_of_lun(std::size_t lun) const { return luns_[lun].site; }
    [[nodiscard]] const std::vector<std::size_t>& hosts_in(std::size_t site) const {
        return sites_[site].hosts;
    }

    /// Whether HOST has the memory for VM, reaches its disks, and breaks no placement rule.
    [[nodiscard]] bool accepts(std::size_t host, std::size_t vm) const;
    /// Counts the two hosts only. VM must have a host.
    [[nodiscard]] BalanceGain host_gain(std::size_t vm, std::size_t to) const;
    /// Counts each site as one host, so that uneven hosts are no reason to change sites.
    [[nodiscard]] BalanceGain site_gain(const StorageGroup& group, std::size_t to) const;

    void move_vm(std::size_t vm, std::size_t host);
    void move_lun(std::size_t lun, std::size_t site);

private:
    using Amounts = std::array<double, 2>; ///< CPUs, and MiB of memory
    struct Pool {
        Amounts offered{};
        Amounts used{};
        Amounts weight{}; ///< 0 unless all hosts state their size
    };
    struct Host : Pool {
        std::size_t site = 0;
    };
    struct Site : Pool {
        std::vector<std::size_t> hosts{};
        double written = 0;
    };
    struct Guest {
        Amounts needs{};
        std::size_t host = nowhere;
        std::size_t site = 0;
        std::vector<std::pair<std::size_t, double>> traffic{}; ///< peer, and its cost across sites
        std::vector<std::pair<std::size_t, bool>> apart{};     ///< other VM, and whether by site
    };
    struct Storage {
        std::size_t site = 0;
        double written = 0;
    };

    [[nodiscard]] std::size_t site_index(const std::string& name) const;
    void add_hosts();
    void add_vms(const Load& load);
    void count(const Guest& vm, double sign);

    const Topology* topology_;
    Reach reach_;
    std::vector<Host> hosts_;
    std::vector<Site> sites_;
    std::vector<Guest> vms_;
    std::vector<Storage> luns_;
    double write_weight_ = 0;
    double crossing_ = 0;
};

/// Each LUN with its VMs, their other LUNs, and their groups. The indices are sorted.
std::vector<StorageGroup> storage_groups(const Topology& topology);

} // namespace twinsite::site
