#include "agents/iscsi-target/login_gate.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/stop_guard.hpp>
#include <twinsite/process/background_service.hpp>
#include <twinsite/process/pipes.hpp>
#include <twinsite/target/lio_access.hpp>

#include <fmt/format.h>
#include <linux/capability.h>

#include <algorithm>

namespace twinsite::iscsi_target {

namespace {

/// An initiator abandons its session after 5 s at the earliest (LIBISCSI_TCP_USER_TIMEOUT).
constexpr Milliseconds closes_after{2000};
constexpr Milliseconds gate_interval{100};
constexpr Milliseconds idle_interval{60'000};
constexpr Milliseconds drain_timeout{30'000};
/// The threads of another suspended target look like this one's.
constexpr Milliseconds shared_drain_timeout{3000};
constexpr Milliseconds gate_exit_timeout{2000};

std::int64_t read_counter(const std::filesystem::path& file) {
    return parse_integer(trim(read_file(file).value_or("")), 0, INT64_MAX - 2).value_or(0);
}

/// Whether the process in DIRECTORY is one of LIO's receive threads, and is not waiting for data.
bool is_busy_receiver(const std::filesystem::path& directory) {
    const std::string status = read_file(directory / "stat").value_or("");
    constexpr std::string_view name = " (iscsi_trx) ";
    const std::size_t at = status.find(name);
    return at != std::string::npos && !status.substr(at + name.size()).starts_with('S');
}

/// Until each receive thread has handed all that it has received to DRBD, or has ended.
bool await_idle_receivers(Clock& clock, const Deadline& deadline) {
    std::error_code error;
    std::vector<std::filesystem::path> busy;
    for (std::filesystem::directory_iterator entry("/proc", error), end; !error && entry != end;
         entry.increment(error)) {
        busy.push_back(entry->path());
    }
    return poll_until(clock, deadline, Milliseconds(10), [&] {
        std::erase_if(busy, std::not_fn(is_busy_receiver));
        return busy.empty();
    });
}

/// The life of the background process.
class Gatekeeper {
public:
    Gatekeeper(const target::Specification& wanted, std::filesystem::path counter,
               target::ConfigTree& tree, Clock& clock)
        : wanted_(wanted)
        , counter_(std::move(counter))
        , tree_(tree)
        , clock_(clock) {}

    /// Returns only with an error. The next monitor starts another process.
    Status run(Suspensions suspensions) {
        auto events = TRY(process::LineStream::open(
            {{"setpriv", "--pdeathsig", "KILL", "drbdsetup", "events2", "all"}, {}, {}}));
        TimePoint flowing = clock_.now();
        for (;;) {
            const bool was_suspended = suspensions.ours();
            const auto event =
                TRY(events.next(was_suspended || is_closed() ? gate_interval : idle_interval));
            flowing = was_suspended ? flowing : clock_.now();
            suspensions.take(event.value_or(""));
            if (suspensions.ours() && !is_closed() && clock_.now() - flowing >= closes_after) {
                TRY(close());
            } else if (!event && suspensions.known() && !suspensions.ours() && is_closed()) {
                TRY(open(suspensions.any() ? shared_drain_timeout : drain_timeout));
            }
        }
    }

private:
    [[nodiscard]] bool is_closed() const { return changes_ % 2 == 1; }

    Status count() { return replace_file(counter_, fmt::format("{}\n", ++changes_)); }

    [[nodiscard]] std::string path_of(const target::Portal& portal) const {
        return fmt::format("{}/np/{}", target::portal_group_path(wanted_), portal.text());
    }

    /// Established sessions do not depend on their portal.
    Status close() {
        TRY(count());
        for (const target::Portal& portal : wanted_.portals) {
            TRY(tree_.remove_directory(path_of(portal)));
        }
        log::notice("refusing new logins while the mirror suspends I/O");
        return {};
    }

    Status open(Milliseconds timeout) {
        // The second pass covers data that the reopened TCP windows have let in.
        const Deadline deadline = Deadline::after(clock_, timeout);
        await_idle_receivers(clock_, deadline);
        clock_.pause(gate_interval);
        if (!await_idle_receivers(clock_, deadline) && timeout == drain_timeout) {
            log::warning("a receive thread of LIO is still busy");
        }
        for (const target::Portal& portal : wanted_.portals) {
            const bool exists = TRY(tree_.exists(path_of(portal)));
            TRY(exists ? Status() : tree_.make_directory(path_of(portal)));
        }
        log::notice("accepting logins again");
        return count();
    }

    const target::Specification& wanted_;
    std::filesystem::path counter_;
    target::ConfigTree& tree_;
    Clock& clock_;
    std::int64_t changes_ = read_counter(counter_);
};

} // namespace

void Suspensions::take(std::string_view event) {
    // "change resource name:red suspended:fencing", "exists device name:red volume:0 minor:7 ..."
    const auto words = split(event);
    known_ |= trim(event) == "exists -";
    const auto value_of = [&](std::string_view key) {
        const auto word = std::ranges::find_if(
            words, [&](const std::string& each) { return each.starts_with(key); });
        return word == words.end() ? std::string() : word->substr(key.size());
    };
    const std::string name = value_of("name:");
    if (words.size() < 3 || name.empty()) {
        return;
    }
    const std::string cause = words[0] == "destroy" ? "no" : value_of("suspended:");
    if (words[1] == "resource" && cause == "no") {
        suspended_.erase(name);
    } else if (words[1] == "resource" && !cause.empty()) {
        suspended_.insert(name);
    } else if (words[1] == "device" &&
               minors_.contains(static_cast<int>(
                   parse_integer(value_of("minor:"), 0, INT32_MAX).value_or(-1)))) {
        own_resources_.insert(name);
    }
}

bool Suspensions::ours() const {
    return std::ranges::any_of(own_resources_,
                               [&](const std::string& name) { return suspended_.contains(name); });
}

LoginGate::LoginGate(const std::filesystem::path& run_directory, const std::string& iqn,
                     target::ConfigTree& tree, Clock& clock)
    : counter_(run_directory / (iqn + ".closings"))
    , tree_(tree)
    , clock_(clock)
    , process_(run_directory / (iqn + ".gate"), clock) {}

std::int64_t LoginGate::changes() const {
    return read_counter(counter_);
}

Status LoginGate::keep_running(const target::Specification& wanted) const {
    // The kernel's initiators, which use these, reinstate their sessions.
    if (wanted.alua || wanted.iser || (process_.alive() && !process_.outdated())) {
        return {};
    }
    std::vector<std::string> paths(wanted.luns.size());
    std::ranges::transform(wanted.luns, paths.begin(), &target::Lun::path);
    const std::set<int> minors = mirror::drbd_minors(paths);
    if (minors.empty() || !tree_.exists(target::portal_group_path(wanted)).value_or(false)) {
        return {};
    }
    TRY(interrupt(Deadline::after(clock_, gate_exit_timeout)));
    return process_.begin([&] {
        const process::BackgroundService service(fmt::format("logins({})", wanted.iqn),
                                                 {CAP_NET_BIND_SERVICE});
        const Status ended = Gatekeeper(wanted, counter_, tree_, clock_).run(Suspensions(minors));
        log::error("{}", ended.error().message);
    });
}

Status LoginGate::interrupt(const Deadline& deadline) const {
    return process_.end(deadline, Milliseconds(0));
}

Status LoginGate::stop(const Deadline& deadline) const {
    TRY(interrupt(deadline));
    remove_file(counter_);
    return {};
}

} // namespace twinsite::iscsi_target
