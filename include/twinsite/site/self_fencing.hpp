// Whether a node can self-fence in the time that the other nodes assume.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::site {

/// As reported by twinsite-watchdog; unknown if that is not running.
enum class WatchdogHolder { unknown, twinsite, sbd };

/// For a NODE that runs the cluster. Includes check_sbd() where sbd is in use.
std::vector<Finding> check_self_fencing(const Topology& topology, const std::string& node,
                                        WatchdogHolder holder,
                                        std::optional<std::int64_t> sbd_timeout_s);

} // namespace twinsite::site
