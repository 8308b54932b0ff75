// When a probe finds a resource running, Pacemaker records it twice, once without the restart
// digest. That entry turns the next reload into a restart (pcmk__check_action_config).
#pragma once

#include <twinsite/site/xml.hpp>

#include <string>
#include <vector>

namespace twinsite::site {

/// Erases those entries of LUN addresses and targets from CIB, and returns an XPath for each.
/// VMs keep theirs: an election restores the entries, which must not restart a guest unannounced.
std::vector<std::string> erase_duplicate_probes(Xml& cib);

} // namespace twinsite::site
