// Pacemaker's operation history: the results that the scheduler's summary leaves out.
#pragma once

#include <twinsite/site/state.hpp>
#include <twinsite/site/xml.hpp>

namespace twinsite::site {

/// Sets `failures` and `migrating` of the resources in STATE, which must describe the same CIB.
void add_action_history(ClusterState& state, const Xml& cib);

} // namespace twinsite::site
