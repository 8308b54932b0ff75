// What nobody placed, and what of the placed is lost; the same cause in the same words, so that a
// reader sees it once.
#include "lib/site/importing/agent_parameters.hpp"
#include "lib/site/importing/lun_parts.hpp"
#include "lib/site/importing/working.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::site::importing {

namespace {

constexpr std::string_view stays = "It stays in the cluster as it is: apply leaves it alone.";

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
        return fmt::format("it exports the DRBD resource {}, which no resource of the cluster "
                           "promotes",
                           printable(mirror));
    }
    if (item.is_target() || item.is_logical_unit()) {
        return "no mirror is bound to it, and a LUN is a mirror with a target";
    }
    if (item.is_address()) {
        return "it belongs to no LUN";
    }
    if (item.is_file_system() || item.is_volume_group()) {
        return fmt::format("a topology has no {}: VMs use a LUN by iSCSI or DRBD's device",
                           item.kind.substr(item.kind.rfind(':') + 1));
    }
    if (item.kind.ends_with(":portblock") && is_for_a_lun(work, item)) {
        return "twinsite's target opens its portal when all is ready, and closes it first";
    }
    if (item.kind == "bundle") {
        return "it is a bundle of containers, and a topology has VMs only";
    }
    if (item.is_connection()) {
        return "it is the connection to a remote node that is no host of the topology";
    }
    return "a topology has nothing of its kind, only libvirt's VMs, mirrors, targets, addresses "
           "and "
           "outlets";
}

std::string remedy_for(const Working& work, const Item& item) {
    if (!unmanaged_mirror(work, item).empty()) {
        return "Make a promotable clone of ocf:linbit:drbd for it and import again, or leave it: "
               "apply does.";
    }
    if (item.is_target() || item.is_logical_unit()) {
        return "Bind it by a colocation with its DRBD clone, or give --drbd with DRBD's files, and "
               "import again; or leave it: apply does.";
    }
    if (item.kind.ends_with(":portblock") && is_for_a_lun(work, item)) {
        return "Remove it together with the old target, if it was for that: left alone it may "
               "block the port for good.";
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
        work.means_less(item.id,
                        fmt::format("a topology does not carry target-role={}",
                                    printable(value("target-role"))),
                        "twinsite's resource will run; set it there again if it shall not.");
    }
    if (!parse_boolean(value("is-managed")).value_or(true)) {
        work.means_less(item.id, "a topology does not carry is-managed=false",
                        "twinsite's resource will be managed; set it there again if it shall not.");
    }
    if (item.is_vm() && !parse_boolean(value("allow-migrate")).value_or(false)) {
        work.means_less(item.id,
                        "it moved by a stop and a start (allow-migrate is not true); a topology's "
                        "VMs migrate live",
                        "Where a guest cannot (host devices, local disks), leave it outside of the "
                        "topology.");
    }
    std::vector<std::string> lost;
    for (const auto& [name, text] : item.meta) {
        if (!is_settled(name)) {
            lost.push_back(fmt::format("{}={}", name, text));
        }
    }
    if (!lost.empty()) {
        work.means_less(
            item.id, fmt::format("a topology does not carry {}", printable(join(lost, ", "), 200)),
            value("remote-node").empty()
                ? "Set it on twinsite's resource after apply, which keeps it from then on."
                : "Without it the guest is no node of the cluster. Set it on twinsite's resource "
                  "after apply, which keeps it from then on.");
    }
}

