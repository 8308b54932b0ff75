// Predictions of what a failure would do.
#pragma once

#include <twinsite/operations/environment.hpp>
#include <twinsite/operations/rvtools.hpp>
#include <twinsite/site/times.hpp>
#include <twinsite/site/what_if.hpp>

namespace twinsite::operations {

struct WhatIfRequest {
    std::vector<std::string> fail{};
    std::vector<std::string> add_vms{}; ///< "memory_mib=N,home=SITE[,name=NAME][,lun=LUN]"
    RvtoolsInput rvtools{};
};

/// From the topology alone.
struct WhatIfReport {
    site::Topology topology; ///< with the added VMs
    bool partition = false;
    site::Outcome outcome{};
    std::optional<site::Outcome> after_go_live{};
    std::optional<std::vector<site::Finding>> capacity{}; ///< only with added VMs
    std::optional<vmware::Sizing> rvtools{};
    std::vector<std::string> failed_nodes{};

    /// Whether all VMs end up running and fit.
    [[nodiscard]] bool survives() const;
};
Result<WhatIfReport> predict_failure(Environment& env, const WhatIfRequest& request);
Json to_json(const WhatIfReport& report);

/// From Pacemaker's scheduler and the current cluster state.
struct LiveWhatIfReport {
    std::string seen_from; ///< the observing site in a network partition, otherwise ""
    std::vector<site::Movement> movements;
    std::vector<std::string> vms_down;
    std::vector<std::string> vms_waiting;
    bool quorum_lost = false;
    bool needs_go_live = false;
    std::vector<std::string> failed_nodes{};
    site::Outcome outcome{};
    /// Only without a topology file: what is wrong with the configuration.
    std::optional<std::vector<site::Finding>> findings{};

    [[nodiscard]] bool survives() const {
        return vms_down.empty() && vms_waiting.empty() &&
               (!findings || site::verdict_of(*findings) == site::ClusterVerdict::ok);
    }
};
Result<LiveWhatIfReport> simulate_failure(Environment& env, const WhatIfRequest& request);
Json to_json(const LiveWhatIfReport& report);

} // namespace twinsite::operations
