// Notes when a host goes down, whatever the cause: its kernel is no longer the same process.
#pragma once

#include "lab/campaign/restarts.hpp"
#include "lab/scenario/stage.hpp"

#include <thread>
#include <vector>

namespace twinsite::lab {

class HostWatch {
public:
    HostWatch(Stage& stage, TimePoint began);

    /// Stops watching.
    std::vector<HostLoss> finish();

private:
    void watch(const std::stop_token& stop);

    Stage& stage_;
    TimePoint began_;
    std::vector<HostLoss> losses_;
    std::jthread thread_;
};

} // namespace twinsite::lab
