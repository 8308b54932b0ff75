// The versions of swtpm that can use a firmware volume.
#pragma once

#include <twinsite/base/result.hpp>

#include <string_view>

namespace twinsite::firmware {

/// PRINTED is the output of "swtpm --version". From 0.8 on, swtpm saves its state when it exits, so
/// the source of a migration would overwrite what the destination has written.
Status check_swtpm_version(std::string_view printed);

} // namespace twinsite::firmware
