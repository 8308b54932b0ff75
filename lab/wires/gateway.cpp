#include "lab/wires/gateway.hpp"

#include <twinsite/base/handle.hpp>

#include <fmt/format.h>
#include <slirp/libslirp.h>

#include <algorithm>
#include <chrono>
#include <cstring>
#include <list>

namespace twinsite::wires {

namespace {

using Slirps = CHandle<Slirp, slirp_cleanup>;

std::int64_t now_ns() {
    return std::chrono::steady_clock::now().time_since_epoch().count();
}

in_addr native(const Ipv4& address) {
    in_addr out{};
    std::memcpy(&out, address.data(), address.size());
    return out;
}

struct Timer {
    SlirpTimerCb call = nullptr;
    void* with = nullptr;
    std::int64_t at_ms = -1; ///< -1: not set
};

class Gateway final : public Station {
public:
    explicit Gateway(Send send)
        : send_(std::move(send)) {}

    Status open(const Ipv4& address, const std::vector<Forwarding>& forwardings) {
        SlirpConfig config{};
        config.version = 1;
        config.restricted = 1; // nodes reach nothing outside of the lab
        config.in_enabled = true;
        config.vhost = native(address);
        config.vnetmask = native({255, 255, 255, 0});
        config.vnetwork = native({address[0], address[1], address[2], 0});
        config.vdhcp_start = native({address[0], address[1], address[2], 200});
        config.vnameserver = native({address[0], address[1], address[2], 2});
        slirp_.reset(slirp_new(&config, &callbacks, this));
        if (!slirp_) {
            return fail(ErrorKind::internal, "libslirp refuses");
        }
        for (const Forwarding& each : forwardings) {
            const in_addr loopback = native({127, 0, 0, 1});
            if (slirp_add_hostfwd(slirp_.get(), 0, loopback, each.loopback_port, native(each.node),
                                  each.node_port) != 0) {
                return fail(ErrorKind::conflict,
                            fmt::format("port {} of the loopback is taken", each.loopback_port));
            }
        }
        return {};
    }

    void receive(FrameView frame) override {
        slirp_input(slirp_.get(), frame.data(), static_cast<int>(frame.size()));
    }

    void wait_for(std::vector<pollfd>& all, int& timeout) override {
        Asked asked{all, all.size()};
        auto limit = static_cast<std::uint32_t>(timeout);
#if SLIRP_CHECK_VERSION(4, 9, 0)
        slirp_pollfds_fill_socket(slirp_.get(), &limit, add, &asked);
#else
        slirp_pollfds_fill(slirp_.get(), &limit, add, &asked);
#endif
        for (const Timer& timer : timers_) {
            if (timer.at_ms >= 0) {
                const auto left = std::max<std::int64_t>(0, timer.at_ms - now_ns() / 1'000'000);
                limit = static_cast<std::uint32_t>(std::min<std::int64_t>(limit, left));
            }
        }
        timeout = static_cast<int>(limit);
    }

    void handle(std::span<const pollfd> own) override {
        slirp_pollfds_poll(slirp_.get(), 0, happened, &own);
        for (Timer& timer : timers_) {
            if (timer.at_ms >= 0 && timer.at_ms <= now_ns() / 1'000'000) {
                timer.at_ms = -1;
                timer.call(timer.with);
            }
        }
    }

private:
    struct Asked {
        std::vector<pollfd>& all;
        std::size_t first;
    };

    // libslirp's events are poll(2)'s by other numbers.
    static constexpr std::array<std::pair<int, int>, 5> events{{{SLIRP_POLL_IN, POLLIN},
                                                                {SLIRP_POLL_OUT, POLLOUT},
                                                                {SLIRP_POLL_PRI, POLLPRI},
                                                                {SLIRP_POLL_ERR, POLLERR},
                                                                {SLIRP_POLL_HUP, POLLHUP}}};

    static int add(int fd, int wanted, void* opaque) {
        auto& asked = *static_cast<Asked*>(opaque);
        int native_events = 0;
        for (const auto& [theirs, ours] : events) {
            native_events |= (wanted & theirs) != 0 ? ours : 0;
        }
        asked.all.push_back({fd, static_cast<short>(native_events), 0});
        return static_cast<int>(asked.all.size() - asked.first - 1);
    }

    static int happened(int index, void* opaque) {
        const auto& own = *static_cast<std::span<const pollfd>*>(opaque);
        int out = 0;
        for (const auto& [theirs, ours] : events) {
            out |= (own[static_cast<std::size_t>(index)].revents & ours) != 0 ? theirs : 0;
        }
        return out;
    }

    static ssize_t send_packet(const void* data, std::size_t size, void* self) {
        static_cast<Gateway*>(self)->send_({static_cast<const std::uint8_t*>(data), size});
        return static_cast<ssize_t>(size);
    }

    static void* new_timer(SlirpTimerCb call, void* with, void* self) {
        return &static_cast<Gateway*>(self)->timers_.emplace_back(Timer{call, with});
    }

    static void free_timer(void* timer, void* self) {
        static_cast<Gateway*>(self)->timers_.remove_if(
            [timer](const Timer& each) { return &each == timer; });
    }

    static void set_timer(void* timer, std::int64_t at_ms, void* /*self*/) {
        static_cast<Timer*>(timer)->at_ms = at_ms;
    }

    static constexpr SlirpCb callbacks {
        .send_packet = send_packet, .guest_error = [](const char*, void*) {},
        .clock_get_ns = [](void*) { return now_ns(); }, .timer_new = new_timer,
        .timer_free = free_timer, .timer_mod = set_timer, .register_poll_fd = [](int, void*) {},
        .unregister_poll_fd = [](int, void*) {}, .notify = [](void*) {}, .init_completed = nullptr,
        .timer_new_opaque = nullptr,
#if SLIRP_CHECK_VERSION(4, 9, 0)
        .register_poll_socket = [](int, void*){}, .unregister_poll_socket = [](int, void*){},
#endif
    };

    Send send_;
    std::list<Timer> timers_; ///< libslirp keeps their addresses
    Slirps slirp_;
};

} // namespace

Result<std::unique_ptr<Station>>
open_gateway(const Ipv4& address, const std::vector<Forwarding>& forwardings, Station::Send send) {
    auto gateway = std::make_unique<Gateway>(std::move(send));
    TRY(gateway->open(address, forwardings));
    return gateway;
}

} // namespace twinsite::wires
