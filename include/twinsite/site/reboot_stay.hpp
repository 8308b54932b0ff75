// While a storage host reboots, its LUNs run in the other site. Their VMs stay at home meanwhile,
// instead of migrating there and back.
#pragma once

#include <twinsite/site/site_map.hpp>
#include <twinsite/site/xml.hpp>

namespace twinsite::site {

/// Adds a leased constraint to CIB for each LUN that NODE serves at home, and that will fail over
/// and back by itself. Returns their names. NOW is Unix time.
std::vector<std::string> add_reboot_stays(Xml& cib, const Topology& topology, const SiteMap& map,
                                          const std::string& node, std::int64_t now);

/// The Unix time at which the VMs of LUN follow it after all. It may have passed.
std::optional<std::int64_t> reboot_stay_end(const Xml& cib, const std::string& lun);

} // namespace twinsite::site
