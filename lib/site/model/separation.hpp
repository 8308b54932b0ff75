// Anti-affinity rules, while VMs are assigned to hosts one by one.
#pragma once

#include <twinsite/site/topology.hpp>

#include <unordered_map>

namespace twinsite::site {

class Separation {
public:
    /// The VMs that must not share a host with one VM, and whether that is strict.
    using Partners = std::map<std::string_view, bool>;

    /// No VM has a host yet. TOPOLOGY must outlive it.
    explicit Separation(const Topology& topology);

    [[nodiscard]] const Partners& partners(const Vm& vm) const;
    [[nodiscard]] bool has_strict_partner(const Vm& vm) const;

    /// HOST "" removes the assignment.
    void assign(std::string_view host, const Vm& vm);
    /// How many partners of VM are on HOST.
    [[nodiscard]] std::size_t clashes(std::string_view host, const Vm& vm) const;
    [[nodiscard]] bool forbids(std::string_view host, const Vm& vm) const;

private:
    [[nodiscard]] bool is_on(std::string_view vm, std::string_view host) const;

    std::unordered_map<std::string_view, Partners> partners_;
    std::unordered_map<std::string_view, std::string> hosts_;
};

/// A rank for each VM of the topology: of two partners, the one with the higher number yields.
/// It follows the colocations of a "group", because Pacemaker ignores one constraint of a cycle.
std::vector<std::size_t> yielding_ranks(const Topology& topology);

/// Corrects HOSTS, one for each VM, so that no partners share one. VMs stay in their home sites.
/// Where no such assignment is found, the VMs concerned keep their hosts.
std::vector<std::string> separated_hosts(const Topology& topology, std::vector<std::string> hosts);

} // namespace twinsite::site
