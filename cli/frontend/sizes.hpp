// Sizes as people and twinsite write them.
#pragma once

#include <string>

namespace twinsite::cli {

/// "4 GiB" becomes "4GiB", and "1.5G" a number of KiB, rounded up. A prefix such as
/// "vda=" is kept. Any other text is returned unchanged.
std::string whole_size(const std::string& text);

} // namespace twinsite::cli
