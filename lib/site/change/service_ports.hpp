// An address's service_port only shortens a move, so adding it is never worth a restart.
#pragma once

#include <twinsite/site/xml.hpp>

namespace twinsite::site {

/// Removes the parameter from those addresses in RESOURCES that run without it in LIVE and that
/// Pacemaker cannot reload, because it has recorded no restart digest.
void defer_service_ports(const Xml& live, Xml& resources);

} // namespace twinsite::site
