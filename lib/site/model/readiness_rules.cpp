#include "lib/site/model/readiness_rules.hpp"

#include "lib/site/model/quoting.hpp"

#include <twinsite/base/readiness.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

Xml rule_for_resources(const std::string& id, std::vector<std::string> resources, int score,
                       std::string_view operation, std::vector<Xml> conditions) {
    std::ranges::sort(resources);
    Xml constraint{"rsc_location",
                   {{"id", id}, {"rsc-pattern", fmt::format("^({})$", alternatives(resources))}},
                   {}};
    constraint.add({"rule",
                    {{"id", id + ".rule"},
                     {"boolean-op", std::string(operation)},
                     {"score", std::to_string(score)}},
                    std::move(conditions)});
    return constraint;
}

Xml attribute_expression(const std::string& id, std::string_view attribute,
                         std::string_view operation, std::string_view value) {
    return {"expression",
            {{"id", id},
             {"attribute", std::string(attribute)},
             {"operation", std::string(operation)},
             {"value", std::string(value)}},
            {}};
}

Xml while_not_ready(const std::string& id, const std::string& host) {
    const Xml states{
        "rule",
        {{"id", id + ".states"}, {"boolean-op", "or"}},
        {attribute_expression(id + ".settling", readiness::attribute, "eq", readiness::settling),
         attribute_expression(id + ".unready", readiness::attribute, "eq", readiness::unready)}};
    return {"rule",
            {{"id", id + ".not-ready"}, {"boolean-op", "and"}},
            {attribute_expression(id + ".host", "#uname", "eq", host), states}};
}

} // namespace twinsite::site
