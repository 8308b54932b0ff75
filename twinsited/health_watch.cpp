#include "twinsited/health_watch.hpp"

#include "twinsited/sensors.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <system_error>

namespace twinsite::daemon {

namespace {

using State = HealthWatch::State;

constexpr Milliseconds tools_timeout{20'000};

/// None where there is no file, or its policy leaves unhealthy hosts alone.
Result<std::optional<site::Topology>> draining_topology(const std::filesystem::path& file) {
    if (std::error_code unknown; !std::filesystem::exists(file, unknown) && !unknown) {
        return std::nullopt;
    }
    auto loaded = TRY(config::load_topology(file));
    if (!loaded.topology) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("{} has errors: run \"twinsite check\" for details", file.string()));
    }
    return loaded.topology->policy.drain_unhealthy ? std::move(loaded.topology) : std::nullopt;
}

std::string site_of(const site::Topology& topology, const std::string& name) {
    const site::Node* node = topology.node(name);
    return node == nullptr ? name : node->site;
}

Status set_or_remove(std::string_view name, const std::string& value,
                     process::CommandRunner& runner, const Deadline& deadline) {
    attrd::NodeAttribute attribute(std::string(name), runner);
    return value.empty() ? attribute.remove(deadline) : attribute.set(value, deadline);
}

/// The error if a newer release stored FILE, otherwise "".
std::string newer_health_format(const std::filesystem::path& file) {
    const std::string text = read_file(file).value_or("");
    const auto body = skip_version_line(text, file.string());
    return !body && is_newer_format(body.error()) ? body.error().message : "";
}

State play_round(State state, const HealthOptions& options, std::uint64_t machine_checks) {
    const SystemClock clock;
    Reading reading = read_sensors(options.sensors);
    reading.machine_checks = machine_checks;
    state.health.take(std::move(reading), clock.now());
    state.trouble.clear();
    if (!state.refusal.empty()) {
        state.refusal = newer_health_format(options.state);
    }
    if (const std::string text = state.health.to_text();
        state.refusal.empty() && text != state.saved) {
        const Status saved = make_state_folder(options.state.parent_path()).and_then([&] {
            return replace_file(options.state, text);
        });
        state.saved = saved ? text : state.saved;
        state.trouble = saved ? "" : "cannot save the health state: " + saved.error().message;
    }
    // What is not green is said in each round: Pacemaker forgets it when it restarts.
    const Symptom worst = worst_of(state.health.shown());
    if (!state.refusal.empty() && worst.level != Level::red) {
        return state; // the file may say red, so the attribute must not be lowered
    }
    if (worst.level != Level::green || state.published != Symptom()) {
        process::SystemCommandRunner runner;
        const auto published =
            publish_health(worst, options.topology, runner, Deadline::after(clock, tools_timeout));
        state.published = published ? std::optional(*published) : std::nullopt;
        if (!published && worst.level != Level::green) {
            state.trouble =
                "cannot report the health state to Pacemaker: " + published.error().message;
        }
    }
    return state;
}

} // namespace

Result<Symptom> publish_health(Symptom symptom, const std::filesystem::path& topology_file,
                               process::CommandRunner& runner, const Deadline& deadline) {
    const auto topology =
        symptom.level == Level::green ? std::nullopt : TRY(draining_topology(topology_file));
    if (!topology) {
        symptom = {};
    } else if (symptom.level == Level::red) {
        const std::string node(
            trim(TRY(runner.run_ok({{"crm_node", "--name"}, {}, {}}, deadline))));
        std::set<std::string> red_sites;
        for (const auto& [other, level] :
             TRY(attrd::values_of(std::string(site::health_attribute), runner, deadline))) {
            if (level == to_string(Level::red)) {
                red_sites.insert(site_of(*topology, other));
            }
        }
        if (!may_be_red(site_of(*topology, node), red_sites)) {
            symptom = {Level::yellow,
                       fmt::format("{}; not drained, because a host in {} is already drained",
                                   symptom.reason, *red_sites.begin())};
        }
    }
    TRY(set_or_remove(site::health_reason_attribute, symptom.reason, runner, deadline));
    TRY(set_or_remove(site::health_attribute,
                      symptom.level == Level::green ? "" : std::string(to_string(symptom.level)),
                      runner, deadline));
    return symptom;
}

HealthWatch::HealthWatch(HealthOptions options, const Clock& clock)
    : options_(std::move(options))
    , clock_(clock)
    , state_{Health(options_.hold), read_file(options_.state).value_or("")} {
    state_.refusal = newer_health_format(options_.state);
    if (state_.refusal.empty()) {
        state_.health.restore(state_.saved, clock.now());
    } else {
        log::error("{}", state_.refusal);
    }
}

Symptoms HealthWatch::shown() const {
    Symptoms symptoms = state_.health.shown();
    if (!state_.refusal.empty()) {
        symptoms["history"] = {Level::yellow, state_.refusal};
    }
    return symptoms;
}

void HealthWatch::turn(std::uint64_t machine_checks) {
    if (round_) {
        auto ended = round_->wait(clock_, Deadline(clock_.now()));
        if (!ended) {
            return;
        }
        round_.reset();
        if (*ended) {
            adopt(std::move(**ended));
        } else {
            log::error("cannot read the sensors: {}", ended->error().message);
        }
    }
    if (std::exchange(anew_, false)) {
        log::notice("resetting the health state of this host");
        state_.health = Health(options_.hold);
        due_ = {};
    }
    if (clock_.now() >= due_) {
        due_ = clock_.now() + options_.interval;
        round_.emplace([state = state_, options = options_, machine_checks]() -> Result<State> {
            return play_round(state, options, machine_checks);
        });
    }
}

void HealthWatch::adopt(State state) {
    Symptoms before = shown();
    for (const auto& [part, symptom] : state.health.shown()) {
        if (symptom.level == Level::green && before[part].level != Level::green) {
            log::notice("health of {}: green again", part);
        } else if (symptom != before[part]) {
            log::warning("health of {}: {}: {}", part, to_string(symptom.level), symptom.reason);
        }
    }
    if (!state.trouble.empty() && state.trouble != state_.trouble) {
        log::warning("host health: {}", state.trouble);
    }
    state_ = std::move(state);
    if (!state_.published && worst_of(shown()).level == Level::red) {
        due_ = {}; // a host that boots must be known as red before its guests come home
    }
}

std::string HealthWatch::text() const {
    std::vector<std::string> green;
    std::string others;
    for (const auto& [part, symptom] : shown()) {
        if (symptom.level == Level::green) {
            green.push_back(part);
        } else {
            others += fmt::format("Health of {}: {}: {}\n", part, to_string(symptom.level),
                                  symptom.reason);
        }
    }
    if (!others.empty() && state_.published == Symptom()) {
        others += "The host is not evacuated, because \"drain_unhealthy\" is not enabled in the "
                  "topology's policy.\n";
    }
    return fmt::format("{}{}No faults detected: {}\n\n", others,
                       state_.trouble.empty() ? "" : state_.trouble + "\n",
                       green.empty() ? "(no sensor can be read)" : join(green, ", "));
}

} // namespace twinsite::daemon
