// The guest's volume grants. Network disks need the parameter grant_targets for them.
#pragma once

#include "agents/vm/context.hpp"

#include <twinsite/grant/domain.hpp>

#include <string>

namespace twinsite::vm {

/// Whether a login to DISK requires a grant.
[[nodiscard]] bool needs_grant(const Context& context, const hypervisor::Disk& disk);
[[nodiscard]] bool needs_grants(const Context& context, const Definition& definition);

/// XML with new grants; every earlier instance is then locked out. Every error is a conflict, so
/// that Pacemaker tries another node.
[[nodiscard]] Result<std::string> with_new_grants(const Context& context, const std::string& xml,
                                                  const Deadline& deadline);

/// What the targets say against the running guest. A target that does not answer says nothing.
[[nodiscard]] grant::Verdict grant_verdict(const Context& context, const DomainIdentity& identity);

} // namespace twinsite::vm
