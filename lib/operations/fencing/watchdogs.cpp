#include "lib/operations/fencing/watchdogs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace twinsite::operations {

namespace {

/// The kernel shortens the names of processes.
bool is_held_by_other(const arbiter::WatchdogInfo& device) {
    return !device.holder.empty() && device.holder != "twinsite-watchd";
}

/// Why no cluster can use DEVICE; "" if one can.
std::string watchdog_obstacle(const arbiter::WatchdogInfo& device) {
    if (device.is_too_slow()) {
        return slow_watchdog_message(device);
    }
    if (!is_held_by_other(device)) {
        return "";
    }
    return fmt::format("{} is held by {}: {}", device.path, device.holder,
                       device.holder == "systemd"
                           ? "set RuntimeWatchdogSec=0 in /etc/systemd/system.conf, and run "
                             "\"systemctl daemon-reexec\""
                           : "stop and disable its service");
}

} // namespace

std::vector<std::string> watchdog_command(std::vector<std::string> arguments) {
    arguments.insert(
        arguments.begin(),
        std::filesystem::path(TWINSITE_DRBD_HANDLER).replace_filename("twinsite-watchdog"));
    return arguments;
}

Result<std::vector<arbiter::WatchdogInfo>> watchdogs_of(Environment& env, const site::Node& node) {
    const auto output =
        TRY(env.remote.run(node.name, {watchdog_command({"list", node.watchdog}), {}}));
    if (!output.ok()) {
        const bool outdated = output.err.find("usage:") != std::string::npos;
        return fail(outdated ? ErrorKind::not_installed : ErrorKind::conflict,
                    fmt::format("{}: {}", node.name,
                                outdated ? "upgrade the package resource-agents-twinsite"
                                         : output.error_text()));
    }
    return arbiter::parse_watchdogs(output.out);
}

const arbiter::WatchdogInfo& best_watchdog(const std::vector<arbiter::WatchdogInfo>& devices) {
    return *std::ranges::min_element(devices, {}, [](const arbiter::WatchdogInfo& each) {
        // Some iTCO chipsets reset only when the timer expires for the second time.
        return std::tuple(each.is_too_slow(), each.is_software(), is_held_by_other(each),
                          !each.reset_time, each.driver == "iTCO_wdt");
    });
}

Result<std::string> choose_watchdog(const std::string& node,
                                    const std::vector<arbiter::WatchdogInfo>& devices,
                                    bool allow_software) {
    const auto refuse = [&](const std::string& why) {
        return fail(ErrorKind::conflict, fmt::format("{}: {}", node, why));
    };
    if (devices.empty()) {
        return refuse("it has no watchdog: enable one in its firmware, load the driver and add it "
                      "to /etc/modules; use softdog if there is no hardware watchdog");
    }
    const arbiter::WatchdogInfo& best = best_watchdog(devices);
    if (const std::string obstacle = watchdog_obstacle(best); !obstacle.empty()) {
        return refuse(obstacle);
    }
    if (best.is_software() && !allow_software) {
        return refuse(fmt::format("{} {}, which may not reset a host whose kernel hangs: load a "
                                  "hardware watchdog's driver, or add --software-watchdog",
                                  best.path,
                                  best.driver.empty()
                                      ? "is not identified by sysfs and counts as software"
                                      : "is a software watchdog"));
    }
    return best.path;
}

std::string slow_watchdog_message(const arbiter::WatchdogInfo& device) {
    const auto seconds = [](Milliseconds time) {
        return std::chrono::duration<double>(time).count();
    };
    return fmt::format("{}{} took at least {:.1f} s to reset the host, but the timeouts allow "
                       "{:.0f} s: use another device",
                       device.path, device.driver.empty() ? "" : " (" + device.driver + ")",
                       seconds(device.reset_time.value_or(Milliseconds())),
                       seconds(arbiter::slowest_reset));
}

std::vector<deploy::Check> check_watchdogs(Environment& env, const site::Topology& topology,
                                           const deploy::Reports& reports) {
    std::vector<deploy::Check> checks;
    for (const site::Node& node : topology.members()) {
        const auto report = reports.find(node.name);
        if (topology.policy.isolation == site::Isolation::keep_home || report == reports.end() ||
            report->second.cluster_runs || !report->second.watchdog) {
            continue;
        }
        const auto devices = watchdogs_of(env, node);
        std::string problem = devices || devices.error().kind == ErrorKind::not_installed
                                  ? ""
                                  : devices.error().message;
        // The deployment takes care of sbd.
        if (devices && !devices->empty()) {
            arbiter::WatchdogInfo device = devices->front();
            device.holder = device.holder == "sbd" ? "" : device.holder;
            problem = watchdog_obstacle(device);
        }
        if (!problem.empty()) {
            checks.push_back({node.name, "watchdog", deploy::Verdict::error, problem});
        }
    }
    return checks;
}

} // namespace twinsite::operations
