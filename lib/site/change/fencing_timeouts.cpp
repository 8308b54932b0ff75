#include "lib/site/model/pacemaker_syntax.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/corosync_text.hpp>
#include <twinsite/site/preserved.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// Calls VISIT with each pair that sets the cluster option NAME, under either of its names.
void visit_cluster_option(auto& cib, std::string_view name, const auto& visit) {
    auto* configuration = cib.child("configuration");
    auto* options = configuration == nullptr ? nullptr : configuration->child("crm_config");
    auto* set = options == nullptr ? nullptr : options->child_with_id("cib-bootstrap-options");
    if (set == nullptr) {
        return;
    }
    for (auto& pair : set->children) {
        if (older_name(pair.get("name")) == name) {
            visit(pair);
        }
    }
}

/// 0 when it is not set.
std::int64_t timeout_option_ms(const Xml& cib, std::string_view name) {
    std::int64_t longest = 0;
    visit_cluster_option(cib, name, [&](const Xml& pair) {
        longest = std::max(longest, milliseconds_in(pair.get("value")).value_or(0));
    });
    return longest;
}

} // namespace

std::int64_t self_fencing_excess_ms(const Topology& topology, std::string_view corosync_conf,
                                    std::optional<std::int64_t> sbd_timeout_s) {
    constexpr std::int64_t default_sync_timeout_ms = 30'000; // corosync-qdevice(8)
    const CorosyncText text = parse_corosync_text(corosync_conf);
    const std::int64_t device_ms =
        text.value("quorum.device", "model").empty()
            ? 0
            : parse_integer(text.value("quorum.device", "sync_timeout"), 0, INT32_MAX)
                  .value_or(default_sync_timeout_ms);
    return std::max<std::int64_t>(device_ms - times(topology).witness_ms, 0) +
           std::max<std::int64_t>(sbd_timeout_s.value_or(0) - sbd_watchdog_timeout_s, 0) * 1'000;
}

void preserve_fencing_timeouts(const Xml& before, Xml& after,
                               std::optional<std::int64_t> excess_ms) {
    for (const char* name : {"stonith-watchdog-timeout", "stonith-timeout"}) {
        const std::int64_t current = timeout_option_ms(before, name);
        const std::int64_t planned = timeout_option_ms(after, name);
        const std::int64_t kept = excess_ms ? std::min(current, planned + *excess_ms) : current;
        if (kept > planned) {
            visit_cluster_option(after, name, [&](Xml& pair) {
                pair.set("value", fmt::format("{}s", (kept + 999) / 1'000));
            });
        }
    }
}

std::vector<std::string> preserved_timeouts(const Topology& topology, const Xml& cib) {
    if (topology.policy.isolation == Isolation::keep_home) {
        return {};
    }
    std::vector<std::string> notes;
    for (const auto& [name, needed_s] :
         {std::pair("stonith-watchdog-timeout", times(topology).watchdog_timeout_seconds()),
          std::pair("stonith-timeout", fencing_timeout_s(topology))}) {
        if (const std::int64_t set_s = timeout_option_ms(cib, name) / 1'000; set_s > needed_s) {
            notes.push_back(fmt::format(
                "{} is held at {}s instead of {}s until Corosync and sbd are known to use the "
                "topology's timeouts. On a cluster member, run \"twinsite sync\" and apply again.",
                name, set_s, needed_s));
        }
    }
    return notes;
}

} // namespace twinsite::site
