// Validates a PDU model's name, also on a host without the fence agent's package.
#pragma once

#include <twinsite/base/result.hpp>

#include <filesystem>

namespace twinsite::power {

/// Accepts "", "auto", a shipped model, and a model in fence_netpdu's default directory.
Status check_model_name(std::string_view name);

bool has_model(const std::filesystem::path& directory, std::string_view name);

} // namespace twinsite::power
