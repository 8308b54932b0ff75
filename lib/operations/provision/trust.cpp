// Lets every member log in to all nodes, and checks that it can.
#include "lib/operations/core/records.hpp"
#include "lib/operations/provision/stages.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/trust.hpp>
#include <twinsite/deploy/witness.hpp>
#include <twinsite/operations/inspection.hpp>

#include <fmt/format.h>

#include <future>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr Milliseconds login_timeout{30'000};

using SshSetups = std::map<std::string, deploy::SshSetup>;

Result<deploy::SshSetup> read_ssh_setup(Environment& env, const std::string& node) {
    const auto on_node = [&](const deploy::Program& program) {
        return env.remote.run(node, program);
    };
    auto files = TRY(deploy::read_files_through(on_node, deploy::ssh_setup_files()));
    deploy::SshSetup setup{.files = std::move(files)};
    const std::string listing = TRY(env.remote.run_ok(
        node, {{"ip", "-brief", "address", "show", "scope", "global", "-temporary"}, {}}));
    for (const std::string& word : split(listing)) {
        if (word.find('/') != std::string::npos) {
            setup.addresses.push_back(word);
        }
    }
    return setup;
}

Result<SshSetups> read_ssh_setups(Environment& env, const site::Topology& topology) {
    std::map<std::string, std::future<Result<deploy::SshSetup>>> pending;
    for (const site::Node& node : present_nodes(env, topology.nodes)) {
        pending.emplace(node.name,
                        std::async(std::launch::async, read_ssh_setup, std::ref(env), node.name));
    }
    SshSetups setups;
    for (auto& [node, setup] : pending) {
        setups[node] = TRY(setup.get());
    }
    return setups;
}

deploy::Step key_removal(const std::string& node) {
    return {node,
            "delete its ssh key",
            {{"rm", "-f", "--", deploy::node_key_file, deploy::node_public_key_file}, {}}};
}

std::vector<deploy::Step> key_creations(const site::Topology& topology, const SshSetups& setups) {
    std::vector<deploy::Step> steps;
    const std::string directory = std::filesystem::path(deploy::node_key_file).parent_path();
    for (const auto& [node, setup] : setups) {
        if (topology.policy.ssh_trust && !topology.node(node)->remote &&
            !setup.files.contains(deploy::node_public_key_file)) {
            steps.push_back({node, "create " + directory, {{"mkdir", "-p", directory}, {}}});
            // "y" replaces a private key that an interrupted run has left without its public part.
            steps.push_back({node,
                             "generate its ssh key",
                             {{"ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", node, "-f",
                               deploy::node_key_file},
                              "y\n"}});
        }
    }
    return steps;
}

std::vector<deploy::Step> trust_updates(const Environment& env, const site::Topology& topology,
                                        const SshSetups& setups) {
    std::vector<deploy::Step> steps;
    // This node last: ending the trust may end its own access.
    for (const bool local : {false, true}) {
        auto files = deploy::trust_files(topology, setups, env.node);
        for (const auto& [node, setup] : setups) {
            const bool drops_key =
                !topology.policy.ssh_trust && setup.files.contains(deploy::node_public_key_file);
            if ((node == env.node) == local && (drops_key || files.contains(node))) {
                steps.push_back(drops_key ? key_removal(node)
                                          : deploy::Step{node, "update root's ssh files", {}});
                steps.back().files = files[node];
            }
        }
    }
    return steps;
}

Status update_trust(Environment& env, const site::Topology& topology) {
    Machines machines(env, topology);
    SshSetups setups = TRY(read_ssh_setups(env, topology));
    if (const auto keys = key_creations(topology, setups); !keys.empty()) {
        TRY(machines.take(keys));
        setups = TRY(read_ssh_setups(env, topology));
    }
    const auto updates = trust_updates(env, topology, setups);
    TRY(updates.empty() ? Status() : record_missed(env, topology));
    return machines.take(updates);
}

} // namespace

Result<Plan> plan_trust(Environment& env, const site::Topology& topology) {
    if (std::error_code unknown;
        !topology.policy.ssh_trust && !exists(env.path(deploy::node_public_key_file), unknown)) {
        return Plan();
    }
    const SshSetups setups = TRY(read_ssh_setups(env, topology));
    auto steps = key_creations(topology, setups);
    std::ranges::move(trust_updates(env, topology, setups), std::back_inserter(steps));
    if (steps.empty()) {
        return Plan();
    }
    return Plan{{{.node = env.node,
                  .name = topology.policy.ssh_trust
                              ? "let root on every member log in to all nodes (to decline, set "
                                "\"ssh_trust\" to false in the policy)"
                              : "remove twinsite's ssh keys from all nodes",
                  .details = command_lines(steps),
                  .run = [&env, topology] { return update_trust(env, topology); }}}};
}

Status end_trust_on(Environment& env, const std::string& node) {
    const site::Topology none;
    deploy::Step step = key_removal(node);
    const deploy::SshSetup setup = TRY(read_ssh_setup(env, node));
    step.files = deploy::trust_files(none, {{node, setup}}, node)[node];
    return Machines(env, none).take({step});
}

Result<Json> describe_logins(Environment& env) {
    const site::Topology topology = TRY(load_topology(env));
    std::map<std::string, deploy::Errand> requests;
    for (const std::string& node : present_nodes(env, other_node_names(env, topology))) {
        requests[node];
    }
    Json document{{"version", 1}, {"failed", Json::object()}};
    for (const auto& [node, answer] : env.remote.ask_each(requests, login_timeout)) {
        if (!answer) {
            document["failed"][node] = answer.error().message;
        }
    }
    return document;
}

std::vector<site::Finding> check_logins(Environment& env, const site::Topology& topology) {
    std::vector<std::string> members;
    for (const site::Node& node : present_nodes(env, topology.members())) {
        members.push_back(node.name);
    }
    const bool promised = topology.policy.ssh_trust;
    std::vector<site::Finding> findings;
    // A member that this node cannot ask appears in this node's own answer.
    for (const auto& [node, document] : query_nodes(env, members, {"logins"}, 2 * login_timeout)) {
        const Json failed = document ? document->value("failed", Json()) : Json();
        if (!failed.is_object() || failed.empty()) {
            continue;
        }
        std::vector<std::string> names;
        for (const auto& item : failed.items()) {
            names.push_back(printable(item.key()));
        }
        findings.push_back(
            {"node-cannot-manage", promised ? site::Severity::warning : site::Severity::notice,
             node,
             fmt::format(
                 "{} could not manage the cluster: it cannot log in to {} ({})", node,
                 join(names, ", "),
                 printable(failed.front().is_string() ? failed.front().get<std::string>() : "",
                           200)),
             promised ? "Run \"twinsite deploy --yes\" on a node that can, and check the sshd "
                        "configuration of the others."
                      : "Set \"ssh_trust\" in the policy and run \"twinsite deploy --yes\"."});
    }
    return findings;
}

} // namespace twinsite::operations
