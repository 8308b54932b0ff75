// QEMU reads the missing end of a truncated image as zeros, and reports no error.
#pragma once

#include <twinsite/operations/environment.hpp>
#include <twinsite/operations/json.hpp>

namespace twinsite::operations {

/// INFO is what "qemu-img info" reports for the image at PATH. Reads only metadata, and not that of
/// backing files. Error invalid_config: one of its files is truncated or damaged.
Status check_image_is_whole(Environment& env, const std::string& path, const Json& info);

} // namespace twinsite::operations
