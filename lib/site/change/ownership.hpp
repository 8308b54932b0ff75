// What in a CIB is ours, what is the admin's, and where the two conflict.
#pragma once

#include "lib/site/model/inventory.hpp"

#include <twinsite/base/result.hpp>
#include <twinsite/site/xml.hpp>

#include <string>
#include <string_view>
#include <unordered_set>

namespace twinsite::site {

/// The ids that the tag "twinsite" of a <configuration> lists: primitives, groups and clones.
std::unordered_set<std::string> owned_resources(const Xml& configuration);

/// Who names a remote node in the topology hands over the connection that pcs has made for it:
/// there can be no second one, and removing it would stop what runs there. Of two <resources>.
void adopt_connections(const Xml& live, const Xml& wanted, std::unordered_set<std::string>& owned);

/// Whether ITEM, or the group or clone that it is in, is in OWNED.
bool is_owned(const std::unordered_set<std::string>& owned, const Item& item);

/// Whether MEMBER is a primitive that an administrator added to GROUP, a LUN's group.
bool is_foreign_member(const Xml& group, const Xml& member);

/// A first set of that kind that applies always (one with a rule is the admin's own).
inline Xml* plain_set(Xml& element, std::string_view kind) {
    for (Xml& child : element.children) {
        if (child.name == kind && child.child("rule") == nullptr && !child.has("id-ref")) {
            return &child;
        }
    }
    return nullptr;
}

/// Error conflict when a resource of LIVE that is not in OWNED runs the same domain, mirror, target
/// or address as one in WANTED: Pacemaker would start and stop it twice. LIVE and WANTED are
/// <resources>.
Status check_conflicts(const Xml& live, const Xml& wanted,
                       const std::unordered_set<std::string>& owned);

/// Fencing levels of others with the target and index of a WANTED one: Pacemaker adds up the
/// devices of both, and all of them would have to succeed.
Status check_level_conflicts(const Xml& live, const Xml& wanted);

} // namespace twinsite::site
