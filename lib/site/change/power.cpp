#include "lib/site/model/inventory.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/power.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::site {

namespace {

constexpr const char* shutdown_options_id = "twinsite-shutdown-options";

const Xml& power_cib_section(const Xml& cib, std::string_view name) {
    static const Xml empty;
    const Xml* configuration = cib.child("configuration");
    const Xml* section = configuration == nullptr ? nullptr : configuration->child(name);
    return section == nullptr ? empty : *section;
}

std::string power_set_id(const Xml& node, std::string_view name) {
    return fmt::format("{}.{}.set", name, node.get("id"));
}

/// `apply` keeps constraints with the prefix of a drain.
std::string shutdown_ban_id(std::string_view resource) {
    return fmt::format("{}shutdown.{}.ban", drain_prefix, resource);
}

} // namespace

std::string power_attribute(const Xml& cib, const std::string& node, std::string_view name) {
    for (const Xml& entry : power_cib_section(cib, "nodes").children) {
        if (entry.get("uname") == node) {
            return values_of(entry, "instance_attributes")[std::string(name)];
        }
    }
    return {};
}

void set_power_attribute(Xml& cib, const std::string& node, std::string_view name,
                         const std::string& value) {
    if (power_attribute(cib, node, name) == value) {
        return;
    }
    for (Xml& entry : cib.ensure("configuration").ensure("nodes").children) {
        if (entry.get("uname") != node) {
            continue;
        }
        const std::string id = power_set_id(entry, name);
        std::erase_if(entry.children, [&](const Xml& set) { return set.get("id") == id; });
        if (!value.empty()) {
            entry.add({"instance_attributes", {{"id", id}}, {}})
                .add({"nvpair",
                      {{"id", id + "-pair"}, {"name", std::string(name)}, {"value", value}},
                      {}});
        }
    }
}

std::vector<std::vector<std::string>> vm_shutdown_order(const Topology& topology) {
    std::vector<const Vm*> left;
    left.reserve(topology.vms.size());
    for (const Vm& vm : topology.vms) {
        left.push_back(&vm);
    }
    std::vector<std::vector<std::string>> groups;
    while (!left.empty()) {
        std::set<std::string_view> needed;
        for (const Vm* vm : left) {
            needed.insert(vm->after.begin(), vm->after.end());
        }
        auto first = std::stable_partition(left.begin(), left.end(),
                                           [&](const Vm* vm) { return needed.contains(vm->name); });
        if (first == left.end()) { // a cycle, which `check` reports
            first = left.begin();
        }
        std::transform(first, left.end(), std::back_inserter(groups.emplace_back()),
                       [](const Vm* vm) { return vm->name; });
        left.erase(first, left.end());
    }
    return groups;
}

ShutdownStages shutdown_stages(const Topology& topology, const Xml& cib) {
    std::set<std::string> vms;
    std::set<std::string> luns;
    for (const Vm& vm : topology.vms) {
        vms.insert(vm_id(vm.name));
    }
    for (const Lun& lun : topology.luns) {
        luns.insert(
            {mirror_clone_id(lun.name), lun_group_id(lun.name), portals_clone_id(lun.name)});
    }
    const Inventory inventory(power_cib_section(cib, "resources"));
    const auto stays = [&](std::size_t index) {
        const Item& item = inventory.items()[index];
        return item.is_fence_device() || item.is_connection();
    };
    ShutdownStages stages;
    for (const std::string& id : inventory.top_level()) {
        if (vms.contains(id)) {
            stages.vms.push_back(id);
        } else if (luns.contains(id)) {
            stages.luns.push_back(id);
        } else if (std::ranges::none_of(inventory.members(id), stays)) {
            stages.others.push_back(id);
        }
    }
    return stages;
}

void hold_stopped(Xml& cib, const std::vector<std::string>& resources) {
    Xml& constraints = cib.ensure("configuration").ensure("constraints");
    for (const std::string& resource : resources) {
        const std::string id = shutdown_ban_id(resource);
        if (constraints.child_with_id(id) == nullptr &&
            power_cib_section(cib, "resources").child_with_id(resource) != nullptr) {
            constraints.add(ban_everywhere(id, resource));
        }
    }
}

void protect_disconnected_nodes(Xml& cib, const Topology& topology) {
    const bool needed = std::ranges::any_of(topology.nodes, [&](const Node& node) {
        return node.remote && power_attribute(cib, node.name, drained_by_attribute) == "shutdown";
    });
    Xml& options = cib.ensure("configuration").ensure("crm_config");
    if (const std::string id = shutdown_options_id;
        needed && options.child_with_id(id) == nullptr) {
        options.add({"cluster_property_set", {{"id", id}}, {}})
            .add({"nvpair",
                  {{"id", id + "-pair"}, {"name", "startup-fencing"}, {"value", "false"}},
                  {}});
    }
}

void release_held(Xml& cib, const std::vector<std::string>& kept) {
    std::erase_if(cib.ensure("configuration").ensure("crm_config").children,
                  [](const Xml& set) { return set.get("id") == shutdown_options_id; });
    std::erase_if(cib.ensure("configuration").ensure("constraints").children, [&](const Xml& each) {
        return each.get("id") == shutdown_ban_id(each.get("rsc")) &&
               std::ranges::count(kept, each.get("rsc")) == 0;
    });
}

std::vector<const ResourceState*> active_in(const Xml& cib, const ClusterState& state,
                                            const std::vector<std::string>& resources) {
    const Inventory inventory(power_cib_section(cib, "resources"));
    std::vector<const ResourceState*> active;
    for (const std::string& id : resources) {
        for (const std::size_t index : inventory.members(id)) {
            const ResourceState* seen = state.resource(inventory.items()[index].id);
            if (seen != nullptr && (!seen->running.empty() || seen->pending == "Starting")) {
                active.push_back(seen);
            }
        }
    }
    return active;
}

bool lowers_expected_votes(const Topology& topology) {
    return topology.policy.isolation == Isolation::keep_home && topology.witness.empty();
}

Status check_quorum_without(const Topology& topology, const Quorum& quorum,
                            const std::string& site) {
    std::size_t present = 0;
    std::vector<std::string> absent;
    std::vector<std::string> without_witness;
    for (const Node& node : topology.members()) {
        const auto voter = std::ranges::find(quorum.voters, node.id, &Voter::node_id);
        if (node.site == site) {
            continue;
        }
        if (voter == quorum.voters.end()) {
            absent.push_back(node.name);
            continue;
        }
        ++present;
        if (!voter->has_vote) {
            without_witness.push_back(node.name);
        }
    }
    if (lowers_expected_votes(topology) ? present > absent.size()
                                        : present >= quorum.needed_votes) {
        return {};
    }
    const bool witness_suffices =
        topology.policy.isolation == Isolation::arbitrated
            ? present > 0
            : !topology.witness.empty() && present + 1 >= quorum.needed_votes;
    if (witness_suffices && without_witness.empty()) {
        return {};
    }
    std::string remedy = absent.empty() ? "add a witness" : "start " + join(absent, ", ");
    if (witness_suffices) {
        remedy = "restore the witness's vote on " + join(without_witness, ", ");
    }
    return fail(ErrorKind::conflict,
                fmt::format("the remaining nodes would have no quorum without {}: {} first, or run "
                            "\"twinsite shutdown all\"",
                            site, remedy));
}

} // namespace twinsite::site
