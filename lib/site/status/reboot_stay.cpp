#include "lib/site/model/quoting.hpp"
#include "lib/site/model/readiness_rules.hpp"
#include "lib/site/model/scores.hpp"

#include <twinsite/site/ids.hpp>
#include <twinsite/site/lease.hpp>
#include <twinsite/site/reboot_stay.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// For the host to migrate its own guests, boot and resynchronize.
constexpr std::int64_t reboot_allowance_s = 1800;

std::string stay_id(const std::string& lun) {
    return "twinsite.stay." + lun;
}

/// Whether VMs would follow a LUN away and back, although they need not.
bool follows_and_returns(const Policy& policy) {
    return policy.vm_follows_lun && !keeps_to_lun(policy) &&
           policy.failback == Failback::automatic && policy.failback_delay > 0;
}

bool will_fail_over(const LunEntry& lun, const std::string& node) {
    return capabilities_of(*lun.lun).fails_over && lun.place == Place::home &&
           lun.promoted_on == node && std::ranges::any_of(lun.copies, [&](const CopyEntry& copy) {
               return copy.node != node && copy.running && copy.state == CopyState::good;
           });
}

/// Whether the other hosts of SITE have room for its VMs and for those on NODE, however Pacemaker
/// packs them. Otherwise VMs that all want to stay would evict each other without end.
bool has_room_without(const SiteMap& map, const std::string& site, const std::string& node) {
    std::int64_t needed = 0;
    std::int64_t largest = 0;
    for (const VmEntry& vm : map.vms) {
        if (vm.node == node || (vm.vm->home == site && vm.place != Place::home && !vm.disabled)) {
            needed += vm.vm->memory_mib;
            largest = std::max(largest, vm.vm->memory_mib);
        }
    }
    std::int64_t room = largest; // less than one VM is wasted on each host but the last
    for (const NodeEntry& host : map.nodes) {
        if (host.node->compute && host.node->site == site && host.node->name != node &&
            host.state == "online" && !host.planned) {
            const std::int64_t free =
                host.node->memory_mib - host.node->reserve_mib - host.used_mib;
            room += std::max<std::int64_t>(free, 0) - largest;
            if (room >= needed) {
                return true;
            }
        }
    }
    return false;
}

/// Gives the home site as much as the colocation gives the LUN's site.
Xml stay_constraint(const Lun& lun, const std::vector<std::string>& vms, const Lease& lease) {
    Xml rule = lease.rule(lun.name);
    rule.set("score", std::to_string(Scores().vm_with_lun));
    rule.add(attribute_expression(fmt::format("{}.site", rule.get("id")), site_attribute, "eq",
                                  lun.home));
    return {"rsc_location",
            {{"id", stay_id(lun.name)}, {"rsc-pattern", fmt::format("^({})$", alternatives(vms))}},
            {rule}};
}

} // namespace

std::vector<std::string> add_reboot_stays(Xml& cib, const Topology& topology, const SiteMap& map,
                                          const std::string& node, std::int64_t now) {
    std::vector<std::string> luns;
    if (!follows_and_returns(topology.policy) || !map.quorate) {
        return luns;
    }
    const Lease lease{"stay", now + reboot_allowance_s + topology.policy.failback_delay};
    for (const LunEntry& entry : map.luns) {
        const Lun& lun = *entry.lun;
        std::vector<std::string> vms;
        for (const Vm& vm : topology.vms) {
            if (std::ranges::count(vm.luns, lun.name) > 0) {
                vms.push_back(vm_id(vm.name));
            }
        }
        if (!vms.empty() && will_fail_over(entry, node) && has_room_without(map, lun.home, node)) {
            Xml& constraints = cib.ensure("configuration").ensure("constraints");
            std::erase_if(constraints.children,
                          [&](const Xml& each) { return each.get("id") == stay_id(lun.name); });
            constraints.add(stay_constraint(lun, vms, lease));
            luns.push_back(lun.name);
        }
    }
    return luns;
}

std::optional<std::int64_t> reboot_stay_end(const Xml& cib, const std::string& lun) {
    const Xml* configuration = cib.child("configuration");
    const Xml* constraints =
        configuration == nullptr ? nullptr : configuration->child("constraints");
    const Xml* stay = constraints == nullptr ? nullptr : constraints->child_with_id(stay_id(lun));
    const auto lease = stay == nullptr ? std::nullopt : lease_of(*stay);
    return lease ? std::optional(lease->expiry) : std::nullopt;
}

} // namespace twinsite::site
