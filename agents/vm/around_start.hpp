// What is prepared before a guest starts on this host, and done once it has arrived.
#pragma once

#include "agents/vm/context.hpp"

namespace twinsite::vm {

Status start_networks_and_pools(const Context& context, const Definition& definition,
                                const Deadline& deadline);

/// libvirt starts no guest while the overlay of a <transient/> disk is there, and a host that
/// dies leaves it.
void remove_transient_overlays(const Definition& definition);

ocf::Outcome finish_start(const Context& context, const Definition& definition);

/// Of a running guest. Error: the process that serves its firmware volume has died.
Status check_firmware_state(const Definition& definition);

} // namespace twinsite::vm
