// A process without a program of its own: start forks it off.
#include "agents/vip/guard.hpp"

#include "agents/vip/release.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/network/handover.hpp>
#include <twinsite/network/segment.hpp>
#include <twinsite/process/background.hpp>
#include <twinsite/process/background_service.hpp>

#include <fmt/format.h>
#include <linux/capability.h>
#include <poll.h>
#include <sys/prctl.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

namespace twinsite::vip {

namespace {

std::filesystem::path with_ending(const std::filesystem::path& path, std::string_view ending) {
    return path.string() + std::string(ending);
}

process::LockedBackground background_of(const std::filesystem::path& record, Clock& clock) {
    return {with_ending(record, ".guard"), clock};
}

constexpr Milliseconds handover_timeout{10'000};

class ProcessGuard final : public Guard {
public:
    ProcessGuard(const RecordFile& record, std::string name, std::function<void()> show,
                 Clock& clock)
        : record_(record.path())
        , process_(background_of(record_, clock))
        , report_(with_ending(record_, ".conflict"))
        , name_(std::move(name))
        , show_(std::move(show)) {}

    [[nodiscard]] bool alive() const override { return process_.alive(); }
    [[nodiscard]] bool outdated() const override { return process_.outdated().has_value(); }

    Status begin(const Record& record, const WatchPlan& plan) override {
        // Taken here: the new process may be frozen before it looks at a clock.
        const TimePoint since = boot_time();
        return process_.begin([&] {
            show_();
            // For packet sockets, and for the addresses that a guard may have to give up.
            const process::BackgroundService service(name_, {CAP_NET_RAW, CAP_NET_ADMIN});
            stand_guard({.name = name_,
                         .record_file = record_,
                         .report_file = report_,
                         .record = record,
                         .plan = plan,
                         .since = since});
        });
    }

    /// It has nothing to finish.
    Status end(const Deadline& deadline) override {
        return process_.end(deadline, Milliseconds::zero());
    }

    void hand_over(const network::Interface& interface, const network::IpAddress& address,
                   std::uint16_t port) override {
        const auto warn = [&](const Error& error) {
            log::warning("cannot forward connection requests for {}: {}", address.text(),
                         error.message);
        };
        const Status begun = process::run_in_background(FileDescriptor(), [&] {
            ::prctl(PR_SET_NAME, "vip-handover");
            const process::BackgroundService service(name_, {CAP_NET_RAW, CAP_NET_ADMIN});
            const SystemClock clock;
            const auto sent = network::forward_connection_requests(
                interface, address, port, clock, Deadline::after(clock, handover_timeout));
            if (!sent) {
                warn(sent.error());
            } else {
                log::debug("forwarded {} connection requests for {}", *sent, address.text());
            }
        });
        if (!begun) {
            warn(begun.error());
        }
    }

    std::optional<ConflictReport> take_report() override {
        const auto taken = with_ending(report_, ".taken");
        std::error_code error;
        std::filesystem::rename(report_, taken, error);
        if (error) {
            return std::nullopt;
        }
        const auto text = read_file(taken);
        std::filesystem::remove(taken, error);
        if (!text) {
            return std::nullopt;
        }
        const auto report = parse_report(*text);
        return report ? std::optional(*report) : std::nullopt;
    }

    void clear() override { remove_file(report_); }

private:
    std::filesystem::path record_;
    process::LockedBackground process_;
    std::filesystem::path report_;
    std::string name_;
    std::function<void()> show_;
};

using network::AssignedAddress;
using network::Claim;
using network::IpAddress;

class BootClock final : public Clock {
public:
    [[nodiscard]] TimePoint now() const override { return boot_time(); }
    void pause(Milliseconds duration) override { std::this_thread::sleep_for(duration); }
};

constexpr Milliseconds attention_interval{100};
constexpr Milliseconds report_interval{1000};
/// More than a socket's queue holds by default.
constexpr int most_at_once = 512;

class Watch {
public:
    explicit Watch(const GuardDuty& duty)
        : duty_(duty)
        , watchman_(duty.plan, duty.since)
        , segment_(network::open_segment(clock_)) {}

    /// False: there is nothing to guard here.
    bool open() {
        auto network = network::open_network(duty_.record_file.parent_path());
        if (!network) {
            log::error("{}", network.error().message);
            return false;
        }
        network_ = std::move(*network);
        const auto interface = network_->interface_at(duty_.record.interface);
        const auto all = network_->interfaces();
        if (!interface || !all) {
            return false;
        }
        interface_ = *interface;
        own_ = link_addresses(*all);
        return listen();
    }

    void run() {
        while (true) {
            wait();
            const bool listening = watchman_.awaits_service() && service_listens();
            const auto duties = watchman_.wake(clock_.now(), listening);
            if (duties.verify && !still_ours()) {
                return;
            }
            hear(!duties.verify);
            report_pending();
            if ((duties.look || duties.announce) && !is_needed()) {
                return;
            }
            if (duties.announce) {
                announce();
            }
            if (duties.end) {
                return;
            }
        }
    }

private:
    /// An error must not delay the announcement.
    [[nodiscard]] bool service_listens() const {
        return std::ranges::any_of(addresses_, [&](const IpAddress& address) {
            return network::is_listening(address, duty_.plan.service_port).value_or(true);
        });
    }

    bool listen() {
        for (const AssignedAddress& ours : duty_.record.addresses) {
            if (!network::has_neighbours(interface_, ours.address.family())) {
                continue;
            }
            addresses_.push_back(ours.address);
            auto listener = segment_->listen(interface_, ours.address, own_);
            if (!listener) {
                log::error("{}", listener.error().message);
                return false;
            }
            listeners_.push_back(std::move(*listener));
        }
        return !listeners_.empty();
    }

    /// Whoever floods the segment gets our attention ten times a second, and no more.
    void wait() {
        const TimePoint next =
            pending_ ? std::min(watchman_.next(), next_report_) : watchman_.next();
        clock_.pause(std::min(Deadline(deaf_until_).left(clock_), Deadline(next).left(clock_)));
        std::vector<pollfd> wanted;
        for (const auto& listener : listeners_) {
            wanted.push_back({.fd = listener->descriptor(), .events = POLLIN, .revents = 0});
        }
        if (::poll(wanted.data(), wanted.size(),
                   static_cast<int>(Deadline(next).left(clock_).count())) > 0) {
            deaf_until_ = clock_.now() + attention_interval;
        }
    }

    /// DEFEND: what is heard is news, and was not waiting while we were frozen.
    void hear(bool defend) {
        for (const auto& listener : listeners_) {
            std::optional<Claim> last;
            unsigned packets = 0;
            for (int i = 0; i < most_at_once; ++i) {
                const auto claim = listener->heard();
                if (!claim || !claim->has_value()) {
                    break; // an interface that is down says so once, and may come back
                }
                if (!(*claim)->asks) {
                    last = **claim;
                    ++packets;
                }
            }
            if (last) {
                answer(*last, packets, defend);
            }
        }
    }

    void answer(const Claim& claim, unsigned packets, bool may_defend) {
        if (!is_here(claim.address)) {
            return; // somebody took it from this host, the other one may have it
        }
        const auto answer = watchman_.heard(claim, clock_.now());
        if (answer.report) {
            unreported_ += packets;
            pending_ = claim;
        }
        if (answer.defend && may_defend) {
            log::warning("{} is also used by {}: defending the address", claim.address.text(),
                         claim.by.text());
            send(claim.address);
        }
    }

    /// Once a second at most.
    void report_pending() {
        if (pending_ && clock_.now() >= next_report_) {
            report(*pending_, false);
        }
    }

    void report(const Claim& claim, bool given_up) {
        next_report_ = clock_.now() + report_interval;
        pending_.reset();
        std::error_code error;
        if (!std::filesystem::exists(duty_.report_file, error)) {
            packets_ = 0; // the last report was taken
        }
        packets_ += std::exchange(unreported_, 0);
        const auto written =
            replace_file(duty_.report_file, to_text(ConflictReport{.address = claim.address,
                                                                   .by = claim.by.text(),
                                                                   .packets = packets_,
                                                                   .given_up = given_up}));
        if (!written) {
            log::error("{}", written.error().message);
        }
    }

    /// After a time in which we did not run: whoever answers now got the address meanwhile.
    bool still_ours() {
        log::warning(
            "this process was frozen: checking whether another host has taken over the address");
        const auto deadline = Deadline::after(clock_, Milliseconds(2000));
        const auto claim = segment_->probe(interface_, addresses_, own_, {}, deadline);
        if (!claim || !claim->has_value() || (*claim)->asks) {
            return true;
        }
        log::error("{} is using {}: releasing the address", (*claim)->by.text(),
                   (*claim)->address.text());
        for (const AssignedAddress& ours :
             present(*network_, duty_.record).value_or(duty_.record.addresses)) {
            if (auto removed = network_->remove_address(ours); !removed) {
                log::error("{}", removed.error().message);
            }
        }
        ++unreported_;
        report(**claim, true);
        return false;
    }

    void announce() {
        for (const IpAddress& address : addresses_) {
            if (is_here(address)) {
                send(address);
            }
        }
    }

    void send(const IpAddress& address) {
        if (auto sent = segment_->announce(interface_, address); !sent) {
            log::warning("announcing {}: {}", address.text(), sent.error().message);
        }
    }

    /// An address that is not on the interface must not be announced: another host may have it.
    [[nodiscard]] bool is_here(const IpAddress& address) const {
        const auto all = network_->addresses(address.family());
        return !all || std::any_of(all->begin(), all->end(), [&](const AssignedAddress& each) {
            return each.interface == interface_.index && each.address == address;
        });
    }

    /// Not when the addresses were stopped or removed without ending us, nor when their interface
    /// is gone.
    [[nodiscard]] bool is_needed() {
        const auto interface = network_->interface_at(interface_.index);
        if (!interface) {
            return interface.error().kind != ErrorKind::not_found && has_record();
        }
        if (interface->link_address != interface_.link_address && !follow(*interface)) {
            return false; // the next monitor starts another
        }
        interface_ = *interface;
        return has_record() && std::any_of(addresses_.begin(), addresses_.end(),
                                           [&](const auto& each) { return is_here(each); });
    }

    [[nodiscard]] bool has_record() const {
        std::error_code error;
        return std::filesystem::exists(duty_.record_file, error);
    }

    /// The interface has another link address, as a bond that fails over: announce that one, and
    /// do not take it for somebody else's.
    bool follow(const network::Interface& interface) {
        const auto all = network_->interfaces();
        if (!all) {
            return false;
        }
        own_ = link_addresses(*all);
        interface_ = interface;
        listeners_.clear();
        addresses_.clear();
        if (!listen()) {
            return false;
        }
        announce();
        return true;
    }

    static std::vector<network::LinkAddress>
    link_addresses(const std::vector<network::Interface>& all) {
        std::vector<network::LinkAddress> addresses;
        addresses.reserve(all.size());
        for (const network::Interface& each : all) {
            addresses.push_back(each.link_address);
        }
        return addresses;
    }

    const GuardDuty& duty_;
    BootClock clock_;
    Watchman watchman_;
    std::unique_ptr<network::Network> network_;
    std::unique_ptr<network::Segment> segment_;
    network::Interface interface_;
    std::vector<network::LinkAddress> own_;
    std::vector<IpAddress> addresses_;
    std::vector<std::unique_ptr<network::Listener>> listeners_;
    TimePoint deaf_until_{};
    std::optional<Claim> pending_; ///< still to be reported
    TimePoint next_report_{};
    unsigned unreported_ = 0; ///< packets
    unsigned packets_ = 0;    ///< in the report
};

} // namespace

std::string to_text(const ConflictReport& report) {
    return fmt::format("{} {} {} {}\n", report.address.text(), report.by, report.packets,
                       report.given_up ? 1 : 0);
}

Result<ConflictReport> parse_report(std::string_view text) {
    const auto words = split(text);
    if (words.size() != 4) {
        return fail(ErrorKind::protocol, "invalid conflict report");
    }
    const auto address = network::parse_ip_address(words[0]);
    const auto packets = parse_integer(words[2], 0, UINT32_MAX);
    const auto given_up = parse_boolean(words[3]);
    if (!address || !packets || !given_up) {
        return fail(ErrorKind::protocol, "invalid conflict report");
    }
    return ConflictReport{.address = *address,
                          .by = printable(words[1]),
                          .packets = static_cast<unsigned>(*packets),
                          .given_up = *given_up};
}

std::optional<pid_t> guard_process(const RecordFile& record, Clock& clock) {
    return background_of(record.path(), clock).id();
}

std::unique_ptr<Guard> open_guard(const RecordFile& record, std::string name,
                                  std::function<void()> show, Clock& clock) {
    return std::make_unique<ProcessGuard>(record, std::move(name), std::move(show), clock);
}

TimePoint boot_time() {
    timespec now{};
    ::clock_gettime(CLOCK_BOOTTIME, &now);
    return TimePoint(std::chrono::duration_cast<TimePoint::duration>(
        std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec)));
}

void stand_guard(const GuardDuty& duty) {
    Watch watch(duty);
    if (watch.open()) {
        watch.run();
    }
}

} // namespace twinsite::vip
