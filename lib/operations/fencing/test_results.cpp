#include "lib/operations/fencing/test_results.hpp"

#include "lib/operations/fencing/watchdogs.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/witness.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <future>

namespace twinsite::operations {

namespace {

using Findings = std::vector<site::Finding>;

Result<arbiter::FencingTests> read_fencing_tests(Environment& env, const std::string& node) {
    const auto on_node = [&](const deploy::Program& program) {
        return env.remote.run(node, program);
    };
    auto files = TRY(deploy::read_files_through(on_node, {arbiter::fencing_tests_file}));
    return arbiter::parse_fencing_tests(files[arbiter::fencing_tests_file])
        .map_error([&](const Error& error) { return error.in(node); });
}

void judge_watchdog(const site::Node& node, const arbiter::WatchdogInfo& device,
                    Findings& findings) {
    const bool only_fencing = node.cannot_be_fenced();
    if (device.is_too_slow()) {
        findings.push_back({"watchdog-too-slow", site::Severity::error, node.name,
                            fmt::format("on {}, {}", node.name, slow_watchdog_message(device)),
                            std::string(site::finding_kind("watchdog-too-slow")->remedy)});
    }
    if (device.is_software()) {
        findings.push_back(
            {"watchdog-software", only_fencing ? site::Severity::warning : site::Severity::notice,
             node.name,
             fmt::format("{} of {} is not known to be a hardware watchdog: it may not reset the "
                         "node if its kernel hangs",
                         device.path, node.name),
             std::string(site::finding_kind("watchdog-software")->remedy)});
    }
}

Result<Findings> check_tests_of(Environment& env, const site::Topology& topology,
                                const site::Node& node) {
    const arbiter::FencingTests tests = TRY(read_fencing_tests(env, node.name));
    Findings findings;
    std::vector<std::string> untested;
    for (const PowerSwitch& each : power_switches(topology, node)) {
        if (!tests.contains(each.key)) {
            untested.emplace_back(each.kind == "pdu" ? "outlets" : "BMC");
        }
    }
    if (topology.policy.isolation != site::Isolation::keep_home && !node.remote) {
        for (const arbiter::WatchdogInfo& device : TRY(watchdogs_of(env, node))) {
            judge_watchdog(node, device, findings);
            if (!device.reset_time) {
                untested.emplace_back("watchdog");
            }
        }
    }
    if (!untested.empty()) {
        const bool only_fencing = node.cannot_be_fenced();
        findings.push_back(
            {"fencing-untested", only_fencing ? site::Severity::warning : site::Severity::notice,
             node.name,
             fmt::format("no test has reset {} through its {}", node.name, join(untested, " or ")),
             fmt::format("On another node, run \"twinsite deploy --yes --test-only {}\".",
                         node.name)});
    }
    return findings;
}

} // namespace

std::vector<PowerSwitch> power_switches(const site::Topology& topology, const site::Node& node) {
    std::vector<PowerSwitch> switches;
    std::set<std::string> pdus;
    std::set<std::string> outlets;
    for (const site::Outlet& outlet : node.power) {
        const site::Pdu& pdu = *topology.pdu(outlet.pdu);
        pdus.insert(pdu.name);
        outlets.insert(fmt::format("{}:{}/{}", pdu.address, pdu.port, outlet.outlet));
    }
    if (!pdus.empty()) {
        switches.push_back({"pdu", fmt::format("pdu {}", fmt::join(outlets, " ")), {}});
        for (std::size_t i = 0; i < pdus.size(); ++i) {
            switches.back().resources.push_back(site::fence_id(node.name, i));
        }
    }
    if (const auto& bmc = node.bmc) {
        switches.push_back(
            {"bmc",
             fmt::format("bmc {} {}:{}{}", bmc->type, bmc->address, bmc->port, bmc->system),
             {site::bmc_fence_id(node.name)}});
    }
    return switches;
}

Status record_fencing_test(Environment& env, const std::string& node, const std::string& key,
                           std::optional<Milliseconds> time) {
    arbiter::FencingTests tests = TRY(read_fencing_tests(env, node));
    const std::string kind = key.substr(0, key.find(' ') + 1);
    // A slow watchdog stays refused until it has passed a test.
    std::erase_if(tests, [&](const auto& test) {
        return test.first.starts_with(kind) &&
               (kind != "watchdog " || test.second <= arbiter::slowest_reset);
    });
    if (time) {
        tests[key] = *time;
    }
    deploy::Errand request;
    request.write = {{arbiter::fencing_tests_file, arbiter::text_of(tests)}};
    return env.remote.ask_one(node, request, std::chrono::minutes(1))
        .map([](const deploy::Answer&) {})
        .map_error([&](const Error& error) { return error.in(node); });
}

Findings check_fencing_tests(Environment& env, const site::Topology& topology,
                             std::vector<std::string>& left_out) {
    const std::vector<site::Node> nodes = present_nodes(env, topology.nodes);
    std::vector<std::future<Result<Findings>>> answers;
    answers.reserve(nodes.size());
    for (const site::Node& node : nodes) {
        answers.push_back(std::async(std::launch::async, [&env, &topology, &node] {
            return check_tests_of(env, topology, node);
        }));
    }
    Findings findings;
    for (auto& answer : answers) {
        if (const auto more = answer.get()) {
            findings.insert(findings.end(), more->begin(), more->end());
        } else {
            left_out.push_back("fencing tests not checked: " + more.error().message);
        }
    }
    return findings;
}

} // namespace twinsite::operations
