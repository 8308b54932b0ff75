// What the rendered DRBD options cost.
#pragma once

#include <twinsite/site/topology.hpp>

namespace twinsite::site {

/// The most that DRBD's buffers take on NODE while all of its replicas need a resync.
std::int64_t resync_buffers_mib(const Topology& topology, const Node& node);

} // namespace twinsite::site
