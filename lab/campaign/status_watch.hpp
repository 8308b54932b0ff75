// Checks `twinsite status` against the guests: it explains every outage, and nothing else.
#pragma once

#include "lab/scenario/stage.hpp"

#include <string>
#include <thread>
#include <vector>

namespace twinsite::lab {

/// Asks for the cause whenever a guest has not written for a minute.
class StatusWatch {
public:
    explicit StatusWatch(Stage& stage);

    struct Outages {
        std::vector<std::string> explained;
        std::vector<std::string> unexplained;
    };
    /// Stops watching.
    Outages finish();

private:
    void watch(const std::stop_token& stop);
    std::string cause_of_outage(const std::string& guest);

    Stage& stage_;
    Outages outages_;
    std::jthread thread_;
};

/// The migrations that run, or wait for their next attempt; empty if there are none.
std::string unfinished_migrations(Stage& stage);

/// What `twinsite status` still reports after a repair; empty if it is clean.
std::string remaining_findings(Stage& stage);

} // namespace twinsite::lab
