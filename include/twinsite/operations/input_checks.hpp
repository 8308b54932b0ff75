// Checks of the local files that a topology refers to.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

namespace twinsite::operations {

struct Environment;

/// value-rejected: a PDU model that is neither shipped nor installed on this host.
std::vector<site::Finding> check_pdu_models(const site::Topology& topology);
/// Also accepts the models in a "model_dir" that the administrator has set on a fence device.
std::vector<site::Finding> check_pdu_models(Environment& env, site::Topology topology);

/// secret-malformed. Files that cannot be read are skipped.
std::vector<site::Finding> check_secret_contents(const site::Topology& topology);

/// Reports the findings of both. Error invalid_config: a fence device could not start.
Status check_devices_and_secrets(Environment& env, const site::Topology& topology);

} // namespace twinsite::operations
