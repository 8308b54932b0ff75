#include <twinsite/base/text.hpp>
#include <twinsite/site/absence.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

constexpr const char* outdated_attribute = "twinsite-outdated";
constexpr const char* outdated_failure_attribute = "twinsite-outdated-failure";
constexpr const char* outdated_deleted_attribute = "twinsite-outdated-deleted";

const std::vector<Xml>& configured_in(const Xml& cib, std::string_view section) {
    static const std::vector<Xml> none;
    const Xml* configuration = cib.child("configuration");
    const Xml* found = configuration == nullptr ? nullptr : configuration->child(section);
    return found == nullptr ? none : found->children;
}

std::string backlog_id(std::string_view node) {
    return fmt::format("{}{}", backlog_prefix, node);
}

bool is_backlog_ban(const Xml& constraint) {
    return constraint.get("id").starts_with(backlog_prefix);
}

/// A pattern, because the ban must be in force before the resource is created.
Xml backlog_ban(const std::string& node, const std::string& resource) {
    return {"rsc_location",
            {{"id", fmt::format("{}.ban.{}", backlog_id(node), resource)},
             {"rsc-pattern", fmt::format("^{}$", resource)},
             {"node", node},
             {"score", "-INFINITY"}},
            {}};
}

void add_banned(Backlog& backlog, std::string_view pattern) {
    const auto name_in = [&](const std::string& form) -> std::string {
        const std::size_t before = form.find('*');
        const std::size_t after = form.size() - before - 1;
        const bool matches = pattern.size() >= form.size() &&
                             pattern.starts_with(form.substr(0, before)) &&
                             pattern.ends_with(form.substr(before + 1));
        return matches ? std::string(pattern.substr(before, pattern.size() - before - after)) : "";
    };
    if (std::string vm = name_in(fmt::format("^{}$", vm_id("*"))); !vm.empty()) {
        backlog.vms.insert(std::move(vm));
    } else if (std::string lun = name_in(fmt::format("^{}$", mirror_clone_id("*"))); !lun.empty()) {
        backlog.luns.insert(std::move(lun));
    }
}

/// With a score, so that neither `apply` nor crm_attribute takes it for the node's usual set.
Xml backlog_attributes(const std::string& node, const Backlog& backlog) {
    Xml set{"instance_attributes", {{"id", backlog_id(node)}, {"score", "-1"}}, {}};
    const auto add = [&](const char* name, const std::string& value) {
        if (!value.empty()) {
            set.add({"nvpair",
                     {{"id", fmt::format("{}.{}", backlog_id(node), name)},
                      {"name", name},
                      {"value", value}},
                     {}});
        }
    };
    add(outdated_attribute, "true");
    add(outdated_deleted_attribute, fmt::format("{}", fmt::join(backlog.deleted, " ")));
    add(outdated_failure_attribute, printable(backlog.failure, 600));
    return set;
}

std::string withheld_text(const Backlog& backlog) {
    std::vector<std::string> names(backlog.vms.begin(), backlog.vms.end());
    for (const std::string& lun : backlog.luns) {
        names.push_back("the mirror of " + lun);
    }
    return names.empty() ? "" : "; until then it does not run " + printable(join(names, ", "), 300);
}

} // namespace

bool is_arbitrated(const Xml& cib) {
    return std::ranges::any_of(configured_in(cib, "resources"), [](const Xml& resource) {
        return resource.get("type") == "fence_arbiter";
    });
}

NodeNames down_nodes(const ClusterState& state, const std::optional<Arbiter>& arbiter) {
    const auto maintenance = state.properties.find("maintenance-mode");
    if (!state.quorate || (maintenance != state.properties.end() &&
                           parse_boolean(maintenance->second).value_or(true))) {
        return {}; // a node that leaves in maintenance mode keeps its guests
    }
    const auto may_continue = [&](const std::string& name) {
        if (!arbiter->answers) {
            return true;
        }
        const auto host = arbiter->hosts.find(name);
        if (host == arbiter->hosts.end()) { // a remote node, which another partition may control
            return !arbiter->witness || !arbiter->beyond.empty();
        }
        return !host->second.dead && (!arbiter->witness || host->second.lease);
    };
    NodeNames down;
    for (const NodeState& node : state.nodes) {
        if (!node.online && !node.unclean && !node.pending && !node.maintenance &&
            !(arbiter && may_continue(node.name))) {
            down.insert(node.name);
        }
    }
    return down;
}

void Backlog::add(const Backlog& more) {
    vms.insert(more.vms.begin(), more.vms.end());
    luns.insert(more.luns.begin(), more.luns.end());
    deleted.insert(more.deleted.begin(), more.deleted.end());
}

Backlogs backlogs_in(const Xml& cib) {
    Backlogs all;
    for (const Xml& node : configured_in(cib, "nodes")) {
        const Xml* set = node.child_with_id(backlog_id(node.get("uname")));
        if (set == nullptr) {
            continue;
        }
        Backlog& backlog = all[std::string(node.get("uname"))];
        for (const Xml& pair : set->children) {
            if (pair.get("name") == outdated_deleted_attribute) {
                const auto items = split(pair.get("value"));
                backlog.deleted.insert(items.begin(), items.end());
            } else if (pair.get("name") == outdated_failure_attribute) {
                backlog.failure = pair.get("value");
            }
        }
    }
    for (const Xml& constraint : configured_in(cib, "constraints")) {
        if (is_backlog_ban(constraint)) {
            add_banned(all[std::string(constraint.get("node"))], constraint.get("rsc-pattern"));
        }
    }
    return all;
}

void set_backlog(Xml& cib, const std::string& node, const std::optional<Backlog>& backlog) {
    const Backlogs before = backlogs_in(cib);
    if (backlog == (before.contains(node) ? std::optional(before.at(node)) : std::nullopt)) {
        return;
    }
    for (Xml& entry : cib.ensure("configuration").ensure("nodes").children) {
        if (entry.get("uname") != node) {
            continue;
        }
        std::erase_if(entry.children,
                      [&](const Xml& set) { return set.get("id") == backlog_id(node); });
        if (backlog) {
            entry.add(backlog_attributes(node, *backlog));
        }
    }
    Xml& constraints = cib.ensure("configuration").ensure("constraints");
    std::erase_if(constraints.children, [&](const Xml& each) {
        return is_backlog_ban(each) && each.get("node") == node;
    });
    if (!backlog) {
        return;
    }
    for (const std::string& vm : backlog->vms) {
        constraints.add(backlog_ban(node, vm_id(vm)));
    }
    for (const std::string& lun : backlog->luns) {
        constraints.add(backlog_ban(node, mirror_clone_id(lun)));
    }
}

std::vector<Finding> check_backlogs(const Xml& cib, const ClusterState& state) {
    std::vector<Finding> findings;
    for (const auto& [node, backlog] : backlogs_in(cib)) {
        const bool returned = is_member(state, node);
        std::string problem =
            fmt::format("{} has missed changes and must catch up{}", node, withheld_text(backlog));
        if (returned && !backlog.failure.empty()) {
            problem += ". The last attempt failed: " + printable(backlog.failure, 600);
        }
        findings.push_back(
            {"node-outdated", returned ? Severity::warning : Severity::notice, node, problem,
             returned ? "If this lasts, run \"twinsite sync --yes\" on a node that stayed online."
                      : "It does so automatically when it returns."});
    }
    return findings;
}

} // namespace twinsite::site
