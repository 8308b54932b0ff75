// The settings that `init` writes for a new cluster, and that an older topology lacks.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

namespace twinsite::operations {

/// setting-recommended, once for each key. TEXT is what TOPOLOGY was read from: a key that it
/// states is the administrator's choice, whatever its value. Pure.
Result<std::vector<site::Finding>> check_recommended_settings(const site::Topology& topology,
                                                              std::string_view text);

} // namespace twinsite::operations
