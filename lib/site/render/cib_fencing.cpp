#include "lib/site/model/fence_devices.hpp"
#include "lib/site/render/cib_parts.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace twinsite::site::cib {

namespace {

/// Moving it when a node is lost would take the time that fencing needs; and a move that only the
/// scheduler's next run would make keeps `crm_resource --wait` waiting. A device that came back is
/// usable again within a minute.
void keep_in_place(Xml& device) {
    add_pairs(device, "meta_attributes", fmt::format("{}-meta_attributes", device.get("id")),
              {{"resource-stickiness", "100"}, {"failure-timeout", "60s"}});
}

Xml device_resource(const Node& node, const FenceDevice& device, bool single_attempt) {
    const std::string& id = device.id;
    Xml xml = primitive(id, "stonith", "", "fence_netpdu");
    const Pdu& pdu = *device.pdu;
    const bool v3 = pdu.snmp.version == "3";
    const std::string& priv_secret =
        pdu.snmp.priv_secret_file.empty() ? pdu.snmp.secret_file : pdu.snmp.priv_secret_file;
    std::string level;
    if (v3) {
        level = pdu.snmp.auth.empty() ? "noAuthNoPriv"
                                      : (pdu.snmp.priv.empty() ? "authNoPriv" : "authPriv");
    }
    add_pairs(xml, "instance_attributes", fmt::format("{}-instance_attributes", id),
              {{"ip", pdu.address},
               {"ipport", pdu.port == 161 ? "" : std::to_string(pdu.port)},
               {"model", pdu.model},
               {"snmp_version", pdu.snmp.version},
               {"username", v3 ? pdu.snmp.user : ""},
               {"snmp_auth_prot", v3 ? pdu.snmp.auth : ""},
               {"snmp_priv_prot", v3 ? pdu.snmp.priv : ""},
               {"snmp_sec_level", level},
               {"password_file", v3 ? pdu.snmp.secret_file : ""},
               {"snmp_priv_passwd_file", v3 && !pdu.snmp.priv.empty() ? priv_secret : ""},
               {"community_file", v3 ? "" : pdu.snmp.secret_file},
               {"plug", join(device.outlets, ",")},
               {"pcmk_host_list", node.name},
               {"pcmk_host_check", "static-list"},
               // The outlets are fixed: nothing that Pacemaker adds may stand beside them.
               {"pcmk_host_argument", "none"},
               // Every surviving node tries a dead PDU before the next level begins.
               {"pcmk_off_retries", single_attempt ? "1" : ""}});
    add_operations(xml, {{.name = "monitor", .interval = "60s", .timeout = "30s"}});
    keep_in_place(xml);
    return xml;
}

Xml bmc_resource(const Node& node) {
    const Bmc& bmc = *node.bmc;
    const std::string id = bmc_fence_id(node.name);
    const bool redfish = bmc.type == "redfish";
    // fence_redfish makes a URL of it.
    const bool in_brackets = redfish && bmc.address.find(':') != std::string::npos;
    const std::string timeout = fmt::format("{}s", bmc_timeout_s);
    Xml xml = primitive(id, "stonith", "", agent_of(bmc));
    add_pairs(xml, "instance_attributes", fmt::format("{}-instance_attributes", id),
              {{"ip", in_brackets ? fmt::format("[{}]", bmc.address) : bmc.address},
               {"ipport", bmc.port == 0 ? "" : std::to_string(bmc.port)},
               {"lanplus", redfish ? "" : "1"},
               {"username", bmc.user},
               {"password_script", password_script_for(bmc.secret_file)},
               {"systems_uri", bmc.system},
               {"ssl_insecure", bmc.self_signed ? "1" : ""},
               {"pcmk_host_list", node.name},
               {"pcmk_host_check", "static-list"},
               {"pcmk_host_argument", "none"},
               {"pcmk_off_timeout", timeout},
               {"pcmk_reboot_timeout", timeout},
               // The next level is the better second try.
               {"pcmk_off_retries", "1"},
               {"pcmk_reboot_retries", "1"}});
    add_operations(xml, {{.name = "monitor", .interval = "60s", .timeout = "30s"}});
    keep_in_place(xml);
    return xml;
}

/// Each node's own: it ends itself when it has lost the quorum, and Pacemaker calls it dead after
/// stonith-watchdog-timeout. The id is the one that Pacemaker knows it by (fence_watchdog(8)).
Xml watchdog_resource(const std::vector<std::string>& nodes) {
    Xml xml = primitive(watchdog_id, "stonith", "", "fence_watchdog");
    add_pairs(xml, "instance_attributes", fmt::format("{}-instance_attributes", watchdog_id),
              {{"pcmk_host_list", join(nodes, ",")}});
    add_operations(xml, {{.name = "monitor", .interval = "60s", .timeout = "30s"}});
    keep_in_place(xml);
    return xml;
}

/// What fence_arbiter is asked, see docs/admin/isolation.md.
struct ArbiterStep {
    std::string_view id;
    std::string_view step;
    std::string_view timeout;
};
constexpr std::array<ArbiterStep, 4> arbiter_steps{{{"arbiter-contained", "contained", "15s"},
                                                    {"arbiter-allowed", "allowed", "15s"},
                                                    {"arbiter-noted", "noted", "10s"},
                                                    {"arbiter-dead", "dead", "50s"}}};
/// For a second power level: a node runs each device only once per fencing operation.
constexpr std::array<ArbiterStep, 2> second_power_steps{
    {{"arbiter-allowed-2", "allowed", "15s"}, {"arbiter-noted-2", "noted", "10s"}}};

Xml arbiter_device(const ArbiterStep& step, const std::vector<std::string>& nodes) {
    Xml xml = primitive(step.id, "stonith", "", "fence_arbiter");
    const std::string timeout(step.timeout);
    add_pairs(xml, "instance_attributes", fmt::format("{}-instance_attributes", step.id),
              {{"step", std::string(step.step)},
               {"pcmk_host_list", join(nodes, ",")},
               {"pcmk_host_check", "static-list"},
               // All hosts of a site are lost at once, and their timeouts run concurrently.
               {"pcmk_action_limit", "-1"},
               {"pcmk_off_timeout", timeout},
               {"pcmk_reboot_timeout", timeout},
               // The next level is the better second try.
               {"pcmk_off_retries", "1"},
               {"pcmk_reboot_retries", "1"}});
    add_operations(xml, {{.name = "monitor", .interval = "60s", .timeout = "30s"}});
    keep_in_place(xml);
    return xml;
}

void add_arbiter_devices(const std::vector<std::string>& nodes,
                         const std::vector<std::string>& with_two_switches, Section& resources) {
    for (const ArbiterStep& step : arbiter_steps) {
        resources.add(arbiter_device(step, nodes));
    }
    if (!with_two_switches.empty()) {
        for (const ArbiterStep& step : second_power_steps) {
            resources.add(arbiter_device(step, with_two_switches));
        }
    }
}

/// What a fencing level does, and the index that it usually has.
struct LevelKind {
    std::string_view suffix; ///< of its id
    int index;
};
constexpr LevelKind first_level{"", 1};
constexpr LevelKind power_level{"-power", 2};
constexpr LevelKind watchdog_level{"-watchdog", 2};
constexpr LevelKind time_level{"-time", 3};

/// The levels of one node, in the order in which they are tried.
class NodeLevels {
public:
    NodeLevels(const Node& node, Xml& levels)
        : node_(node)
        , levels_(levels) {}

