#include "lib/site/model/ours.hpp"
#include "lib/site/render/cib_datastore.hpp"
#include "lib/site/render/cib_parts.hpp"

#include <twinsite/base/failback.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site::cib {

namespace {

constexpr const char* iscsi_port = "3260";

/// 0 for a LUN that never fails back by itself.
std::int64_t failback_delay_of(const Policy& policy, const Lun& lun) {
    return policy.failback == Failback::manual || lun.converged() ? 0 : policy.failback_delay;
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

Xml mirror_clone(const Lun& lun, std::int64_t failback_delay) {
    const std::string id = mirror_id(lun.name);
    Xml mirror = primitive(id, "ocf", "twinsite", "mirror");
    add_pairs(
        mirror, "instance_attributes", fmt::format("{}-instance_attributes", id),
        {{"drbd_resource", lun.name},
         {"failback_delay", failback_delay == 0 ? "" : std::to_string(failback_delay)},
         {"verify_days", lun.mirror.verify_days == 0 ? "" : std::to_string(lun.mirror.verify_days)},
         {"verify_window", lun.mirror.verify_window},
         {"max_behind",
          lun.mirror.max_behind_mib == 0 ? "" : std::to_string(lun.mirror.max_behind_mib)},
         {"link_health", lun.mirror.link_health ? "true" : ""}});
    add_operations(
        mirror, {{.name = "start", .timeout = "60s"},
                 {.name = "promote", .timeout = "60s"},
                 {.name = "demote", .timeout = "60s"},
                 {.name = "stop", .timeout = "100s"},
                 {.name = "notify", .timeout = "30s"},
                 {.name = "monitor", .interval = "9s", .timeout = "20s", .role = "Promoted"},
                 {.name = "monitor", .interval = "11s", .timeout = "20s", .role = "Unpromoted"}});
    const std::string clone_id = mirror_clone_id(lun.name);
    Xml clone{"clone", {{"id", clone_id}}, {}};
    clone.add(std::move(mirror));
    add_pairs(clone, "meta_attributes", fmt::format("{}-meta_attributes", clone_id),
              {{"promotable", "true"},
               {"promoted-max", lun.converged() ? "2" : "1"},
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

/// A second network may be lost without a move: the first one is there.
Xml address_resource(const std::string& id, const Address& address, bool second, bool before_target,
                     const Scores& scores) {
    Xml xml = primitive(id, "ocf", "twinsite", "vip");
    add_pairs(xml, "instance_attributes", fmt::format("{}-instance_attributes", id),
              {{"ip", address.ip},
               {"cidr_netmask", address.prefix > 0 ? std::to_string(address.prefix) : ""},
               {"nic", address.nic},
               {"check_link_status", second ? "false" : ""},
               {"service_port", before_target ? iscsi_port : ""}});
    add_operations(xml, {{.name = "start", .timeout = "30s"},
                         {.name = "stop", .timeout = "30s"},
                         {.name = "monitor", .interval = "10s", .timeout = "20s"}});
    add_pairs(xml, "meta_attributes", fmt::format("{}-meta_attributes", id),
              member_meta(scores.lun_member_stickiness));
    return xml;
}

/// "0=/dev/drbd0 1=/dev/drbd1"
std::string exported_devices(const Lun& lun) {
    std::vector<std::string> all;
    all.reserve(lun.volumes.size());
    for (const Volume& volume : lun.volumes) {
        all.push_back(fmt::format("{}={}", volume.number, volume.device));
    }
    return join(all, " ");
}

/// "1 3"
std::string volume_numbers(const Lun& lun, const std::vector<std::string>& names) {
    std::vector<std::string> numbers;
    for (const Volume& volume : lun.volumes) {
        if (!volume.name.empty() && std::ranges::count(names, volume.name) > 0) {
            numbers.push_back(std::to_string(volume.number));
        }
    }
    return join(numbers, " ");
}

std::string with_iscsi_port(const std::string& ip) {
    return (ip.find(':') == std::string::npos ? ip + ":" : "[" + ip + "]:") + iscsi_port;
}

/// "192.0.2.1:3260 [2001:db8::1]:3260"
std::string portals(const Lun& lun) {
    std::vector<std::string> all = lun.service_ips();
    std::ranges::transform(all, all.begin(), with_iscsi_port);
    return join(all, " ");
}

/// "rz1-a=192.0.2.1:3260,198.51.100.1:3260 rz2-a=...". Sorted, as a change restarts the target.
std::string portals_by_node(const Lun& lun) {
    std::vector<std::string> all;
    for (const Portal& portal : lun.portals()) {
        if (portal.fabric == 0 || all.empty()) {
            all.push_back(portal.node + "=" + with_iscsi_port(portal.ip));
        } else {
            all.back() += "," + with_iscsi_port(portal.ip);
        }
    }
    std::ranges::sort(all);
    return join(all, " ");
}

/// "INITIATOR,1+3,USER,FILE ..."
std::string client_list(const Lun& lun) {
    std::vector<std::string> all;
    all.reserve(lun.target.clients.size());
    for (const Client& client : lun.target.clients) {
        all.push_back(fmt::format("{},{},{},{}", client.initiator,
                                  join(split(volume_numbers(lun, client.volumes)), "+"),
                                  client.chap_user, client.chap_secret_file));
    }
    return join(all, " ");
}

Xml target_resource(const Lun& lun, int stickiness, const std::string& alua_role = {}) {
    const std::string id = alua_role == "standby" ? portals_id(lun.name) : target_id(lun.name);
    Xml xml = primitive(id, "ocf", "twinsite", "iscsi-target");
    add_pairs(
        xml, "instance_attributes", fmt::format("{}-instance_attributes", id),
        {{"iqn", lun.target.iqn},
         {"luns", exported_devices(lun)},
         {"portals", lun.multipath() ? "" : portals(lun)},
         {"alua_role", alua_role},
         {"alua_portals", portals_by_node(lun)},
         {"alua_id", lun.multipath() ? std::to_string(alua_id(lun)) : ""},
         {"implementation", lun.target.implementation},
         {"allowed_initiators", join(lun.target.initiators, " ")},
         {"incoming_username", lun.target.chap_secret_file.empty() ? "" : lun.target.chap_user},
         {"incoming_password_file", lun.target.chap_secret_file},
         {"grant_lun", volume_numbers(lun, {lun.target.grant_volume})},
         {"grant_enforce", lun.has_grants() && !lun.target.grant_enforce ? "false" : ""},
         {"external_luns", volume_numbers(lun, lun.target.external_volumes)},
         {"grant_port", custom_grant_port(lun)},
         {"clients", client_list(lun)},
         {"reservation_luns", volume_numbers(lun, lun.target.reservation_volumes)}});
    add_operations(xml, {{.name = "start", .timeout = "60s"},
                         {.name = "stop", .timeout = "100s"},
                         {.name = "monitor", .interval = "10s", .timeout = "20s"}});
    add_pairs(xml, "meta_attributes", fmt::format("{}-meta_attributes", id),
              member_meta(stickiness));
    return xml;
}

Xml lun_group(const Lun& lun, const Scores& scores) {
    Xml group{"group", {{"id", lun_group_id(lun.name)}}, {}};
    if (lun.multipath()) {
        // The only member must be as sticky as an address and a target together.
        group.add(target_resource(lun, 2 * scores.lun_member_stickiness, "active"));
        return group;
    }
    const auto add_addresses = [&](bool before_target) {
        group.add(
            address_resource(address_id(lun.name), lun.address, false, before_target, scores));
        if (!lun.second_address.ip.empty()) {
            group.add(address_resource(second_address_id(lun.name), lun.second_address, true,
                                       before_target, scores));
        }
    };
    // LIO binds its portal to the address and opens it last, so the address comes first. tgt
    // listens on every address, so there the address is the door and comes last.
    if (lun.target.implementation == "tgt") {
        group.add(target_resource(lun, scores.lun_member_stickiness));
        add_addresses(false);
    } else {
        add_addresses(true);
        group.add(target_resource(lun, scores.lun_member_stickiness));
    }
    return group;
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

Xml initiator_resource(const Lun& lun) {
    const std::string id = initiator_id(lun.name);
    Xml xml = primitive(id, "ocf", "twinsite", "iscsi-initiator");
    add_pairs(
        xml, "instance_attributes", id + "-instance_attributes",
        {{"iqn", lun.target.iqn},
         {"alua_portals", portals_by_node(lun)},
         {"incoming_username", lun.target.chap_secret_file.empty() ? "" : lun.target.chap_user},
         {"incoming_password_file", lun.target.chap_secret_file},
         {"grants", lun.has_grants() ? "true" : "false"},
         {"grant_port", custom_grant_port(lun)},
         {"attribute", paths_attribute(lun.name)}});
    add_operations(xml, {{.name = "start", .timeout = "30s"},
                         {.name = "stop", .timeout = "30s"},
                         {.name = "monitor", .interval = "10s", .timeout = "30s"}});
    add_pairs(xml, "meta_attributes", id + "-meta_attributes", member_meta(1));
    return xml;
}

} // namespace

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
    if (lun.converged()) {
        return; // promoted on both nodes: nothing to place, nothing to serve
    }
    resources.add(lun.is_datastore() ? datastore_group(topology, lun, scores)
                                     : lun_group(lun, scores));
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
    constraints.add({"rsc_colocation",
                     {{"id", fmt::format("{}colocate-{}", constraint_prefix, group)},
                      {"rsc", group},
                      {"with-rsc", clone},
                      {"with-rsc-role", "Promoted"},
                      {"score", "INFINITY"}},
                     {}});
    constraints.add({"rsc_order",
                     {{"id", fmt::format("{}order-{}", constraint_prefix, group)},
                      {"first", clone},
                      {"first-action", "promote"},
                      {"then", group},
                      {"then-action", "start"},
                      {"kind", "Mandatory"}},
                     {}});
    if (lun.multipath()) {
        add_portals(lun, target_resource(lun, 1, "standby"), scores, resources, constraints);
        add_host_clone(topology, initiator_resource(lun), resources, constraints);
    } else if (lun.is_datastore()) {
        add_mounts(topology, lun, resources, constraints);
    }
}

} // namespace twinsite::site::cib
