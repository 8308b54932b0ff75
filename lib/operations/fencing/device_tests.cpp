// The devices are used directly, on a node that has left the cluster. A request to Pacemaker would
// prove nothing: a node that is told that it was fenced resets itself.
#include "lib/operations/fencing/device_tests.hpp"

#include "lib/operations/fencing/test_results.hpp"
#include "lib/operations/fencing/watchdogs.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/plan.hpp>
#include <twinsite/deploy/session.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/rolling.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace twinsite::operations {

namespace {

using Words = std::vector<std::string>;

constexpr Milliseconds tested_node_idle = std::chrono::minutes(10);
constexpr Milliseconds longest_watchdog_test{45'000};

/// A fence agent with the parameters that it has in the CIB.
struct FenceAgent {
    std::string name;
    std::map<std::string, std::string> parameters{};

    [[nodiscard]] std::string input(std::string_view action) const {
        std::string text = fmt::format("action={}\n", action);
        for (const auto& [key, value] : parameters) {
            text += fmt::format("{}={}\n", key, value);
        }
        return text;
    }

    /// For fence_netpdu. Secrets that an administrator has put into the CIB are left out.
    [[nodiscard]] Words power_on_command() const {
        Words argv{name, "--action=on"};
        for (auto [key, value] : parameters) {
            if (!key.ends_with("password") && !key.ends_with("passwd") && key != "community") {
                argv.push_back(fmt::format("--{}={}", join(split(key, "_"), "-"), value));
            }
        }
        return argv;
    }
};

Result<FenceAgent> configured_agent(site::Xml& cib, const std::string& id) {
    const site::Xml* resource = cib.ensure("configuration").ensure("resources").child_with_id(id);
    if (resource == nullptr) {
        return fail(ErrorKind::not_found, fmt::format("the cluster has no fence device {}", id));
    }
    FenceAgent agent{std::string(resource->get("type"))};
    for (const site::Xml& set : resource->children) {
        for (const site::Xml& pair : set.children) {
            if (set.name == "instance_attributes" && pair.name == "nvpair" &&
                !pair.get("name").starts_with("pcmk_")) {
                agent.parameters.emplace(pair.get("name"), pair.get("value"));
            }
        }
    }
    return agent;
}

struct DeviceTest {
    Environment& env;
    site::Node node;
    Words units;
    Milliseconds timeout;

    /// The node rejoins when the session ends, unless it has been reset.
    [[nodiscard]] Result<deploy::Session> isolate(const std::string& key) const {
        TRY(record_fencing_test(env, node.name, key, {}));
        deploy::Session session = TRY(env.remote.open_session(node.name));
        if (!node.remote) {
            Words start{"systemctl", "start"};
            start.insert(start.end(), units.begin(), units.end());
            TRY(session.defer(start, tested_node_idle));
            TRY(session.execute({"systemctl", "stop", "corosync"}, {}, tested_node_idle));
        }
        TRY(session.execute({"sync"}));
        return session;
    }

    [[nodiscard]] Status wait_for_new_boot(const std::string& before) const {
        Result<std::string> now;
        poll_until(env.clock, env.deadline(timeout), Milliseconds(2'000),
                   [&] { return (now = boot_id_of(env, node.name)).has_value(); });
        if (!now) {
            return fail(now.error().in("it has not booted again"));
        }
        return *now != before
                   ? Status()
                   : fail(ErrorKind::conflict,
                          node.name + " kept running, so the device does not reset this host: "
                                      "correct the wiring or the topology");
    }

    /// In a local session, which restores the power even if this command is killed.
    [[nodiscard]] Status cycle(const PowerSwitch& devices) const {
        site::Xml cib = TRY(env.cluster.read());
        std::vector<FenceAgent> agents;
        agents.reserve(devices.resources.size());
        for (const std::string& id : devices.resources) {
            agents.push_back(TRY(configured_agent(cib, id)));
        }
        deploy::Session here = TRY(env.remote.open_session(env.node));
        if (agents.size() == 1) {
            return here.execute({agents.front().name}, agents.front().input("reboot"));
        }
        for (const FenceAgent& agent : agents) {
            TRY(here.defer(agent.power_on_command(), tested_node_idle));
            TRY(here.execute({agent.name}, agent.input("off")));
        }
        env.clock.pause(Milliseconds(2'000));
        for (const FenceAgent& agent : agents) {
            TRY(here.execute({agent.name}, agent.input("on")));
        }
        return here.commit();
    }

    [[nodiscard]] Status test_power(const PowerSwitch& devices) const {
        const std::string boot = TRY(boot_id_of(env, node.name));
        const deploy::Session session = TRY(isolate(devices.key));
        const TimePoint began = env.clock.now();
        TRY(cycle(devices));
        const auto took = std::chrono::ceil<Milliseconds>(env.clock.now() - began);
        TRY(wait_for_new_boot(boot));
        return record_fencing_test(env, node.name, devices.key, took);
    }

    /// From before the last feed until the first request that gets no response. No value: the node
    /// is still running.
    [[nodiscard]] Result<std::optional<Milliseconds>> time_reset(const std::string& key) const {
        deploy::Session session = TRY(isolate(key));
        TRY(session.defer(watchdog_command({"end-test", node.watchdog}), tested_node_idle));
        const TimePoint began = env.clock.now();
        TRY(session.execute(watchdog_command({"begin-test", node.watchdog})));
        for (;; env.clock.pause(Milliseconds(100))) {
            const auto elapsed = std::chrono::ceil<Milliseconds>(env.clock.now() - began);
            if (!session.keep_alive()) {
                return elapsed;
            }
            if (elapsed >= longest_watchdog_test) {
                return std::nullopt;
            }
        }
    }

    [[nodiscard]] Status test_watchdog() const {
        auto devices = TRY(watchdogs_of(env, node));
        if (devices.empty()) {
            return fail(ErrorKind::not_found, node.watchdog + " is not a watchdog device");
        }
        arbiter::WatchdogInfo& device = devices.front();
        const std::string boot = TRY(boot_id_of(env, node.name));
        const auto time = TRY(time_reset(device.test_key()));
        TRY(time ? wait_for_new_boot(boot) : Status());
        device.reset_time = time.value_or(longest_watchdog_test);
        TRY(record_fencing_test(env, node.name, device.test_key(), device.reset_time));
        TRY(env.remote.run_ok(node.name, {watchdog_command({"end-test", node.watchdog}), {}})
                .map([](const std::string&) {}));
        if (device.is_too_slow()) {
            return fail(ErrorKind::conflict, slow_watchdog_message(device));
        }
        env.reporter.note(fmt::format("{} reset {} after {:.1f} s.", device.path, node.name,
                                      std::chrono::duration<double>(*device.reset_time).count()));
        return {};
    }

    /// By the kind of device.
    [[nodiscard]] std::vector<std::pair<std::string, Step>>
    steps(const site::Topology& topology) const {
        std::vector<std::pair<std::string, Step>> all;
        const auto add = [&](const std::string& kind, const char* name, const std::string& detail,
                             std::function<Status()> run) {
            all.emplace_back(kind, Step{.node = node.name,
                                        .name = name,
                                        .effect = Effect::destructive,
                                        .details = {detail},
                                        .run = std::move(run)});
        };
        for (const PowerSwitch& each : power_switches(topology, node)) {
            add(each.kind,
                each.kind == "pdu" ? "power-cycle it through its outlets"
                                   : "power-cycle it through its BMC",
                fmt::format("{} runs the agent of {}.", env.node, join(each.resources, " and ")),
                [*this, each] { return test_power(each); });
        }
        if (!node.watchdog.empty() && !node.remote) {
            add("watchdog", "let its watchdog reset it",
                fmt::format("{} measures how long {} takes.", env.node, node.watchdog),
                [*this] { return test_watchdog(); });
        }
        return all;
    }
};

} // namespace

Result<Plan> plan_fencing_tests(Environment& env, const site::Topology& topology,
                                const std::vector<std::string>& only) {
    const Milliseconds timeout = env.options.wait.value_or(std::chrono::minutes(15));
    std::set<std::string> unmatched(only.begin(), only.end());
    std::vector<Visit> visits;
    for (const site::Node& node : present_nodes(env, topology.nodes)) {
        const DeviceTest test{env, node, deploy::cluster_units(topology, node.name), timeout};
        Visit visit{.node = node.name};
        for (auto& [kind, step] : test.steps(topology)) {
            const std::array names{node.name, node.name + ":" + kind};
            if (node.name != env.node &&
                (only.empty() || std::ranges::find_first_of(only, names) != only.end())) {
                visit.outages.push_back(std::move(step));
                std::ranges::for_each(names, [&](const auto& name) { unmatched.erase(name); });
            }
        }
        if (!visit.outages.empty()) {
            visits.push_back(std::move(visit));
        }
    }
    if (!unmatched.empty()) {
        return bad_request(fmt::format("--test-only: \"{}\" is not another node that is up, or "
                                       "NODE:pdu, NODE:bmc or NODE:watchdog for one of its devices",
                                       printable(*unmatched.begin())));
    }
    return plan_rolling(env, topology, std::move(visits), timeout);
}

} // namespace twinsite::operations
