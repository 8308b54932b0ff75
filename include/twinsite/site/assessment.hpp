// The findings about a running cluster. The exit code of `status`, its page, the metrics and the
// alert rules all follow from this one list. Pure.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/site_map.hpp>
#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <optional>
#include <vector>

namespace twinsite::site {

/// What one node observes at one moment.
struct ClusterSnapshot {
    Xml cib{};
    ClusterState state{};
    std::optional<Quorum> quorum{};   ///< nothing if Corosync is unreachable
    std::optional<Arbiter> arbiter{}; ///< only under the policy "arbitrated"
    std::int64_t now = 0;             ///< seconds since 1970
};

struct ClusterAssessment {
    SiteMap map;
    std::vector<Finding> findings; ///< sorted
};

/// TOPOLOGY must outlive the result.
ClusterAssessment assess(const Topology& topology, const ClusterSnapshot& snapshot);

} // namespace twinsite::site
