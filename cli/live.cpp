#include "cli/live.hpp"

#include "cli/output.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/base/deadline.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/cluster/simulation.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/site/change.hpp>
#include <twinsite/site/state.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <vector>

namespace twinsite::cli {

namespace {

constexpr auto interval = std::chrono::seconds(1);
constexpr auto one_look = std::chrono::seconds(60);
/// A big VM's live migration.
constexpr auto longest_journey = std::chrono::minutes(10);

struct Look {
    site::Xml cib;
    std::vector<site::Movement> movements; ///< what Pacemaker has still to do
};

Result<Look> look(cluster::Configuration& live, const Clock& clock) {
    auto cib = TRY(live.read());
    process::SystemCommandRunner runner;
    auto movements = TRY(cluster::simulate(runner, cib, Deadline::after(clock, one_look)));
    return Look{std::move(cib), std::move(movements)};
}

/// The scheduler does not list an action again once it has begun. Monitors do not count:
/// Pacemaker 3.0.0 shows a degraded one as pending indefinitely.
std::string action_in_progress(const site::ClusterState& state) {
    for (const auto& [id, resource] : state.resources) {
        for (const char* action : {"Starting", "Stopping", "Migrating", "Promoting", "Demoting"}) {
            if (resource.pending == action) {
                return fmt::format("{}: {}", id, action);
            }
        }
    }
    return {};
}

/// "" when nothing is.
Result<std::string> still_to_do(cluster::Configuration& live, const Clock& clock,
                                const std::optional<site::ClusterState>& before) {
    const auto seen = TRY(look(live, clock));
    if (!seen.movements.empty()) {
        return site::to_text(seen.movements.front());
    }
    if (!live.acts()) {
        return std::string();
    }
    const auto now = TRY(state_in(seen.cib));
    if (std::string action = action_in_progress(now); !action.empty() || !before) {
        return action;
    }
    const std::string mirror = site::new_unpromoted_mirror(*before, now);
    return mirror.empty() ? mirror : mirror + ": promote; \"twinsite status\" shows its copies";
}

} // namespace

Result<site::ClusterState> state_in(const site::Xml& cib) {
    constexpr auto timeout = std::chrono::seconds(120);
    process::SystemCommandRunner runner;
    const SystemClock clock;
    return cluster::interpret(runner, cib, Deadline::after(clock, timeout));
}

Result<Live> look_at_cluster() {
    auto configuration = TRY(cluster::open_configuration());
    auto cib = TRY(configuration->read());
    auto state = TRY(state_in(cib));
    return Live{std::move(configuration), std::move(cib), std::move(state)};
}

namespace {

/// Throws where a value has another type.
site::Arbiter arbiter_in(const Json& said) {
    site::Arbiter state{.witness = said.at("witness"),
                        .votes = said.at("vote"),
                        .reason = said.at("reason"),
                        .written_alone = said.at("written_alone"),
                        .unproven = said.at("unproven")};
    for (const auto& [host, its] : said.at("hosts").items()) {
        const site::Arbiter::Host known{its.at("present"), its.at("lead"), its.at("dead")};
        state.hosts[host] = known;
        if (its.at("member") == false && known.lease && known.lead) {
            state.beyond.push_back(host);
        }
    }
    return state;
}

} // namespace

site::Arbiter arbiter_state() {
    SystemClock clock;
    const auto reply = arbiter::ask({std::string(arbiter::question::state)}, clock,
                                    Deadline::after(clock, Milliseconds(3'000)));
    if (!reply) {
        return {.answers = false, .reason = reply.error().message};
    }
    try {
        return arbiter_in(Json::parse(reply->reason));
    } catch (const Json::exception&) {
        return {.answers = false,
                .reason =
                    "its response cannot be parsed; after an upgrade, restart twinsite-arbiter"};
    }
}

Result<std::optional<site::Xml>>
wait_for_migrations(cluster::Configuration& live,
                    const std::function<void(const std::string&)>& tell) {
    if (!live.acts()) {
        return std::nullopt;
    }
    SystemClock clock;
    const auto deadline = Deadline::after(clock, longest_journey);
    std::string told;
    for (;;) {
        auto seen = TRY(look(live, clock));
        const auto migrating = site::migrating_vms(seen.movements);
        if (migrating.empty()) {
            return told.empty() ? std::optional<site::Xml>{} : std::move(seen.cib);
        }
        const std::string who = site::to_text(migrating.front());
        if (deadline.passed(clock)) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} has not finished; nothing was changed. Run \"crm_mon -1\" "
                                    "to find the cause.",
                                    who));
        }
        if (who != told) {
            tell(who);
            told = who;
        }
        clock.pause(interval);
    }
}

