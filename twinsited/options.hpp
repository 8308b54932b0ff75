// The command line of twinsited.
#pragma once

#include "twinsited/health_watch.hpp"
#include "twinsited/metrics_server.hpp"

#include <optional>
#include <span>
#include <string_view>

namespace twinsite::daemon {

struct Options {
    enum class Verb { serve, status, read_disks, help };

    Verb verb = Verb::serve;
    std::optional<Endpoint> metrics;
    HealthOptions health;
};

[[nodiscard]] std::string_view usage();

/// WORDS: without the program's name. Error invalid_config.
Result<Options> parse_options(std::span<const std::string_view> words);

} // namespace twinsite::daemon
