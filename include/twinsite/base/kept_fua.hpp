// Release 0.1.0 advertised FUA, and LIO rejects FUA writes on a target that does not. Initiators
// that connected to such a target keep sending them, also after it has moved to an upgraded node.
#pragma once

namespace twinsite {

/// While this file exists, the node's LIO targets default to emulate_fua_write=1. The package
/// creates it in an upgrade from 0.1.0. Its content is ignored.
inline constexpr const char* kept_fua_file = "/etc/twinsite/keep-fua";

} // namespace twinsite
