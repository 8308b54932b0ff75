#include "lib/site/model/inventory.hpp"

#include "lib/site/model/empty_clones.hpp"
#include "lib/site/model/pacemaker_syntax.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

namespace twinsite::site {

namespace {

using Targets = std::unordered_map<std::string_view, const Xml*>;

void collect_wanted(const Xml& element, Targets& targets) {
    if (element.has("id-ref")) {
        targets.emplace(element.get("id-ref"), nullptr);
    }
    for (const Xml& child : element.children) {
        collect_wanted(child, targets);
    }
}

void find_wanted(const Xml& element, Targets& targets) {
    const auto found = targets.find(element.get("id"));
    if (found != targets.end() && found->second == nullptr && element.name != "node") {
        found->second = &element;
    }
    for (const Xml& child : element.children) {
        find_wanted(child, targets);
    }
}

bool ends_with_type(std::string_view kind, std::string_view type) {
    return kind.ends_with(type) && kind.size() > type.size() &&
           kind[kind.size() - type.size() - 1] == ':';
}

bool is_one_of(std::string_view kind, std::initializer_list<std::string_view> types) {
    return std::any_of(types.begin(), types.end(),
                       [kind](std::string_view type) { return ends_with_type(kind, type); });
}

void add_missing(Values& values, const Values& more) {
    for (const auto& [name, value] : more) {
        values.emplace(name, value);
    }
}

std::string kind_of(const Xml& primitive) {
    const auto provider = primitive.get("provider");
    return provider.empty()
               ? fmt::format("{}:{}", primitive.get("class"), primitive.get("type"))
               : fmt::format("{}:{}:{}", primitive.get("class"), provider, primitive.get("type"));
}

bool is_collection(const Xml& element) {
    return element.name == "group" || element.name == "clone" || element.name == "master";
}

} // namespace

References::References(const Xml& configuration) {
    collect_wanted(configuration, targets_);
    if (!targets_.empty()) {
        find_wanted(configuration, targets_);
    }
}

const Xml& References::of(const Xml& element) const {
    if (!element.has("id-ref")) {
        return element;
    }
    const auto found = targets_.find(element.get("id-ref"));
    const bool fits =
        found != targets_.end() && found->second != nullptr && found->second->name == element.name;
    return fits ? *found->second : element;
}

Values References::values(const Xml& element, std::string_view set_name, bool* under_a_rule) const {
    struct Set {
        std::int64_t rank;
        const Xml* pairs;
    };
    constexpr std::string_view always_first = "cib-bootstrap-options";
    std::vector<Set> sets;
    for (const Xml& child : element.children) {
        if (child.name != set_name) {
            continue;
        }
        const Xml& set = of(child);
        if (set.child("rule") != nullptr) {
            if (under_a_rule != nullptr) {
                *under_a_rule = true;
            }
            continue;
        }
        const bool first = set.get("id") == always_first;
        sets.push_back({first ? infinite_score + 1 : score_of(set.get("score")).value_or(0), &set});
    }
    std::stable_sort(sets.begin(), sets.end(),
                     [](const Set& a, const Set& b) { return a.rank > b.rank; });
    Values values;
    for (const Set& set : sets) {
        for (const Xml& child : set.pairs->children) {
            const Xml& pair = of(child);
            const std::string_view name = child.has("name") ? child.get("name") : pair.get("name");
            if (child.name == "nvpair" && !name.empty()) {
                values.emplace(name, pair.get("value"));
            }
        }
    }
    return values;
}

Values values_of(const Xml& element, std::string_view set_name) {
    return References().values(element, set_name);
}

std::string Item::parameter(std::string_view name) const {
    const auto found = parameters.find(name);
    return found == parameters.end() ? std::string{} : found->second;
}

std::string Item::take(std::string_view name) {
    taken_.emplace_back(name);
    return parameter(name);
}

std::vector<std::string> Item::left() const {
    std::vector<std::string> names;
    for (const auto& [name, value] : parameters) {
        if (!value.empty() && std::find(taken_.begin(), taken_.end(), name) == taken_.end()) {
            names.push_back(name);
        }
    }
    return names;
}

bool Item::is_vm() const {
    return kind == "ocf:twinsite:vm" || ends_with_type(kind, "VirtualDomain");
}
bool Item::is_mirror() const {
    return kind == "ocf:twinsite:mirror" || kind == "ocf:linbit:drbd" ||
           kind == "ocf:heartbeat:drbd";
}
bool Item::is_promoted_twice() const {
    return std::any_of(meta.begin(), meta.end(), [](const auto& value) {
        return (value.first == "promoted-max" || value.first == "master-max") &&
               value.second == "2";
    });
}
bool Item::is_target() const {
    return (kind == "ocf:twinsite:iscsi-target" && !is_standby_target()) ||
           ends_with_type(kind, "iSCSITarget");
}
bool Item::is_logical_unit() const {
    return ends_with_type(kind, "iSCSILogicalUnit");
}
bool Item::is_address() const {
    return kind == "ocf:twinsite:vip" || is_one_of(kind, {"IPaddr2", "IPaddr", "IPv6addr"});
}
bool Item::is_file_system() const {
    return is_one_of(kind, {"Filesystem", "ZFS", "BTRFS"});
}
bool Item::is_volume_group() const {
    return is_one_of(kind, {"LVM", "LVM-activate", "mdraid", "Raid1", "clvm"});
}

Inventory::Inventory(const Xml& section)
    : references_(section) {
    const Xml* resources = section.name == "resources" ? &section : section.child("resources");
    if (resources == nullptr) {
        return;
    }
    for (const Xml& element : resources->children) {
        if (element.name == "template") {
            templates_.emplace(element.get("id"), &element);
        }
    }
    std::vector<const Xml*> around;
    for (const Xml& element : resources->children) {
        if (element.name != "template" && !is_of_empty_clone(element.get("id"))) {
            top_level_.emplace_back(element.get("id"));
            add(element, around);
        }
    }
    if (const Xml* tags = section.child("tags")) {
        for (const Xml& tag : tags->children) {
            add_tag(tag);
        }
    }
}

void Inventory::add_tag(const Xml& tag) {
    auto& carriers = tagged_[std::string(tag.get("id"))];
    for (const Xml& reference : tag.children) {
        if (knows(reference.get("id"))) {
            carriers.emplace_back(reference.get("id"));
        }
    }
}

void Inventory::add(const Xml& element, std::vector<const Xml*>& around) {
    if (element.name == "primitive") {
        add_primitive(element, around);
    } else if (element.name == "bundle") {
        add_bundle(element);
    } else if (is_collection(element)) {
        members_.try_emplace(std::string(element.get("id")));
        around.push_back(&element);
        for (const Xml& child : element.children) {
            add(child, around);
        }
        around.pop_back();
    }
}

void Inventory::add_primitive(const Xml& element, const std::vector<const Xml*>& around) {
    Item item;
    item.id = element.get("id");
    const auto pattern = templates_.find(element.get("template"));
    const Xml* base = pattern == templates_.end() ? nullptr : pattern->second;
    if (base != nullptr) {
        tagged_[std::string(base->get("id"))].push_back(item.id);
    }
    item.kind = kind_of(base != nullptr ? *base : element);
    const auto merged = [&](std::string_view set) {
        Values all = references_.values(element, set, &item.under_a_rule);
        if (base != nullptr) {
            add_missing(all, references_.values(*base, set, &item.under_a_rule));
        }
        return all;
    };
    item.parameters = merged("instance_attributes");
    item.meta = merged("meta_attributes");
    item.utilization = merged("utilization");
    for (const Xml* part : {&element, base}) {
        if (const Xml* own = part == nullptr ? nullptr : part->child("operations")) {
            item.operations.push_back(&references_.of(*own));
        }
    }
    members_[item.id].push_back(items_.size());
    for (auto outer = around.rbegin(); outer != around.rend(); ++outer) {
        const std::string id((*outer)->get("id"));
        ((*outer)->name == "group" ? item.group : item.clone) = id;
        const auto inherited = [&](std::string_view set) {
            return references_.values(**outer, set, &item.under_a_rule);
        };
        add_missing(item.parameters, inherited("instance_attributes"));
        add_missing(item.meta, inherited("meta_attributes"));
        members_[id].push_back(items_.size());
    }
    items_.push_back(std::move(item));
}

/// One thing, with what runs in it.
void Inventory::add_bundle(const Xml& element) {
    Item item;
    item.id = element.get("id");
    item.kind = "bundle";
    members_[item.id].push_back(items_.size());
    for (const Xml& child : element.children) {
        if (child.name == "primitive") {
            members_[std::string(child.get("id"))].push_back(items_.size());
        }
    }
    items_.push_back(std::move(item));
}

bool Inventory::knows(std::string_view id) const {
    return members_.contains(std::string(id));
}

std::vector<std::string> Inventory::meant_by(std::string_view id) const {
    if (knows(id)) {
        return {std::string(id)};
    }
    const auto found = tagged_.find(std::string(id));
    return found == tagged_.end() ? std::vector<std::string>{} : found->second;
}

const std::vector<std::size_t>& Inventory::members(std::string_view id) const {
    static const std::vector<std::size_t> none;
    const auto found = members_.find(std::string(id));
    return found == members_.end() ? none : found->second;
}

} // namespace twinsite::site
