// The topology's policy in the terms of Pacemaker and DRBD.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

// Whether a living cluster's options fit the isolation policy.

/// The cluster properties of these names; "" where they are not set.
struct IsolationOptions {
    std::string no_quorum_policy;
    std::string stonith_watchdog_timeout;
};

/// cluster-policy-mismatch
void check_isolation(const Topology& topology, const IsolationOptions& live,
                     std::vector<Finding>& findings);

/// DRBD's option "fencing". The kernel refuses to hold writes under protocol A
/// (ERR_STONITH_AND_PROT_A), which promises nothing about acknowledged writes anyway.
std::string_view drbd_fencing(const Lun& lun);

// "22:00-05:00" as the date specifications that Pacemaker's rules take.

/// Together they cover the window; fields as in <date_spec>, "" for any.
struct DateSpec {
    std::string hours;
    std::string minutes;

    friend bool operator==(const DateSpec&, const DateSpec&) = default;
};

/// WINDOW is HH:MM-HH:MM, as lib/config has checked it; it may pass midnight.
std::vector<DateSpec> date_specs(std::string_view window);

} // namespace twinsite::site
