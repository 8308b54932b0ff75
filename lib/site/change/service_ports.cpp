#include "lib/site/change/service_ports.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

namespace twinsite::site {

namespace {

bool is_service_port(const Xml& pair) {
    return pair.get("name") == "service_port";
}

bool has_service_port(const Xml& element) {
    return is_service_port(element) || std::ranges::any_of(element.children, has_service_port);
}

bool shows_unreloadable_run(const Xml& action) {
    return action.get("id").ends_with("_last_0") && action.get("operation") != "stop" &&
           action.get("rc-code") != "7" && !action.has("op-restart-digest");
}

struct AddressSurvey {
    std::set<std::string_view> without_port;
    std::set<std::string_view> unreloadable;

    void visit(const Xml& element) {
        if (element.name != "primitive" && element.name != "lrm_resource") {
            for (const Xml& child : element.children) {
                visit(child);
            }
        } else if (element.get("type") != "vip") {
            return;
        } else if (element.name == "primitive" && !has_service_port(element)) {
            without_port.insert(element.get("id"));
        } else if (std::ranges::any_of(element.children, shows_unreloadable_run)) {
            unreloadable.insert(element.get("id"));
        }
    }
};

} // namespace

void defer_service_ports(const Xml& live, Xml& resources) {
    AddressSurvey addresses;
    addresses.visit(live);
    for (Xml& group : resources.children) {
        for (Xml& member : group.children) {
            const std::string_view id = member.get("id");
            if (addresses.without_port.contains(id) && addresses.unreloadable.contains(id)) {
                std::erase_if(member.ensure("instance_attributes").children, is_service_port);
            }
        }
    }
}

} // namespace twinsite::site
