#include "lib/site/importing/locations.hpp"

#include <twinsite/base/failback.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

namespace twinsite::site::importing {

namespace {

constexpr std::string_view other_form = "its rule has a form that a topology cannot express";

/// One DateSpec for each date_spec; false for times that are no daily window.
bool read_times(const Xml& element, std::vector<DateSpec>& times) {
    if (element.name == "rule") {
        return (element.get("boolean-op") == "or" || element.children.size() == 1) &&
               std::all_of(element.children.begin(), element.children.end(),
                           [&](const Xml& child) { return read_times(child, times); });
    }
    const Xml* spec = element.child("date_spec");
    if (element.name != "date_expression" || element.get("operation") != "date_spec" ||
        spec == nullptr) {
        return false;
    }
    for (const auto& [key, value] : spec->attributes) {
        if (key != "id" && key != "hours" && key != "minutes") {
            return false;
        }
    }
    times.push_back({std::string(spec->get("hours")), std::string(spec->get("minutes"))});
    return true;
}

bool is_about_time(const Xml& element) {
    return element.name == "date_expression" ||
           (element.name == "rule" &&
            std::any_of(element.children.begin(), element.children.end(), is_about_time));
}

class Judge {
public:
    Judge(const Working& work, const std::string& resource, RuleVerdict& verdict)
        : work_(work)
        , resource_(resource)
        , verdict_(verdict) {}

    /// Whether ELEMENT, an expression or a rule, holds on the topology's node NTH.
    bool holds(const Xml& element, std::size_t nth) {
        if (element.name == "expression") {
            return compare(element, nth);
        }
        if (element.name != "rule") {
            verdict_.why_not = other_form;
            return false;
        }
        const bool any = element.get("boolean-op") == "or";
        const auto holds_here = [&](const Xml& child) { return holds(child, nth); };
        return any ? std::any_of(element.children.begin(), element.children.end(), holds_here)
                   : std::all_of(element.children.begin(), element.children.end(), holds_here);
    }

private:
    const Working& work_;
    const std::string& resource_;
    RuleVerdict& verdict_;

    /// A literal, or the value of a parameter or meta attribute of the resource.
    [[nodiscard]] std::string wanted(const Xml& expression) const {
        const std::string_view source = expression.get("value-source");
        std::string value(expression.get("value"));
        const auto& members = work_.inventory.members(resource_);
        if ((source != "meta" && source != "param") || members.empty()) {
            return value;
        }
        const Item& item = work_.inventory.items()[members.front()];
        const Values& values = source == "meta" ? item.meta : item.parameters;
        const auto found = values.find(value);
        return found == values.end() ? std::string{} : found->second;
    }

    bool compare(const Xml& expression, std::size_t nth) {
        const std::string_view attribute = expression.get("attribute");
        const std::string_view operation = expression.get("operation");
        if (attribute.starts_with(failback::attribute_prefix)) {
            return operation == "not_defined"; // only set for a while after a failure
        }
        if (!work_.known_attributes.contains(
                attribute)) { // it is set while the cluster runs, as pingd is
            verdict_.why_not =
                fmt::format("its rule tests the node attribute \"{}\"", printable(attribute));
            return false;
        }
        verdict_.by_name = verdict_.by_name || attribute == "#uname" || attribute == "#id";
        const Values& values = work_.node_attributes[nth];
        const auto found = values.find(attribute);
        const bool defined = found != values.end();
        if (operation == "defined" || operation == "not_defined") {
            return defined == (operation == "defined");
        }
        const std::string value = wanted(expression);
        const bool same = defined && to_lower(found->second) == to_lower(value);
        if (operation == "eq") {
            return same;
        }
        if (operation == "ne") {
            verdict_.excludes = true;
            return !same;
        }
        return defined && in_order(operation, expression.get("type"), found->second, value);
    }

    bool in_order(std::string_view operation, std::string_view type, const std::string& mine,
                  const std::string& value) {
        const bool less_or_more =
            operation == "lt" || operation == "lte" || operation == "gt" || operation == "gte";
        if (!less_or_more || type == "version") {
            verdict_.why_not =
                fmt::format("its rule uses the operation \"{}\"", printable(operation));
            return false;
        }
        const double difference =
            type == "string"
                ? static_cast<double>(to_lower(mine).compare(to_lower(value)))
                : std::strtod(mine.c_str(), nullptr) - std::strtod(value.c_str(), nullptr);
        return operation == "lt"    ? difference < 0
               : operation == "lte" ? difference <= 0
               : operation == "gt"  ? difference > 0
                                    : difference >= 0;
    }
};

} // namespace

RuleVerdict judge_rule(const Working& work, const Xml& rule, const std::string& resource) {
    RuleVerdict verdict;
    if (rule.has("score-attribute") || rule.has("score-attribute-mangle")) {
        verdict.why_not = other_form;
        return verdict;
    }
    Xml about_nodes{"rule", {{"boolean-op", std::string(rule.get("boolean-op"))}}, {}};
    for (const Xml& child : rule.children) {
        if (!is_about_time(child)) {
            about_nodes.add(child);
        } else if (!verdict.times.empty() || !read_times(child, verdict.times)) {
            verdict.why_not = other_form; // two that must both hold are no window either
        }
    }
    const bool any = rule.get("boolean-op") == "or";
    if (about_nodes.children.empty() || (any && !verdict.times.empty())) {
        verdict.why_not = other_form;
    }
    Judge judge(work, resource, verdict);
    for (std::size_t i = 0; i < work.topology.nodes.size() && verdict.why_not.empty(); ++i) {
        if (judge.holds(about_nodes, i)) {
            verdict.nodes.push_back(i);
        }
    }
    return verdict;
}

namespace {

struct Pattern {
    std::vector<std::string> pieces; ///< plain text, with anything between them
    bool from_the_start = false;
    bool to_the_end = false;

