// An admin's own guest, in place of the tiny one.
#pragma once

#include "cli/rehearse.hpp"

#include <twinsite/base/result.hpp>
#include <twinsite/site/topology.hpp>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::lab {

/// On an emulated CPU, inside user-mode Linux.
inline constexpr std::chrono::minutes longest_boot{5};

struct GuestImage {
    std::filesystem::path file;
    std::int64_t size_mib = 0;
    std::int64_t memory_mib = 0;
    std::vector<std::string> vms; ///< that boot it; each once

    /// For `lab up`.
    [[nodiscard]] std::vector<std::string> lab_options() const;
};

/// What OPTIONS ask for, if anything. Error invalid_config: the file is no disk that a BIOS boots.
Result<std::optional<GuestImage>> guest_image(const cli::RehearseOptions& options,
                                              const site::Topology& topology);

} // namespace twinsite::lab
