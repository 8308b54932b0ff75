// One round: strike, repair, wait for home without a hand, judge.
#pragma once

#include "lab/campaign/fault.hpp"
#include "lab/campaign/kinds.hpp"
#include "lab/scenario/stage.hpp"

#include <map>
#include <string>
#include <vector>

namespace twinsite::lab {

struct Finding {
    enum class Kind { lost, twice, io_error, disk, false_failure, restart, hand, status };

    Kind kind;
    std::string text;
};

std::string_view name_of(Finding::Kind kind);

struct RoundResult {
    std::vector<Fault> faults;
    double seconds = 0;    ///< from the first fault to the verdict
    double home_after = 0; ///< seconds from the last repair until all was at home
    std::map<std::string, GuestReport> guests;
    std::vector<Finding> findings;  ///< empty: passed
    std::vector<std::string> notes; ///< orders that were refused: no failure, but worth reading

    [[nodiscard]] bool has(Finding::Kind kind) const;
    /// Of any guest, in seconds.
    [[nodiscard]] double longest_pause() const;
};

/// Strikes on a lab where all is at home. After TIMEOUT without coming home a hand is needed, and
/// the lab is left as it is. STRICT also judges `twinsite status` and the restarts. It requires
/// boot-sector guests, room for all of them on any host, and a topology without findings.
RoundResult play_round(Stage& stage, const std::vector<Fault>& faults, Milliseconds timeout,
                       bool strict = false);

} // namespace twinsite::lab
