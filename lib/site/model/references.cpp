#include "lib/site/model/references.hpp"

#include "lib/site/model/pacemaker_syntax.hpp"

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

} // namespace twinsite::site
