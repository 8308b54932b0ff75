// What a stop keeps of a guest: its memory and its configuration.
#pragma once

#include "agents/vm/context.hpp"
#include "agents/vm/state_file.hpp"

namespace twinsite::vm {

[[nodiscard]] StateFile state_file(const Context& context, const DomainIdentity& identity);

/// The guest is active: a saved state of it is older than its disks, and must never go on.
void set_stale_state_aside(const Context& context, const DomainIdentity& identity);

/// Of a guest that runs: what libvirt itself saved of it is older than its disks.
void drop_managed_save(const Context& context, const DomainIdentity& identity);

/// Whether the file is another one now.
bool save_configuration(const Context& context, const DomainIdentity& identity);

/// Save the guest's memory instead of shutting it down; false: do it the usual way.
bool save_state(const Context& context, const DomainIdentity& identity);

} // namespace twinsite::vm
