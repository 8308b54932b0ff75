// Input that cloud-init or sshd would silently ignore. Each function returns the reason, or "".
// Pure.
#pragma once

#include <string>
#include <string_view>

namespace twinsite::deploy {

std::string user_data_problem(std::string_view contents);
std::string network_config_problem(std::string_view contents);
/// LINE is as in authorized_keys.
std::string public_key_problem(std::string_view line);

} // namespace twinsite::deploy
