#include "twinsited/readiness_watch.hpp"

#include <twinsite/base/readiness.hpp>
#include <twinsite/daemon/protocol.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/site/manual_moves.hpp>

#include <fmt/format.h>
#include <sys/utsname.h>

#include <ctime>

namespace twinsite::daemon {

namespace {

constexpr Milliseconds readiness_interval{2000};
constexpr Milliseconds readiness_query_interval{10'000};
constexpr Milliseconds readiness_round_timeout{20'000};
/// After pacemaker-attrd has started, a query that fails is repeated in every round for this long.
constexpr Milliseconds joining_time{60'000};
/// A new connection to libvirt, or the end of a round, is waited for this long.
constexpr Milliseconds readiness_patience{3000};

constexpr Milliseconds configuration_interval{60'000};
constexpr Milliseconds unready_configuration_interval{15'000};
constexpr Milliseconds changed_configuration_interval{3000};
constexpr const char* saved_configuration = "/var/lib/pacemaker/cib/cib.xml";

/// Asks pacemaker-attrd when it has started, and now and then in case it has lost the value.
void query_pacemaker(ReadinessWatch::State& state, const HostConfiguration* host,
                     process::CommandRunner& runner, const Deadline& deadline) {
    const TimePoint now = SystemClock().now();
    if (std::string daemon = attribute_daemon_identity(); daemon != state.attribute_daemon) {
        state.attribute_daemon = std::move(daemon);
        state.attribute_daemon_since = now;
        state.published.reset();
    }
    const bool joining = !state.published && !state.attribute_daemon.empty() &&
                         now - state.attribute_daemon_since < joining_time;
    if (!joining && now < state.query_due) {
        return;
    }
    state.query_due = now + readiness_query_interval;
    auto values = attrd::values_of(readiness::attribute, runner, deadline);
    if (!values) {
        state.published.reset();
        return;
    }
    utsname system{};
    ::uname(&system);
    const std::string& value = (*values)[host != nullptr ? host->node : system.nodename];
    if (!state.published || state.published->state != value) {
        state.published = Readiness{value, "unknown"};
        state.uplinks.forget();
    }
    if (host != nullptr) {
        state.unreached_luns = read_unreached_luns(*host, runner, deadline);
    }
}

/// SILENT has no value until the host can be judged.
ReadinessWatch::State play_readiness_round(ReadinessWatch::State state,
                                           const HostConfiguration* host,
                                           const std::optional<std::set<std::string>>& silent) {
    SystemClock clock;
    process::SystemCommandRunner runner;
    const Deadline deadline = Deadline::after(clock, readiness_round_timeout);
    query_pacemaker(state, host, runner, deadline);
    std::optional<std::vector<HostFault>> faults;
    Milliseconds delay{};
    if (host != nullptr && silent) {
        HostFacts facts = read_host_facts(*host);
        facts.silent_libvirts = *silent;
        facts.unreached_luns = state.unreached_luns;
        if (state.published) {
            facts.lost_uplinks =
                look_at_ports(state.uplinks, *host, facts, runner, {clock, deadline});
        }
        state.faults = host_faults(host->needs, facts);
        faults = state.faults;
        delay = host->delay;
    }
    if (state.published) {
        const Readiness next = state.history.next(*state.published, faults, delay, clock.now());
        const Status done = publish_readiness(*state.published, next, runner, deadline);
        state.published = done ? std::optional(next) : std::nullopt;
        state.query_due = done ? state.query_due : TimePoint();
    }
    return state;
}

} // namespace

Status publish_readiness(const Readiness& before, const Readiness& after,
                         process::CommandRunner& runner, const Deadline& deadline) {
    attrd::NodeAttribute reason(readiness::reason_attribute, runner);
    if (after.reason != before.reason && !after.reason.empty()) {
        TRY(reason.set(after.reason, deadline));
    }
    if (after.state != before.state) {
        if (after.state != readiness::ready) {
            TRY(attrd::NodeAttribute(std::string(site::settled_attribute), runner)
                    .remove(deadline));
        }
        TRY(attrd::NodeAttribute(readiness::attribute, runner).set(after.state, deadline));
    }
    return after.reason != before.reason && after.reason.empty() ? reason.remove(deadline)
                                                                 : Status();
}

void ReadinessWatch::refresh_configuration() {
    if (reading_) {
        auto ended = reading_->wait(clock_, Deadline(clock_.now()));
        if (!ended) {
            return;
        }
        reading_.reset();
        if (*ended) {
            configuration_ = std::make_shared<const HostConfiguration>(std::move(**ended));
            const auto warning = expiry_warning(configuration_->certificates, std::time(nullptr));
            if (std::exchange(warning_, warning) != warning && !warning.empty()) {
                log::warning("{}", warning);
            }
        } else {
            log::debug("cannot read the configuration: {}", ended->error().message);
        }
    }
    std::string stamps =
        stamp_of(saved_configuration) + stamp_of(topology_) + state_.attribute_daemon;
    const bool urgent = !configuration_ || !state_.faults.empty();
    const Milliseconds interval = stamps != stamps_ ? changed_configuration_interval
                                  : urgent          ? unready_configuration_interval
                                                    : configuration_interval;
    if (last_reading_ && clock_.now() - *last_reading_ < interval) {
        return;
    }
    last_reading_ = clock_.now();
    stamps_ = std::move(stamps);
    reading_.emplace([topology = topology_] {
        process::SystemCommandRunner runner;
        return read_host_configuration(topology, runner, SystemClock());
    });
}

std::optional<std::set<std::string>>
ReadinessWatch::silent_libvirts(const LibvirtAnswers& answers) {
    if (!configuration_) {
        return std::nullopt;
    }
    std::set<std::string> silent;
    bool connecting = false;
    for (const std::string& uri : configuration_->needs.libvirt_uris) {
        const TimePoint first = libvirt_asked_.try_emplace(uri, clock_.now()).first->second;
        if (!answers(uri)) {
            silent.insert(uri);
            connecting = connecting || clock_.now() - first < readiness_patience;
        }
    }
    return connecting ? std::nullopt : std::optional(silent);
}

bool ReadinessWatch::adopt(State state) {
    const Readiness before = state_.published.value_or(Readiness());
    state_ = std::move(state);
    const Readiness now = state_.published.value_or(before);
    if (now.state == readiness::unready && now != before && !state_.faults.empty()) {
        log::warning("this host is not ready for VMs: {}", now.reason);
    } else if (now.state != before.state) {
        log::notice("this host is {}", now.state);
    }
    return now.state != before.state;
}

bool ReadinessWatch::turn(const LibvirtAnswers& answers) {
    refresh_configuration();
    bool changed = false;
    if (round_) {
        auto ended = round_->wait(clock_, Deadline(clock_.now()));
        if (!ended) {
            return false;
        }
        round_.reset();
        changed = *ended && adopt(std::move(**ended));
    }
    // A node without a state counts as ready, so one that joins must be noticed at once.
    if (clock_.now() >= due_ || !state_.published) {
        const auto silent = silent_libvirts(answers);
        // The failback delay begins only with the first round that can judge the host.
        due_ = clock_.now() + (silent ? readiness_interval : Milliseconds());
        round_.emplace([state = state_, host = configuration_, silent]() -> Result<State> {
            return play_readiness_round(state, host.get(), silent);
        });
    }
    return changed;
}

void ReadinessWatch::withdraw(process::CommandRunner& runner) {
    if (round_) {
        if (const auto ended = round_->wait(clock_, Deadline::after(clock_, readiness_patience))) {
            state_ = ended->value_or(state_);
        }
        round_.reset();
    }
    if (SystemClock clock; state_.published && configuration_) {
        state_.uplinks.withdraw(configuration_->node, runner,
                                {clock, Deadline::after(clock, readiness_patience)});
    }
    if (state_.published && state_.published->state == readiness::unready) {
        // If Pacemaker has stopped, the attribute is gone already.
        static_cast<void>(publish_readiness(*state_.published, {readiness::settling}, runner,
                                            Deadline::after(clock_, readiness_patience)));
    }
}

std::string ReadinessWatch::text() const {
    std::string text =
        "Readiness: " +
        (state_.published ? state_.published->state : "not published; Pacemaker does not answer");
    const auto since = state_.history.fit_since();
    if (state_.published && state_.published->state == readiness::settling && since &&
        configuration_) {
        const auto left =
            std::chrono::ceil<std::chrono::seconds>(*since + configuration_->delay - clock_.now());
        text += fmt::format(", {} s left", std::max<std::int64_t>(left.count(), 0));
    }
    std::set<std::string> shown;
    for (const HostFault& fault : state_.faults) {
        text += shown.insert(fault.text).second ? "\n  " + fault.text : "";
    }
    return text + (warning_.empty() ? "" : "\nWarning: " + warning_) + "\n";
}

} // namespace twinsite::daemon