    /// An id has one index for good: where only the index of a level changes, Pacemaker's fencer
    /// keeps the old level beside the new one.
    void add(const LevelKind& kind, std::string devices) {
        last_ = std::max(last_ + 1, kind.index);
        const std::string number = last_ == kind.index ? "" : fmt::format("-{}", last_);
        levels_.add({"fencing-level",
                     {{"id", fmt::format("{}level-{}{}{}", constraint_prefix, node_.name,
                                         kind.suffix, number)},
                      {"target", node_.name},
                      {"index", std::to_string(last_)},
                      {"devices", std::move(devices)}},
                     {}});
    }

private:
    const Node& node_;
    Xml& levels_;
    int last_ = 0;
};

/// A host that is gone lives on beyond a cut and is left alone; or it loses its power, if its own
/// site does not want it any more; or it has been silent for so long that it has ended itself.
void add_arbitrated_levels(const std::vector<std::string>& switches, NodeLevels levels) {
    levels.add(first_level, std::string(arbiter_steps[0].id));
    for (const std::string& devices : switches) {
        const bool first = &devices == &switches.front();
        levels.add(power_level,
                   fmt::format("{},{},{}", (first ? arbiter_steps[1] : second_power_steps[0]).id,
                               devices, (first ? arbiter_steps[2] : second_power_steps[1]).id));
    }
    levels.add(time_level, std::string(arbiter_steps[3].id));
}

} // namespace

void add_fencing(const Topology& topology, Section& resources, Section& constraints, Xml& levels) {
    std::vector<std::string> self_fencing;
    std::vector<std::string> everybody;
    std::vector<std::string> with_two_switches;
    const bool arbitrated = topology.policy.isolation == Isolation::arbitrated;
    for (const Node& node : topology.nodes) {
        const auto add = [&](std::string id, Xml device) {
            resources.add(std::move(device));
            constraints.add(location(fmt::format("{}not-on-victim-{}", constraint_prefix, id), id,
                                     node.name, "-INFINITY"));
        };
        const bool pdus_first = topology.policy.pdu_before_bmc && node.bmc;
        std::vector<std::string> pdus;
        for (const FenceDevice& device : fence_devices(topology, node)) {
            pdus.push_back(device.id);
            add(device.id, device_resource(node, device, arbitrated || pdus_first));
        }
        // What switches the node off, one after the other: Pacemaker switches off all devices of a
        // level before it switches any on.
        std::vector<std::string> switches;
        if (node.bmc) {
            switches.push_back(bmc_fence_id(node.name));
            add(switches.back(), bmc_resource(node));
        }
        if (!pdus.empty()) {
            switches.insert(pdus_first ? switches.begin() : switches.end(), join(pdus, ","));
        }
        everybody.push_back(node.name);
        NodeLevels node_levels(node, levels);
        if (arbitrated) {
            if (switches.size() > 1) {
                with_two_switches.push_back(node.name);
            }
            add_arbitrated_levels(switches, node_levels);
            continue;
        }
        const bool ends_itself =
            topology.policy.isolation == Isolation::majority && !node.watchdog.empty();
        if (ends_itself || switches.size() > 1 || pdus.size() > 1) {
            for (const std::string& devices : switches) {
                node_levels.add(&devices == &switches.front() ? first_level : power_level, devices);
            }
        }
        // What hides a node hides its PDU as well; only a level that names the watchdog lets
        // Pacemaker wait for the node's own end then.
        if (ends_itself) {
            node_levels.add(watchdog_level, std::string(watchdog_id));
            self_fencing.push_back(node.name);
        }
    }
    if (arbitrated) {
        add_arbiter_devices(everybody, with_two_switches, resources);
    }
    if (!self_fencing.empty()) {
        resources.add(watchdog_resource(self_fencing));
    }
}

} // namespace twinsite::site::cib