Status wait_until_settled(cluster::Configuration& live, Milliseconds timeout,
                          const std::optional<site::ClusterState>& before) {
    SystemClock clock;
    const auto deadline = Deadline::after(clock, timeout);
    for (;;) {
        const auto next = still_to_do(live, clock, before);
        if (!next) {
            return fail(next.error().in("the configuration was changed, but it is unknown whether "
                                        "the cluster has completed the change"));
        }
        if (!live.acts() || next->empty()) {
            return {};
        }
        if (deadline.passed(clock)) {
            return fail(
                ErrorKind::timeout,
                fmt::format("the configuration was changed, but after {} s these actions are still "
                            "pending: {}",
                            std::chrono::duration_cast<std::chrono::seconds>(timeout).count(),
                            *next));
        }
        clock.pause(interval);
    }
}

namespace {

constexpr auto stop_interval = std::chrono::seconds(1);
constexpr auto usual_timeout = std::chrono::minutes(10);

std::string named(const site::Removal& removal) {
    constexpr std::size_t most = 5;
    const auto count = removal.primitives.size();
    const std::vector<std::string> first(removal.primitives.begin(),
                                         removal.primitives.begin() +
                                             static_cast<std::ptrdiff_t>(std::min(count, most)));
    return join(first, ", ") + (count > most ? fmt::format(" and {} more", count - most) : "");
}

Result<site::Xml> wait_until_stopped(cluster::Configuration& live, const site::Removal& removal,
                                     Milliseconds timeout,
                                     const std::function<void(const std::string&)>& tell) {
    SystemClock clock;
    const auto deadline = Deadline::after(clock, timeout);
    std::string told;
    for (;;) {
        auto cib = TRY(live.read());
        const auto state = TRY(state_in(cib));
        const std::string running = site::still_running(removal, state);
        if (running.empty()) {
            return cib;
        }
        if (deadline.passed(clock)) {
            return fail(ErrorKind::timeout,
                        fmt::format("{} has not stopped within {} s; it has target-role=Stopped "
                                    "and is still configured. Run \"crm_mon -1\" to find the "
                                    "cause, then run the same command again.",
                                    running,
                                    std::chrono::floor<std::chrono::seconds>(timeout).count()));
        }
        if (running != told) {
            tell(fmt::format("{} stops", running));
            told = running;
        }
        clock.pause(stop_interval);
    }
}

} // namespace

Result<site::Xml> stop_what_goes(cluster::Configuration& live, const site::Xml& before,
                                 const site::Xml& after, const Consent& consent,
                                 const std::function<void(const std::string&)>& tell,
                                 bool& changed) {
    if (!live.acts()) {
        return before; // in a file nothing runs
    }
    const auto state = TRY(state_in(before));
    const site::Removal removal = site::removed_while_running(before, after, state);
    if (removal.empty()) {
        return before;
    }
    if (site::after_maintenance(before)) {
        if (!consent.allow_restarts) {
            return fail(
                ErrorKind::conflict,
                fmt::format(
                    "{} would be removed while running, because nothing is stopped in maintenance "
                    "mode; nothing was changed. Add --allow-restarts to leave it running "
                    "unmanaged, and run \"crm_resource --refresh\" before maintenance mode ends.",
                    named(removal)));
        }
        return before;
    }
    const site::Xml stopped = site::stopped_first(before, removal);
    if (auto done = live.change(before, stopped); !done) {
        changed = done.error().kind == ErrorKind::timeout; // it may have been taken
        return fail(done.error());
    }
    changed = true;
    const Milliseconds timeout =
        consent.wait_s == 0 ? Milliseconds(usual_timeout) : std::chrono::seconds(consent.wait_s);
    auto now = wait_until_stopped(live, removal, timeout, tell);
    if (!now) {
        return now;
    }
    const site::Xml* ours = stopped.child("configuration");
    const site::Xml* theirs = now->child("configuration");
    if (theirs == nullptr || ours == nullptr || *ours != *theirs) {
        return fail(ErrorKind::conflict,
                    fmt::format("another client changed the configuration while {} was stopping; "
                                "nothing else was changed. Run the same command again.",
                                named(removal)));
    }
    return now;
}

} // namespace twinsite::cli
