// Changing homes: what has to come along so that every LUN stays site-pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/load.hpp>
#include <twinsite/site/topology.hpp>

#include <optional>
#include <string>
#include <vector>

namespace twinsite::site {

struct HomeChange {
    std::vector<std::string> luns;
    std::vector<std::string> vms;
    std::string to;
};

/// A VM and, with WITH_LUN, its LUNs and everything else on them.
/// Errors: invalid_config for names that do not exist; conflict when it would leave its LUN behind.
Result<HomeChange> move_vm(const Topology& topology, const std::string& vm, const std::string& to,
                           bool with_lun);
/// A LUN with all its VMs, their other LUNs, and their groups.
Result<HomeChange> move_lun(const Topology& topology, const std::string& lun,
                            const std::string& to);

Topology with_homes(Topology topology, const HomeChange& change);

// Moves that spread the load more evenly. Pure.
//
// Every plan lowers one number, the imbalance, by a fixed amount at least. So the plans come to an
// end, and none is undone while the load stays as it is.

/// Adds the VMs that LOAD lacks, each of their CPUs as busy as the mean of all others; names them.
std::vector<std::string> estimate_unseen(const Topology& topology, Load& load);

/// A load is missing unless the topology states the size of all hosts.
struct HostLoad {
    std::string node;
    std::optional<double> cpu;    ///< 1: all of its CPUs are busy
    std::optional<double> memory; ///< 1: all that VMs may use is given to them
};
/// With everything at home.
std::vector<HostLoad> host_loads(const Topology& topology, const Load& load);

/// The sum of the squares of each host's loads, weighted by its size, and of each site's share of
/// the writes; and 1 for each 100 MiB/s that VMs send to each other across the sites.
double imbalance(const Topology& topology, const Load& load);
/// Two hosts at 65% and 35% stay as they are; at 70% and 30% they do not.
inline constexpr double least_gain = 0.05;

struct Balance {
    struct Move {
        std::vector<std::string> luns; ///< none: one VM changes its host
        std::vector<std::string> vms;
        std::string to;       ///< a site for LUNs, else a host
        double imbalance = 0; ///< afterwards
    };
    std::vector<Move> moves;
    Topology after; ///< differs in homes, and in the hosts of VMs
};

/// At most MOST moves. A LUN goes with all its VMs and their groups. Afterwards `check` has no
/// new finding, and no loss of a host or site has a worse verdict. TOPOLOGY has no errors.
Balance balance(const Topology& topology, const Load& load, std::size_t most);
/// With as many moves as are useful.
Balance balance(const Topology& topology, const Load& load);

struct BalanceLimits {
    std::optional<std::size_t> max_moves{};
    bool within_site = false; ///< no LUN moves
    /// The hosts of manually moved VMs, by VM. They are not moved to another host of their site.
    std::map<std::string, std::string> moved{};
};
Balance balance_within(const Topology& topology, const Load& load, const BalanceLimits& limits);
/// AFTER with a "host" for each VM that kept its home, but would otherwise get another preferred
/// host than in BEFORE.
Topology with_hosts_kept(const Topology& before, Topology after);
/// TOPOLOGY with the MOVED VMs on those hosts, and all others where they were.
Topology with_hosts(Topology topology, const std::map<std::string, std::string>& moved);

} // namespace twinsite::site
