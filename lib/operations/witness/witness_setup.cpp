#include <twinsite/base/text.hpp>
#include <twinsite/deploy/session.hpp>
#include <twinsite/deploy/witness.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/machines.hpp>
#include <twinsite/operations/witness_setup.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

constexpr Milliseconds witness_lookup_timeout{30'000};
constexpr Milliseconds witness_ready_timeout{20'000};

deploy::WitnessShell witness_shell(Environment& env, const std::string& host) {
    return [&env, host](const deploy::Program& program) -> Result<process::Output> {
        constexpr int ssh_failure = 255;
        std::vector<std::string> argv = deploy::ssh_to(host, {"-l", "root"});
        argv.insert(argv.end(), program.argv.begin(), program.argv.end());
        auto output =
            TRY(env.commands.run({argv, program.input, {}}, env.deadline(program.timeout)));
        if (output.exit_code == ssh_failure) {
            return fail(ErrorKind::unreachable,
                        fmt::format("\"ssh root@{}\" must work without a prompt: {}", host,
                                    output.error_text()));
        }
        return output;
    };
}

/// Reads a key through the JSON gateway, as the arbiter does.
Status test_witness_from(Environment& env, const site::Arbitration& witness,
                         const std::string& node, const std::string& url) {
    const deploy::Program query{{"curl", "--disable", "--silent", "--show-error", "--fail",
                                 "--globoff", "--noproxy", "*", "--max-time", "5", "--cacert",
                                 witness.ca_file, "--cert", witness.certificate_file, "--key",
                                 witness.key_file, "--data", R"({"key":"AA=="})",
                                 url + (url.ends_with('/') ? "" : "/") + "v3/kv/range"},
                                {}};
    Result<process::Output> answer;
    poll_until(env.clock, env.deadline(witness_ready_timeout), Milliseconds(1000), [&] {
        answer = env.remote.run(node, query);
        return !answer || answer->ok();
    });
    if (!answer && answer.error().kind == ErrorKind::not_installed) {
        env.reporter.warning(
            node + ": the connection to the witness was not tested, because curl is not installed");
        return {};
    }
    const process::Output output = TRY(answer);
    return output.ok()
               ? Status()
               : fail(ErrorKind::unreachable,
                      fmt::format("{} cannot use the witness at {}: {}. Check the firewall, and "
                                  "\"journalctl -u etcd\" on {}",
                                  node, url, one_line(output.err.substr(0, output.err.find('\n'))),
                                  witness.host));
}

Status test_witness(Environment& env, const site::Arbitration& witness,
                    const std::vector<site::Node>& members) {
    for (const site::Node& node : members) {
        for (const std::string& url : witness.urls) {
            TRY(test_witness_from(env, witness, node.name, url));
        }
    }
    return {};
}

} // namespace

Result<site::Topology> with_witness(Environment& env, site::Topology topology,
                                    const std::string& host) {
    if (host.empty()) {
        return topology;
    }
    const auto found = TRY(env.commands.run({{"getent", "ahosts", "--", host}, {}, {}},
                                            env.deadline(witness_lookup_timeout)));
    std::string address;
    for (const std::string_view line : lines(found.out)) {
        const std::string_view each = line.substr(0, line.find(' '));
        const bool ipv6 = each.find(':') != std::string_view::npos;
        if (address.empty() || (address.starts_with('[') && !ipv6)) {
            address = ipv6 ? fmt::format("[{}]", each) : std::string(each);
        }
    }
    if (!found.ok() || address.empty()) {
        return bad_request(fmt::format("--witness: cannot resolve \"{}\"", printable(host)));
    }
    topology.arbitration.host = host;
    topology.arbitration.urls = {fmt::format("https://{}:2379", address)};
    topology.policy.isolation = site::Isolation::arbitrated;
    for (site::Node& node : topology.nodes) {
        node.watchdog = node.watchdog.empty() && !node.remote ? "/dev/watchdog" : node.watchdog;
    }
    return topology;
}

Result<Plan> plan_witness(Environment& env, const site::Topology& topology,
                          deploy::Renewal renewal) {
    const site::Arbitration& witness = topology.arbitration;
    Plan result;
    if (witness.host.empty()) {
        return result;
    }
    const deploy::WitnessShell shell = witness_shell(env, witness.host);
    const auto on_witness = [name = "witness " + witness.host](const Error& error) {
        return error.in(name);
    };
    const auto host = TRY(deploy::probe_witness_host(topology, shell).map_error(on_witness));
    std::map<std::string, deploy::FileContents> members;
    const auto present = present_nodes(env, topology.members());
    for (const site::Node& node : present) {
        const auto on_node = [&](const deploy::Program& program) {
            return env.remote.run(node.name, program);
        };
        members[node.name] =
            TRY(deploy::read_files_through(on_node, deploy::witness_client_files(topology)));
    }
    const auto setup = TRY(
        deploy::plan_witness_setup(topology, host, members, renewal, env.unix_time_ms() / 1000));
    add_commands(result, env, setup.on_members);
    for (const deploy::Step& step : setup.on_host) {
        result.add({.node = step.node,
                    .name = step.what,
                    .details = command_lines({step}),
                    .run = [step, shell, on_witness] {
                        return deploy::run_on_witness_host(step, shell).map_error(on_witness);
                    }});
    }
    result.add(
        {.node = env.node,
         .name = "test the connections to the witness",
         .effect = Effect::none,
         .run = [&env, witness, nodes = present] { return test_witness(env, witness, nodes); }});
    return result;
}

} // namespace twinsite::operations
