// Changes the ACLs of a running LIO target whose Specification::access is set.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/target/config_tree.hpp>
#include <twinsite/target/specification.hpp>

#include <string_view>

namespace twinsite::target {

/// Makes the ACLs equal to WANTED's access list. Every removal precedes the first addition, and
/// blocks until the initiator's outstanding commands have completed.
Status enforce_access(ConfigTree& tree, const Specification& wanted, Clock& clock);

/// Of the portal group that this node serves, in the ConfigTree.
std::string portal_group_path(const Specification& wanted);

/// False if INITIATOR has no ACL.
Result<bool> has_session(ConfigTree& tree, std::string_view iqn, std::string_view initiator);
Result<bool> has_session(ConfigTree& tree, const Specification& wanted, std::string_view initiator);

/// Closes the portals and all sessions without reading the ACLs. This releases an ACL removal that
/// waits for a session which logged in at the same moment.
Status close_sessions(ConfigTree& tree, std::string_view iqn, Clock& clock);

} // namespace twinsite::target
