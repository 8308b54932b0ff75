#include "lib/site/change/ownership.hpp"

#include "lib/site/model/inventory.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <unordered_map>

namespace twinsite::site {

namespace {

/// What only one resource may have in hand: "domain /etc/x.xml"; "" for other kinds.
std::string work_of(const Item& item) {
    std::string_view what;
    std::string_view name;
    if (item.is_vm()) {
        what = "the domain";
        name = "config";
    } else if (item.is_mirror()) {
        what = "the mirror";
        name = "drbd_resource";
    } else if (item.is_target()) {
        what = "the target";
        name = "iqn";
    } else if (item.is_address()) {
        what = "the address";
        name = "ip";
    } else {
        return {};
    }
    const std::string value = item.parameter(name);
    return value.empty() ? std::string{} : fmt::format("{} {}", what, value);
}

} // namespace

std::unordered_set<std::string> owned_resources(const Xml& configuration) {
    std::unordered_set<std::string> owned;
    const Xml* tags = configuration.child("tags");
    const Xml* tag = tags == nullptr ? nullptr : tags->child_with_id(ownership_tag);
    if (tag != nullptr) {
        for (const Xml& reference : tag->children) {
            owned.emplace(reference.get("id"));
        }
    }
    return owned;
}

void adopt_connections(const Xml& live, const Xml& wanted, std::unordered_set<std::string>& owned) {
    const Inventory there(live);
    for (const Item& item : there.items()) {
        const Xml* ours = item.is_connection() ? wanted.child_with_id(item.id) : nullptr;
        if (ours != nullptr && ours->get("type") == "remote") {
            owned.insert(item.id);
        }
    }
}

bool is_owned(const std::unordered_set<std::string>& owned, const Item& item) {
    return owned.contains(item.id) || owned.contains(item.group) || owned.contains(item.clone);
}

bool is_foreign_member(const Xml& group, const Xml& member) {
    const std::string prefix = lun_group_id("");
    if (group.name != "group" || member.name != "primitive" ||
        !group.get("id").starts_with(prefix)) {
        return false;
    }
    const std::string_view lun = group.get("id").substr(prefix.size());
    const std::string_view id = member.get("id");
    return id != address_id(lun) && id != second_address_id(lun) && id != target_id(lun);
}

Status check_conflicts(const Xml& live, const Xml& wanted,
                       const std::unordered_set<std::string>& owned) {
    std::unordered_map<std::string, std::string> ours;
    const Inventory inventory(wanted);
    for (const Item& item : inventory.items()) {
        ours.emplace(work_of(item), item.id);
    }
    ours.erase("");
    const Inventory there(live);
    for (const Item& item : there.items()) {
        if (is_owned(owned, item)) {
            continue;
        }
        const auto other = ours.find(work_of(item));
        if (other != ours.end()) {
            return fail(
                ErrorKind::conflict,
                fmt::format("the existing resource \"{}\" already manages {}, which conflicts with "
                            "twinsite's {}; remove it first (docs/admin/migration.md)",
                            printable(item.id), printable(other->first, 120), other->second));
        }
    }
    return {};
}

Status check_level_conflicts(const Xml& live, const Xml& wanted) {
    for (const Xml& theirs : live.children) {
        const auto meets = [&](const Xml& ours) {
            return ours.get("target") == theirs.get("target") &&
                   ours.get("index") == theirs.get("index");
        };
        if (!is_rendered_constraint(theirs.get("id")) &&
            std::any_of(wanted.children.begin(), wanted.children.end(), meets)) {
            return fail(ErrorKind::conflict,
                        fmt::format("the existing fencing level \"{}\" uses index {} for {}, as "
                                    "twinsite does, so Pacemaker would require the devices of "
                                    "both; remove it or give it an index above {}",
                                    theirs.get("id"), theirs.get("index"), theirs.get("target"),
                                    last_fencing_level));
        }
    }
    return {};
}

} // namespace twinsite::site
