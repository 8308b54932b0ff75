#include "lab/wires/switch.hpp"

#include <algorithm>

namespace twinsite::wires {

Station::Send Switch::sender(std::size_t port) {
    return [this, port](FrameView frame) { forward(port, frame); };
}

void Switch::attach(std::size_t port, std::unique_ptr<Station> station) {
    stations_.at(port) = std::move(station);
}

void Switch::forward(std::size_t from, FrameView frame) {
    if (frame.size() < shortest_frame) {
        return;
    }
    // Each port has one known address. Any other belongs to a guest, which can be behind any port.
    const Mac to = destination_of(frame);
    const auto& ports = wiring_.ports();
    const bool flood = is_for_all(to) || std::ranges::find(ports, to, &Port::mac) == ports.end();
    for (std::size_t i = 0; i < ports.size(); ++i) {
        if ((flood || ports[i].mac == to) && wiring_.connects(ports[from], ports[i])) {
            stations_[i]->receive(frame);
        }
    }
}

bool Switch::turn(int other, int timeout) {
    polls_.assign(1, {other, POLLIN, 0});
    ends_.clear();
    for (const auto& station : stations_) {
        station->wait_for(polls_, timeout);
        ends_.push_back(polls_.size());
    }
    if (::poll(polls_.data(), polls_.size(), timeout) < 0) {
        return false; // a signal
    }
    std::size_t begin = 1;
    for (std::size_t i = 0; i < stations_.size(); ++i) {
        stations_[i]->handle(std::span(polls_).subspan(begin, ends_[i] - begin));
        begin = ends_[i];
    }
    return polls_[0].revents != 0;
}

} // namespace twinsite::wires
