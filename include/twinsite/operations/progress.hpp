// The rate and the time left of a transfer.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/operations/reporter.hpp>

#include <map>
#include <optional>

namespace twinsite::operations {

struct TransferRate {
    std::uint64_t bytes_per_second = 0;
    std::optional<std::uint64_t> seconds_left{};
};

class ProgressMeter {
public:
    /// The average since the transfer's first report. Nothing until INTERVAL has passed since the
    /// last result, except at the end of a transfer that has had one.
    std::optional<TransferRate> update(const Progress& progress, TimePoint now,
                                       Milliseconds interval);

private:
    struct Transfer {
        TimePoint started{};
        TimePoint shown{};
        std::uint64_t first_bytes = 0;
        std::uint64_t last_bytes = 0;
    };
    std::map<std::pair<std::string, std::string>, Transfer> transfers_;
};

/// "copy vda: 25% of 40.0 GiB, 100.0 MiB/s, 0:05:07 left"
std::string to_text(const Progress& progress, const TransferRate& rate);

} // namespace twinsite::operations
