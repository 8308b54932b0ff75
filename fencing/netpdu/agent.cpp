#include "agent.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/power/outlet.hpp>
#include <twinsite/power/switching.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::fencing {

using power::OutletState;

namespace {

/// What switching on again may take when proving off has used up the time.
constexpr Milliseconds shortest_on{5'000};
/// The VMs wait until the fencing has succeeded, and that is so since the node was off. One that
/// has booted before it hears of its own fencing ends its Pacemaker for good (found by the
/// campaign).
constexpr Milliseconds to_come_on{2'000};
/// A device that is busy may refuse a command that it takes a moment later.
constexpr Milliseconds busy_pause{1'000};
constexpr unsigned busy_tries = 4;

std::string_view status_word(OutletState state) {
    switch (state) {
    case OutletState::on:
        return "ON";
    case OutletState::off:
        return "OFF";
    case OutletState::off_for_now:
    case OutletState::pending:
    case OutletState::unknown:
    case OutletState::error:
        return "UNKNOWN";
    }
    return "UNKNOWN";
}

/// Outlets that have the same wrong with them: on a metered PDU it is all of them.
struct Finding {
    std::vector<std::string> outlets;
    std::string why;
    bool locked = false; ///< somebody decided so: worth a word even where it does not hinder
};

std::vector<Finding> findings_about(const std::vector<std::string>& identifiers,
                                    const std::vector<power::OutletReading>& readings) {
    std::vector<Finding> findings;
    for (std::size_t i = 0; i < identifiers.size(); ++i) {
        const power::OutletReading& reading = readings[i];
        std::string why;
        if (!reading.locked.empty()) {
            why = fmt::format("cannot be switched ({})", reading.locked);
        } else if (reading.state == OutletState::unknown || reading.state == OutletState::error) {
            why = fmt::format("cannot be read: {} ({})", to_string(reading.state), reading.detail);
        } else {
            continue;
        }
        const auto same = std::find_if(findings.begin(), findings.end(),
                                       [&](const Finding& one) { return one.why == why; });
        if (same == findings.end()) {
            findings.push_back({{identifiers[i]}, std::move(why), !reading.locked.empty()});
        } else {
            same->outlets.push_back(identifiers[i]);
        }
    }
    return findings;
}

std::size_t outlets_in(const std::vector<Finding>& findings) {
    std::size_t count = 0;
    for (const Finding& finding : findings) {
        count += finding.outlets.size();
    }
    return count;
}

std::string text_of(const Finding& finding) {
    return fmt::format("{} {} {}", finding.outlets.size() == 1 ? "outlet" : "outlets",
                       join(finding.outlets, ", "), finding.why);
}

} // namespace

Result<Outcome> Agent::perform() {
    const std::string& action = settings_.action;
    if (action == "on") {
        return on();
    }
    if (action == "off") {
        return off();
    }
    if (action == "reboot") {
        return reboot();
    }
    if (action == "status") {
        return status();
    }
    if (action == "list" || action == "list-status") {
        return list(action == "list-status");
    }
    return monitor();
}

Result<std::vector<std::string>> Agent::resolve(const std::string& plug) {
    return power::resolve_plugs(device_, plug, settings_.plug_separator, deadline_);
}

/// plug is the user's; port is Pacemaker's, made of pcmk_host_map or else the node's name. Both can
/// come at once, and must not say different things.
Result<std::vector<std::string>> Agent::outlets() {
    const std::string& plug = settings_.plug;
    const std::string& port = settings_.port;
    if (port.empty() || port == plug) {
        return resolve(plug);
    }
    if (plug.empty()) {
        return resolve(port);
    }
    auto by_plug = resolve(plug);
    auto by_port = resolve(port);
    if (!by_port && port == settings_.node_name && by_port.error().kind == ErrorKind::not_found) {
        return by_plug;
    }
    if (!by_port) {
        return by_port;
    }
    if (!by_plug) {
        return by_plug;
    }
    if (*by_plug != *by_port) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("plug is \"{}\" and port is \"{}\", which are different outlets: "
                                "remove plug or pcmk_host_map",
                                printable(plug), printable(port)));
    }
    return by_plug;
}

Status Agent::switch_all(const std::vector<std::string>& outlets, OutletState wanted,
                         const Deadline& deadline, Milliseconds to_follow) {
    const auto note_command = [&] {
        if (wanted == OutletState::off) {
            switched_ = {.off = outlets};
        }
    };
    const power::SwitchTiming timing{.deadline = deadline,
                                     .first_look = std::max(settings_.power_wait, Milliseconds(20)),
                                     .poll_interval = settings_.poll_interval,
                                     .settle = settings_.settle,
                                     .to_follow = to_follow,
                                     .before_command = note_command};
    TRY(power::switch_outlets(device_, outlets, wanted, clock_, timing));
    if (wanted == OutletState::on) {
        switched_ = {.on = true};
    }
    return {};
}

Result<Outcome> Agent::on() {
    const auto wanted = TRY(outlets());
    TRY(switch_all(wanted, OutletState::on, deadline_));
    return Outcome{.output = "Success: Powered ON\n"};
}

Result<Outcome> Agent::off() {
    const auto wanted = TRY(outlets());
    TRY(switch_all(wanted, OutletState::off, deadline_));
    return Outcome{.output = "Success: Powered OFF\n"};
}

void Agent::switch_on_again(const std::vector<std::string>& outlets) {
    const Deadline deadline(std::max(deadline_.at(), Deadline::after(clock_, shortest_on).at()));
    Status on = switch_all(outlets, OutletState::on, deadline, to_come_on);
    for (unsigned more = settings_.retry_on; more > 0 && !on && !deadline.passed(clock_); --more) {
        on = switch_all(outlets, OutletState::on, deadline, to_come_on);
    }
    if (!on) {
        log::warning("the node was powered off, but is not back on yet: {}", on.error().message);
    }
}

Result<Outcome> Agent::reboot() {
    const auto wanted = TRY(outlets());
    if (settings_.device_cycle) {
        return reboot_by_cycle(wanted);
    }
    TRY(switch_all(wanted, OutletState::off, deadline_));
    // They were off for that long already.
    clock_.pause(std::max(settings_.reboot_hold - settings_.settle, Milliseconds(0)));
    switch_on_again(wanted);
    return Outcome{.output = "Success: Rebooted\n"};
}

Result<Outcome> Agent::reboot_by_cycle(const std::vector<std::string>& outlets) {
    const power::SwitchTiming timing{.deadline = deadline_,
                                     .first_look = Milliseconds(20),
                                     .poll_interval = settings_.poll_interval,
                                     .settle = settings_.settle};
    TRY(power::cycle_outlets(device_, outlets, clock_, timing));
    if (const auto on = power::await_outlets(device_, outlets, OutletState::on, clock_, timing);
        !on) {
        log::warning("the node was powered off, but is not back on yet: {}", on.error().message);
    }
    return Outcome{.output = "Success: Rebooted\n"};
}

Result<Outcome> Agent::status() {
    const auto wanted = TRY(outlets());
    const auto readings = TRY(device_.read(wanted, deadline_));
    const power::OutletReading sum = power::together(wanted, readings);
    if (sum.state != OutletState::on && sum.state != OutletState::off) {
        return fail(ErrorKind::protocol, sum.detail);
    }
    return Outcome{.code = sum.state == OutletState::on ? ExitCode::success : ExitCode::off,
                   .output = fmt::format("Status: {}\n", status_word(sum.state))};
}

Result<Outcome> Agent::list(bool with_status) {
    const auto all = TRY(device_.list(deadline_));
    std::vector<std::string> identifiers;
    identifiers.reserve(all.size());
    for (const power::Outlet& outlet : all) {
        identifiers.push_back(outlet.identifier);
    }
    std::vector<power::OutletReading> readings(all.size());
    if (with_status) {
        auto read = TRY(device_.read(identifiers, deadline_));
        readings = std::move(read);
    }
    Outcome outcome;
    for (std::size_t i = 0; i < all.size(); ++i) {
        outcome.output += all[i].identifier + settings_.separator + power::list_name(all[i]);
        if (with_status) {
            outcome.output += settings_.separator;
            outcome.output += status_word(readings[i].state);
        }
        outcome.output += '\n';
    }
    return outcome;
}

/// With a plug all of its outlets have to be usable; without one any outlet will do, and what is
/// odd about the others does not concern the node.
Result<Outcome> Agent::monitor() {
    const auto all = TRY(device_.list(deadline_));
    std::vector<std::string> watched;
    watched.reserve(all.size());
    for (const power::Outlet& outlet : all) {
        watched.push_back(outlet.identifier);
    }
    const bool strict = !settings_.plug.empty();
    if (strict) {
        auto wanted = TRY(resolve(settings_.plug));
        watched = std::move(wanted);
    }
    const auto readings = TRY(device_.read(watched, deadline_));
    const std::vector<Finding> findings = findings_about(watched, readings);
    if (!findings.empty() && (strict || outlets_in(findings) == watched.size())) {
        return fail(ErrorKind::protocol, text_of(findings.front()));
    }
    for (const Finding& finding : findings) {
        log::at(finding.locked ? log::Level::warning : log::Level::debug, "{}", text_of(finding));
    }
    return prove_write(watched, readings);
}

/// On the first outlet that can be used and has no command under way.
Result<Outcome> Agent::prove_write(const std::vector<std::string>& watched,
                                   const std::vector<power::OutletReading>& readings) {
    for (std::size_t i = 0; i < watched.size(); ++i) {
        const power::OutletReading& reading = readings[i];
        if ((reading.state != OutletState::on && reading.state != OutletState::off) ||
            !reading.locked.empty()) {
            continue;
        }
        auto proof = device_.prove_write(watched[i], deadline_);
        for (unsigned more = busy_tries; more > 0 && !proof && !deadline_.passed(clock_) &&
                                         proof.error().kind == ErrorKind::protocol;
             --more) {
            clock_.pause(busy_pause);
            proof = device_.prove_write(watched[i], deadline_);
        }
        const auto write = TRY(std::move(proof));
        if (write == power::WriteProof::impossible) {
            log::debug("write access was not verified: this PDU family has no no-op command");
        }
        break;
    }
    return Outcome{};
}

} // namespace twinsite::fencing