void report_details(Working& work, const Item& item) {
    const LeftParameters left = left_parameters(item);
    if (!left.to_set.empty()) {
        work.means_less(
            item.id,
            fmt::format("a topology does not carry {}", printable(join(left.to_set, ", "), 200)),
            "Set it on twinsite's resource after apply, which keeps it from then on.");
    }
    if (!left.others.empty()) {
        work.means_less(
            item.id,
            fmt::format("twinsite's agent has no {}", printable(join(left.others, ", "), 200)),
            "docs/admin/migration.md says what does it instead, if anything.");
    }
    if (item.under_a_rule) {
        work.means_less(item.id, "it has values that hold under a rule only; they were not read",
                        "Write what the topology shall have of them.");
    }
    const auto role = item.meta.find("target-role");
    if (item.is_fence_device() && role != item.meta.end() && to_lower(role->second) == "stopped") {
        work.means_less(item.id, "it was switched off (target-role=Stopped)",
                        "See that the PDU is there: twinsite's device will use it.");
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

constexpr std::string_view about_others = "it is about a resource that was not placed itself";
constexpr std::string_view stays_beside = "It stays beside that resource: apply leaves both alone.";

void report_preference(Working& work, const Preference& each) {
    if (work.outlet_devices.contains(each.resource)) {
        return work.means_less(
            each.constraint,
            "it says which nodes use a PDU; for twinsite's device all do but the "
            "one that is switched off",
            "Nothing to do.");
    }
    const Node* connected = work.topology.node(each.resource);
    if (connected != nullptr && connected->remote) {
        if (each.site != connected->site || each.score < 0) {
            work.means_less(each.constraint,
                            "it says which members manage a remote node; in a topology those of "
                            "its site do",
                            "Remove it: apply leaves it alone.");
        }
        return;
    }
    if (!is_placed(work, each.resource)) {
        return work.not_placed(each.constraint, std::string(about_others),
                               std::string(stays_beside));
    }
    std::string why = "a topology cannot say it";
    if (!each.times.empty()) {
        why = "its times are no daily window that all LUNs share";
    } else if (each.is_about_nobody()) {
        why = "it means nodes that the cluster does not have yet, and a topology has no such word";
    } else if (each.score < 0) {
        why = "it keeps its resource away from a node, and a topology has no such word";
    }
    work.not_placed(each.constraint, std::move(why),
                    "Write it again for twinsite's resource after apply if it is meant; on the old "
                    "name it has no effect.");
}

/// Where Pacemaker looks for a resource, and so lets it run, at all.
void report_discovery(Working& work, const Preference& each) {
    if (!is_placed(work, each.resource)) {
        return;
    }
    if (each.discovery == "exclusive") {
        work.means_less(each.constraint,
                        "its resource runs on the nodes that it names only "
                        "(resource-discovery=exclusive), and a topology has no such word",
                        "Write it again for twinsite's resource after apply if it is meant.");
    } else if (each.discovery == "never") {
        work.means_less(each.constraint,
                        "Pacemaker does not even look for its resource there "
                        "(resource-discovery=never); for twinsite's it looks on every node",
                        "Install twinsite on every node of the cluster before you apply.");
    }
}

void report_bond(Working& work, const Bond& bond) {
    if (!is_placed(work, bond.resource) && !is_placed(work, bond.with)) {
        return work.not_placed(bond.constraint, std::string(about_others),
                               std::string(stays_beside));
    }
    if (!is_placed(work, bond.resource) || !is_placed(work, bond.with)) {
        return work.not_placed(
            bond.constraint, std::string(about_others),
            "Write it again for twinsite's resources after apply if it is meant.");
    }
    std::string why = "a topology binds VMs to LUNs and VMs to VMs only";
    if (!bond.order && bond.score < 0) {
        why = "it keeps two resources apart, and a topology has no such word";
    } else if (bond.serialize) {
        why = "it lets two resources start one at a time, and a topology has no such word";
    } else if (!work.luns_behind(bond.resource).empty() && !work.luns_behind(bond.with).empty()) {
        why = bond.order ? "it orders LUNs, and a topology starts them independently"
                         : "it holds LUNs on one node, and a topology holds each in its home";
    }
    work.not_placed(bond.constraint, std::move(why),
                    !bond.order && bond.score < 0
                        ? "Give the VMs different \"host\"s, or write it again for twinsite's "
                          "resources after apply."
                        : "Write it again for twinsite's resources after apply if it is meant.");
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
