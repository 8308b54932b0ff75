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
    const std::int64_t tag = vlan_of(frame);
    const std::int64_t vlan = tag != 0 ? tag : wiring_.access_vlan(ports[from]);
    for (std::size_t i = 0; i < ports.size(); ++i) {
        if ((!flood && ports[i].mac != to) || !wiring_.connects(ports[from], ports[i]) ||
            !wiring_.carries(ports[from], vlan) || !wiring_.carries(ports[i], vlan)) {
            continue;
        }
        const std::int64_t wanted = wiring_.access_vlan(ports[i]) == 0 ? vlan : 0;
        const Frame retagged = wanted == tag ? Frame() : in_vlan(frame, wanted);
        const FrameView sent = wanted == tag ? frame : FrameView(retagged);
        if (const auto delay = wiring_.delay(ports[from], ports[i]); delay.count() > 0) {
            delayed_.push_back(
                {std::chrono::steady_clock::now() + delay, i, Frame(sent.begin(), sent.end())});
        } else {
            stations_[i]->receive(sent);
        }
    }
}

void Switch::deliver_due_frames() {
    while (!delayed_.empty() && delayed_.front().due <= std::chrono::steady_clock::now()) {
        const DelayedFrame next = std::move(delayed_.front());
        delayed_.pop_front();
        stations_[next.port]->receive(next.frame);
    }
}

timespec Switch::time_to_wait(int timeout) const {
    using namespace std::chrono;
    nanoseconds wait = milliseconds(timeout);
    if (!delayed_.empty()) {
        wait = std::clamp<nanoseconds>(delayed_.front().due - steady_clock::now(), 0ns, wait);
    }
    return {.tv_sec = duration_cast<seconds>(wait).count(), .tv_nsec = (wait % 1s).count()};
}

bool Switch::turn(int other, int timeout) {
    deliver_due_frames();
    polls_.assign(1, {other, POLLIN, 0});
    ends_.clear();
    for (const auto& station : stations_) {
        station->wait_for(polls_, timeout);
        ends_.push_back(polls_.size());
    }
    const timespec wait = time_to_wait(timeout);
    if (::ppoll(polls_.data(), polls_.size(), &wait, nullptr) < 0) {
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
