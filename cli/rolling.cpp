#include "cli/rolling.hpp"

#include "cli/commands.hpp"
#include "cli/live.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::cli {

namespace {

using std::chrono::seconds;

constexpr seconds interval{2};
/// Live migrations and moves of LUNs.
constexpr unsigned to_move_s = 900;

/// Linux makes a new one at each boot.
Result<std::string> boot_id(Machines& machines, const std::string& node) {
    const auto said = machines.run({.node = node,
                                    .what = "read the boot ID",
                                    .program = {.argv = {"cat", "/proc/sys/kernel/random/boot_id"},
                                                .input = {},
                                                .timeout = Milliseconds(10000)}});
    if (!said) {
        return fail(said.error());
    }
    if (!said->ok() || trim(said->out).empty()) {
        return fail(ErrorKind::protocol, fmt::format("{}: cannot read the boot ID: {}", node,
                                                     printable(said->error_text(), 200)));
    }
    return std::string(trim(said->out));
}

/// Nothing brings that one back but a hand.
std::string node_in_standby(const site::ClusterState& state) {
    const auto found = std::ranges::find_if(state.nodes, [](const auto& node) {
        return node.standby || node.attributes.contains(site::drained_attribute);
    });
    return found == state.nodes.end() ? "" : found->name;
}

} // namespace

Status Rolling::await_whole() {
    SystemClock clock;
    std::string missing;
    std::string told;
    std::string kept_away;
    const bool whole = poll_until(clock, Deadline::after(clock, wait_), interval, [&] {
        const auto live = look_at_cluster();
        if (live) {
            kept_away = node_in_standby(live->state);
            if (!kept_away.empty()) {
                return true;
            }
        }
        missing =
            live ? site::missing_in(site::map_sites(topology_, live->state)) : live.error().message;
        if (!missing.empty() && missing != told) {
            machines_.progress().end("Waiting: " + missing);
            told = missing;
        }
        return missing.empty();
    });
    if (!kept_away.empty()) {
        return fail(
            ErrorKind::conflict,
            fmt::format("{} is drained or in standby: run \"twinsite undrain node {} --yes\" first",
                        kept_away, kept_away));
    }
    return whole ? Status()
                 : fail(ErrorKind::timeout,
                        fmt::format("timed out after {} s: {}; no further node was changed",
                                    std::chrono::duration_cast<seconds>(wait_).count(), missing));
}

Status Rolling::drain(const std::string& node, Service service) {
    const bool away = service != Service::all;
    const char* what = service == Service::mirrors ? "drain" : "stop its mirrors";
    machines_.progress().doing(node, away ? what : "undrain");
    const Exit done = run_drain(
        options_, {.kind = "node",
                   .name = node,
                   .away = away,
                   .keep_mirrors = service == Service::mirrors,
                   .consent = {.yes = true, .allow_restarts = false, .wait_s = to_move_s}});
    return done == Exit::fine
               ? Status()
               : fail(ErrorKind::conflict,
                      fmt::format("{} could not be {}", node, away ? "drained" : "undrained"));
}

Status Rolling::reboot(const std::string& node, const deploy::Step& start) {
    if (topology_.node(node)->storage) {
        TRY(drain(node, Service::none)); // refused, should it have the last good copy by now
    }
    const std::string before = TRY(boot_id(machines_, node));
    machines_.progress().doing(node, start.what);
    const auto started = machines_.run(start); // a node that goes down may cut its own answer off
    if (started && !started->ok()) {
        return fail(ErrorKind::internal, fmt::format("{}: {} exited with status {}: {}", node,
                                                     start.program.argv.front(), started->exit_code,
                                                     printable(started->error_text(), 200)));
    }
    SystemClock clock;
    Result<std::string> now;
    const bool back = poll_until(clock, Deadline::after(clock, wait_), interval, [&] {
        now = boot_id(machines_, node);
        return now && *now != before;
    });
    return back ? Status()
                : fail(ErrorKind::timeout,
                       fmt::format("{} did not reboot within {} s ({})", node,
                                   std::chrono::duration_cast<seconds>(wait_).count(),
                                   !now       ? now.error().message
                                   : !started ? started.error().message
                                              : "its boot ID is unchanged"));
}

Status Rolling::visit(const std::string& node, const std::function<Status()>& work) {
    TRY(await_whole());
    TRY(drain(node, Service::mirrors));
    const auto done = work().and_then([&]() -> Status {
        if (topology_.node(node)->remote) {
            return {}; // it is connected when it is taken back
        }
        SystemClock clock;
        const bool member = poll_until(clock, Deadline::after(clock, wait_), interval, [&] {
            const auto live = look_at_cluster();
            const site::NodeState* state = live ? live->state.node(node) : nullptr;
            return state != nullptr && state->online && !state->pending;
        });
        return member ? Status() : fail(ErrorKind::timeout, node + " did not rejoin the cluster");
    });
    if (!done) {
        return fail(done.error().kind,
                    fmt::format("{}; {} stays drained: after the repair, run \"twinsite undrain "
                                "node {} --yes\" and repeat this command",
                                done.error().message, node, node));
    }
    return drain(node, Service::all);
}

} // namespace twinsite::cli
