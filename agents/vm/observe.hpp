// What libvirt and the process table say of a domain.
#pragma once

#include "agents/vm/context.hpp"

namespace twinsite::vm {

[[nodiscard]] Observation observe(const Context& context, const DomainIdentity& identity,
                                  const Deadline& deadline);

/// The domain as it runs, which its file may not say. Errors: the daemon's.
[[nodiscard]] Result<Definition> running_definition(const Context& context,
                                                    const DomainIdentity& identity,
                                                    const Deadline& deadline);

/// The name of another resource's guest that runs here with this UUID, since its file was
/// copied; "" when there is none, or when it has this guest's disks.
[[nodiscard]] std::string copied_from(const Context& context, const DomainIdentity& identity);

/// Look until the verdict is neither settling nor, with DAEMON_TOO, given without the daemon.
[[nodiscard]] Observation observe_settled(const Context& context, const DomainIdentity& identity,
                                          const Deadline& deadline, bool daemon_too);

} // namespace twinsite::vm
