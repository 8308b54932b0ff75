#include "lib/site/render/cib_rules.hpp"

#include "lib/site/model/placement.hpp"
#include "lib/site/model/readiness_rules.hpp"
#include "lib/site/model/separation.hpp"

#include <twinsite/base/readiness.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/manual_moves.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site::cib {

namespace {

/// A strict site rule confines each VM to its home site, which also holds in a network partition.
/// A rule that is not strict adds what its colocations can subtract, because Pacemaker runs nothing
/// on a node with a negative score.
Xml anti_affinity_location(const AntiAffinity& rule, const Scores& scores) {
    const std::string id = anti_affinity_id(rule);
    Xml set{"resource_set", {{"id", id + ".set"}}, {}};
    for (const std::string& vm : rule.vms) {
        set.add({"resource_ref", {{"id", vm_id(vm)}}, {}});
    }
    Xml where{"expression",
              {{"id", id + ".expr"},
               {"attribute", std::string(site_attribute)},
               {"operation", "defined"}},
              {}};
    std::string score =
        std::to_string(rule.strict ? 0 : scores.vm_apart * (std::ssize(rule.vms) - 1));
    if (rule.strict && rule.by_site) {
        where.set("operation", "ne");
        where.set("value", "site");
        where.set("value-source", "meta");
        score = "-INFINITY";
    }
    return {"rsc_location",
            {{"id", id}},
            {set, {"rule", {{"id", id + ".rule"}, {"score", score}}, {where}}}};
}

void add_anti_colocations(const Topology& topology, const Scores& scores, Section& constraints) {
    const Separation separation(topology);
    const auto ranks = yielding_ranks(topology);
    std::unordered_map<std::string_view, std::size_t> rank_of;
    for (std::size_t i = 0; i < ranks.size(); ++i) {
        rank_of.emplace(topology.vms[i].name, ranks[i]);
    }
    for (const Vm& vm : topology.vms) {
        for (const auto& [other, strict] : separation.partners(vm)) {
            if (rank_of[other] < rank_of[vm.name]) {
                constraints.add(
                    {"rsc_colocation",
                     {{"id", fmt::format("{}{}-{}", avoid_prefix, vm_id(vm.name), vm_id(other))},
                      {"rsc", vm_id(vm.name)},
                      {"with-rsc", vm_id(other)},
                      {"score", strict ? "-INFINITY" : std::to_string(-scores.vm_apart)},
                      {"influence", "false"}},
                     {}});
            }
        }
    }
}

bool has_peer(const Topology& topology, const Node& node, const auto& accept) {
    return std::ranges::any_of(topology.nodes, [&](const Node& other) {
        return other.compute && other.site == node.site && other.name != node.name && accept(other);
    });
}

/// The resources of the VMs that prefer one host, by what lowers that preference.
struct HostVms {
    std::vector<std::string> yielding{}; ///< a manual move, or the host's readiness
    std::vector<std::string> others{};   ///< only its readiness
    /// Those among them whose home is this host alone, and whom no LUN keeps away from it.
    std::vector<std::string> converged{};
};

void add_lowered_preferences(const Topology& topology, const std::vector<std::string>& hosts,
                             const Scores& scores, Section& constraints) {
    const Reach reach(topology);
    std::unordered_map<std::string_view, std::vector<const Vm*>> preferring;
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        preferring[hosts[i]].push_back(&topology.vms[i]);
    }
    for (const Node& node : topology.nodes) {
        const bool yields = scores.vm_stickiness < scores.vm_host &&
                            has_peer(topology, node, [](const Node&) { return true; });
        HostVms vms;
        for (const Vm* vm : preferring[node.name]) {
            (yields && vm->host.empty() ? vms.yielding : vms.others).push_back(vm_id(vm->name));
            const auto could_run = [&](const Node& peer) { return reach.reaches(peer.name, *vm); };
            if (reach.is_local(*vm) && !has_peer(topology, node, could_run)) {
                vms.converged.push_back(vm_id(vm->name));
            }
        }
        if (!vms.yielding.empty()) {
            constraints.add(yield_constraint(node.name, std::move(vms.yielding)));
        }
        const auto lower = [&](const char* what, std::vector<std::string> resources, int score) {
            const std::string id = fmt::format("{}{}-{}", readiness_prefix, what, node.name);
            if (!resources.empty()) {
                constraints.add(rule_for_resources(id, std::move(resources), score, "or",
                                                   {while_not_ready(id, node.name)}));
            }
        };
        lower("host", std::move(vms.others), scores.vm_host_yield);
        lower("home", std::move(vms.converged), -scores.vm_home);
    }
}

/// It adds to the other hosts, because Pacemaker runs nothing on a node with a negative score. "ne"
/// also holds where the attribute is not set.
Xml unless_host_is(const Topology& topology, std::string_view name, int score,
                   std::string_view attribute, std::string_view value) {
    std::vector<std::string> resources;
    resources.reserve(topology.vms.size());
    for (const Vm& vm : topology.vms) {
        resources.push_back(vm_id(vm.name));
    }
    const std::string id = fmt::format("{}{}", readiness_prefix, name);
    return rule_for_resources(id, std::move(resources), score, "and",
                              {attribute_expression(id + ".expr", attribute, "ne", value)});
}

} // namespace

std::string anti_affinity_id(const AntiAffinity& rule) {
    return fmt::format("{}{}apart-{}-{}", constraint_prefix, rule.strict ? "strictly-" : "",
                       rule.by_site ? "site" : "host", rule.name);
}

void add_placement_rules(const Topology& topology, const std::vector<std::string>& hosts,
                         const Scores& scores, Section& constraints) {
    for (const Vm& vm : topology.vms) {
        if (!vm.allowed_hosts.empty()) {
            const std::string id = vm_id(vm.name);
            constraints.add(only_on(std::string(allowed_hosts_prefix) + id, id, vm.allowed_hosts));
        }
    }
    for (const AntiAffinity& rule : topology.anti_affinity) {
        if (rule.vms.size() > 1) {
            constraints.add(anti_affinity_location(rule, scores));
        }
    }
    if (!topology.anti_affinity.empty()) {
        add_anti_colocations(topology, scores, constraints);
    }
    if (!topology.vms.empty()) {
        add_lowered_preferences(topology, hosts, scores, constraints);
        constraints.add(unless_host_is(topology, "usable", scores.vm_usable, readiness::attribute,
                                       readiness::unready));
        constraints.add(unless_host_is(topology, "uplink", scores.vm_connected,
                                       readiness::uplink_attribute, readiness::uplink_lost));
    }
}

} // namespace twinsite::site::cib
