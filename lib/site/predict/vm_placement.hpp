// Where the VMs go once the LUNs have found their places: what_if()'s second half.
#pragma once

#include "lib/site/model/placement.hpp"
#include "lib/site/predict/partitions.hpp"

#include <twinsite/site/topology.hpp>
#include <twinsite/site/what_if.hpp>

#include <string>
#include <string_view>
#include <unordered_map>

namespace twinsite::site {

/// Gives room as Pacemaker does with placement-strategy=balanced: strictly by priority, to VMs that
/// run as to VMs that start. So a running VM gives way to one of higher priority.
class VmPlacement {
public:
    VmPlacement(const Topology& topology, const Partitions& partitions, Outcome& outcome);
    void run();

private:
    const Topology& topology_;
    const Partitions& partitions_;
    Outcome& outcome_;
    Reach reach_;
    std::vector<Refuge> refuges_; ///< as the topology's VMs
    std::vector<std::size_t> ranks_;
    HostMemory memory_;
    std::unordered_map<std::string_view, std::string_view> site_of_;
    std::unordered_map<std::string_view, std::size_t> lun_at_; ///< in outcome_.luns
    bool contested_ = false; ///< somebody of the priority at hand found a host full

    void place(const std::vector<std::size_t>& group);
    void place_one(std::size_t at);
    [[nodiscard]] bool is_stranded(std::size_t at) const;
    void hold_still(std::size_t at);
    [[nodiscard]] bool stays(std::size_t at);
    void move(std::size_t at);
    void start(std::size_t at);
    [[nodiscard]] std::string why_it_cannot_start(std::size_t at, std::string_view storage);

    [[nodiscard]] bool keeps_to_lun(const Vm& vm) const;
    [[nodiscard]] std::string_view storage_of(const Vm& vm) const;
    [[nodiscard]] std::string why_unreached(std::string_view host, const Vm& vm) const;
    [[nodiscard]] bool opens(std::string_view host, const Vm& vm) const;
    [[nodiscard]] bool lost_its_device(std::string_view host, const Vm& vm) const;
    [[nodiscard]] std::string_view wanted_site(const Vm& vm, std::string_view storage) const;
    [[nodiscard]] bool admits(const Node& node, const Vm& vm, std::string_view viewer) const;
    [[nodiscard]] bool avoids(std::string_view host, const Vm& vm) const;
    [[nodiscard]] std::string rules_or(std::string reason, std::string_view site, const Vm& vm,
                                       std::string_view viewer) const;
    [[nodiscard]] std::string room_in(std::string_view site, const Vm& vm,
                                      std::string_view viewer) const;
    [[nodiscard]] bool is_full(std::string_view site, const Vm& vm, std::string_view viewer) const;
    [[nodiscard]] std::string room_beside(std::string_view site, const Vm& vm,
                                          std::string_view viewer) const;
    void settle(std::size_t at, VmFate fate, const std::string& host, std::string reason);
};

} // namespace twinsite::site
