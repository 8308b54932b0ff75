// One finding for a lost site, instead of one for each of its nodes, LUNs and VMs.
#include "lib/site/model/fence_devices.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/present.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::site {

namespace {

class LostSite {
public:
    LostSite(const Topology& topology, const SiteMap& map, std::string site)
        : topology_(topology)
        , map_(map)
        , site_(std::move(site)) {
        for (const NodeEntry& entry : map.nodes) {
            if (entry.node->site == site_) {
                nodes_.push_back(&entry);
            }
        }
    }

    /// Not if its hosts were drained, or are known to continue in another partition.
    [[nodiscard]] bool is_lost() const {
        return !nodes_.empty() && std::ranges::all_of(nodes_, [&](const NodeEntry* entry) {
            return !entry->planned && (entry->state == "OFFLINE" || entry->state == "UNCLEAN") &&
                   !(map_.arbiter &&
                     std::ranges::count(map_.arbiter->beyond, entry->node->name) > 0);
        });
    }

    [[nodiscard]] Finding explain(std::vector<Finding>& findings) const {
        const auto effects = effects_of_loss();
        bool is_error = false;
        for (Finding& finding : findings) {
            if (effects.contains({finding.code, finding.where})) {
                finding.caused_by = "site-down";
                is_error = is_error || finding.severity == Severity::error;
            }
        }
        return {"site-down", is_error ? Severity::error : Severity::warning, site_, problem(),
                remedy()};
    }

private:
    /// The nodes that are not known to be off.
    [[nodiscard]] std::vector<std::string> unconfirmed() const {
        std::vector<std::string> names;
        for (const NodeEntry* entry : nodes_) {
            if (!map_.quorate || entry->state == "UNCLEAN") {
                names.push_back(entry->node->name);
            }
        }
        return names;
    }

    [[nodiscard]] bool has_replica(const LunEntry& lun) const {
        return std::ranges::any_of(nodes_, [&](const NodeEntry* entry) {
            return lun.lun->has_replica_on(entry->node->name);
        });
    }

    /// Code and location.
    [[nodiscard]] std::set<std::pair<std::string, std::string>> effects_of_loss() const {
        std::set<std::pair<std::string, std::string>> effects;
        const auto add = [&](const std::string& where, std::initializer_list<const char*> codes) {
            for (const char* code : codes) {
                effects.emplace(code, where);
            }
        };
        for (const NodeEntry* entry : nodes_) {
            const Node& node = *entry->node;
            add(node.name, {"node-offline", "node-outdated", "cluster-waits"});
            add(bmc_fence_id(node.name), {"fencing-untested", "fence-device-down"});
            for (const FenceDevice& device : fence_devices(topology_, node)) {
                add(device.id, {"fencing-untested", "fence-device-down"});
            }
        }
        add("quorum", {"cluster-waits"});
        for (const LunEntry& lun : map_.luns) {
            if (has_replica(lun)) {
                add(mirror_id(lun.lun->name), {"mirror-degraded"});
            }
            if (lun.lun->home == site_ || lun.site == site_) {
                add(lun_group_id(lun.lun->name), {"lun-away-from-home", "resource-state-unknown"});
            }
        }
        for (const VmEntry& vm : map_.vms) {
            if (vm.vm->home == site_ || vm.site == site_) {
                add(vm_id(vm.vm->name), {"vm-away-from-home", "resource-state-unknown"});
            }
        }
        return effects;
    }

    template <typename Entries, typename Selected, typename Name>
    static void add_consequence(std::string& text, const char* title, const Entries& entries,
                                const Selected& selected, const Name& name) {
        constexpr std::size_t most = 5;
        std::vector<std::string> names;
        for (const auto& entry : entries) {
            if (selected(entry)) {
                names.push_back(name(entry));
            }
        }
        if (const std::size_t count = names.size(); count > 0) {
            names.resize(std::min(count, most));
            text += fmt::format(". {}: {}{}", title, join(names, ", "),
                                count > most ? fmt::format(" and {} more", count - most) : "");
        }
    }

    [[nodiscard]] std::string summary() const {
        const auto names = unconfirmed();
        if (names.empty()) {
            return fmt::format("site {} is down", site_);
        }
        if (names.size() < nodes_.size()) {
            return fmt::format("site {} is unreachable, and recovery waits until {} {} fenced",
                               site_, join(names, ", "), names.size() == 1 ? "is" : "are");
        }
        return fmt::format("site {} is unreachable, and nothing fails over until it returns or is "
                           "confirmed to be off",
                           site_);
    }

    [[nodiscard]] std::string problem() const {
        std::string text = summary();
        const auto vm_name = [](const VmEntry& vm) { return vm.vm->name; };
        const auto lun_name = [](const LunEntry& lun) { return lun.lun->name; };
        const auto is_unknown = [](const auto& entry) { return entry.place == Place::unknown; };
        add_consequence(text, "VMs last seen there", map_.vms, is_unknown, vm_name);
        add_consequence(text, "LUNs last seen there", map_.luns, is_unknown, lun_name);
        add_consequence(
            text, "VMs that have failed over", map_.vms,
            [&](const VmEntry& vm) { return vm.vm->home == site_ && vm.place == Place::away; },
            vm_name);
        add_consequence(
            text, "LUNs that have lost a replica", map_.luns,
            [&](const LunEntry& lun) { return has_replica(lun) && !is_unknown(lun); }, lun_name);
        return text;
    }

    [[nodiscard]] std::string remedy() const {
        const auto names = unconfirmed();
        if (names.empty()) {
            return "Start its hosts one at a time; they catch up automatically. For a host with "
                   "new disks, run \"twinsite node replace NODE\".";
        }
        std::vector<std::string> hosts;
        for (const std::string& name : names) {
            const std::string outlets = outlets_of(*topology_.node(name));
            hosts.push_back(name + (outlets.empty() ? "" : " (" + outlets + ")"));
        }
        return fmt::format("After a network partition, repair the link. Otherwise verify that the "
                           "power is off for {}: \"twinsite go-live --without {}\" shows what "
                           "would be lost.",
                           join(hosts, ", "), join(names, ","));
    }

    const Topology& topology_;
    const SiteMap& map_;
    std::string site_;
    std::vector<const NodeEntry*> nodes_;
};

} // namespace

void lead_with_causes(const Topology& topology, const SiteMap& map,
                      std::vector<Finding>& findings) {
    // With a further failure, the finding about quorum names what else must be confirmed.
    const auto is_missing = [](const NodeEntry& entry) {
        return entry.state == "OFFLINE" || entry.state == "UNCLEAN";
    };
    if (map.dc.empty() && std::ranges::all_of(map.nodes, is_missing)) {
        return; // the cluster is starting
    }
    for (const std::string& site : map.sites) {
        const LostSite lost(topology, map, site);
        const bool lacks_more =
            !map.witness.empty() || std::ranges::any_of(map.nodes, [&](const NodeEntry& entry) {
                return entry.node->site != site && is_missing(entry);
            });
        if (lost.is_lost() && (map.quorate || !lacks_more)) {
            Finding cause = lost.explain(findings);
            findings.insert(findings.begin(), std::move(cause));
        }
    }
}

} // namespace twinsite::site
