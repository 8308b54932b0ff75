// Which hosts and replicas could take over now.
#pragma once

#include <twinsite/site/site_map.hpp>

namespace twinsite::site {

/// Whether NODE could start a VM now.
bool is_available(const NodeEntry& node);
/// HOME, or the other site while HOME has no available host.
std::string present_home(const SiteMap& map, const std::string& home);
/// "", or a LUN with VMs that has no usable replica outside LOST, which is a site or a node.
std::string lun_lost_with(const SiteMap& map, std::string_view lost);

} // namespace twinsite::site
