#include "lib/site/render/cib_parts.hpp"
#include "lib/site/render/cib_rules.hpp"
#include "lib/site/storage/cib/resources.hpp"

#include <twinsite/base/failback.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/lun_size.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::site::cib {

namespace {

/// 0 for a LUN that never fails back by itself.
std::int64_t failback_delay_of(const Policy& policy, const Lun& lun) {
    return policy.failback == Failback::manual || !capabilities_of(lun).fails_over
               ? 0
               : policy.failback_delay;
}

/// Between two equal replicas, Pacemaker leaves the promoted role where it is.
Xml unless_failback_waits(Xml preference, const Policy& policy, const Lun& lun) {
    if (failback_delay_of(policy, lun) == 0) {
        return preference;
    }
    Xml& rule = preference.children.front();
    if (!rule.has("boolean-op")) {
        rule.attributes.emplace(std::prev(rule.attributes.end()), "boolean-op", "and");
    }
    rule.children.insert(std::next(rule.children.begin()),
                         {"expression",
                          {{"id", fmt::format("{}-expr-1", rule.get("id"))},
                           {"attribute", failback::attribute(lun.name)},
                           {"operation", "not_defined"}},
                          {}});
    return preference;
}

/// Without a second floating address, whose network may be lost without a move.
std::string service_addresses_of(const Lun& lun) {
    const Address& address = lun.address;
    if (!address.ip.empty()) {
        return address.nic.empty() ? address.ip : address.ip + "%" + address.nic;
    }
    std::vector<std::string> portals = lun.service_ips();
    std::ranges::sort(portals);
    return join(portals, " ");
}

Xml mirror_clone(const Lun& lun, std::int64_t failback_delay) {
    const std::string id = mirror_id(lun.name);
    Xml mirror = primitive(id, "ocf", "twinsite", "mirror");
    add_pairs(
        mirror, "instance_attributes", fmt::format("{}-instance_attributes", id),
        {{"drbd_resource", lun.name},
         {"service_addresses", service_addresses_of(lun)},
         {"failback_delay", failback_delay == 0 ? "" : std::to_string(failback_delay)},
         {"verify_days", lun.mirror.verify_days == 0 ? "" : std::to_string(lun.mirror.verify_days)},
         {"verify_window", lun.mirror.verify_window},
         {"max_behind",
          lun.mirror.max_behind_mib == 0 ? "" : std::to_string(lun.mirror.max_behind_mib)},
         {"link_health", lun.mirror.link_health ? "true" : ""}});
    add_operations(
        mirror,
        {{.name = "start", .timeout = lun_timeout(lun, 60)},
         {.name = "promote", .timeout = lun_timeout(lun, 60)},
         {.name = "demote", .timeout = lun_timeout(lun, 60)},
         {.name = "stop", .timeout = lun_timeout(lun, 100)},
         {.name = "notify", .timeout = lun_timeout(lun, 30)},
         {.name = "monitor", .interval = "9s", .timeout = lun_timeout(lun, 20), .role = "Promoted"},
         {.name = "monitor",
          .interval = "11s",
          .timeout = lun_timeout(lun, 20),
          .role = "Unpromoted"}});
    const std::string clone_id = mirror_clone_id(lun.name);
    Xml clone{"clone", {{"id", clone_id}}, {}};
    clone.add(std::move(mirror));
    add_pairs(clone, "meta_attributes", fmt::format("{}-meta_attributes", clone_id),
              {{"promotable", "true"},
               {"promoted-max", !capabilities_of(lun).fails_over ? "2" : "1"},
               {"promoted-node-max", "1"},
               {"clone-max", lun.members().size() > 2 ? "3" : "2"},
               {"clone-node-max", "1"},
               {"notify", "true"},
               {"interleave", "true"},
               {"resource-stickiness", "1"},
               {"migration-threshold", "3"},
               {"failure-timeout", "300s"},
               {"site", lun.home}});
    return clone;
}

/// Only on the nodes that hold the data, and on the tiebreaker.
Xml replicas_only(const Lun& lun) {
    const std::string id =
        fmt::format("{}replicas-{}", constraint_prefix, mirror_clone_id(lun.name));
    return only_on(id, mirror_clone_id(lun.name), lun.members());
}

/// Its agent says so too, but until it has, the preference for home would be enough to promote it.
Xml tiebreaker_unpromoted(const Lun& lun) {
    const std::string clone = mirror_clone_id(lun.name);
    const std::string id = fmt::format("{}tiebreaker-{}", constraint_prefix, clone);
    Xml constraint{"rsc_location", {{"id", id}, {"rsc", clone}}, {}};
    Xml& rule = constraint.add(
        {"rule",
         {{"id", fmt::format("{}-rule", id)}, {"role", "Promoted"}, {"score", "-INFINITY"}},
         {}});
    rule.add({"expression",
              {{"id", fmt::format("{}-rule-expr", id)},
               {"attribute", "#uname"},
               {"operation", "eq"},
               {"value", lun.mirror.tiebreaker}},
              {}});
    return constraint;
}

bool has_one_replica_per_site(const Topology& topology, const Lun& lun) {
    std::set<std::string_view> sites;
    for (const Replica& replica : lun.replicas()) {
        if (const Node* node = topology.node(replica.node)) {
            sites.insert(node->site);
        }
    }
    return sites.size() == lun.replicas().size();
}

void add_colocation_with_primary(const Topology& topology, const Lun& lun, Section& constraints) {
    const std::string group = lun_group_id(lun.name);
    if (has_one_replica_per_site(topology, lun)) {
        std::vector<std::string> nodes = lun.members();
        std::erase(nodes, lun.mirror.tiebreaker);
        constraints.add(only_on(std::string(storage_only_prefix) + group, group, nodes));
    }
    constraints.add(
        by_site_if_possible(topology, lun,
                            {"rsc_colocation",
                             {{"id", fmt::format("{}colocate-{}", constraint_prefix, group)},
                              {"rsc", group},
                              {"with-rsc", mirror_clone_id(lun.name)},
                              {"with-rsc-role", "Promoted"},
                              {"score", "INFINITY"}},
                             {}}));
}

} // namespace

