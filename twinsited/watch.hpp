// The watch over this node's resources: it takes agents' messages and events to the watchlist, and
// does what that decides.
#pragma once

#include "twinsited/event_loop.hpp"
#include "twinsited/instance_survey.hpp"
#include "twinsited/kernel_events.hpp"
#include "twinsited/mailbox.hpp"
#include "twinsited/metrics.hpp"
#include "twinsited/watchlist.hpp"

#include <twinsite/hypervisor/events.hpp>
#include <twinsite/network/network.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/process/pipes.hpp>

#include <functional>
#include <map>
#include <optional>
#include <string>

namespace twinsite::daemon {

class Watch {
public:
    /// All of them outlive the watch.
    struct Adapters {
        EventLoop& loop;
        Mailbox& mailbox;
        KernelLog& kernel_log;
        cluster::Executor& executor;
        process::CommandRunner& runner;
        Metrics& metrics;
        Clock& clock;
        std::function<std::string()> health;             ///< lines for "twinsited status"
        std::function<void(const Message&)> on_action{}; ///< its beginning and its end
    };

    explicit Watch(Adapters adapters);

    /// Errors: the loop's. A source that this host does not have is none.
    Status begin();
    /// Begins the checks that are due, and takes the results of others.
    void turn();
    /// Once a second.
    void tidy_up();
    [[nodiscard]] bool is_busy() const { return list_.is_busy(); }
    [[nodiscard]] MonitoredGuests monitored_guests() const;
    /// Whether it has answered within the last seconds. The first call only connects.
    bool libvirt_answers(const std::string& uri);

private:
    bool read_messages();
    std::optional<std::string> take(const Message& message);
    [[nodiscard]] Result<std::string> prove(const Message& monitor) const;
    [[nodiscard]] std::string status() const;

    void subscribe(const Message& monitor);
    void subscribe_to_libvirt(const std::string& uri);
    void subscribe_to_drbd();
    void read_drbd();
    void take(const hypervisor::DomainEvent& event);
    void take(const ProcessExits::Exit& exit);
    void doubt(const Topic& topic, const char* source);
    void tell(const Failure& failure);

    Adapters adapters_;
    Watchlist list_;
    ProcessExits exits_;
    TargetChanges targets_;
    std::optional<network::AddressEvents> addresses_;
    std::optional<process::LineStream> drbd_;
    std::map<std::string, hypervisor::DomainEvents> libvirts_; ///< by URI
};

// Telling Pacemaker that a resource has failed, before its monitor would.

/// The reason that crm_mon shows: the agent's, or what vanished.
[[nodiscard]] std::string reason_of(const Failure& failure);

/// Errors: conflict when Pacemaker does not look after the resource now; timeout when it may have
/// been told; the executor's.
Status report(const Failure& failure, cluster::Executor& executor, process::CommandRunner& runner,
              const Clock& clock);

} // namespace twinsite::daemon
