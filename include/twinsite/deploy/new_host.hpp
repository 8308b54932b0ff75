// Whether a host is still as its packages left it.
#pragma once

#include <filesystem>

namespace twinsite::deploy {

/// It has no Corosync configuration, or Debian's unused sample. ROOT is "/" except in tests.
bool is_undeployed(const std::filesystem::path& root);

} // namespace twinsite::deploy
