#include "lib/site/model/placement.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/placement_rules.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

class RuleConflicts {
public:
    explicit RuleConflicts(const Topology& topology)
        : topology_(topology)
        , reach_(topology) {}

    std::vector<Finding> find() {
        for (const Vm& vm : topology_.vms) {
            if (!vm.allowed_hosts.empty()) {
                check_allowed_hosts(vm);
            }
        }
        if (!topology_.anti_affinity.empty()) {
            hosts_ = normal_hosts(topology_);
            preferred_ = preferred_hosts(topology_);
            for (std::size_t i = 0; i < hosts_.size(); ++i) {
                index_.emplace(topology_.vms[i].name, i);
            }
        }
        for (const AntiAffinity& rule : topology_.anti_affinity) {
            check_rule(rule);
        }
        return std::move(findings_);
    }

private:
    struct Conflict {
        std::string cause{}; ///< "" for none
        std::string remedy{};
    };

    void report(std::string where, std::string problem, std::string remedy) {
        findings_.push_back({"placement-rules-conflict", Severity::error, std::move(where),
                             std::move(problem), std::move(remedy)});
    }

    [[nodiscard]] std::vector<std::string> home_hosts(const Vm& vm) const {
        std::vector<std::string> hosts;
        for (const Node& node : topology_.nodes) {
            if (node.compute && node.site == vm.home && reach_.reaches(node.name, vm) &&
                (vm.host.empty() || vm.host == node.name)) {
                hosts.push_back(node.name);
            }
        }
        return hosts;
    }

    void check_allowed_hosts(const Vm& vm) {
        const std::string where = fmt::format("/vms/{}/allowed_hosts", vm.name);
        const std::string allowed =
            fmt::format("{} is allowed only on {}", vm.name, join(vm.allowed_hosts, ", "));
        if (!vm.host.empty() && !reach_.permits(vm.host, vm)) {
            report(
                where, fmt::format("{}, but its \"host\" is {}", allowed, vm.host),
                fmt::format("Add {} to \"allowed_hosts\", or change or remove \"host\".", vm.host));
        } else if (home_hosts(vm).empty()) {
            report(where,
                   fmt::format("{}, but it needs a host {}in its home site {}", allowed,
                               reach_.is_local(vm) ? "with a copy of its LUN " : "", vm.home),
                   "Add such a host to \"allowed_hosts\", or change the VM's home site.");
        }
    }

    static Conflict site_conflict(const AntiAffinity& rule, const Vm& one, const Vm& other) {
        if (rule.vms.size() > 2) {
            return {"there are only two sites", "List two VMs, or set \"scope\" to \"host\"."};
        }
        if (!one.group.empty() && one.group == other.group) {
            return {fmt::format("the group {} keeps them in one site", one.group),
                    "Remove one of them from the group, or set \"scope\" to \"host\"."};
        }
        if (one.home == other.home) {
            return {fmt::format("both have the home site {}", one.home),
                    "Put one of them on a LUN of the other site, or set \"scope\" to \"host\"."};
        }
        return {};
    }

    /// Why two VMs of RULE, one of which has the home SITE, got the same preferred host.
    [[nodiscard]] Conflict host_conflict(const AntiAffinity& rule, const std::string& site) const {
        const auto hosts = std::ranges::count_if(
            topology_.nodes, [&](const Node& node) { return node.compute && node.site == site; });
        std::ptrdiff_t members = 0;
        std::vector<std::string> limits;
        for (const std::string& name : rule.vms) {
            const Vm& vm = topology_.vms[index_.at(name)];
            members += vm.home == site ? 1 : 0;
            if (const auto own = home_hosts(vm);
                vm.home == site && !own.empty() && std::ssize(own) < hosts) {
                limits.push_back(fmt::format("{} is bound to {} by {}", name, join(own, " or "),
                                             !vm.host.empty()      ? "\"host\""
                                             : reach_.is_local(vm) ? "its LUN"
                                                                   : "\"allowed_hosts\""));
            }
            for (const AntiAffinity& other : topology_.anti_affinity) {
                if (vm.home == site && &other != &rule && !other.by_site &&
                    std::ranges::count(other.vms, name) > 0) {
                    limits.push_back(fmt::format("{} is also in the rule {}", name, other.name));
                }
            }
        }
        if (members > hosts) {
            return {
                fmt::format("{} of them have the home site {}, which has only {} compute node{}",
                            members, site, hosts, hosts == 1 ? "" : "s"),
                "Add a host, move a VM to the other site, or remove one from the rule."};
        }
        return {fmt::format("no such placement was found in {}: {}", site, join(limits, "; ")),
                "Relax one of these settings, or add a host."};
    }

