// Checks of the local files that a topology refers to.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

namespace twinsite::operations {

/// value-rejected: a PDU model that is neither shipped nor installed on this host.
std::vector<site::Finding> check_pdu_models(const site::Topology& topology);

/// secret-malformed. Files that cannot be read are skipped.
std::vector<site::Finding> check_secret_contents(const site::Topology& topology);

} // namespace twinsite::operations
