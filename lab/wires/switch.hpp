// All wires of the lab in one process: brings each frame from the station that sent it to those
// that the wiring connects with it.
#pragma once

#include "lab/wires/station.hpp"
#include "lab/wires/wiring.hpp"

#include <chrono>
#include <deque>
#include <memory>
#include <string>
#include <vector>

namespace twinsite::wires {

class Switch {
public:
    explicit Switch(Wiring wiring)
        : wiring_(std::move(wiring))
        , stations_(wiring_.ports().size()) {}

    /// What port number PORT sends goes through here.
    [[nodiscard]] Station::Send sender(std::size_t port);
    void attach(std::size_t port, std::unique_ptr<Station> station);
    Wiring& wiring() { return wiring_; }

    /// One turn: waits until something happens, at most TIMEOUT, and brings it on its way. True
    /// when OTHER, a descriptor of the caller's, has something to read.
    bool turn(int other, int timeout);

private:
    struct DelayedFrame {
        std::chrono::steady_clock::time_point due;
        std::size_t port = 0;
        Frame frame;
    };

    void forward(std::size_t from, FrameView frame);
    void deliver_due_frames();
    [[nodiscard]] timespec time_to_wait(int timeout) const;

    Wiring wiring_;
    std::vector<std::unique_ptr<Station>> stations_;
    std::deque<DelayedFrame> delayed_;
    std::vector<pollfd> polls_;
    std::vector<std::size_t> ends_; ///< of each station's part of them
};

} // namespace twinsite::wires
