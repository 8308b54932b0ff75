#include "lib/site/change/ownership.hpp"
#include "lib/site/model/quoting.hpp"
#include "lib/site/model/scores.hpp"

#include <twinsite/base/copy_scores.hpp>
#include <twinsite/base/error_code.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/paths.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace twinsite::site {

Result<std::vector<std::string>> drain_targets(const Topology& topology, const std::string& kind,
                                               const std::string& name) {
    std::vector<std::string> nodes;
    std::vector<std::string> known;
    for (const Node& node : topology.nodes) {
        known.push_back(node.name);
        if ((kind == "site" && node.site == name) || (kind == "node" && node.name == name)) {
            nodes.push_back(node.name);
        }
    }
    if (nodes.empty()) {
        return fail(unknown_object(kind, name, kind == "site" ? topology.sites : known));
    }
    return nodes;
}

namespace {

/// Any other tool names the pair after the set that it is in, so this id tells whose it is; and it
/// goes with the pair when an admin takes the node out of standby by hand.
std::string drain_id(const Xml& node) {
    return fmt::format("{}{}", drain_prefix, node.get("id"));
}

bool is_standby(const Xml& pair) {
    return pair.name == "nvpair" && pair.get("name") == "standby";
}

/// Pacemaker's words for true.
bool is_on(std::string_view value) {
    const std::string word = to_lower(value);
    return word == "on" || word == "true" || word == "yes" || word == "y" || word == "1";
}

/// The pair that keeps NODE in standby; nothing when none does.
const Xml* standby_of(const Xml& node) {
    for (const Xml& set : node.children) {
        for (const Xml& pair : set.children) {
            if (set.name == "instance_attributes" && is_standby(pair) && is_on(pair.get("value"))) {
                return &pair;
            }
        }
    }
    return nullptr;
}

void set_standby(Xml& node) {
    for (Xml& set : node.children) {
        std::erase_if(set.children, is_standby); // one that says "off"
    }
    Xml* set = plain_set(node, "instance_attributes");
    if (set == nullptr) {
        set = &node.add(
            {"instance_attributes", {{"id", fmt::format("nodes-{}", node.get("id"))}}, {}});
    }
    set->add({"nvpair", {{"id", drain_id(node)}, {"name", "standby"}, {"value", "on"}}, {}});
}

void take_back_standby(Xml& node) {
    for (Xml& set : node.children) {
        std::erase_if(set.children,
                      [&](const Xml& pair) { return pair.get("id") == drain_id(node); });
    }
}

const Xml* nodes_of(const Xml& cib) {
    const Xml* configuration = cib.child("configuration");
    return configuration == nullptr ? nullptr : configuration->child("nodes");
}

Xml* entry_of(Xml& cib, const std::string& name) {
    auto* section = const_cast<Xml*>(nodes_of(cib));
    for (std::size_t i = 0; section != nullptr && i < section->children.size(); ++i) {
        if (section->children[i].get("uname") == name) {
            return &section->children[i];
        }
    }
    return nullptr;
}

/// By patterns, so that resources can come and go meanwhile. Fence devices stay: a node cannot use
/// one that is banned from it.
std::vector<Xml> drain_constraints(const Topology& topology, const Xml& resources,
                                   const Xml& node) {
    std::vector<std::string> mirrors;
    std::set<std::string> staying;
    for (const Lun& lun : topology.luns) {
        mirrors.push_back(mirror_id(lun.name));
        staying.insert({mirror_clone_id(lun.name), lun_group_id(lun.name),
                        second_address_id(lun.name), portals_clone_id(lun.name)});
    }
    std::vector<std::string> others;
    for (const Xml& resource : resources.children) {
        const std::string id(resource.get("id"));
        const Xml* inner = resource.child("primitive");
        if (!staying.contains(id) && !id.starts_with(vm_id("")) &&
            (inner == nullptr ? resource : *inner).get("class") != "stonith") {
            others.push_back(id);
        }
    }
    const std::string id = drain_id(node);
    const std::string name(node.get("uname"));
    const Xml elsewhere{
        "expression",
        {{"id", id + "-expr"}, {"attribute", "#uname"}, {"operation", "ne"}, {"value", name}},
        {}};
    // A drain must not lift a worse copy above a better one. %1 is the mirror that has matched.
    const Xml is_good{"expression",
                      {{"id", id + "-good"},
                       {"attribute", "master-%1"},
                       {"operation", "gte"},
                       {"type", "number"},
                       {"value", std::to_string(CopyScores().good)}},
                      {}};
    const Xml rule{"rule",
                   {{"id", id + "-rule"},
                    {"role", "Promoted"},
                    {"score", std::to_string(Scores().lun_not_drained)}},
                   {elsewhere, is_good}};
    return {{"rsc_location",
             {{"id", id + "-ban"},
              {"rsc-pattern", fmt::format("^({}{}{})$", vm_id(".*"), others.empty() ? "" : "|",
                                          alternatives(others))},
              {"node", name},
              {"score", "-INFINITY"}},
             {}},
            {"rsc_location",
             {{"id", id + "-luns"},
              {"rsc-pattern", fmt::format("^({})-clone$", alternatives(mirrors))}},
             {rule}}};
}

void take_back_constraints(Xml& cib, Xml& node) {
    const auto is_ours = [begin = drain_id(node) + "-"](const Xml& each) {
        return each.get("id").starts_with(begin);
    };
    std::erase_if(node.children, is_ours);
    if (Xml* constraints = cib.ensure("configuration").child("constraints")) {
        std::erase_if(constraints->children, is_ours);
    }
}

std::vector<std::string> running_on(const ClusterState& state, std::string_view node) {
    std::vector<std::string> ids;
    for (const auto& [id, resource] : state.resources) {
        if (std::ranges::count(resource.running, node, &Instance::node) > 0) {
            ids.push_back(id);
        }
    }
    return ids;
}

} // namespace

