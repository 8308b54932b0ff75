// Reads a file or block device that may hang. A thread that waits for I/O would keep its process
// from exiting, so a detached child does the reading. At most one per path can be stuck.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>

#include <string>

namespace twinsite::probe {

/// Whether a guest could open PATH and read it, bypassing the cache. A denied permission is no
/// error, because qemu's user may have it (root_squash). Errors: timeout, and those of errno.
Status check_usable(const std::string& path, bool writable, Milliseconds timeout);

/// The same for a guest that has PATH open, and so does not need it to exist any more.
Status check_responsive(const std::string& path, Milliseconds timeout);

} // namespace twinsite::probe
