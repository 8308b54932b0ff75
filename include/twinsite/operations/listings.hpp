// The documents of the read-only commands below `vm`, `lun`, `volume` and `node`.
#pragma once

#include <twinsite/operations/environment.hpp>
#include <twinsite/site/site_map.hpp>

namespace twinsite::operations {

Result<Json> vm_listing(Environment& env);
Result<Json> lun_listing(Environment& env);
/// USAGE and POOLS query LVM on the nodes. What an unreachable node would report is null.
Result<Json> volume_listing(Environment& env, bool usage);
Result<Json> node_listing(Environment& env, bool pools);

/// One entry of each listing.
Json listed_json(const site::SiteMap& map, const site::VmEntry& vm);
Json listed_json(const site::SiteMap& map, const site::LunEntry& lun);
Json listed_json(const site::SiteMap& map, const site::NodeEntry& node);

Result<Json> vm_details(Environment& env, const std::string& name);
/// Hourly means of the last week.
Result<Json> vm_load_history(Environment& env, const std::string& name);
/// The counters of the running guest.
Result<Json> vm_load_counters(Environment& env, const std::string& name);

/// Passes EMIT the status whenever it may have changed, an error while it is unavailable, and
/// heartbeats in between, until EMIT returns false.
void follow_status(Environment& env, const std::function<bool(const Json&)>& emit);

} // namespace twinsite::operations