Xml ban_everywhere(const std::string& id, const std::string& resource) {
    const Xml any_node{"expression",
                       {{"id", id + "-expr"}, {"attribute", "#uname"}, {"operation", "defined"}},
                       {}};
    return {"rsc_location",
            {{"id", id}, {"rsc", resource}},
            {{"rule", {{"id", id + "-rule"}, {"score", "-INFINITY"}}, {any_node}}}};
}

std::set<std::string> nodes_in_standby(const Xml& cib) {
    std::set<std::string> found;
    const Xml* section = nodes_of(cib);
    if (section != nullptr) {
        for (const Xml& node : section->children) {
            if (standby_of(node) != nullptr ||
                node.child_with_id(drain_id(node) + "-set") != nullptr) {
                found.emplace(node.get("uname"));
            }
        }
    }
    return found;
}

Result<StandbyChange> with_standby(Xml cib, const std::vector<std::string>& nodes, bool standby) {
    std::vector<std::string> left;
    for (const std::string& name : nodes) {
        Xml* node = entry_of(cib, name);
        if (node == nullptr) {
            return fail(ErrorKind::conflict, fmt::format("the cluster does not know {}", name));
        }
        take_back_constraints(cib, *node);
        const Xml* pair = standby_of(*node);
        if (pair != nullptr && pair->get("id") != drain_id(*node)) {
            left.push_back(name);
        } else if (standby && pair == nullptr) {
            set_standby(*node);
        } else if (!standby && pair != nullptr) {
            take_back_standby(*node);
        }
    }
    return StandbyChange{std::move(cib), std::move(left)};
}

Result<StandbyChange> with_mirrors_only(Xml cib, const Topology& topology,
                                        const std::vector<std::string>& nodes) {
    StandbyChange change = TRY(with_standby(std::move(cib), nodes, false));
    Xml& configuration = change.cib.ensure("configuration");
    const Xml resources = configuration.ensure("resources");
    Xml& constraints = configuration.ensure("constraints");
    for (const std::string& name : nodes) {
        Xml& node = *entry_of(change.cib, name);
        const Xml pair{
            "nvpair",
            {{"id", drain_id(node) + "-pair"}, {"name", drained_attribute}, {"value", "on"}},
            {}};
        node.add({"instance_attributes", {{"id", drain_id(node) + "-set"}}, {pair}});
        std::ranges::move(drain_constraints(topology, resources, node),
                          std::back_inserter(constraints.children));
    }
    return change;
}

Xml with_disconnected(Xml cib, const ClusterState& state, const std::vector<std::string>& nodes) {
    for (const std::string& name : nodes) {
        const Xml* node = entry_of(cib, name);
        if (node == nullptr || node->get("type") != "remote" || state.resource(name) == nullptr ||
            !running_on(state, name).empty()) {
            continue;
        }
        const std::string id = drain_id(*node) + "-connection";
        Xml& constraints = cib.ensure("configuration").ensure("constraints");
        if (constraints.child_with_id(id) == nullptr) {
            constraints.add(ban_everywhere(id, name));
        }
    }
    return cib;
}

std::string still_connected(const Topology& topology, const ClusterState& state,
                            const std::vector<std::string>& nodes) {
    for (const std::string& name : nodes) {
        const ResourceState* connection = state.resource(name);
        if (!topology.node(name)->remote || connection == nullptr || connection->running.empty()) {
            continue;
        }
        const auto left = running_on(state, name);
        return left.empty() ? fmt::format("Pacemaker does not stop the resource {}", name)
                            : fmt::format("{} still runs {}", name, join(left, ", "));
    }
    return {};
}

