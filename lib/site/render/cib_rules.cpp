#include "lib/site/render/cib_rules.hpp"

#include "lib/site/model/separation.hpp"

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

void add_yielding_hosts(const Topology& topology, const std::vector<std::string>& hosts,
                        Section& constraints) {
    std::unordered_map<std::string_view, std::vector<std::string>> resources;
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        if (topology.vms[i].host.empty()) {
            resources[hosts[i]].push_back(vm_id(topology.vms[i].name));
        }
    }
    for (const Node& node : topology.nodes) {
        const auto is_peer = [&](const Node& other) {
            return other.compute && other.site == node.site && other.name != node.name;
        };
        if (resources.contains(node.name) && std::ranges::any_of(topology.nodes, is_peer)) {
            constraints.add(yield_constraint(node.name, std::move(resources[node.name])));
        }
    }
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
    if (scores.vm_stickiness < scores.vm_host) {
        add_yielding_hosts(topology, hosts, constraints);
    }
}

} // namespace twinsite::site::cib
