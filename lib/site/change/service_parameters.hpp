// Adding an address's service_port or a mirror's service_addresses is never worth a restart.
#pragma once

#include <twinsite/site/xml.hpp>

namespace twinsite::site {

/// Removes the parameter from those RESOURCES that run without it in LIVE and that Pacemaker
/// cannot reload, because it has recorded no restart digest.
void defer_service_parameters(const Xml& live, Xml& resources);

} // namespace twinsite::site
