// Colocations and orders, taken apart into pairs of resources as Pacemaker's scheduler does.
#pragma once

#include "lib/site/importing/working.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site::importing {

inline constexpr std::string_view cannot_say =
    "Express it in the topology (docs/admin/topology.md), or keep it: apply preserves constraints "
    "that it did not create, and check --live reports whether they conflict with site affinity.";

/// Adds CONSTRAINT, a rsc_colocation or rsc_order, to the bonds.
void read_bond(Working& work, const Xml& constraint);

void report_dangling(Working& work, const std::string& constraint, std::string_view reference);

// What Pacemaker keeps on one node, and so places together.

/// Indices into the topology's LUNs and VMs.
struct Companions {
    std::vector<std::size_t> luns;
    std::vector<std::size_t> vms;

    [[nodiscard]] bool alone() const { return luns.size() + vms.size() == 1; }
};

/// Whether each of the topology's LUNs was promoted on several nodes at once, so that a VM is with
/// it everywhere.
std::vector<bool> promoted_everywhere(const Working& work);

/// By colocations with INFINITY and by groups. A LUN that was promoted everywhere is alone.
class CompanionSets {
public:
    explicit CompanionSets(const Working& work);

    [[nodiscard]] const Companions& of_lun(std::size_t lun) const { return sets_[set_of_[lun]]; }
    [[nodiscard]] const Companions& of_vm(std::size_t vm) const {
        return sets_[set_of_[luns_ + vm]];
    }

private:
    std::size_t luns_;
    std::vector<std::size_t> set_of_; ///< of the LUNs, then of the VMs
    std::vector<Companions> sets_;
};

} // namespace twinsite::site::importing
