// The guard of a started address: what the agent's actions see of it, and its life.
#pragma once

#include "agents/vip/decide.hpp"
#include "agents/vip/record.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace twinsite::vip {

/// What it saw since the last report was taken.
struct ConflictReport {
    network::IpAddress address;
    std::string by;        ///< link address of the other machine
    unsigned packets = 0;  ///< how often it was heard
    bool given_up = false; ///< the address was removed here because the other one answered for it

    friend bool operator==(const ConflictReport&, const ConflictReport&) = default;
};

std::string to_text(const ConflictReport& report);
Result<ConflictReport> parse_report(std::string_view text);

class Guard {
public:
    Guard() = default;
    Guard(const Guard&) = delete;
    Guard& operator=(const Guard&) = delete;
    virtual ~Guard() = default;

    [[nodiscard]] virtual bool alive() const = 0;
    /// Whether it runs a program that an upgrade has replaced.
    [[nodiscard]] virtual bool outdated() const { return false; }
    /// Leave RECORD's addresses to a new background process. Error conflict when there is one.
    virtual Status begin(const Record& record, const WatchPlan& plan) = 0;
    /// End it. Success when there is none. Error timeout when it does not go.
    virtual Status end(const Deadline& deadline) = 0;
    /// After ADDRESS was removed: a short-lived process forwards connection requests for PORT to
    /// the next owner.
    virtual void hand_over(const network::Interface& /*interface*/,
                           const network::IpAddress& /*address*/, std::uint16_t /*port*/) {}
    /// What it reported; it is not reported again.
    virtual std::optional<ConflictReport> take_report() = 0;
    /// Forget everything it left behind.
    virtual void clear() = 0;
};

/// The background process that RECORD's addresses were left to, while there is one.
std::optional<pid_t> guard_process(const RecordFile& record, Clock& clock);

/// NAME is the resource's, for the log. SHOW is called first in the background process: it makes
/// the process list tell it from the action it came from.
std::unique_ptr<Guard> open_guard(const RecordFile& record, std::string name,
                                  std::function<void()> show, Clock& clock);

// The life of the background process.

/// CLOCK_BOOTTIME: it goes on while the machine sleeps, so that we notice having slept
/// (clock_gettime(2)). Its moments are not those of SystemClock.
TimePoint boot_time();

struct GuardDuty {
    std::string name;                  ///< in the log
    std::filesystem::path record_file; ///< it ends when this is gone
    std::filesystem::path report_file;
    Record record;
    WatchPlan plan;
    TimePoint since; ///< when the addresses were known to be ours
};

/// Announces, listens, defends, and gives the addresses up when it was frozen and somebody else has
/// them by then. Returns when the record is gone, the interface is gone, or nothing is left to do.
void stand_guard(const GuardDuty& duty);

} // namespace twinsite::vip
