#include "lib/site/change/ownership.hpp"
#include "lib/site/model/inventory.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/change.hpp>
#include <twinsite/site/drain.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <unordered_map>

namespace twinsite::site {

namespace {

class Judge {
public:
    Judge(const Xml& before, const Xml& after)
        : inventory_(resources_of(before))
        , drained_(nodes_in_standby(after)) {
        for (const std::string& node : nodes_in_standby(before)) {
            drained_.erase(node);
        }
        if (const Xml* configuration = before.child("configuration")) {
            owned_ = owned_resources(*configuration);
        }
        for (const Item& item : inventory_.items()) {
            items_.emplace(item.id, &item);
        }
    }

    [[nodiscard]] bool interrupts(const Movement& movement) const {
        if (movement.kind == MovementKind::fence) {
            return true;
        }
        const auto found = items_.find(movement.resource);
        if (found != items_.end() && is_owned(owned_, *found->second)) {
            return movement.resource.starts_with("vm_") && stops(movement);
        }
        // What is in no configuration (the container of a bundle, say) is not ours either.
        return (stops(movement) || movement.kind == MovementKind::demote) &&
               (found == items_.end() || !may_leave(*found->second, movement));
    }

private:
    Inventory inventory_;
    std::set<std::string> drained_;
    std::unordered_set<std::string> owned_;
    std::unordered_map<std::string_view, const Item*> items_;

    static const Xml& resources_of(const Xml& cib) {
        static const Xml nothing;
        const Xml* configuration = cib.child("configuration");
        const Xml* found = configuration == nullptr ? nullptr : configuration->child("resources");
        return found == nullptr ? nothing : *found;
    }

    static bool stops(const Movement& movement) {
        return movement.kind == MovementKind::stop || movement.kind == MovementKind::restart;
    }

    [[nodiscard]] bool may_leave(const Item& item, const Movement& movement) const {
        return item.is_fence_device() ||
               (!item.clone.empty() && !item.meta.contains("promotable") &&
                movement.kind == MovementKind::stop && drained_.contains(movement.from));
    }
};

} // namespace

std::vector<Movement> interruptions(const std::vector<Movement>& movements,
                                    const std::vector<Movement>& unavoidable, const Xml& before,
                                    const Xml& after) {
    const Judge judge(before, after);
    std::vector<Movement> found;
    for (const Movement& movement : movements) {
        const bool anyway =
            std::any_of(unavoidable.begin(), unavoidable.end(), [&](const Movement& other) {
                return other.resource == movement.resource && other.kind == movement.kind &&
                       other.from == movement.from;
            });
        if (!anyway && judge.interrupts(movement)) {
            found.push_back(movement);
        }
    }
    return found;
}

namespace {

constexpr std::string_view sets = "meta_attributes";

const Xml& resources_of(const Xml& cib) {
    static const Xml none;
    const Xml* configuration = cib.child("configuration");
    const Xml* resources = configuration == nullptr ? nullptr : configuration->child("resources");
    return resources == nullptr ? none : *resources;
}

/// The outermost part around ITEM that LATER does not have.
const std::string& outermost_gone(const Item& item, const Inventory& later) {
    for (const std::string* around : {&item.clone, &item.group}) {
        if (!around->empty() && !later.knows(*around)) {
            return *around;
        }
    }
    return item.id;
}

void set_stopped(Xml& resource) {
    const std::string id(resource.get("id"));
    Xml* set = plain_set(resource, sets);
    if (set == nullptr) {
        // Before the members: the schema wants that of clones and groups.
        set = &*resource.children.insert(
            resource.children.begin(),
            Xml{std::string(sets), {{"id", fmt::format("{}-meta_attributes", id)}}, {}});
    }
    std::erase_if(set->children, [](const Xml& pair) { return pair.get("name") == "target-role"; });
    set->add({"nvpair",
              {{"id", fmt::format("{}-target-role", set->get("id"))},
               {"name", "target-role"},
               {"value", "Stopped"}},
              {}});
}

} // namespace

Removal removed_while_running(const Xml& before, const Xml& after, const ClusterState& state) {
    const Inventory now(resources_of(before));
    const Inventory later(resources_of(after));
    Removal removal;
    for (const Item& item : now.items()) {
        const ResourceState* seen = state.resource(item.id);
        if (later.knows(item.id) || item.is_fence_device() || seen == nullptr ||
            seen->running.empty()) {
            continue;
        }
        removal.primitives.push_back(item.id);
        const std::string& gone = outermost_gone(item, later);
        if (std::find(removal.resources.begin(), removal.resources.end(), gone) ==
            removal.resources.end()) {
            removal.resources.push_back(gone);
        }
    }
    return removal;
}

Xml stopped_first(const Xml& before, const Removal& removal) {
    Xml stopped = before;
    const std::function<void(Xml&)> visit = [&](Xml& element) {
        if (std::find(removal.resources.begin(), removal.resources.end(), element.get("id")) !=
            removal.resources.end()) {
            set_stopped(element);
            return;
        }
        for (Xml& child : element.children) {
            if (child.name == "primitive" || child.name == "group" || child.name == "clone" ||
                child.name == "master") {
                visit(child);
            }
        }
    };
    if (Xml* configuration = stopped.child("configuration")) {
        if (Xml* resources = configuration->child("resources")) {
            visit(*resources);
        }
    }
    return stopped;
}

std::string still_running(const Removal& removal, const ClusterState& state) {
    for (const std::string& id : removal.primitives) {
        const ResourceState* seen = state.resource(id);
        if (seen != nullptr && !seen->running.empty()) {
            return fmt::format("{} on {}", id, seen->running.front().node);
        }
    }
    return {};
}

std::optional<Xml> after_maintenance(const Xml& cib) {
    const Xml* configuration = cib.child("configuration");
    if (configuration == nullptr || configuration->child("crm_config") == nullptr) {
        return {};
    }
    Xml properties = *configuration->child("crm_config");
    bool on = false;
    for (Xml& set : properties.children) {
        for (Xml& pair : set.children) {
            if (pair.get("name") == "maintenance-mode") {
                on = on || parse_boolean(pair.get("value")).value_or(false);
                pair.set("value", "false");
            }
        }
    }
    if (!on) {
        return {};
    }
    Xml ended = cib;
    ended.ensure("configuration").ensure("crm_config") = std::move(properties);
    return ended;
}

} // namespace twinsite::site