std::string last_copy_on(const Topology& topology, const ClusterState& state,
                         const std::vector<std::string>& nodes) {
    const SiteMap map = map_sites(topology, state);
    for (const LunEntry& lun : map.luns) {
        bool drained = false;
        bool left = false;
        for (const CopyEntry& copy : lun.copies) {
            const bool leaves = std::find(nodes.begin(), nodes.end(), copy.node) != nodes.end();
            drained = drained || leaves;
            left = left || (!leaves && copy.running && copy.state == CopyState::good);
        }
        if (drained && !left) {
            return fmt::format("the other copy of {} is not up to date; wait for the mirror",
                               lun.lun->name);
        }
        const auto is_drained = [&](const std::string& node) {
            return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
        };
        for (const CopyEntry& copy : lun.copies) {
            const std::string why = why_unreachable(lun, copy.node, nodes);
            if (is_drained(lun.served_on) && !is_drained(copy.node) && !why.empty()) {
                return why + "; see \"twinsite status\"";
            }
        }
        const std::string& tiebreaker = lun.lun->mirror.tiebreaker;
        if (is_drained(lun.promoted_on) && (lun.tiebreaker_missing || is_drained(tiebreaker))) {
            return fmt::format("{} cannot move without its tiebreaker: drain only {} first, while "
                               "the mirror runs on {}",
                               lun.lun->name, lun.promoted_on, tiebreaker);
        }
    }
    return {};
}

std::vector<std::string> single_copies(const Topology& topology,
                                       const std::vector<std::string>& nodes) {
    const auto is_drained = [&](const Replica& replica) {
        return std::find(nodes.begin(), nodes.end(), replica.node) != nodes.end();
    };
    std::map<std::string, std::vector<std::string>> luns_on;
    for (const Lun& lun : topology.luns) {
        const auto& copies = lun.replicas();
        const auto left = std::find_if_not(copies.begin(), copies.end(), is_drained);
        if (std::count_if(copies.begin(), copies.end(), is_drained) + 1 == std::ssize(copies)) {
            luns_on[left->node].push_back(lun.name);
        }
    }
    std::vector<std::string> sentences;
    for (const auto& [node, luns] : luns_on) {
        std::vector<std::string> vms;
        for (const Vm& vm : topology.vms) {
            if (std::any_of(vm.luns.begin(), vm.luns.end(), [&luns = luns](const auto& lun) {
                    return std::find(luns.begin(), luns.end(), lun) != luns.end();
                })) {
                vms.push_back(vm.name);
            }
        }
        sentences.push_back(
            fmt::format("Until \"undrain\", {0} has the only copy of {1}. If {0} fails in the "
                        "meantime, {2} until one of the two nodes returns",
                        node, join(luns, ", "),
                        vms.empty() ? "I/O is suspended"
                                    : fmt::format("I/O is suspended for {}", join(vms, ", "))));
    }
    return sentences;
}

std::string quorum_warning(const Topology& topology, const ClusterState& state,
                           const std::vector<std::string>& nodes) {
    const std::vector<Node> members = topology.members();
    std::vector<std::string> drained;
    std::size_t remaining = 0;
    bool loses_a_vote = false;
    for (const Node& node : members) {
        const NodeState* now = state.node(node.name);
        if (now == nullptr || !now->online) {
            continue;
        }
        const bool named = std::ranges::count(nodes, node.name) > 0;
        loses_a_vote = loses_a_vote || named;
        if (named || now->standby || now->attributes.contains(drained_attribute)) {
            drained.push_back(node.name);
        } else {
            ++remaining;
        }
    }
    const bool arbitrated = topology.policy.isolation == Isolation::arbitrated;
    const std::size_t witness = topology.witness.empty() ? 0 : 1;
    std::size_t quorum = (members.size() + witness) / 2 + 1;
    for (const std::string& site : topology.sites) {
        const auto size = static_cast<std::size_t>(std::ranges::count(members, site, &Node::site));
        quorum = arbitrated ? std::max(quorum, size + 1) : quorum;
    }
    if (!loses_a_vote || remaining == 0 || remaining >= quorum) {
        return {};
    }
    const std::string names = join(drained, ", ");
    if (arbitrated || remaining + witness >= quorum) {
        return fmt::format("If you shut down {}, quorum depends on the witness, and the remaining "
                           "nodes self-fence if it becomes unreachable. Check it with \"twinsite "
                           "status\" first, and shut the nodes down cleanly, one at a time",
                           names);
    }
    const std::size_t needed = std::min(quorum - remaining - witness, drained.size());
    return fmt::format("If you shut down {}, the remaining nodes lose quorum and {}. Keep Corosync "
                       "running on at least {} of the drained nodes{}",
                       names,
                       topology.policy.isolation == Isolation::keep_home
                           ? "cannot start or recover anything"
                           : "self-fence",
                       needed,
                       topology.policy.isolation == Isolation::keep_home
                           ? ", or run \"twinsite go-live\" in the remaining site once they are off"
                           : "");
}

} // namespace twinsite::site
