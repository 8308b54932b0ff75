#include "twinsited/instances.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/xml/document.hpp>

namespace twinsite::daemon {

namespace {

bool names_node(const xml::Element& element, const char* attribute, const std::string& node) {
    return to_lower(element.attribute(attribute)) == to_lower(node);
}

void collect_placement(const xml::Element& parent, const std::string& node, Placement& placement) {
    for (const xml::Element& element : parent.children()) {
        if (!element.is("resource")) {
            collect_placement(element, node, placement); // a group or a clone
            continue;
        }
        const std::string id = element.attribute("id");
        const std::string resource = id.substr(0, id.find(':'));
        if (element.attribute("managed") == "true") {
            placement.managed.insert(resource);
        }
        for (const xml::Element& location : element.children("node")) {
            if (names_node(location, "name", node)) {
                placement.active.insert(resource);
            }
        }
    }
}

bool has_maintenance_attribute(const xml::Element& node) {
    for (const xml::Element& set : node.children("instance_attributes")) {
        for (const xml::Element& pair : set.children("nvpair")) {
            if (pair.attribute("name") == "maintenance" &&
                parse_boolean(pair.attribute("value")).value_or(true)) {
                return true;
            }
        }
    }
    return false;
}

} // namespace

Result<Placement> parse_placement(std::string_view text, const std::string& node) {
    const auto document = TRY(xml::parse(text));
    const xml::Element root = xml::root_of(document);
    if (!root.child("resources")) {
        return fail(ErrorKind::protocol, "crm_mon did not list the resources");
    }
    Placement placement;
    const bool has_dc = root.child("summary").child("current_dc").attribute("present") == "true";
    for (const xml::Element& each : root.child("nodes").children("node")) {
        if (names_node(each, "name", node)) {
            placement.online =
                has_dc && each.attribute("online") == "true" && each.attribute("pending") != "true";
            placement.maintenance = each.attribute("maintenance") == "true";
        }
    }
    collect_placement(root.child("resources"), node, placement);
    return placement;
}

Result<bool> is_node_in_maintenance(std::string_view text, const std::string& node) {
    const auto document = TRY(xml::parse(text));
    bool any = false;
    for (const xml::Element& each : xml::root_of(document).children("node")) {
        if (names_node(each, "uname", node)) {
            return has_maintenance_attribute(each);
        }
        any = any || has_maintenance_attribute(each);
    }
    return any;
}

void InstanceHistory::Condition::take(std::optional<bool> holds, TimePoint now,
                                      Milliseconds delay) {
    since = holds == true ? std::optional(since.value_or(now)) : std::nullopt;
    confirmed_now = since && now - *since >= delay;
    confirmed = confirmed_now || (confirmed && holds != false);
}

void InstanceHistory::take(const Sighting& sighting, TimePoint now) {
    const auto equals = [](const auto& observed, auto value) {
        return observed ? std::optional(*observed == value) : std::nullopt;
    };
    was_expected_ = was_expected_ || sighting.expected == true || sighting.arriving;
    stray_.take(equals(sighting.expected, false), now,
                was_expected_ ? probe_allowance : confirmation);
    revoked_.take(equals(sighting.grant, grant::Standing::revoked), now, confirmation);
    missing_.take(equals(sighting.grant, grant::Standing::missing), now, confirmation);
}

std::string_view InstanceHistory::problem() const {
    if (revoked_.confirmed) {
        return "revoked";
    }
    if (stray_.confirmed) {
        return "stray";
    }
    return missing_.confirmed ? "missing" : "";
}

bool InstanceHistory::is_suspect() const {
    return stray_.since || revoked_.since || missing_.since;
}

} // namespace twinsite::daemon
