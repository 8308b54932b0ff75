// Findings about datastores.
#pragma once

#include <twinsite/site/datastore.hpp>
#include <twinsite/site/finding.hpp>

namespace twinsite::site {

void check_datastore_networks(const Topology& topology, std::vector<Finding>& findings);
/// DISK is a data disk of VM.
void check_image_disk(const Topology& topology, const Vm& vm, const Xml& disk,
                      std::vector<Finding>& findings);
void check_datastore_state(const Topology& topology, const ClusterState& state,
                           std::vector<Finding>& findings);

} // namespace twinsite::site
