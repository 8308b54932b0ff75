// Finds a second instance of a guest that never writes: an older qemu process at the time of a
// boot.
#pragma once

#include "lab/scenario/stage.hpp"

#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace twinsite::lab {

class InstanceWatch {
public:
    explicit InstanceWatch(Stage& stage);

    struct Overlap {
        std::string node; ///< of the older instance
        std::string text;
    };
    /// Stops watching.
    std::vector<Overlap> finish();

private:
    void watch(const std::stop_token& stop);
    void check(const std::string& guest, const GuestLine& boot, const std::string& node);

    Stage& stage_;
    std::mutex mutex_;
    std::vector<Overlap> overlaps_;
    std::jthread thread_;
};

} // namespace twinsite::lab
