// What an administrator has to set on a server that uses an exported volume. Pure.
#pragma once

#include <twinsite/operations/json.hpp>
#include <twinsite/operations/names.hpp>

namespace twinsite::operations {

/// SYSTEM: linux, esxi or windows. The member "settings" is a script, without the password.
/// Error invalid_config.
Result<Json> client_settings(const NamedDisk& disk, const site::Client& client,
                             const std::string& system);

} // namespace twinsite::operations
