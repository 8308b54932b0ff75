// Which hosts a VM can run on, and which of them it gets.
#pragma once

#include "lib/site/model/separation.hpp"

#include <twinsite/site/topology.hpp>

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace twinsite::site {

// Which hosts may run a VM and can open its disks.

/// A LUN behind iSCSI is reached from everywhere, a converged one on the nodes that hold its
/// copies.
class Reach {
public:
    explicit Reach(const Topology& topology);
    [[nodiscard]] bool is_converged(std::string_view lun) const { return converged_.contains(lun); }
    /// Whether the VM uses the mirror's device of its own host.
    [[nodiscard]] bool is_local(const Vm& vm) const;
    /// Whether "allowed_hosts" or a strict site rule excludes some hosts.
    [[nodiscard]] bool is_restricted(const Vm& vm) const {
        return !vm.allowed_hosts.empty() || (!confined_.empty() && confined_.contains(vm.name));
    }
    /// By those rules alone.
    [[nodiscard]] bool permits(std::string_view node, const Vm& vm) const;
    /// By the rules and the disks.
    [[nodiscard]] bool reaches(std::string_view node, const Vm& vm) const;

private:
    std::unordered_map<std::string_view, const Lun*> converged_;
    const Topology* topology_;
    std::unordered_set<std::string_view> confined_; ///< VMs that never leave their home site
};

// The memory of hosts while VMs are put on them.

class HostMemory {
public:
    using Allowed = std::function<bool(const Node&)>;

    /// The compute nodes among those that HOLDS accepts; all of them are empty.
    HostMemory(const Topology& topology, const Allowed& holds);

    [[nodiscard]] const Separation& separation() const { return separation_; }

    /// False as well beside a strict anti-affinity partner.
    [[nodiscard]] bool fits(std::string_view host, const Vm& vm) const;
    void take(std::string_view host, const Vm& vm);

    /// The host of SITE among the ALLOWED with the most memory left (the fewest VMs where memory
    /// is not stated) on which VM fits; "" when there is none. Anti-affinity counts before memory.
    [[nodiscard]] std::string roomiest(std::string_view site, const Vm& vm,
                                       const Allowed& allowed) const;
    /// Whether SITE has any host among the ALLOWED, with or without room.
    [[nodiscard]] bool has_host(std::string_view site, const Allowed& allowed) const;

private:
    struct Entry {
        const Node* node;
        std::int64_t left_mib;
        std::size_t vms;
    };
    std::vector<Entry> hosts_;
    std::unordered_map<std::string_view, std::size_t> index_;
    Separation separation_;

    [[nodiscard]] static bool fits(const Entry& entry, const Vm& vm) {
        return entry.node->memory_mib == 0 || vm.memory_mib <= entry.left_mib;
    }
};

/// The places of the topology's VMs in the order in which Pacemaker gives them room: by priority,
/// the highest first, and as the file has them within one. Each inner list has one priority.
std::vector<std::vector<std::size_t>> by_priority(const Topology& topology);

// Which host of its home site each VM prefers, and where it runs when nothing fails.

/// One host name for each VM of the topology, in its order; "" where the home has no compute node
/// (for the VM of a converged LUN: none with a copy).
/// A VM's own "host" wins; the others go, in the order of the file, to the host with the most
/// memory left (the fewest VMs where memory is not stated). A VM added at the end of the file
/// therefore moves no other. Only where that overfills a host the largest go first, if all fit
/// then. Placement rules are respected unless they contradict each other.
std::vector<std::string> preferred_hosts(const Topology& topology);

/// Where a VM goes first; "" where there is at most one host to go to.
struct Refuge {
    std::string at_home; ///< while its preferred host is gone
    std::string away;    ///< while its home is gone

    friend bool operator==(const Refuge&, const Refuge&) = default;
};

/// One for each VM of the topology, in its order. Hosts of equal score are no good to Pacemaker: it
/// chooses anew each time something happens, and restarts a guest whose live migration to its
/// earlier choice is not quite finished ("it can no longer migrate").
std::vector<Refuge> refuges(const Topology& topology);

/// The host on which Pacemaker runs each VM when nothing fails: the preferred one while memory
/// lasts, by priority; then another of its home, or of the other site where it may leave its own.
/// "" for a VM that finds no room at all.
std::vector<std::string> normal_hosts(const Topology& topology);

} // namespace twinsite::site
