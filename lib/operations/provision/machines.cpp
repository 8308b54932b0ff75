#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/chap_secret.hpp>
#include <twinsite/deploy/migration.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/grant/grant.hpp>
#include <twinsite/operations/machines.hpp>
#include <twinsite/operations/provision.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <future>
#include <list>
#include <random>

namespace twinsite::operations {

namespace {

constexpr std::chrono::minutes node_probe_timeout{4};

/// As corosync-keygen(8) makes them.
std::string new_corosync_key() {
    std::string key(256, '\0');
    std::random_device random;
    for (char& byte : key) {
        byte = static_cast<char>(random());
    }
    return key;
}

Result<process::Output> run_node_command(Environment& env, const deploy::Step& step) {
    deploy::Errand request{.write = step.files, .run = {}, .look = {}};
    if (!step.program.argv.empty()) {
        request.run = step.program;
    }
    auto answer =
        env.remote.ask_one(step.node, request, step.program.timeout + std::chrono::seconds(30));
    return answer ? Result<process::Output>(std::move(answer->output))
                  : fail(answer.error().in(fmt::format("{}: {}", step.node, step.what)));
}

Status execute_node_command(Environment& env, const deploy::Step& step) {
    const auto output = TRY(run_node_command(env, step));
    if (!output.ok()) {
        return fail(ErrorKind::internal,
                    fmt::format("{}: {}: {} exited with status {}: {}", step.node, step.what,
                                step.program.argv.front(), output.exit_code,
                                printable(output.error_text(), 300)));
    }
    return {};
}

Result<deploy::FilesByNode> topology_copies(const Environment& env,
                                            const site::Topology& topology) {
    const std::string text = TRY(read_topology_text(env));
    deploy::FilesByNode files;
    for (const site::Node& node : topology.nodes) {
        files[node.name] = {{default_topology_file, text, 0644, {}, deploy::Origin::copied}};
    }
    return files;
}

bool needs_multipath_release(const site::Lun& lun) {
    return site::capabilities_of(lun).several_paths || !lun.target.clients.empty() ||
           !lun.target.reservation_volumes.empty();
}

/// Earlier agents would ignore the new parameters. The helper is part of their package.
Status check_agents_upgraded(Environment& env, const deploy::Reports& reports) {
    std::map<std::string, deploy::Errand> requests;
    for (const auto& report : reports) {
        requests[report.first].run = {{multipath_helper, "--help"}, {}};
    }
    for (const auto& [node, answer] : env.remote.ask_each(requests, node_probe_timeout)) {
        if (!answer) {
            return fail(
                answer.error().in(answer.error().kind == ErrorKind::not_installed
                                      ? "upgrade the package resource-agents-twinsite on " + node
                                      : node));
        }
    }
    return {};
}

/// During a rolling upgrade, no node may get a topology that its release does not understand.
Status check_features_supported(Environment& env, const site::Topology& topology,
                                const deploy::FilesByNode& files, const deploy::Reports& reports) {
    if (std::ranges::any_of(topology.luns, needs_multipath_release)) {
        TRY(check_agents_upgraded(env, reports));
    } else if (std::ranges::none_of(topology.luns, &site::Lun::datastore)) {
        return {};
    }
    const std::string trial = "/run/twinsite-new-topology.json";
    std::map<std::string, deploy::Errand> requests;
    for (const auto& [node, report] : reports) {
        const auto& wanted = files.at(node);
        const auto file = std::ranges::find(wanted, default_topology_file, &deploy::NodeFile::path);
        if (node != env.node && file != wanted.end() &&
            std::ranges::count(report.differing, file->path) > 0) {
            requests[node].write = {{trial, file->content}};
            requests[node].run = {{"twinsite", "names", "site", "--topology", trial}, {}};
        }
    }
    for (const auto& [node, answer] : env.remote.ask_each(requests, node_probe_timeout)) {
        if (!answer) {
            return fail(answer.error().in(node));
        }
        if (!answer->output.ok()) {
            return fail(
                ErrorKind::conflict,
                fmt::format("twinsite on {} cannot read the new topology: upgrade that node first",
                            node));
        }
    }
    return {};
}

Status refuse_file_conflicts(std::vector<std::string> conflicts) {
    if (constexpr std::size_t shown = 5; conflicts.size() > shown + 1) {
        conflicts[shown] = fmt::format("and {} more", conflicts.size() - shown);
        conflicts.resize(shown + 1);
    }
    return conflicts.empty()
               ? Status()
               : fail(
                     ErrorKind::conflict,
                     join(conflicts, "; ") +
                         ". Run \"twinsite sync --yes\" on that node, or copy the file from there. "
                         "To discard its version, run \"twinsite sync --force --yes\" here");
}

} // namespace

Status Machines::collect_files(const PendingFiles& pending) {
    if (topology_.node(env_.node) == nullptr) {
        return fail(ErrorKind::conflict,
                    fmt::format("this host is called \"{}\", which is not a node of the topology: "
                                "run the command on a node",
                                env_.node));
    }
    if (topology_.node(env_.node)->remote) {
        return fail(
            ErrorKind::conflict,
            fmt::format(
                "{} is a remote node and does not have the cluster's keys: run the command on {}",
                env_.node, topology_.members().front().name));
    }
    // Once for each process: all steps of a deployment must write the same.
    static const std::string key = new_corosync_key();
    static const std::string secret = deploy::random_hex(48);
    static const std::string grant_key = deploy::random_hex(64) + "\n";
    static const std::string chap_password = deploy::random_hex(32) + "\n";
    deploy::Sources sources{env_.topology_file, TWINSITE_DRBD_HANDLER, key, secret, pending};
    std::set<std::string> secrets{topology_.wire.encryption ? topology_.wire.key_file : ""};
    if (std::error_code unknown;
        std::ranges::any_of(topology_.luns,
                            [](const site::Lun& lun) {
                                return lun.target.chap_secret_file == deploy::generated_chap_file;
                            }) &&
        !std::filesystem::exists(deploy::generated_chap_file, unknown) && !unknown) {
        sources.pending.emplace(deploy::generated_chap_file, chap_password);
        secrets.insert(deploy::generated_chap_file);
    }
    for (const site::Node& node : topology_.nodes) {
        files_[node.name] = TRY(deploy::files_for(topology_, node, sources));
    }
    for (const site::Lun& lun : topology_.luns) {
        secrets.insert(lun.mirror.secret_file);
    }
    if (std::ranges::any_of(topology_.luns, &site::Lun::has_grants)) {
        const std::string path = env_.path(grant::default_key_file);
        const auto stored = read_private_file(path);
        if (!stored && stored.error().kind != ErrorKind::not_found) {
            return fail(stored.error());
        }
        for (auto& each : files_) {
            each.second.push_back(
                {path, stored.value_or(grant_key), 0600, {}, deploy::Origin::copied});
        }
        secrets.insert(path);
    }
    std::error_code ignored; // reading it has not failed
    std::erase_if(secrets, [&](const std::string& path) {
        return path.empty() || std::filesystem::exists(path, ignored);
    });
    new_secrets_ = std::move(secrets);
    return check_new_secrets();
}

Status Machines::collect_topology() {
    files_ = TRY(topology_copies(env_, topology_));
    return topology_.node(env_.node) != nullptr
               ? Status()
               : fail(ErrorKind::conflict, "this host is not a node");
}

/// A secret that is missing only on this host must not replace the one that the cluster uses.
Status Machines::check_new_secrets() const {
    for (const std::string& path : new_secrets_) {
        std::map<std::string, deploy::Errand> requests;
        for (const site::Node& node : present_nodes(env_, topology_.nodes)) {
            requests[node.name].run = {{"test", "-e", path}, {}};
            requests[node.name].look.emplace().versions = false;
        }
        for (const auto& [node, answer] : env_.remote.ask_each(requests, node_probe_timeout)) {
            if (answer && answer->output.ok() && answer->report.cluster == topology_.cluster) {
                return fail(ErrorKind::conflict,
                            fmt::format("{0} is missing on this host, but {1} has it: run this "
                                        "command there, or copy it with \"scp -p {1}:{0} {0}\"",
                                        path, node));
            }
        }
    }
    return {};
}

Status Machines::check_keys() const {
    if (!new_secrets_.empty() && !silent_.empty()) {
        return fail(ErrorKind::unreachable,
                    fmt::format("{} cannot be generated while {} is unreachable",
                                *new_secrets_.begin(), silent_.begin()->first));
    }
    // A node could not rejoin to get this one.
    if (new_secrets_.contains(topology_.wire.key_file) && !absent_.empty()) {
        return fail(ErrorKind::unreachable, fmt::format("{} cannot be generated while {} is down",
                                                        topology_.wire.key_file, *absent_.begin()));
    }
    for (const auto& [node, report] : reports_) {
        for (const std::string& key : {topology_.wire.key_file, {deploy::remote_key_file}}) {
            // On a reinstalled host, the packages have generated a key of their own.
            const bool unproven =
                new_secrets_.contains(key) || !reports_.at(env_.node).cluster_runs;
            if (report.cluster_runs && unproven && differs(node, key)) {
                return fail(
                    ErrorKind::conflict,
                    fmt::format("{0} runs the cluster with a key that this host lacks: restore {1} "
                                "from {0} or a backup, or stop the cluster on all nodes first",
                                node, key));
            }
        }
    }
    return {};
}

void Machines::look(Scope scope) {
    site::Topology present = topology_;
    present.nodes = present_nodes(env_, topology_.nodes);
    absent_ = env_.absent;
    std::erase_if(absent_, [&](const auto& name) { return only_ || !topology_.node(name); });
    std::erase_if(present.nodes,
                  [&](const site::Node& node) { return only_ && !only_->contains(node.name); });
    std::map<std::string, deploy::Errand> requests;
    for (const site::Node& node : present.nodes) {
        deploy::Questions questions;
        if (scope != Scope::files) {
            questions = deploy::questions_for(present, node);
        }
        if (scope != Scope::everything) {
            questions.addresses.clear();
            questions.hypervisors.clear();
        }
        questions.versions = scope == Scope::everything;
        questions.inventory = scope == Scope::everything;
        questions.libvirt = node.compute && scope != Scope::storage;
        questions.files = files_[node.name];
        requests[node.name] = {.write = {}, .run = {}, .look = std::move(questions)};
    }
    reports_.clear();
    silent_.clear();
    for (auto& [node, answer] : env_.remote.ask_each(requests, node_probe_timeout)) {
        if (answer) {
            reports_[node] = std::move(answer->report);
        } else {
            silent_[node] = answer.error().message;
        }
    }
    if (scope != Scope::files && !only_) {
        leave_out_outdated_replicas();
    }
}

Status Machines::all_reachable() const {
    return silent_.empty() ? Status()
                           : fail(ErrorKind::unreachable,
                                  silent_.begin()->first + ": " + silent_.begin()->second);
}

bool Machines::cluster_runs() const {
    return std::ranges::any_of(reports_, [](const auto& each) { return each.second.cluster_runs; });
}

bool Machines::differs(const std::string& node, const std::string& path) const {
    return reports_.contains(node) && std::ranges::count(reports_.at(node).differing, path) > 0;
}

const deploy::NodeFile* Machines::file(const std::string& node, const std::string& path) const {
    const auto found = std::ranges::find(files_.at(node), path, &deploy::NodeFile::path);
    return found == files_.at(node).end() ? nullptr : &*found;
}

Result<deploy::Succession> Machines::check_files(bool force) const {
    TRY(silent_.contains(env_.node) ? all_reachable() : Status());
    for (const auto& [node, report] : reports_) {
        if (const auto ours = deploy::check_membership(topology_, report); !ours) {
            return fail(ours.error().in(node));
        }
    }
    TRY(force ? Status() : check_not_outdated(env_));
    TRY(check_keys());
    TRY(check_features_supported(env_, topology_, files_, reports_));
    auto succession = TRY(deploy::plan_succession(env_.node, files_, reports_));
    TRY(force ? Status() : refuse_file_conflicts(succession.conflicts));
    return succession;
}

Status Machines::write_files(bool force) {
    const deploy::Succession succession = TRY(check_files(force));
    edited_ = succession.edited;
    TRY(record_absence());
    // This host first: the next run must find a new key, and the new generations, here.
    std::array<std::map<std::string, deploy::Errand>, 2> rounds;
    for (const auto& [node, report] : reports_) {
        auto& write = rounds.at(node == env_.node ? 0 : 1)[node].write;
        for (const std::string& path : report.differing) {
            if (const deploy::NodeFile* wanted = file(node, path); wanted != nullptr) {
                write.push_back(*wanted);
            }
        }
        // corosync.conf makes a host a member, whose keys are protected, so it follows them.
        std::stable_partition(write.begin(), write.end(), [](const deploy::NodeFile& each) {
            return each.origin == deploy::Origin::copied;
        });
        if (!write.empty()) {
            env_.reporter.activity(
                node, fmt::format("write {} file{}", write.size(), write.size() == 1 ? "" : "s"));
        }
        if (succession.records.contains(node)) {
            write.push_back(succession.records.at(node));
        }
    }
    for (auto& requests : rounds) {
        std::erase_if(requests, [](const auto& each) { return each.second.write.empty(); });
        for (const auto& [node, answer] : env_.remote.ask_each(requests, node_probe_timeout)) {
            if (!answer) {
                return fail(answer.error().in(node));
            }
        }
    }
    return {};
}

Result<process::Output> Machines::run(const deploy::Step& step) {
    return run_node_command(env_, step);
}

Status Machines::take(const std::vector<deploy::Step>& steps) {
    for (const deploy::Step& step : steps) {
        env_.reporter.activity(step.node, step.what);
        TRY(execute_node_command(env_, step));
    }
    return {};
}

Status Machines::take_per_node(const std::vector<deploy::Step>& steps) {
    std::map<std::string, std::vector<deploy::Step>> by_node;
    for (const deploy::Step& step : steps) {
        by_node[step.node].push_back(step);
    }
    std::list<std::future<Status>> running;
    for (const auto& each : by_node) {
        running.push_back(std::async(std::launch::async, &Machines::take, this, each.second));
    }
    for (auto& each : running) {
        TRY(each.get());
    }
    return {};
}

std::vector<std::string> command_lines(const std::vector<deploy::Step>& steps) {
    std::vector<std::string> result;
    for (const deploy::Step& step : steps) {
        for (const deploy::NodeFile& file : step.files) {
            result.push_back(fmt::format("{}$ write {}", step.node, file.path));
        }
        if (!step.program.argv.empty()) {
            result.push_back(fmt::format("{}$ {}", step.node, join(step.program.argv, " ")));
        }
    }
    return result;
}

void add_commands(Plan& plan, Environment& env, const std::vector<deploy::Step>& commands,
                  Effect effect) {
    for (const deploy::Step& command : commands) {
        plan.add({.node = command.node,
                  .name = command.what,
                  .effect = effect,
                  .details = command_lines({command}),
                  .run = [&env, command] { return execute_node_command(env, command); }});
    }
}

Result<std::map<std::string, deploy::Answer>>
ask_all(Environment& env, const std::vector<site::Node>& nodes, const deploy::Errand& request) {
    std::map<std::string, deploy::Errand> requests;
    for (const site::Node& node : present_nodes(env, nodes)) {
        requests[node.name] = request;
    }
    std::map<std::string, deploy::Answer> answers;
    std::vector<std::string> failures;
    for (auto& [node, answer] : env.remote.ask_each(requests, node_probe_timeout)) {
        if (answer) {
            answers[node] = *std::move(answer);
        } else {
            failures.push_back(answer.error().in(node).message);
        }
    }
    if (!failures.empty()) {
        return fail(ErrorKind::unreachable, join(failures, "; "));
    }
    return answers;
}

Result<deploy::Succession> compare_topologies(Environment& env, const site::Topology& topology) {
    if (topology.node(env.node) == nullptr ||
        env.topology_file != env.path(default_topology_file)) {
        return {};
    }
    TRY(check_not_outdated(env));
    auto files = TRY(topology_copies(env, topology));
    std::map<std::string, deploy::Errand> requests;
    for (const site::Node& node : present_nodes(env, topology.nodes)) {
        deploy::Questions& questions = requests[node.name].look.emplace();
        questions.files = files[node.name];
        questions.only_files = true;
    }
    deploy::Reports reports{{env.node, {}}};
    for (auto& [node, answer] : env.remote.ask_each(requests, std::chrono::seconds(30))) {
        if (answer) {
            reports[node] = std::move(answer->report);
        }
    }
    TRY(check_features_supported(env, topology, files, reports));
    auto succession = TRY(deploy::plan_succession(env.node, files, reports));
    TRY(refuse_file_conflicts(succession.conflicts));
    return succession;
}

Status check_configuration_current(Environment& env, const site::Topology& topology) {
    return compare_topologies(env, topology).map([](const deploy::Succession&) {});
}

NodeComparison compare_nodes(Environment& env, const site::Topology& topology) {
    NodeComparison result;
    if (topology.node(env.node) == nullptr) {
        return result;
    }
    Machines machines(env, topology);
    if (const auto collected = machines.collect_files(); !collected) {
        result.left_out.push_back(
            fmt::format("files of the nodes not compared: {}", collected.error().message));
        return result;
    }
    machines.look(Machines::Scope::files);
    for (const auto& [node, why] : machines.silent()) {
        result.left_out.push_back(fmt::format("files of {} not compared: {}", node, why));
    }
    for (const std::string& node : machines.absent()) {
        result.left_out.push_back(fmt::format("files of {} not compared: it is down", node));
    }
    result.findings = deploy::check_files(machines.reports());
    const auto clocks = deploy::check_clocks(machines.reports());
    result.findings.insert(result.findings.end(), clocks.begin(), clocks.end());
    std::ranges::move(
        deploy::check_certificates(topology, machines.reports(), env.unix_time_ms() / 1000),
        std::back_inserter(result.findings));
    return result;
}

} // namespace twinsite::operations
