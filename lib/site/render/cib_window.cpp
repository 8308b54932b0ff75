// The failback window.
#include "lib/site/model/failback_window.hpp"
#include "lib/site/render/cib_builder.hpp"

#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site::cib {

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
