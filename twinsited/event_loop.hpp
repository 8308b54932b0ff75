// libqb's main loop, for descriptors and one timer.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>

#include <functional>
#include <map>
#include <memory>

struct qb_loop;

namespace twinsite::daemon {

class EventLoop {
public:
    using Handler = std::function<void()>;

    EventLoop();

    /// HANDLER is called while DESCRIPTOR is readable or has ended.
    Status watch(int descriptor, Handler handler);
    /// Before it is closed. Its own handler may say so.
    void unwatch(int descriptor);
    /// TURN is called after each handler, and says how soon it wants to be called anyway.
    Status run(std::function<Milliseconds()> turn);
    void stop();

private:
    static std::int32_t dispatch(std::int32_t descriptor, std::int32_t events, void* self);
    void turn();

    std::unique_ptr<qb_loop, void (*)(qb_loop*)> loop_;
    FileDescriptor timer_;
    std::map<int, Handler> handlers_;
    std::function<Milliseconds()> turn_;
};

} // namespace twinsite::daemon
