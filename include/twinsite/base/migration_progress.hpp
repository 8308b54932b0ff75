// How far a live migration is. The VM agent publishes it in a private node attribute of the source.
#pragma once

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace twinsite {

struct PublishedProgress {
    std::string target;
    std::int64_t total_mib = 0;
    std::int64_t remaining_mib = 0;
    std::int64_t kib_per_second = 0;
    std::int64_t pass = 0; ///< over the guest's memory; later ones send what has changed since

    static std::string attribute(std::string_view resource) {
        return fmt::format("twinsite-progress-{}", resource);
    }

    [[nodiscard]] std::string value() const {
        return fmt::format("{},{},{},{},{}", target, total_mib, remaining_mib, kib_per_second,
                           pass);
    }

    /// Further fields are ignored.
    static std::optional<PublishedProgress> parse(std::string_view value) {
        auto fields = split(value, ",");
        fields.resize(5);
        PublishedProgress progress{printable(fields[0])};
        std::size_t next = 1;
        for (std::int64_t* number : {&progress.total_mib, &progress.remaining_mib,
                                     &progress.kib_per_second, &progress.pass}) {
            const auto parsed = parse_integer(fields[next++], 0, INT32_MAX);
            if (!parsed) {
                return {};
            }
            *number = *parsed;
        }
        return progress;
    }

    [[nodiscard]] std::int64_t percent() const {
        return total_mib == 0
                   ? 0
                   : 100 * std::max<std::int64_t>(total_mib - remaining_mib, 0) / total_mib;
    }

    /// Of this pass, at the present rate.
    [[nodiscard]] std::optional<std::int64_t> seconds_left() const {
        return kib_per_second == 0 ? std::nullopt
                                   : std::optional(remaining_mib * 1024 / kib_per_second);
    }

    /// "40% of 8192 MiB, about 2 min left"
    [[nodiscard]] std::string text() const {
        std::string said = fmt::format("{}% of {} MiB", percent(), total_mib);
        if (const auto left = seconds_left()) {
            said += *left < 120 ? fmt::format(", about {} s left", *left)
                                : fmt::format(", about {} min left", *left / 60);
        }
        return pass > 1 ? fmt::format("{} in pass {}", said, pass) : said;
    }
};

} // namespace twinsite
