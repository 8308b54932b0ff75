#include "lib/site/change/written_pairs.hpp"

#include "lib/site/change/ownership.hpp"
#include "lib/site/model/domain_elements.hpp"
#include "lib/site/model/ours.hpp"
#include "lib/site/model/pacemaker_syntax.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/preserved.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace twinsite::site {

namespace {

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

std::unordered_set<std::string> referenced_ids(const Xml& configuration) {
    std::unordered_set<std::string> referenced;
    visit_elements(configuration, [&](const Xml& each) {
        referenced.emplace(each.get(each.name == "acl_permission" ? "reference" : "id-ref"));
    });
    return referenced;
}

/// The pairs that a topology could set, but that have no mark.
class UnwrittenPairs {
public:
    explicit UnwrittenPairs(const Xml& configuration)
        : referenced_(referenced_ids(configuration)) {}

    /// REMOVAL is the command that deletes a pair of SET, without the pair's name.
    void add_set(const Xml& set, std::string_view owner, const std::string& removal) {
        for (const Xml& pair : set.children) {
            // A referenced pair never has a mark, and cannot be deleted.
            if (is_topology_pair(pair) && !has_written_mark(pair) &&
                !referenced_.contains(std::string(pair.get("id")))) {
                found_.try_emplace({std::string(pair.get("name")), set.name}, Kept{removal, {}})
                    .first->second.owners.emplace_back(owner);
            }
        }
    }

    void add_resource(const Xml& resource) {
        static const std::map<std::string, std::string> options{{"instance_attributes", ""},
                                                                {"meta_attributes", " --meta"},
                                                                {"utilization", " --utilization"}};
        const std::string_view id = resource.get("id");
        for (const Xml& part : resource.children) {
            if (part.name == "primitive" && !is_foreign_member(resource, part)) {
                add_resource(part);
            } else if (options.contains(part.name)) {
                add_set(part, id,
                        fmt::format("crm_resource -r {}{} -d", id, options.at(part.name)));
            }
        }
    }

    [[nodiscard]] std::vector<std::string> notes() const {
        std::vector<std::string> all;
        all.reserve(found_.size());
        for (const auto& [key, kept] : found_) {
            all.push_back(fmt::format("{0} is kept on {1}, because twinsite has no record of "
                                      "setting it. To remove it, run \"{2} {0}\".",
                                      key.first, printable(join(kept.owners, ", "), 120),
                                      kept.removal));
        }
        return all;
    }

private:
    struct Kept {
        std::string removal; ///< from the first owner
        std::vector<std::string> owners;
    };
    std::unordered_set<std::string> referenced_;
    std::map<std::pair<std::string, std::string>, Kept> found_; ///< by name and kind of set
};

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

void unmark_referenced(Xml& configuration) {
    const auto referenced = referenced_ids(configuration);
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
    const Xml& configuration = child_or_empty(merged, "configuration");
    const auto owned = owned_resources(configuration);
    UnwrittenPairs found(configuration);
    for (const Xml& resource : child_or_empty(configuration, "resources").children) {
        if (owned.contains(std::string(resource.get("id")))) {
            found.add_resource(resource);
        }
    }
    for (const Xml& node : child_or_empty(configuration, "nodes").children) {
        const std::string_view name = node.get("uname");
        found.add_set(child_or_empty(node, "utilization"), name,
                      fmt::format("crm_attribute -N {} --utilization -D -n", name));
    }
    for (const Xml& set : child_or_empty(configuration, "crm_config").children) {
        found.add_set(set, "the cluster", "crm_attribute -D -n");
    }
    return found.notes();
}

} // namespace twinsite::site
