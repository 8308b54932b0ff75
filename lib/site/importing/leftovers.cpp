// What nobody placed, and what of the placed is lost; the same cause in the same words, so that a
// reader sees it once.
#include "lib/site/importing/fence_agents.hpp"
#include "lib/site/importing/lun_parts.hpp"
#include "lib/site/importing/working.hpp"
#include "lib/site/model/inventory.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site::importing {

namespace {

// What becomes of the parameters that an older agent was given and no field of a topology holds.

struct LeftParameters {
    std::vector<std::string> to_set; ///< twinsite's agent has them by the same name
    std::vector<std::string> others; ///< it has none of that name
};

/// Words are separated by blanks.
struct OldAgent {
    std::string_view type;
    /// NAME=VALUE that says what both do by default; NAME alone: needed by the old one only.
    std::string_view without_effect;
    /// What twinsite's agent has, too; contract.Import compares it with the agents' metadata.
    std::string_view shared;
};

constexpr std::array agents = std::to_array<OldAgent>({
    {"VirtualDomain",
     "force_stop=false autoset_utilization_cpu=false autoset_utilization_host_memory=false "
     "autoset_utilization_hv_memory=false unset_utilization_cpu=false "
     "unset_utilization_host_memory=false unset_utilization_hv_memory=false migration_downtime=0 "
     "migration_speed=0 save_config_on_stop=false sync_config_on_stop=false start_resources=false "
     "stateless=false",
     "hypervisor force_stop shutdown_mode snapshot start_resources save_config_on_stop "
     "sync_config_on_stop autoset_utilization_cpu migration_user migration_network_suffix "
     "migration_downtime migration_speed migrateuri migrateport remoteuri"},
    {"drbd", "wfc_timeout=5 stop_outdates_secondary=false ignore_missing_notifications=false",
     "adjust_master_score wfc_timeout"},
    {"IPaddr2",
     "arp_interval=200 arp_count=5 arp_count_refresh=0 arp_bg=true lvs_support=false nodad=false "
     "noprefixroute=false unique_clone_address=false check_link_status=true run_arping=false "
     "run_arping=true flush_routes=false",
     "broadcast iflabel arp_count arp_interval arp_count_refresh arp_bg nodad noprefixroute "
     "preferred_lft network_namespace unique_clone_address lvs_support lvs_ipv6_addrlabel "
     "lvs_ipv6_addrlabel_value check_link_status"},
    {"iSCSITarget", "tid", "outgoing_username"},
    {"iSCSILogicalUnit",
     "lio_iblock liot_bstype=block tgt_bstype=rdwr tgt_device_type=disk write_cache=0",
     "scsi_sn vendor_id product_id emulate_tpu emulate_3pc emulate_caw tgt_bstype tgt_bsoflags"},
});

/// Those of the fence agents' common library, and Pacemaker's own. What belongs to a login by
/// telnet or ssh went with it.
constexpr OldAgent fence_agent{
    "",
    "cmd_prompt command_prompt ssh secure ssh_options identity_file page hidden_page telnet_port "
    "login_timeout=5 power_timeout=20 power_wait=0 shell_timeout=3 shell_timeout=5 retry_on=1 "
    "stonith_status_sleep=1 delay=0 verbose verbose_level debug debug_file quiet "
    "disable_timeout method=onoff pcmk_delay_base=0 pcmk_delay_max=0 pcmk_action_limit=1 "
    "pcmk_reboot_action=reboot pcmk_off_action=off pcmk_on_action=on pcmk_status_action=status "
    "pcmk_monitor_action=monitor pcmk_list_action=list pcmk_reboot_timeout=60 pcmk_off_timeout=60 "
    "pcmk_on_timeout=60 pcmk_status_timeout=60 pcmk_monitor_timeout=60 pcmk_list_timeout=60 "
    "pcmk_reboot_retries=2 pcmk_off_retries=2 pcmk_on_retries=2 pcmk_status_retries=2 "
    "pcmk_monitor_retries=2 pcmk_list_retries=2",
    "method inet4_only inet6_only power_timeout login_timeout shell_timeout power_wait "
    "stonith_status_sleep delay retry_on"};

const OldAgent* agent_of(const Item& item) {
    if (item.is_fence_device()) {
        return &fence_agent;
    }
    const std::string type = item.kind.substr(item.kind.rfind(':') + 1);
    const auto found = std::find_if(agents.begin(), agents.end(),
                                    [&](const OldAgent& agent) { return agent.type == type; });
    return found == agents.end() || item.kind.starts_with("ocf:twinsite:") ? nullptr : &*found;
}

/// "0", "no" and "false" are one, and so are "60s" and "60".
std::string plain(std::string_view value) {
    if (const auto yes = parse_boolean(value); yes && value.size() > 1) {
        return *yes ? "1" : "0";
    }
    const bool seconds = value.ends_with('s') &&
                         parse_integer(value.substr(0, value.size() - 1), 0, 1 << 30).has_value();
    return std::string(value.substr(0, value.size() - (seconds ? 1 : 0)));
}

bool is_without_effect(const OldAgent& agent, std::string_view name, std::string_view value) {
    const auto words = split(agent.without_effect, " ");
    return std::any_of(words.begin(), words.end(), [&](std::string_view word) {
        const auto equals = word.find('=');
        return word.substr(0, equals) == name &&
               (equals == std::string_view::npos || plain(word.substr(equals + 1)) == plain(value));
    });
}

/// Without those that say what twinsite's agent does anyway, or that only the old one needed.
LeftParameters left_parameters(const Item& item) {
    LeftParameters left;
    const OldAgent* agent = agent_of(item);
    const BmcAgent* bmc = bmc_agent(item.kind.substr(item.kind.rfind(':') + 1));
    const bool same_agent = bmc != nullptr && !bmc->speaks.empty();
    const bool ours = item.kind.ends_with(":fence_netpdu") || same_agent || agent == nullptr;
    const auto shared = agent == nullptr ? std::vector<std::string>{} : split(agent->shared, " ");
    for (std::string& name : item.left()) {
        if (agent != nullptr && is_without_effect(*agent, name, item.parameter(name))) {
            continue;
        }
        const bool known = ours || name.starts_with("pcmk_") ||
                           std::find(shared.begin(), shared.end(), name) != shared.end();
        (known ? left.to_set : left.others).push_back(std::move(name));
    }
    return left;
}

constexpr std::string_view stays = "It remains in the cluster; apply does not change it.";

/// Of a portblock.
bool is_for_a_lun(const Working& work, const Item& item) {
    const std::string ip = item.parameter("ip");
    return std::any_of(work.topology.luns.begin(), work.topology.luns.end(),
                       [&](const Lun& lun) { return ip.empty() || lun.address.ip == ip; });
}

/// The DRBD resource that a target or unit exports although the cluster has no mirror for it, as
/// DRBD 9 promotes by itself; "" for none.
std::string unmanaged_mirror(const Working& work, const Item& item) {
    for (const ExportedUnit& unit : exported(item)) {
        for (const DrbdResource& drbd : work.drbd) {
            if (!drbd.used && drbd.is_device(unit.path)) {
                return drbd.name;
            }
        }
    }
    if (!item.is_target() || work.drbd.empty()) {
        return {};
    }
    const auto& items = work.inventory.items();
    const auto unit = std::find_if(items.begin(), items.end(), [&](const Item& each) {
        return each.is_logical_unit() && each.parameter("target_iqn") == item.parameter("iqn");
    });
    return unit == items.end() ? std::string{} : unmanaged_mirror(work, *unit);
}

std::string reason_for(const Working& work, const Item& item) {
    if (const std::string mirror = unmanaged_mirror(work, item); !mirror.empty()) {
        return fmt::format("it exports the DRBD resource {}, which no cluster resource promotes",
                           printable(mirror));
    }
    if (item.is_target() || item.is_logical_unit()) {
        return "it is not associated with a mirror, which every LUN requires";
    }
    if (item.is_address()) {
        return "it does not belong to a LUN";
    }
    if (item.is_file_system() || item.is_volume_group()) {
        return fmt::format(
            "a topology does not support {}: VMs access a LUN through iSCSI or the DRBD device",
            item.kind.substr(item.kind.rfind(':') + 1));
    }
    if (item.kind.ends_with(":portblock") && is_for_a_lun(work, item)) {
        return "it is not needed: twinsite's target opens its portal last and closes it first";
    }
    if (item.kind == "bundle") {
        return "it is a container bundle, but a topology supports only VMs";
    }
    if (item.is_connection()) {
        return "it connects to a remote node that is not a host in the topology";
    }
    return "this resource type is not supported; a topology covers libvirt VMs, mirrors, targets, "
           "addresses and outlets";
}

std::string remedy_for(const Working& work, const Item& item) {
    if (!unmanaged_mirror(work, item).empty()) {
        return "Create a promotable clone of ocf:linbit:drbd for it and import again, or keep it; "
               "apply does not change it.";
    }
    if (item.is_target() || item.is_logical_unit()) {
        return "Colocate it with its DRBD clone, or pass the DRBD configuration with --drbd, and "
               "import again. You can also keep it; apply does not change it.";
    }
    if (item.kind.ends_with(":portblock") && is_for_a_lun(work, item)) {
        return "If it belongs to the old target, remove both together; otherwise it may block the "
               "port permanently.";
    }
    return std::string(stays);
}

/// Meta attributes that twinsite sets by itself, or that the policy was read from.
bool is_settled(std::string_view name) {
    static const std::set<std::string_view> settled{"allow-migrate",
                                                    "clone-max",
                                                    "clone-node-max",
                                                    "collocated",
                                                    "failure-timeout",
                                                    "globally-unique",
                                                    "interleave",
                                                    "is-managed",
                                                    "master-max",
                                                    "master-node-max",
                                                    "migration-threshold",
                                                    "notify",
                                                    "ordered",
                                                    "priority",
                                                    "promotable",
                                                    "promoted-max",
                                                    "promoted-node-max",
                                                    "resource-stickiness",
                                                    "site",
                                                    "target-role"};
    return settled.contains(name);
}

void report_meta(Working& work, const Item& item) {
    const auto value = [&](const char* name) {
        const auto found = item.meta.find(name);
        return found == item.meta.end() ? std::string{} : found->second;
    };
    const std::string role = to_lower(value("target-role"));
    if (!role.empty() && role != "started" && !is_promoted_role(role)) {
        work.means_less(
            item.id,
            fmt::format("a topology does not store target-role={}",
                        printable(value("target-role"))),
            "twinsite's resource will be started; set the attribute on it to prevent this.");
    }
    if (!parse_boolean(value("is-managed")).value_or(true)) {
        work.means_less(
            item.id, "a topology does not store is-managed=false",
            "twinsite's resource will be managed; set the attribute on it to prevent this.");
    }
    if (item.is_vm() && !parse_boolean(value("allow-migrate")).value_or(false)) {
        work.means_less(item.id,
                        "it was moved by restarting (allow-migrate is not true); VMs in a topology "
                        "use live migration",
                        "If the guest cannot migrate (host devices, local disks), leave it out of "
                        "the topology.");
    }
    std::vector<std::string> lost;
    for (const auto& [name, text] : item.meta) {
        if (!is_settled(name)) {
            lost.push_back(fmt::format("{}={}", name, text));
        }
    }
    if (!lost.empty()) {
        work.means_less(
            item.id, fmt::format("a topology does not store {}", printable(join(lost, ", "), 200)),
            value("remote-node").empty()
                ? "Set it on twinsite's resource after apply; later runs preserve it."
                : "The guest needs this to be a cluster node. Set it on twinsite's resource after "
                  "apply; later runs preserve it.");
    }
}

void report_details(Working& work, const Item& item) {
    const LeftParameters left = left_parameters(item);
    if (!left.to_set.empty()) {
        work.means_less(
            item.id,
            fmt::format("a topology does not store {}", printable(join(left.to_set, ", "), 200)),
            "Set it on twinsite's resource after apply; later runs preserve it.");
    }
    if (!left.others.empty()) {
        work.means_less(item.id,
                        fmt::format("twinsite's agent does not support {}",
                                    printable(join(left.others, ", "), 200)),
                        "See docs/admin/migration.md for alternatives.");
    }
    if (item.under_a_rule) {
        work.means_less(item.id, "it has rule-based values, which were not imported",
                        "Add the values you need to the topology.");
    }
    const auto role = item.meta.find("target-role");
    if (item.is_fence_device() && role != item.meta.end() && to_lower(role->second) == "stopped") {
        work.means_less(item.id, "it was disabled (target-role=Stopped)",
                        "Make sure that the PDU is available: twinsite's device will use it.");
    }
    if (!item.kind.starts_with("ocf:twinsite:") && !item.is_fence_device() &&
        !item.is_connection()) {
        report_meta(work, item); // of twinsite's own, apply keeps what an admin set
        report_operations(work, item);
    }
}

/// Whether a constraint's resource is in the topology at all.
bool is_placed(const Working& work, const std::string& resource) {
    return !work.luns_behind(resource).empty() || !work.vms_behind(resource).empty();
}

constexpr std::string_view about_others = "it refers to a resource that was not imported";
constexpr std::string_view stays_beside = "apply changes neither the constraint nor that resource.";

void report_preference(Working& work, const Preference& each) {
    if (work.outlet_devices.contains(each.resource)) {
        return work.means_less(each.constraint,
                               "it restricts which nodes use a PDU; with twinsite, any node except "
                               "the fencing target can use it",
                               "Nothing to do.");
    }
    const Node* connected = work.topology.node(each.resource);
    if (connected != nullptr && connected->remote) {
        if (each.site != connected->site || each.score < 0) {
            work.means_less(each.constraint,
                            "it selects the cluster nodes that manage a remote node; a topology "
                            "uses those in the same site",
                            "Remove it manually; apply does not change it.");
        }
        return;
    }
    if (!is_placed(work, each.resource)) {
        return work.not_placed(each.constraint, std::string(about_others),
                               std::string(stays_beside));
    }
    std::string why = "a topology cannot express it";
    if (!each.times.empty()) {
        why = "its times are not a daily window shared by all LUNs";
    } else if (each.is_about_nobody()) {
        why =
            "it applies to nodes that are not in the cluster yet, which a topology cannot express";
    } else if (each.score < 0) {
        why = "it keeps its resource away from a node, which a topology cannot express";
    }
    work.not_placed(each.constraint, std::move(why),
                    "If you need it, recreate it for twinsite's resource after apply; it has no "
                    "effect under the old resource name.");
}

/// Where Pacemaker looks for a resource, and so lets it run, at all.
void report_discovery(Working& work, const Preference& each) {
    if (!is_placed(work, each.resource)) {
        return;
    }
    if (each.discovery == "exclusive") {
        work.means_less(each.constraint,
                        "it restricts its resource to the listed nodes "
                        "(resource-discovery=exclusive), which a topology cannot express",
                        "If you need it, recreate it for twinsite's resource after apply.");
    } else if (each.discovery == "never") {
        work.means_less(each.constraint,
                        "it disables probes on a node (resource-discovery=never); twinsite's "
                        "resources are probed on all nodes",
                        "Install twinsite on every node of the cluster before you apply.");
    }
}

void report_bond(Working& work, const Bond& bond) {
    if (!is_placed(work, bond.resource) && !is_placed(work, bond.with)) {
        return work.not_placed(bond.constraint, std::string(about_others),
                               std::string(stays_beside));
    }
    if (!is_placed(work, bond.resource) || !is_placed(work, bond.with)) {
        return work.not_placed(bond.constraint, std::string(about_others),
                               "If you need it, recreate it for twinsite's resources after apply.");
    }
    std::string why = "a topology supports dependencies only from VMs to LUNs and between VMs";
    if (!bond.order && bond.score < 0) {
        why = "it keeps two resources apart, which a topology cannot express";
    } else if (bond.serialize) {
        why = "it serializes the start of two resources, which a topology cannot express";
    } else if (!work.luns_behind(bond.resource).empty() && !work.luns_behind(bond.with).empty()) {
        why = bond.order
                  ? "it orders LUNs, but a topology starts them independently"
                  : "it keeps LUNs on one node, but a topology keeps each LUN in its home site";
    }
    work.not_placed(bond.constraint, std::move(why),
                    !bond.order && bond.score < 0
                        ? "Give the VMs different \"host\" values, or recreate it for twinsite's "
                          "resources after apply."
                        : "If you need it, recreate it for twinsite's resources after apply.");
}

} // namespace

void report_leftovers(Working& work) {
    for (const Item& item : work.inventory.items()) {
        if (!item.placed) {
            work.not_placed(item.id, reason_for(work, item), remedy_for(work, item));
        } else if (!work.refused.contains(item.id)) {
            report_details(work, item);
        }
    }
    std::set<std::string> said;
    for (const Preference& each : work.preferences) {
        report_discovery(work, each);
        if (!each.placed && said.insert(each.constraint).second) {
            report_preference(work, each);
        }
    }
    for (const Bond& bond : work.bonds) {
        if (!bond.placed && said.insert(bond.constraint).second) {
            report_bond(work, bond);
        }
    }
}

} // namespace twinsite::site::importing
