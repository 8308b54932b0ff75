#include "placement.hpp"

#include <twinsite/arbiter/constraint.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::fencing {

namespace {

constexpr std::string_view held = arbiter::held_vm_prefix;

void for_each_resource(xml::Element within, const auto& use) {
    for (const xml::Element& element : within.children()) {
        if (element.is("resource")) {
            use(element);
        } else { // a group, a clone, a bundle's replica
            for_each_resource(element, use);
        }
    }
}

Result<xml::Element> root_named(const xml::Document& document, std::string_view name) {
    const xml::Element root = xml::root_of(document);
    return root.is(name) ? Result<xml::Element>(root)
                         : fail(ErrorKind::protocol, fmt::format("there is no <{}>", name));
}

} // namespace

Result<Placement> Placement::read(std::string_view text) {
    const auto document = TRY(xml::parse(text));
    const xml::Element root = xml::root_of(document);
    if (!root.child("nodes") || !root.child("resources")) {
        return fail(ErrorKind::protocol, "cannot read the resource locations from crm_mon");
    }
    Placement placement;
    for (const xml::Element& node : root.child("nodes").children("node")) {
        if (node.attribute("online") == "true") {
            placement.online_.insert(node.attribute("name"));
        }
        if (node.attribute("unclean") == "true") {
            placement.unclean_.insert(node.attribute("name"));
        }
    }
    for_each_resource(root.child("resources"), [&](const xml::Element& resource) {
        const std::string role = resource.attribute("role");
        for (const xml::Element& node : resource.children("node")) {
            placement.entries_.push_back({resource.attribute("id"), node.attribute("name"),
                                          role == "Promoted" || role == "Master"});
        }
    });
    return placement;
}

std::vector<std::string> Placement::resources_on(std::string_view host) const {
    std::vector<std::string> ids;
    for (const Entry& entry : entries_) {
        if (entry.host == host) {
            ids.push_back(entry.resource);
        }
    }
    return ids;
}

bool Placement::is_promoted(std::string_view resource, std::string_view host) const {
    return std::any_of(entries_.begin(), entries_.end(), [&](const Entry& entry) {
        return entry.promoted && entry.resource == resource && entry.host == host;
    });
}

bool Placement::may_be_promoted_here(std::string_view mirror) const {
    bool lost_copy = false;
    for (const Entry& entry : entries_) {
        if (entry.resource != mirror) {
            continue;
        }
        const bool lost = !online_.contains(entry.host);
        if (entry.promoted) {
            return !lost;
        }
        lost_copy = lost_copy || lost;
    }
    return lost_copy;
}

Result<bool> operator_requests_fencing(std::string_view status, std::string_view host) {
    const auto document = TRY(xml::parse(status));
    const auto events = xml::root_of(document).child("fence_history").children("fence_event");
    return std::ranges::any_of(events, [&](const xml::Element& event) {
        const std::string client = event.attribute("client");
        return event.attribute("target") == host && event.attribute("status") == "pending" &&
               client.starts_with("stonith_admin.") && !client.starts_with("stonith_admin.fence_");
    });
}

std::string constraint_for(const std::string& resource, const std::string& host) {
    return fmt::format(R"(<rsc_location id="{0}{1}" rsc="{1}">)"
                       R"(<rule id="{0}{1}-rule" score="-INFINITY">)"
                       R"(<expression id="{0}{1}-host" attribute="#uname" operation="ne" )"
                       R"(value="{2}"/></rule></rsc_location>)",
                       held, resource, host);
}

Result<std::vector<HeldVm>> held_vms(std::string_view constraints) {
    const auto document = TRY(xml::parse(constraints));
    const xml::Element root = TRY(root_named(document, "constraints"));
    std::vector<HeldVm> vms;
    for (const xml::Element& location : root.children("rsc_location")) {
        const std::string id = location.attribute("id");
        if (id.starts_with(held) && id.substr(held.size()).starts_with(site::vm_id(""))) {
            vms.push_back({id, location.child("rule").child("expression").attribute("value"),
                           id.substr(held.size() + site::vm_id("").size())});
        }
    }
    return vms;
}

} // namespace twinsite::fencing
