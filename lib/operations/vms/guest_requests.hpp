// Shuts down guests through libvirt on their hosts. Pacemaker must not be managing them.
#pragma once

#include "lib/operations/guest/commands.hpp"

#include <twinsite/operations/environment.hpp>

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::operations {

inline constexpr Milliseconds guest_request_timeout{30'000};

struct RunningGuest {
    std::string vm;
    std::string host;
    std::string domain;
    Milliseconds timeout{};
    std::string error{}; ///< why no request was delivered, or why its state is unknown
};

class GuestRequests {
public:
    /// ON_PROGRESS is called between any two requests to the hosts.
    GuestRequests(Environment& env, bool xen, const std::vector<RunningGuest>& guests,
                  std::function<void()> on_progress);

    /// Waits for each guest until its timeout. Returns those that may still be running. A guest
    /// whose host has left the cluster is not among them: fencing confirms its stop.
    std::vector<RunningGuest> shut_down(bool power_off_at_timeout);
    void power_off();

private:
    struct Guest : RunningGuest {
        int requests = 0;
        std::optional<Milliseconds> first_request{}; ///< as elapsed()
        Milliseconds next_request{0};
        std::string first_refusal{};
        bool overdue = false;
    };
    using Request = std::function<DomainCommands::Words(const DomainCommands&)>;
    using Selection = std::function<bool(const Guest&)>;

    [[nodiscard]] Milliseconds elapsed() const;
    /// Runs REQUEST for each selected guest, on all hosts in parallel. Returns the outputs by VM,
    /// without the guests whose turn did not come within guest_request_timeout.
    std::map<std::string, Result<std::string>> send(const Selection& selected,
                                                    const Request& request, Milliseconds timeout);
    /// By host.
    std::map<std::string, Result<std::string>> list(const std::vector<std::string>& argv);
    void request_shutdown();
    void resume_paused();
    void forget_stopped();
    void expire(bool destroy);

    Environment& env_;
    bool xen_;
    std::function<void()> on_progress_;
    TimePoint began_;
    std::vector<Guest> guests_; ///< not known to have stopped
    std::map<std::string, std::string> host_errors_;
};

} // namespace twinsite::operations