    [[nodiscard]] bool fits(std::string_view id) const {
        std::size_t at = 0;
        for (std::size_t i = 0; i < pieces.size(); ++i) {
            const std::string& piece = pieces[i];
            const bool last = i + 1 == pieces.size();
            if (i == 0 && from_the_start) {
                if (!id.starts_with(piece)) {
                    return false;
                }
                at = piece.size();
            } else if (!(last && to_the_end)) {
                const auto found = id.find(piece, at);
                if (found == std::string_view::npos) {
                    return false;
                }
                at = found + piece.size();
            }
            if (last && to_the_end) {
                const bool anchored = i == 0 && from_the_start;
                return anchored ? id == piece
                                : id.size() >= at + piece.size() && id.ends_with(piece);
            }
        }
        return true;
    }
};

std::optional<Pattern> understood(std::string_view text) {
    Pattern pattern;
    if (text.starts_with('^')) {
        pattern.from_the_start = true;
        text.remove_prefix(1);
    }
    if (text.ends_with('$')) {
        pattern.to_the_end = true;
        text.remove_suffix(1);
    }
    std::string piece;
    while (!text.empty()) {
        if (text.starts_with(".*")) {
            pattern.pieces.push_back(std::move(piece));
            piece.clear();
            text.remove_prefix(2);
        } else if (text.find_first_of("^$*+?()[]{}|\\.") == 0) {
            return std::nullopt;
        } else {
            piece += text.front();
            text.remove_prefix(1);
        }
    }
    pattern.pieces.push_back(std::move(piece));
    return pattern;
}

} // namespace

std::optional<std::vector<std::string>> resources_matching(std::string_view pattern,
                                                           std::span<const std::string> ids) {
    const bool others = pattern.starts_with('!');
    const auto wanted = understood(pattern.substr(others ? 1 : 0));
    if (!wanted) {
        return std::nullopt;
    }
    std::vector<std::string> matching;
    std::copy_if(ids.begin(), ids.end(), std::back_inserter(matching),
                 [&](const std::string& id) { return wanted->fits(id) != others; });
    return matching;
}

namespace {

/// What draws one resource to a node.
struct Draw {
    std::int64_t sum = 0;
    std::int64_t unpromoted = 0; ///< without what is for the role Promoted only
};

/// Pacemaker looks for a resource only where an "exclusive" constraint names a node, if one does.
Draw draw(const Working& work, const std::vector<std::size_t>& mine, const Node& node) {
    Draw here;
    bool exclusive = false;
    bool named = false;
    for (const std::size_t index : mine) {
        const Preference& each = work.preferences[index];
        const bool is_here = each.site.empty() ? each.node == node.name : each.site == node.site;
        const bool only = each.discovery == "exclusive" && each.times.empty();
        exclusive = exclusive || only;
        named = named || (only && is_here);
        if (is_here && each.times.empty()) {
            here.sum = add_scores(here.sum, each.score);
            here.unpromoted = add_scores(here.unpromoted, each.promoted ? 0 : each.score);
        }
    }
    return exclusive && !named ? Draw{-infinity, -infinity} : here;
}

/// -INFINITY where one of COMPANIONS cannot be. A copy that cannot run is not promoted either.
std::int64_t score_on(const Working& work, const Companions& companions, const Node& node) {
    std::int64_t sum = 0;
    for (const std::size_t nth : companions.luns) {
        const Lun& lun = work.topology.luns[nth];
        const Draw mine = draw(work, work.preferences_of_lun[nth], node);
        const bool has_copy = lun.replicas().empty() || lun.has_replica_on(node.name);
        sum = add_scores(sum, has_copy && mine.unpromoted >= 0 ? mine.sum : -infinity);
    }
    for (const std::size_t nth : companions.vms) {
        const std::int64_t mine = draw(work, work.preferences_of_vm[nth], node).sum;
        const bool is_there = node.compute && mine > -infinity;
        // A copy is promoted where its VMs want to be, and not where they cannot be.
        const std::int64_t counts =
            companions.luns.empty() ? mine : std::max<std::int64_t>(mine, 0);
        sum = add_scores(sum, is_there ? counts : -infinity);
    }
    return sum;
}

} // namespace

std::int64_t add_scores(std::int64_t one, std::int64_t other) {
    return one == -infinity || other == -infinity
               ? -infinity
               : std::clamp(one == infinity || other == infinity ? infinity : one + other,
                            -infinity, infinity);
}

SiteScores scores_of(const Working& work, const Companions& companions, const SiteScores& more) {
    SiteScores best;
    for (const Node& node : work.topology.nodes) {
        const auto drawn = more.find(node.site);
        const std::int64_t sum =
            add_scores(score_on(work, companions, node), drawn == more.end() ? 0 : drawn->second);
        if (sum >= 0) { // Pacemaker runs nothing where it has less
            const auto [at, fresh] = best.emplace(node.site, sum);
            at->second = std::max(at->second, sum);
        }
    }
    return best;
}

SiteScores scores_of_lun(const Working& work, std::size_t lun) {
    return scores_of(work, {{lun}, {}});
}

SiteScores scores_of_vm(const Working& work, std::size_t vm) {
    return scores_of(work, {{}, {vm}});
}

std::int64_t drawn_home(const SiteScores& scores, std::string_view home) {
    const auto mine = scores.find(home);
    std::int64_t others = -infinity;
    for (const auto& [site, score] : scores) {
        others = site == home ? others : std::max(others, score);
    }
    return mine == scores.end() ? 0 : std::max<std::int64_t>(0, add_scores(mine->second, -others));
}

} // namespace twinsite::site::importing
