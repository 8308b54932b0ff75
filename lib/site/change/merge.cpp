#include "lib/site/change/ownership.hpp"
#include "lib/site/change/service_parameters.hpp"
#include "lib/site/change/written_pairs.hpp"
#include "lib/site/model/pacemaker_syntax.hpp"

#include <twinsite/site/change.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <unordered_map>
#include <unordered_set>

namespace twinsite::site {

namespace {

bool is_pairs(const Xml& element) {
    return element.name == "instance_attributes" || element.name == "meta_attributes" ||
           element.name == "utilization" || element.name == "cluster_property_set";
}

/// Whether PAIR is the one called NAME, or has the newer name of that cluster option.
bool is_called(const Xml& pair, std::string_view name) {
    return pair.name == "nvpair" && older_name(pair.get("name")) == name;
}

bool has_pair(const Xml& set, std::string_view name) {
    return std::any_of(set.children.begin(), set.children.end(),
                       [&](const Xml& pair) { return is_called(pair, name); });
}

/// SET gets what WANTED says; pairs that twinsite wrote and no longer wants are dropped.
void merge_pairs(Xml& set, const Xml& wanted) {
    std::erase_if(set.children, [&](const Xml& pair) {
        const std::string_view name = older_name(pair.get("name"));
        return pair.name == "nvpair" && is_removable(pair) && !has_pair(wanted, name);
    });
    for (const Xml& pair : wanted.children) {
        const std::string_view name = pair.get("name");
        if (!has_pair(set, name)) {
            set.add(pair);
            continue;
        }
        for (Xml& mine : set.children) { // both names of an option: the newer one would win
            if (!is_called(mine, name)) {
                continue;
            }
            mark_written(mine);
            if (!satisfies(name, mine.get("value"), pair.get("value"))) {
                mine.set("value", pair.get("value"));
            }
        }
    }
}

bool same_operation(const Xml& a, const Xml& b) {
    return a.get("name") == b.get("name") && a.get("interval") == b.get("interval") &&
           a.get("role") == b.get("role");
}

void merge_operations(Xml& live, const Xml& wanted) {
    // One with our prefix was there because a topology asked for it.
    std::erase_if(live.children, [&](const Xml& mine) {
        return mine.get("id").starts_with(constraint_prefix) &&
               wanted.child_with_id(mine.get("id")) == nullptr;
    });
    for (const Xml& operation : wanted.children) {
        const auto found =
            std::find_if(live.children.begin(), live.children.end(),
                         [&](const Xml& mine) { return same_operation(mine, operation); });
        if (found == live.children.end()) {
            live.add(operation);
            continue;
        }
        for (const auto& [key, value] : operation.attributes) {
            if (key != "id") {
                found->set(key, value);
            }
        }
    }
}

/// Each stays behind the member that it follows in GROUP: a new order would restart them.
void keep_foreign_members(const Xml& group, std::vector<Xml>& members) {
    auto place = members.begin();
    for (const Xml& child : group.children) {
        const auto ours = std::ranges::find(members, child.get("id"),
                                            [](const Xml& member) { return member.get("id"); });
        if (ours != members.end()) {
            place = ours + 1;
        } else if (is_foreign_member(group, child)) {
            place = members.insert(place, child) + 1;
        }
    }
}

/// RESOURCE is about to be removed with all that it contains.
Status check_no_foreign_members(const Xml& resource) {
    for (const Xml& member : resource.children) {
        if (is_foreign_member(resource, member)) {
            return fail(
                ErrorKind::conflict,
                fmt::format("cannot remove the group {}: it contains \"{}\", which twinsite "
                            "did not create; remove that resource from the group first",
                            resource.get("id"), member.get("id")));
        }
    }
    return {};
}

void merge_resource(Xml& live, const Xml& wanted) {
    for (const auto& [key, value] : wanted.attributes) {
        live.set(key, value);
    }
    std::vector<Xml> members; // primitives, in the wanted order
    for (const Xml& part : wanted.children) {
        if (is_pairs(part)) {
            if (Xml* set = plain_set(live, part.name)) {
                merge_pairs(*set, part);
            } else {
                live.add(part);
            }
        } else if (part.name == "operations") {
            merge_operations(live.ensure("operations"), part);
        } else {
            Xml member = part;
            if (const Xml* old = live.child_with_id(part.get("id"))) {
                member = *old;
                merge_resource(member, part);
            }
            members.push_back(std::move(member));
        }
    }
    for (Xml& set : live.children) {
        if (is_pairs(set) && wanted.child(set.name) == nullptr) {
            merge_pairs(set, Xml{});
        }
    }
    keep_foreign_members(live, members);
    std::erase_if(live.children, [&](const Xml& child) {
        return child.name == "primitive" ||
               (is_pairs(child) && child.children.empty() && !child.has("id-ref"));
    });
    // The schema wants attributes and operations around members in no fixed order, but a stable
    // one keeps a second apply silent: members stay where pcs puts them, in front.
    live.children.insert(live.children.begin(), std::make_move_iterator(members.begin()),
                         std::make_move_iterator(members.end()));
}

/// ids of all resources, at any depth.
void collect_ids(const Xml& element, std::unordered_set<std::string>& ids) {
    for (const Xml& child : element.children) {
        if (child.name == "primitive" || child.name == "group" || child.name == "clone" ||
            child.name == "master" || child.name == "bundle" || child.name == "template") {
            ids.emplace(child.get("id"));
            collect_ids(child, ids);
        }
    }
}

Status merge_resources(Xml& live, const Xml& wanted, const std::unordered_set<std::string>& owned) {
    std::unordered_map<std::string_view, const Xml*> wanted_by_id;
    for (const Xml& resource : wanted.children) {
        wanted_by_id.emplace(resource.get("id"), &resource);
    }
    const auto is_gone = [&](const Xml& resource) {
        const std::string id(resource.get("id"));
        return owned.contains(id) && !wanted_by_id.contains(id);
    };
    for (const Xml& resource : live.children) {
        TRY(is_gone(resource) ? check_no_foreign_members(resource) : Status{});
    }
    std::erase_if(live.children, is_gone);
    std::unordered_set<std::string> foreign;
    std::unordered_map<std::string, std::size_t> ours;
    for (std::size_t i = 0; i < live.children.size(); ++i) {
        const Xml& resource = live.children[i];
        const std::string id(resource.get("id"));
        if (owned.contains(id)) {
            ours.emplace(id, i);
        } else {
            foreign.insert(id);
            collect_ids(resource, foreign);
        }
    }
    for (const Xml& resource : wanted.children) {
        std::unordered_set<std::string> ids{std::string(resource.get("id"))};
        collect_ids(resource, ids);
        for (const std::string& id : ids) {
            if (foreign.contains(id)) {
                return fail(ErrorKind::conflict,
                            fmt::format("the cluster has a resource \"{}\" that twinsite did not "
                                        "create; rename or remove it",
                                        id));
            }
        }
        const auto found = ours.find(std::string(resource.get("id")));
        if (found == ours.end()) {
            live.add(resource);
        } else {
            merge_resource(live.children[found->second], resource);
        }
    }
    return {};
}

/// Constraints and fencing levels: whole elements, ours by their prefix.
void merge_prefixed(Xml& live, const Xml& wanted) {
    std::unordered_map<std::string_view, const Xml*> wanted_by_id;
    for (const Xml& element : wanted.children) {
        wanted_by_id.emplace(element.get("id"), &element);
    }
    std::erase_if(live.children, [&](const Xml& element) {
        return is_rendered_constraint(element.get("id")) &&
               !element.get("id").starts_with(drain_prefix) &&
               !wanted_by_id.contains(element.get("id"));
    });
    std::unordered_set<std::string> there;
    for (Xml& element : live.children) {
        const std::string id(element.get("id"));
        if (const auto found = wanted_by_id.find(id); found != wanted_by_id.end()) {
            element = *found->second;
        }
        there.insert(id);
    }
    for (const Xml& element : wanted.children) {
        if (!there.contains(std::string(element.get("id")))) {
            live.add(element);
        }
    }
}

/// A ban on a LUN that the topology no longer has would refer to nothing, and no agent is left to
/// lift it; so with a drain's ban on a remote node. Every other ban stays: it keeps a stale copy
/// from being promoted.
void drop_bans_of_gone_resources(Xml& configuration) {
    Xml* constraints = configuration.child("constraints");
    const Xml* resources = configuration.child("resources");
    if (constraints == nullptr || resources == nullptr) {
        return;
    }
    std::erase_if(constraints->children, [&](const Xml& element) {
        const std::string_view id = element.get("id");
        return (is_mirror_ban(id) || (id.starts_with(drain_prefix) && element.has("rsc"))) &&
               resources->child_with_id(element.get("rsc")) == nullptr;
    });
}

/// Sets of LIVE that WANTED no longer has lose what a topology stated in them.
void take_back(Xml& live, const Xml& wanted) {
    std::vector<Xml> kept;
    for (Xml& set : live.children) {
        const bool gone =
            is_pairs(set) && !set.children.empty() && wanted.child(set.name) == nullptr;
        if (gone) {
            merge_pairs(set, Xml{});
        }
        if (!gone || !set.children.empty()) {
            kept.push_back(std::move(set));
        }
    }
    live.children = std::move(kept);
}

Status merge_nodes(Xml& live, const Xml& wanted) {
    for (const Xml& node : wanted.children) {
        const auto found =
            std::find_if(live.children.begin(), live.children.end(),
                         [&](const Xml& entry) { return entry.get("uname") == node.get("uname"); });
        const bool remote = node.get("type") == "remote";
        if (found == live.children.end() && remote) {
            live.add(node);
            continue;
        }
        if (found != live.children.end() && remote != (found->get("type") == "remote")) {
            return fail(
                ErrorKind::conflict,
                fmt::format("{0} is a {1} in the cluster, but not in the topology: revert that "
                            "change, run \"twinsite node remove {0}\", and add the node again",
                            node.get("uname"), remote ? "member" : "remote node"));
        }
        if (found == live.children.end()) {
            return fail(ErrorKind::conflict,
                        fmt::format("the cluster does not know the node {} yet; start Pacemaker "
                                    "on it once, or correct its name in the topology",
                                    node.get("uname")));
        }
        for (const Xml& set : node.children) {
            Xml* mine = plain_set(*found, set.name);
            if (mine != nullptr) {
                merge_pairs(*mine, set);
                continue;
            }
            // The live id may differ from the topology's idea of it.
            Xml fresh = set;
            const std::string id = fmt::format("nodes-{}{}", found->get("id"),
                                               set.name == "utilization" ? "-utilization" : "");
            fresh.set("id", id);
            for (Xml& pair : fresh.children) {
                pair.set("id", fmt::format("{}-{}", id, pair.get("name")));
            }
            mark_written(found->add(std::move(fresh)));
        }
        take_back(*found, node);
    }
    return {};
}

void merge_properties(Xml& live, const Xml& wanted) {
    for (const Xml& set : wanted.children) {
        if (Xml* mine = live.child_with_id(set.get("id"))) {
            merge_pairs(*mine, set);
        } else {
            live.add(set);
        }
    }
}

bool has_health_rules(const Xml& configuration) {
    const Xml* constraints = configuration.child("constraints");
    return constraints != nullptr &&
           std::ranges::any_of(constraints->children, [](const Xml& each) {
               return each.get("id").starts_with(health_prefix);
           });
}

/// Admins have a strategy of their own for other agents: it is twinsite's only beside its rules.
void take_back_health_strategy(Xml& live, const Xml& wanted) {
    if (has_health_rules(live) && !has_health_rules(wanted)) {
        for (Xml& set : live.ensure("crm_config").children) {
            std::erase_if(set.children, [](const Xml& pair) {
                return (is_called(pair, "node-health-strategy") && pair.get("value") == "custom") ||
                       (is_called(pair, "node-health-red") && pair.get("value") == "0");
            });
        }
    }
}

void merge_tag(Xml& configuration, const Xml& wanted) {
    const Xml* tags = wanted.child("tags");
    Xml* live = configuration.child("tags");
    if (tags == nullptr) {
        if (live != nullptr) {
            std::erase_if(live->children,
                          [](const Xml& tag) { return tag.get("id") == ownership_tag; });
        }
        return;
    }
    const Xml& tag = tags->children.front();
    Xml& mine = live == nullptr ? configuration.ensure("tags") : *live;
    if (Xml* old = mine.child_with_id(ownership_tag)) {
        *old = tag;
    } else {
        mine.add(tag);
    }
}

} // namespace

Result<Xml> merge_cib(const Xml& live, const Xml& wanted) {
    Xml merged = live;
    Xml* configuration = merged.child("configuration");
    const Xml* want = wanted.child("configuration");
    if (configuration == nullptr || want == nullptr) {
        return fail(ErrorKind::protocol, "the document is not a cluster configuration");
    }
    TRY(check_writable(live.get("validate-with")));
    take_back_health_strategy(*configuration, *want);
    auto owned = owned_resources(*configuration);
    for (Xml section : want->children) {
        mark_written(section);
        Xml& mine = configuration->ensure(section.name);
        Status done;
        if (section.name == "crm_config") {
            merge_properties(mine, section);
        } else if (section.name == "nodes") {
            done = merge_nodes(mine, section);
        } else if (section.name == "resources") {
            defer_service_parameters(live, section);
            adopt_connections(mine, section, owned);
            done = check_conflicts(mine, section, owned);
            done = done ? merge_resources(mine, section, owned) : done;
        } else if (section.name == "constraints") {
            merge_prefixed(mine, section);
        } else if (section.name == "fencing-topology") {
            done = check_level_conflicts(mine, section);
            merge_prefixed(mine, section);
        }
        if (!done) {
            return fail(done.error());
        }
    }
    if (want->child("fencing-topology") == nullptr) {
        if (Xml* levels = configuration->child("fencing-topology")) {
            merge_prefixed(*levels, Xml{});
        }
    }
    drop_bans_of_gone_resources(*configuration);
    merge_tag(*configuration, *want);
    unmark_referenced(*configuration);
    return merged;
}

} // namespace twinsite::site
