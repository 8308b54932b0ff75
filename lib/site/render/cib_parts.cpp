#include "lib/site/render/cib_parts.hpp"

#include "lib/site/model/policy.hpp"

#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site::cib {

void add_pairs(Xml& parent, std::string_view kind, std::string_view id, const Pairs& pairs) {
    Xml set{std::string(kind), {{"id", std::string(id)}}, {}};
    set.children.reserve(pairs.size());
    for (const auto& [name, value] : pairs) {
        if (!value.empty()) {
            set.add({"nvpair",
                     {{"id", fmt::format("{}-{}", id, name)}, {"name", name}, {"value", value}},
                     {}});
        }
    }
    if (!set.children.empty()) {
        parent.add(std::move(set));
    }
}

void add_operations(Xml& primitive, const std::vector<Operation>& operations) {
    const std::string resource(primitive.get("id"));
    Xml& list = primitive.add({"operations", {}, {}});
    list.children.reserve(operations.size());
    for (const Operation& operation : operations) {
        Xml& op =
            list.add({"op",
                      {{"id", operation.id.empty() ? fmt::format("{}-{}-interval-{}", resource,
                                                                 operation.name, operation.interval)
                                                   : operation.id},
                       {"name", operation.name},
                       {"interval", operation.interval},
                       {"timeout", operation.timeout}},
                      {}});
        if (!operation.role.empty()) {
            op.set("role", operation.role);
        }
        if (!operation.on_fail.empty()) {
            op.set("on-fail", operation.on_fail);
        }
        if (!operation.check_level.empty()) {
            add_pairs(op, "instance_attributes",
                      fmt::format("{}-instance_attributes", op.get("id")),
                      {{"OCF_CHECK_LEVEL", operation.check_level}});
        }
    }
}

Xml primitive(std::string_view id, std::string_view klass, std::string_view provider,
              std::string_view type) {
    Xml xml{"primitive", {{"id", std::string(id)}, {"class", std::string(klass)}}, {}};
    if (!provider.empty()) {
        xml.set("provider", provider);
    }
    xml.set("type", type);
    xml.children.reserve(4); // two or three sets of pairs, and the operations
    return xml;
}

Xml empty_clone(const std::string& id, const Pairs& utilization, const std::string& priority) {
    Xml member = primitive(id, "ocf", "pacemaker", "Dummy");
    // pcs would add a monitor of its own.
    add_operations(member, {{.name = "monitor", .interval = "10s", .timeout = "20s"}});
    add_pairs(member, "utilization", id + "-utilization", utilization);
    Xml clone{"clone", {{"id", id + "-clone"}}, {}};
    clone.add(std::move(member));
    add_pairs(clone, "meta_attributes", id + "-clone-meta_attributes",
              {{"clone-max", "0"}, {"priority", priority}});
    return clone;
}

Xml location(std::string_view id, std::string_view resource, std::string_view node,
             std::string_view score) {
    return {"rsc_location",
            {{"id", std::string(id)},
             {"rsc", std::string(resource)},
             {"node", std::string(node)},
             {"score", std::string(score)}},
            {}};
}

Xml only_on(const std::string& id, const std::string& resource,
            const std::vector<std::string>& nodes) {
    Xml rule{"rule",
             {{"id", fmt::format("{}-rule", id)}, {"boolean-op", "and"}, {"score", "-INFINITY"}},
             {}};
    std::size_t nth = 0;
    for (const std::string& node : nodes) {
        rule.add(
            {"expression",
             {{"id", fmt::format("{}-rule-expr{}", id, nth == 0 ? "" : fmt::format("-{}", nth))},
              {"attribute", "#uname"},
              {"operation", "ne"},
              {"value", node}},
             {}});
        ++nth;
    }
    Xml constraint{"rsc_location", {{"id", id}, {"rsc", resource}}, {}};
    constraint.add(std::move(rule));
    return constraint;
}

Xml site_preference(const std::string& id, const Preference& home) {
    Xml constraint{"rsc_location", {{"id", id}, {"rsc", home.resource}}, {}};
    Xml& rule = constraint.add({"rule", {{"id", fmt::format("{}-rule", id)}}, {}});
    if (!home.role.empty()) {
        rule.set("role", home.role);
    }
    rule.set("score", std::to_string(home.score));
    rule.add({"expression",
              {{"id", fmt::format("{}-rule-expr", id)},
               {"attribute", std::string(site_attribute)},
               {"operation", "eq"},
               {"value", home.site}},
              {}});
    return constraint;
}

Xml at_home(const Preference& home) {
    return site_preference(fmt::format("{}home-{}", constraint_prefix, home.resource), home);
}

// The failback window.

Xml home_in_window(const Preference& home, std::string_view window) {
    const std::string id = fmt::format("{}window-{}", constraint_prefix, home.resource);
    Xml constraint = site_preference(id, home);
    Xml& rule = constraint.children.front();
    const auto score = std::ranges::find_if(rule.attributes,
                                            [](const auto& each) { return each.first == "score"; });
    rule.attributes.emplace(score, "boolean-op", "and");
    Xml& times =
        rule.add({"rule", {{"id", fmt::format("{}-rule-rule", id)}, {"boolean-op", "or"}}, {}});
    std::size_t nth = 0;
    for (const DateSpec& spec : date_specs(window)) {
        const std::string expression =
            fmt::format("{}-rule-rule-expr{}", id, nth == 0 ? "" : fmt::format("-{}", nth));
        ++nth;
        Xml& date =
            times.add({"date_expression", {{"id", expression}, {"operation", "date_spec"}}, {}});
        Xml& fields = date.add({"date_spec", {{"id", fmt::format("{}-datespec", expression)}}, {}});
        fields.set("hours", spec.hours);
        if (!spec.minutes.empty()) {
            fields.set("minutes", spec.minutes);
        }
    }
    return constraint;
}

} // namespace twinsite::site::cib