    [[nodiscard]] Conflict conflict_of(const AntiAffinity& rule, std::size_t one,
                                       std::size_t other) const {
        if (rule.by_site) {
            return site_conflict(rule, topology_.vms[one], topology_.vms[other]);
        }
        if (!preferred_[one].empty() && preferred_[one] == preferred_[other]) {
            return host_conflict(rule, topology_.vms[one].home);
        }
        if (!hosts_[one].empty() && hosts_[one] == hosts_[other]) {
            return {fmt::format("only {} has enough free memory for {} and {}", hosts_[one],
                                topology_.vms[one].name, topology_.vms[other].name),
                    "Add memory or a host, or move other VMs."};
        }
        return {};
    }

    void check_rule(const AntiAffinity& rule) {
        if (!std::ranges::all_of(rule.vms,
                                 [&](const std::string& vm) { return index_.contains(vm); })) {
            return; // reported as an unknown reference
        }
        for (std::size_t second = 1; second < rule.vms.size(); ++second) {
            for (std::size_t first = 0; first < second; ++first) {
                const Conflict conflict =
                    conflict_of(rule, index_.at(rule.vms[first]), index_.at(rule.vms[second]));
                if (!conflict.cause.empty()) {
                    return report(
                        "/anti_affinity/" + rule.name,
                        fmt::format("{} must run {}, but {}", join(rule.vms, ", "),
                                    rule.by_site ? "in different sites" : "on different hosts",
                                    conflict.cause),
                        conflict.remedy);
                }
            }
        }
    }

    const Topology& topology_;
    Reach reach_;
    std::vector<std::string> preferred_;
    std::vector<std::string> hosts_;
    std::unordered_map<std::string_view, std::size_t> index_;
    std::vector<Finding> findings_;
};

/// Null while it is stopped or migrating.
const Node* sole_host_of(const Topology& topology, const ClusterState& state, std::string_view vm) {
    const ResourceState* resource = state.resource(vm_id(vm));
    return resource == nullptr || resource->running.size() != 1
               ? nullptr
               : topology.node(resource->running.front().node);
}

/// "" if VM may run on HOST. Sharing a site counts only with CHECK_SITE.
std::string broken_rule(const Topology& topology, const ClusterState& state, const Vm& vm,
                        const Node& host, bool check_site) {
    if (!vm.allowed_hosts.empty() && std::ranges::count(vm.allowed_hosts, host.name) == 0) {
        return fmt::format("\"allowed_hosts\" limits {} to {}", vm.name,
                           join(vm.allowed_hosts, ", "));
    }
    for (const AntiAffinity& rule : topology.anti_affinity) {
        if (rule.vms.size() < 2 || std::ranges::count(rule.vms, vm.name) == 0) {
            continue;
        }
        if (rule.by_site && rule.strict && host.site != vm.home) {
            return fmt::format("the anti-affinity rule {} keeps {} in {}", rule.name, vm.name,
                               vm.home);
        }
        for (const std::string& other : rule.vms) {
            const Node* there = other == vm.name ? nullptr : sole_host_of(topology, state, other);
            if (there != nullptr &&
                (there == &host || (check_site && rule.by_site && there->site == host.site))) {
                return fmt::format(
                    "the anti-affinity rule {} keeps {} apart from {}, which runs {}", rule.name,
                    vm.name, other, there == &host ? "on " + host.name : "in " + host.site);
            }
        }
    }
    return {};
}

} // namespace

std::string rule_against(const Topology& topology, const ClusterState& state, const Vm& vm,
                         std::string_view host) {
    const Node* node = topology.node(host);
    if (node == nullptr) {
        return {};
    }
    // Two VMs that already share a site can still change hosts in it.
    const Node* current = sole_host_of(topology, state, vm.name);
    const std::string cause =
        broken_rule(topology, state, vm, *node, current == nullptr || current->site != node->site);
    return cause.empty() ? "" : cause + "; choose another host, or change the topology";
}

std::vector<Finding> check_placement_rules(const Topology& topology) {
    return RuleConflicts(topology).find();
}

std::vector<Finding> check_placement_rules(const Topology& topology, const ClusterState& state) {
    std::vector<Finding> findings;
    for (const Vm& vm : topology.vms) {
        const Node* host = sole_host_of(topology, state, vm.name);
        if (const std::string cause =
                host == nullptr ? "" : broken_rule(topology, state, vm, *host, true);
            !cause.empty()) {
            findings.push_back(
                {"placement-rule-violated", Severity::warning, vm_id(vm.name),
                 fmt::format("{} runs on {}, although {}", vm.name, host->name, cause),
                 "Bring missing hosts back and run \"twinsite apply\". Without automatic failback, "
                 "use \"twinsite vm migrate\"."});
        }
    }
    return findings;
}

} // namespace twinsite::site
