#include "lib/operations/witness/replacement.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/edited_topology.hpp>
#include <twinsite/operations/machines.hpp>
#include <twinsite/operations/provision.hpp>
#include <twinsite/operations/witness_setup.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

/// A node that may be running could still get a vote from the old witness.
Status check_replaceable(Environment& env, const site::Topology& topology,
                         const site::ClusterState& state, const std::vector<std::string>& dead,
                         const std::string& host) {
    if (topology.arbitration.host.empty()) {
        return bad_request("--new-witness replaces only a witness that twinsite has deployed "
                           "(witness.host); see \"Witness outages\" in the manual");
    }
    if (topology.node(host) != nullptr) {
        return bad_request(
            fmt::format("{} is a cluster node: choose a host at a third site", host));
    }
    for (const site::Node& node : topology.members()) {
        if (!site::is_member(state, node.name) && std::ranges::count(dead, node.name) == 0) {
            return fail(ErrorKind::conflict,
                        fmt::format("{0} is missing too, and may still use the old witness: start "
                                    "it, or power it off and add it to --without",
                                    node.name));
        }
    }
    if (host != topology.arbitration.host && env.cluster.arbiter().witness) {
        return fail(ErrorKind::conflict, fmt::format("the witness {} responds: it is not dead",
                                                     topology.arbitration.host));
    }
    return {};
}

/// Only the file, because recording what the other nodes miss needs quorum.
Status store_on_survivors(Environment& env, const Edit& edit) {
    const EditedTopology edited = TRY(edit_topology(env, edit));
    TRY(write_topology(env, edited.text));
    std::vector<site::Node> others = edited.topology.members();
    std::erase_if(others, [&](const site::Node& node) { return node.name == env.node; });
    deploy::Errand request;
    request.write = {{default_topology_file, edited.text}};
    return ask_all(env, others, request).map([](const auto& /*answers*/) {});
}

} // namespace

Result<WitnessReplacement> plan_witness_replacement(Environment& env,
                                                    const site::Topology& topology,
                                                    const site::ClusterState& state,
                                                    const std::vector<std::string>& dead,
                                                    const std::string& host) {
    TRY(check_replaceable(env, topology, state, dead, host));
    env.absent.insert(dead.begin(), dead.end());
    const site::Arbitration wanted = TRY(with_witness(env, topology, host)).arbitration;
    const Edit edit = in_sequence({setting({"witness", "host"}, Json(wanted.host).dump()),
                                   setting({"witness", "etcd"}, Json(wanted.urls).dump())});
    const site::Topology next = TRY(edit_topology(env, edit)).topology;
    Plan install = TRY(plan_witness(env, next, deploy::Renewal::when_due));
    install.add({.node = env.node,
                 .name = fmt::format("make {} the witness in the topology", host),
                 .run = [&env, edit] { return store_on_survivors(env, edit); }});
    std::vector<deploy::Step> commands;
    for (const site::Node& node : present_nodes(env, next.members())) {
        commands.push_back({node.name,
                            "forget the old witness",
                            {{"rm", "--force", "/var/lib/twinsite/witness-counter"}, {}}});
        commands.push_back({node.name,
                            "restart its arbiter",
                            {{"systemctl", "restart", "twinsite-arbiter.service"}, {}}});
    }
    add_commands(install, env, commands);
    return WitnessReplacement{
        std::move(install),
        {.name = "record the new witness for the nodes that are down", .run = [&env, next] {
             return record_missed(env, next).and_then([&] { return distribute_topology(env); });
         }}};
}

} // namespace twinsite::operations
