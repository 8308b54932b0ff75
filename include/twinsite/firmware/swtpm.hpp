// The versions of swtpm that can use a firmware volume.
#pragma once

#include <twinsite/base/result.hpp>

#include <string_view>

namespace twinsite::firmware {

/// PRINTED is the output of "swtpm --version". Another version may store its state differently.
Status check_swtpm_version(std::string_view printed);

/// From 0.8 on, so the source of a migration would overwrite what the destination has written.
bool saves_state_on_exit(std::string_view printed);

} // namespace twinsite::firmware
