// From migrate_to until migrate_from a guest runs on a host where Pacemaker has done nothing with
// it, and Pacemaker may forget that. So the cluster is told beforehand, and every stop and start
// settles what was left open (docs/dev/decisions/0089). Outside of Pacemaker all this does nothing.
#pragma once

#include "agents/vm/context.hpp"

#include <string>
#include <vector>

namespace twinsite::vm {

/// A migration's target, as this node's CIB has it.
enum class Standing {
    online,
    stopping_guest, ///< online, and Pacemaker's stop of this resource is under way there
    leaving,        ///< it was told to shut down, so it may never be probed
    down,           ///< fenced, or shut down
    unknown,        ///< lost and not fenced, joining, or the CIB does not say
};

/// Of the resource RESOURCE's target, from its <node_state>; pure.
[[nodiscard]] Standing standing_of(std::string_view node_state, std::string_view resource);

/// Those that are connected, of the <node_state>s in what `cibadmin --xpath` printed; pure.
[[nodiscard]] std::vector<std::string> remote_nodes_in(std::string_view node_states);

/// Before a migration. Error: TARGET may not have heard of it, so the guest must stay.
[[nodiscard]] Status announce_handover(const Context& context, const std::string& target);

/// Pacemaker runs an action on this host, which has the guest: nothing is open any more.
void close_handover(const Context& context);

/// After the guest has arrived from SOURCE: has Pacemaker probe that host instead of stopping the
/// resource there.
void settle_source_by_probe(const Context& context, const std::string& source);

/// After the guest is gone from here: has Pacemaker find it on a target that never confirmed it.
/// Cannot fail, because what is left open keeps a start from running it twice.
void settle_handover_after_stop(const Context& context, const DomainIdentity& identity);

/// Before the guest is created here: ends it on a target that never confirmed it. Error: it may
/// still run there at DEADLINE.
[[nodiscard]] Status settle_handover_before_start(const Context& context,
                                                  const DomainIdentity& identity,
                                                  const Deadline& deadline);

} // namespace twinsite::vm