Xml by_site_if_possible(const Topology& topology, const Lun& lun, Xml colocation) {
    if (has_one_replica_per_site(topology, lun)) {
        colocation.set("node-attribute", site_attribute);
    }
    return colocation;
}

Pairs member_meta(int stickiness) {
    return {{"resource-stickiness", std::to_string(stickiness)},
            {"migration-threshold", "3"},
            {"failure-timeout", "300s"}};
}

std::string custom_grant_port(const Lun& lun) {
    return lun.has_grants() && lun.target.grant_port != Target{}.grant_port
               ? std::to_string(lun.target.grant_port)
               : "";
}

void add_lun(const Topology& topology, const Lun& lun, const Scores& scores, Section& resources,
             Section& constraints) {
    const Policy& policy = topology.policy;
    resources.add(mirror_clone(lun, failback_delay_of(policy, lun)));
    constraints.add(replicas_only(lun));
    if (!lun.mirror.tiebreaker.empty()) {
        constraints.add(tiebreaker_unpromoted(lun));
    }
    if (!capabilities_of(lun).fails_over) {
        return; // promoted on both nodes: nothing to place, nothing to serve
    }
    resources.add(resources_of(lun).group(topology, lun, scores));
    constraints.add(unless_failback_waits(
        at_home({mirror_clone_id(lun.name), "Promoted", lun.home, scores.lun_home}), policy, lun));
    if (policy.failback == Failback::window) {
        // Weighs more than the stickiness that keeps a LUN where it is.
        constraints.add(unless_failback_waits(
            home_in_window({mirror_clone_id(lun.name), "Promoted", lun.home, scores.home_in_window},
                           policy.window),
            policy, lun));
    }
    const std::string group = lun_group_id(lun.name);
    const std::string clone = mirror_clone_id(lun.name);
    add_colocation_with_primary(topology, lun, constraints);
    constraints.add({"rsc_order",
                     {{"id", fmt::format("{}order-{}", constraint_prefix, group)},
                      {"first", clone},
                      {"first-action", "promote"},
                      {"then", group},
                      {"then-action", "start"},
                      {"kind", "Mandatory"}},
                     {}});
    if (const auto add_clones = resources_of(lun).add_clones) {
        add_clones(topology, lun, scores, resources, constraints);
    }
}

} // namespace twinsite::site::cib
