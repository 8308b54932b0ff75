// The image from which cloud-init's NoCloud data source configures a guest.
#pragma once

#include "cli/vm/commands.hpp"

#include <string>

namespace twinsite::cli {

/// The bytes of the ISO 9660 image. cloud-init configures a guest once for each INSTANCE_ID.
Result<std::string> make_seed_image(const CloudInitFiles& files, const std::string& host_name,
                                    const std::string& instance_id);

} // namespace twinsite::cli
