// Proves that each network connects all compute hosts.
#include "lib/operations/networks/network_hosts.hpp"

#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/guest_networks.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/operations/networks.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

/// The hosts must begin within this time of each other.
constexpr std::chrono::seconds network_probe_time{10};

/// What each host has printed, by its number.
using ProbeReplies = std::map<std::int64_t, Json>;

std::string names_of_hosts(const std::vector<std::string>& hosts, const deploy::HeardHosts& group) {
    std::vector<std::string> names;
    for (const std::int64_t number : group) {
        names.push_back(hosts.at(static_cast<std::size_t>(number)));
    }
    return join(names, ", ");
}

void judge_network(std::vector<site::Finding>& findings, const site::Network& network,
                   const std::vector<std::string>& hosts, ProbeReplies& replies) {
    const auto report = [&](const std::string& problem, std::string remedy) {
        findings.push_back(
            {"network-disconnected", site::Severity::error, "/networks/" + network.name,
             fmt::format("network {} ({}) {}", network.name, deploy::describe(network), problem),
             std::move(remedy)});
    };
    std::map<std::int64_t, deploy::HeardHosts> heard;
    for (auto& [number, reply] : replies) {
        const Json& own = reply[network.guest_bridge()];
        if (!own.is_array()) {
            report(fmt::format("is unavailable on {}: {}", names_of_hosts(hosts, {number}),
                               one_line(own.is_string() ? own.get<std::string>() : "no reply")),
                   "Run \"twinsite sync --yes\", which sets it up or says what the host lacks.");
            continue;
        }
        deploy::HeardHosts& others = heard[number];
        for (const Json& other : own) {
            others.insert(other.is_number_integer() ? other.get<std::int64_t>() : -1);
        }
    }
    const auto groups = deploy::connected_groups(heard);
    for (std::size_t i = 1; i < groups.size(); ++i) {
        const std::string apart = names_of_hosts(hosts, groups[i]);
        report(
            fmt::format("does not connect {} to {}", apart, names_of_hosts(hosts, groups.front())),
            groups[i].size() == 1 && groups.front().size() > 1
                ? fmt::format("Check the cable of {}, and the VLANs of its switch port.", apart)
                : "Check the VLANs of their switch ports, and of the links between the switches.");
    }
}

} // namespace

std::vector<site::Finding> probe_networks(Environment& env, const site::Topology& topology,
                                          std::vector<std::string>& left_out) {
    std::vector<site::Finding> findings;
    if (topology.networks.empty()) {
        return findings;
    }
    const auto hosts = present_compute_hosts(env, topology);
    const std::string token = deploy::random_hex(16);
    std::map<std::string, deploy::Errand> requests;
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        deploy::Program probe{
            {"twinsite", "probe-networks", token, std::to_string(i), std::to_string(hosts.size())},
            {}};
        for (const site::Network& network : topology.networks) {
            probe.argv.push_back(network.guest_bridge());
        }
        requests[hosts[i]].run = std::move(probe);
    }
    const Answers answers = env.remote.ask_each(requests, std::chrono::minutes(1));
    ProbeReplies replies;
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        const auto& answer = answers.at(hosts[i]);
        if (Json reply = try_parse_json<Json>(answer ? answer->output.out : "");
            reply.is_object()) {
            replies.emplace(i, std::move(reply));
        } else {
            left_out.push_back(fmt::format(
                "networks not tested on {}: {}", hosts[i],
                one_line(answer ? answer->output.error_text() : answer.error().message, 200)));
        }
    }
    for (const site::Node& node : topology.nodes) {
        if (node.compute && !requests.contains(node.name)) {
            left_out.push_back(fmt::format("networks not tested on {}: it is down", node.name));
        }
    }
    for (const site::Network& network : topology.networks) {
        judge_network(findings, network, hosts, replies);
    }
    return findings;
}

Json answer_network_probe(Environment& env, const deploy::FrameProbe& probe) {
    Json reply = Json::object();
    for (const auto& [bridge, heard] :
         deploy::probe_with_frames(probe, env.clock, env.deadline(network_probe_time))) {
        reply[bridge] = heard ? Json(*heard) : Json(heard.error().message);
    }
    return reply;
}

} // namespace twinsite::operations
