// Among VMs of equal priority, Pacemaker first gives room to the one with the highest score on its
// current node (cmp_resources). That score ignores whether the node is online and where the LUN
// will be, so a VM that must move can displace one that could stay, and then be displaced in turn.
// It does include the node scores of the resources that the VM is colocated with, whatever their
// role. The colocations here name a role that never exists, so they change only that order.
#include "lib/site/render/cib_rank.hpp"

#include "lib/site/model/empty_clones.hpp"
#include "lib/site/storage/cib/resources.hpp"

#include <twinsite/base/copy_scores.hpp>
#include <twinsite/base/failback.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::site::cib {

namespace {

std::string rank_id(std::string_view subject) {
    return fmt::format("{}{}", rank_prefix, subject);
}

/// Adds the node scores of the clone RANK in full. INFINITY would make the colocation mandatory.
Xml ranked_with(const std::string& id, const std::string& resource, const std::string& rank) {
    return {"rsc_colocation",
            {{"id", id},
             {"rsc", resource},
             {"with-rsc", rank + "-clone"},
             {"with-rsc-role", "Promoted"},
             {"score", "999999"}},
            {}};
}

struct Condition {
    std::string attribute;
    std::string operation;
    std::string value{};
};

Xml score_where_any(const std::string& rank, const std::string& score,
                    const std::vector<Condition>& conditions) {
    Xml rule{"rule", {{"id", rank + ".rule"}, {"score", score}}, {}};
    if (conditions.size() > 1) {
        rule.set("boolean-op", "or");
    }
    for (const auto& [attribute, operation, value] : conditions) {
        Xml& expression = rule.add({"expression",
                                    {{"id", fmt::format("{}.{}", rank, rule.children.size())},
                                     {"attribute", attribute},
                                     {"operation", operation}},
                                    {}});
        if (!value.empty()) {
            expression.set("value", value);
        }
        if (operation == "lt") { // as an integer, -INFINITY causes a warning in every transition
            expression.set("type", "number");
        }
    }
    return {"rsc_location", {{"id", rank + ".site"}, {"rsc", rank + "-clone"}}, {std::move(rule)}};
}

/// A site has the score of its best node, so it is lowered unless its replica could keep the LUN.
/// A drain needs no condition, because it bans the clone.
/// Anti-affinity would turn a bonus into a penalty, but Pacemaker never negates a negative score.
Xml lowered_without_good_replica(const std::string& rank, const Topology& topology, const Lun& lun,
                                 const Scores& scores) {
    const std::string promotion = "master-" + mirror_id(lun.name);
    std::vector<Condition> conditions{{promotion, "not_defined"},
                                      {promotion, "lt", std::to_string(CopyScores().good)},
                                      {failback::attribute(lun.name), "defined"}};
    const Xml group = resources_of(lun).group(topology, lun, scores);
    for (const Xml& member : group.children) {
        conditions.push_back({fmt::format("fail-count-{}#start_0", member.get("id")), "defined"});
    }
    if (topology.policy.drain_unhealthy) {
        conditions.push_back({std::string(health_attribute), "eq", "red"});
    }
    return score_where_any(rank, std::to_string(-scores.vm_with_lun), conditions);
}

/// Without automatic failback, no attribute tells where the LUN is. Equal scores everywhere leave
/// the running VMs in the order of the configuration, which at least comes to rest.
Xml same_everywhere(const std::string& rank) {
    return score_where_any(rank, "INFINITY", {{std::string(site_attribute), "defined"}});
}

} // namespace

void add_rank_clones(const Topology& topology, const Scores& scores, Section& resources,
                     Section& constraints) {
    if (std::ranges::none_of(topology.vms, [](const Vm& vm) { return vm.memory_mib > 0; })) {
        return;
    }
    // Like every resource, it has -INFINITY on a node that is offline or in standby.
    const std::string online = rank_id("online");
    resources.add(empty_clone(online));
    std::set<std::string_view> ranked;
    for (const Vm& vm : topology.vms) {
        const Lun* lun = vm.luns.empty() ? nullptr : topology.lun(vm.luns.front());
        if (lun == nullptr) {
            continue;
        }
        const std::string rank = rank_id(lun_group_id(lun->name));
        if (ranked.insert(lun->name).second) {
            resources.add(empty_clone(rank));
            constraints.add(ranked_with(rank + ".online", rank + "-clone", online));
            const Policy& policy = topology.policy;
            if (policy.vm_follows_lun && policy.failback != Failback::automatic) {
                constraints.add(same_everywhere(rank));
            } else if (policy.vm_follows_lun && capabilities_of(*lun).fails_over) {
                constraints.add(lowered_without_good_replica(rank, topology, *lun, scores));
            }
        }
        Xml colocation = ranked_with(rank_id(vm_id(vm.name)), vm_id(vm.name), rank);
        colocation.set("node-attribute", site_attribute);
        constraints.add(std::move(colocation));
    }
}

} // namespace twinsite::site::cib
