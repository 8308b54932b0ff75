#include "lib/operations/status/recommended_settings.hpp"

#include <twinsite/config/stated_keys.hpp>
#include <twinsite/deploy/recommended.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace twinsite::operations {

namespace {

struct RecommendedSetting {
    std::vector<std::string> objects; ///< the paths of those in which the key has an effect
    std::string key;
    std::optional<std::int64_t> number; ///< none: the value is true
    std::string without_it;
};

std::vector<std::string> object_if(bool applies, const char* path) {
    return applies ? std::vector<std::string>{path} : std::vector<std::string>();
}

std::vector<RecommendedSetting> recommended_settings(const site::Topology& topology) {
    namespace recommended = deploy::recommended;
    std::vector<std::string> mirrors;
    std::vector<std::string> queued_mirrors; // DRBD 9 resynchronizes everything at once
    bool shared_home = false;
    for (const site::Lun& lun : topology.luns) {
        mirrors.push_back("/luns/" + lun.name + "/mirror");
        if (lun.mirror.drbd != "9") {
            queued_mirrors.push_back(mirrors.back());
        }
        shared_home |= std::ranges::count(topology.luns, lun.home, &site::Lun::home) > 1;
    }
    if (queued_mirrors.size() < 2 || std::ranges::any_of(topology.luns, [](const site::Lun& lun) {
            return lun.mirror.resync_priority > 0;
        })) {
        queued_mirrors.clear();
    }
    const bool thin = std::ranges::any_of(topology.nodes, [](const site::Node& node) {
        return node.pool.find('/') != std::string::npos;
    });
    const bool two_devices = std::ranges::any_of(
        topology.nodes, [](const site::Node& node) { return node.bmc && !node.power.empty(); });
    const auto migration = object_if(!topology.xen(), "/migration");
    return {{migration, "auto_converge", std::nullopt,
             "the migration of a guest that changes its memory quickly may never finish"},
            {migration, "max_downtime_ms", recommended::max_downtime_ms,
             "the permitted pause is not raised for a migration that does not converge"},
            {object_if(topology.policy.failback != site::Failback::manual, "/policy"),
             "failback_delay", recommended::failback_delay_s,
             "VMs and LUNs fail back at once, even to a host that keeps failing"},
            {object_if(thin, "/policy"), "thin_commit_percent", recommended::thin_commit_percent,
             "new volumes can overcommit a thin pool"},
            {object_if(two_devices, "/policy"), "pdu_before_bmc", std::nullopt,
             "fencing waits for a BMC that has lost power with its host"},
            {object_if(shared_home, "/policy"), "spread_volumes", std::nullopt,
             "the volumes of new VMs are all created on one LUN of their site"},
            {mirrors, "verify_days", recommended::verify_days,
             "the replicas are never compared, so silent corruption goes undetected"},
            {queued_mirrors, "resync_priority", recommended::resync_priority,
             "the LUNs' volumes resynchronize in turns, so each LUN regains its redundancy late"}};
}

} // namespace

Result<std::vector<site::Finding>> check_recommended_settings(const site::Topology& topology,
                                                              std::string_view text) {
    std::vector<RecommendedSetting> settings = recommended_settings(topology);
    std::set<std::string> keys;
    for (const RecommendedSetting& each : settings) {
        keys.insert(each.key);
    }
    const auto stated = TRY(config::stated_keys(text, keys));
    std::vector<site::Finding> findings;
    for (RecommendedSetting& each : settings) {
        std::erase_if(each.objects, [&](const std::string& object) {
            return stated.contains(object + "/" + each.key);
        });
        if (each.objects.empty()) {
            continue;
        }
        findings.push_back(
            {"setting-recommended", site::Severity::notice, each.objects.front() + "/" + each.key,
             each.without_it,
             fmt::format("Set \"{}\" to {}{}, as \"twinsite init\" does, or to {} to keep this.",
                         each.key, each.number ? std::to_string(*each.number) : "true",
                         each.objects.size() > 1 ? " for every LUN" : "",
                         each.number ? "0" : "false")});
    }
    return findings;
}

} // namespace twinsite::operations
