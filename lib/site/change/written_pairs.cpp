#include "lib/site/change/written_pairs.hpp"

#include "lib/site/change/ownership.hpp"
#include "lib/site/model/ours.hpp"
#include "lib/site/model/pacemaker_syntax.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/preserved.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace twinsite::site {

namespace {

/// Closed list: new topology keys never belong here.
bool always_belonged_to_topology(std::string_view name) {
    static const auto names =
        split("ip cidr_netmask nic portals implementation allowed_initiators incoming_username "
              "incoming_password_file migration_transport migration_user migration_network_suffix "
              "shutdown_timeout ipport model username snmp_auth_prot snmp_priv_prot snmp_sec_level "
              "password_file snmp_priv_passwd_file community_file lanplus systems_uri ssl_insecure "
              "pcmk_host_argument priority site hv_memory stonith-timeout placement-strategy "
              "cluster-recheck-interval");
    return std::ranges::find(names, name) != names.end();
}

void visit_elements(auto& element, const auto& visit) {
    visit(element);
    for (auto& child : element.children) {
        visit_elements(child, visit);
    }
}

bool is_topology_pair(const Xml& element) {
    return element.name == "nvpair" && may_be_stated(older_name(element.get("name")));
}

bool has_written_mark(const Xml& element) {
    return element.get("id").ends_with(written_suffix) && is_topology_pair(element);
}

std::string unmarked_id(const Xml& pair) {
    const std::string_view id = pair.get("id");
    return std::string(id.substr(0, id.size() - written_suffix.size()));
}

std::size_t count_written(const Xml& root) {
    std::size_t count = 0;
    visit_elements(root, [&](const Xml& each) { count += has_written_mark(each) ? 1U : 0U; });
    return count;
}

void mark_earlier_set(Xml* set) {
    if (set == nullptr) {
        return;
    }
    for (Xml& pair : set->children) {
        if (always_belonged_to_topology(older_name(pair.get("name")))) {
            mark_written(pair);
        }
    }
}

void mark_earlier_sets(Xml& owner) {
    for (const char* kind : {"instance_attributes", "meta_attributes", "utilization"}) {
        mark_earlier_set(plain_set(owner, kind));
    }
    for (Xml& member : owner.children) {
        if (member.name == "primitive" && !is_foreign_member(owner, member)) {
            mark_earlier_sets(member);
        }
    }
}

using ResourcesByParameter = std::map<std::string, std::vector<std::string>>;

void collect_unwritten(const Xml& resource, ResourcesByParameter& found) {
    for (const Xml& part : resource.children) {
        if (part.name == "primitive" && !is_foreign_member(resource, part)) {
            collect_unwritten(part, found);
        } else if (part.name == "instance_attributes") {
            for (const Xml& pair : part.children) {
                if (is_topology_pair(pair) && !has_written_mark(pair)) {
                    found[std::string(pair.get("name"))].emplace_back(resource.get("id"));
                }
            }
        }
    }
}

} // namespace

void mark_written(Xml& element) {
    visit_elements(element, [](Xml& each) {
        if (is_topology_pair(each) && each.has("id") && !has_written_mark(each)) {
            each.set("id", fmt::format("{}{}", each.get("id"), written_suffix));
        }
    });
}

bool is_removable(const Xml& pair) {
    // A policy without this timeout requires it to be unset: Pacemaker would otherwise assume that
    // a node has self-fenced while it is still running its VMs.
    return has_written_mark(pair) || older_name(pair.get("name")) == "stonith-watchdog-timeout";
}

void mark_earlier_release(Xml& configuration) {
    const auto owned = owned_resources(configuration);
    if (owned.empty() || count_written(configuration) > 0) {
        return;
    }
    mark_earlier_set(configuration.ensure("crm_config").child_with_id("cib-bootstrap-options"));
    for (Xml& node : configuration.ensure("nodes").children) {
        mark_earlier_set(plain_set(node, "utilization"));
    }
    for (Xml& resource : configuration.ensure("resources").children) {
        if (owned.contains(std::string(resource.get("id")))) {
            mark_earlier_sets(resource);
        }
    }
    unmark_referenced(configuration);
}

void unmark_referenced(Xml& configuration) {
    std::unordered_set<std::string> referenced;
    visit_elements(configuration, [&](const Xml& each) {
        referenced.emplace(each.get(each.name == "acl_permission" ? "reference" : "id-ref"));
    });
    visit_elements(configuration, [&](Xml& each) {
        if (has_written_mark(each) && referenced.contains(unmarked_id(each))) {
            each.set("id", unmarked_id(each));
        }
    });
}

Xml without_written_marks(Xml element) {
    visit_elements(element, [](Xml& each) {
        if (has_written_mark(each)) {
            each.set("id", unmarked_id(each));
        }
    });
    return element;
}

bool records_more_pairs(const Xml& before, const Xml& after) {
    return count_written(after) > count_written(before);
}

std::vector<std::string> preserved_parameters(const Xml& merged) {
    const Xml* configuration = merged.child("configuration");
    const Xml* resources = configuration == nullptr ? nullptr : configuration->child("resources");
    if (resources == nullptr) {
        return {};
    }
    const auto owned = owned_resources(*configuration);
    ResourcesByParameter found;
    for (const Xml& resource : resources->children) {
        if (owned.contains(std::string(resource.get("id")))) {
            collect_unwritten(resource, found);
        }
    }
    std::vector<std::string> notes;
    notes.reserve(found.size());
    for (const auto& [name, ids] : found) {
        notes.push_back(fmt::format("{0} is kept on {1}, because twinsite has no record of setting "
                                    "it. To remove it, run \"crm_resource -r {2} -d {0}\".",
                                    name, printable(join(ids, ", "), 120), ids.front()));
    }
    return notes;
}

} // namespace twinsite::site
