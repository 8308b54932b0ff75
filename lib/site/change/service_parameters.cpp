#include "lib/site/change/service_parameters.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

namespace twinsite::site {

namespace {

bool is_service_parameter(const Xml& pair) {
    return pair.get("name") == "service_port" || pair.get("name") == "service_addresses";
}

bool has_service_parameter(const Xml& element) {
    return is_service_parameter(element) ||
           std::ranges::any_of(element.children, has_service_parameter);
}

bool shows_unreloadable_run(const Xml& action) {
    return action.get("id").ends_with("_last_0") && action.get("operation") != "stop" &&
           action.get("rc-code") != "7" && !action.has("op-restart-digest");
}

struct ServiceSurvey {
    std::set<std::string_view> without_parameter;
    std::set<std::string_view> unreloadable;

    void visit(const Xml& element) {
        if (element.name != "primitive" && element.name != "lrm_resource") {
            for (const Xml& child : element.children) {
                visit(child);
            }
        } else if (element.get("type") != "vip" && element.get("type") != "mirror") {
            return;
        } else if (element.name == "primitive" && !has_service_parameter(element)) {
            without_parameter.insert(element.get("id"));
        } else if (std::ranges::any_of(element.children, shows_unreloadable_run)) {
            unreloadable.insert(element.get("id"));
        }
    }
};

} // namespace

void defer_service_parameters(const Xml& live, Xml& resources) {
    ServiceSurvey survey;
    survey.visit(live);
    for (Xml& group : resources.children) {
        for (Xml& member : group.children) {
            const std::string_view id = member.get("id");
            if (survey.without_parameter.contains(id) && survey.unreloadable.contains(id)) {
                std::erase_if(member.ensure("instance_attributes").children, is_service_parameter);
            }
        }
    }
}

} // namespace twinsite::site
