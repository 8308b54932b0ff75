#include "lib/operations/cluster/automatic_entries.hpp"

#include <twinsite/arbiter/constraint.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/lease.hpp>
#include <twinsite/site/migration_hold.hpp>

#include <algorithm>

namespace twinsite::operations {

namespace {

bool is_automatic_entry(const site::Xml& entry) {
    if (const auto lease = site::lease_of(entry)) {
        return site::is_hold_or_block(*lease);
    }
    if (entry.name == "rsc_location") {
        const std::string_view id = entry.get("id");
        return site::is_mirror_ban(id) ||
               id.starts_with(std::string(arbiter::held_vm_prefix) + site::vm_id(""));
    }
    return entry.name == "nvpair" && entry.get("name") == "last-lrm-refresh";
}

void erase_automatic_entries(site::Xml& parent) {
    std::erase_if(parent.children, is_automatic_entry);
    std::ranges::for_each(parent.children, erase_automatic_entries);
}

bool contains_id(const site::Xml& element, std::string_view id) {
    return element.get("id") == id ||
           std::ranges::any_of(element.children,
                               [&](const site::Xml& child) { return contains_id(child, id); });
}

/// The child of PARENT that corresponds to ELEMENT, or an empty element.
const site::Xml& counterpart_in(const site::Xml& parent, const site::Xml& element) {
    static const site::Xml none;
    const auto found = std::ranges::find_if(parent.children, [&](const site::Xml& each) {
        return each.name == element.name && each.get("id") == element.get("id");
    });
    return found == parent.children.end() ? none : *found;
}

void carry_over(const site::Xml& before, const site::Xml& now, const site::Xml& resources,
                site::Xml& after) {
    if (before == now) {
        return;
    }
    const auto has_child = [](const site::Xml& parent, const site::Xml& child) {
        return std::ranges::count(parent.children, child) > 0;
    };
    std::erase_if(after.children, [&](const site::Xml& entry) {
        return is_automatic_entry(entry) && has_child(before, entry) && !has_child(now, entry);
    });
    for (site::Xml& child : after.children) {
        carry_over(counterpart_in(before, child), counterpart_in(now, child), resources, child);
    }
    for (const site::Xml& entry : now.children) {
        if (is_automatic_entry(entry) && !has_child(before, entry) &&
            (!entry.has("rsc") || contains_id(resources, entry.get("rsc")))) {
            after.add(entry);
        }
    }
}

const site::Xml& section_of(const site::Xml& parent, const char* name) {
    return counterpart_in(parent, {name, {}, {}});
}

} // namespace

site::Xml without_automatic_entries(const site::Xml& cib) {
    site::Xml configuration = section_of(cib, "configuration");
    erase_automatic_entries(configuration);
    return configuration;
}

bool has_automatic_changes(const site::Xml& before, const site::Xml& now) {
    return section_of(with_automatic_changes(before, before, now), "configuration") !=
           section_of(before, "configuration");
}

site::Xml with_automatic_changes(const site::Xml& before, const site::Xml& after, site::Xml now) {
    const site::Xml& wanted = section_of(after, "configuration");
    site::Xml merged = wanted;
    carry_over(section_of(before, "configuration"), section_of(now, "configuration"),
               section_of(wanted, "resources"), merged);
    now.ensure("configuration") = std::move(merged);
    return now;
}

} // namespace twinsite::operations
