// `deploy`: from hosts with the packages to a running cluster. Each run probes the hosts and plans
// only what is missing.
#include "lib/operations/fencing/device_queries.hpp"
#include "lib/operations/fencing/device_tests.hpp"
#include "lib/operations/fencing/watchdogs.hpp"
#include "lib/operations/networks/network_hosts.hpp"
#include "lib/operations/provision/stages.hpp"
#include "lib/operations/provision/vm_media.hpp"
#include "lib/operations/provision/xen_device_model.hpp"
#include "lib/operations/storage/host_setup.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/firewall.hpp>
#include <twinsite/deploy/requirements.hpp>
#include <twinsite/deploy/unrelated_faults.hpp>
#include <twinsite/operations/disks/new_disks.hpp>
#include <twinsite/operations/disks/running_copies.hpp>
#include <twinsite/operations/domains.hpp>
#include <twinsite/operations/effects.hpp>
#include <twinsite/operations/input_checks.hpp>
#include <twinsite/operations/inspection.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/witness_setup.hpp>
#include <twinsite/site/check.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr std::chrono::minutes formation_timeout{3};
constexpr std::chrono::minutes rollout_settle_timeout{5};

bool has_error_finding(const std::vector<site::Finding>& findings) {
    return std::ranges::count(findings, site::Severity::error, &site::Finding::severity) > 0;
}

class Deployment : public std::enable_shared_from_this<Deployment> {
public:
    Deployment(Environment& env, EditedTopology target, Rollout how)
        : env_(env)
        , target_(std::move(target))
        , how_(std::move(how)) {}

    Result<NodesPlan> make_plan() {
        TRY(or_bad_request(machines_.collect_files({{env_.topology_file, target_.text}})));
        machines_.look(Machines::Scope::everything);
        const std::int64_t probed_ms = env_.unix_time_ms();
        TRY(limit_scope());
        const auto services = deploy::service_steps(topology_, machines_.reports());
        // A new LUN or VM does not depend on the PDUs, and is no reason to restart libvirtd.
        const bool sets_up_hosts = !how_.addition || !services.empty();
        if (sets_up_hosts && machines_.all_reachable()) {
            migration_ = TRY(plan_migration_setup(machines_, deploy::Renewal::when_due));
        }
        const auto vms = read_vm_domains(topology_).readable;
        TRY(plan_host_setup());
        TRY(preflight(probed_ms, vms));
        TRY(check_missing_replicas());
        const auto sbd = TRY(sbd_steps());
        Plan plan;
        if (how_.addition && target_.text != TRY(read_topology_text(env_))) {
            plan.add(commit_step(env_, "update the topology", how_.addition));
        }
        if (sets_up_hosts) {
            plan.append(TRY(plan_trust(env_, topology_)));
            plan.append(TRY(plan_witness(env_, topology_, deploy::Renewal::when_due)));
        }
        add_commands(plan, env_, deploy::sample_cluster_steps(machines_.reports()));
        TRY(plan_storage(plan, sets_up_hosts));
        if (!migration_.empty()) {
            plan.add(step("set up live migration", &Deployment::set_up_migration, Effect::change,
                          command_lines(migration_)));
        }
        plan.append(plan_chap_secrets(env_, topology_, vms));
        plan.append(plan_isos_for_new_nodes(vms));
        add_commands(plan, env_, setup_.steps);
        add_network_step(plan, env_, networks_);
        add_commands(plan, env_, sbd);
        if (sets_up_hosts) {
            plan.append(plan_catch_up(env_, machines_));
        }
        add_commands(plan, env_, services);
        plan.add(
            step("wait until all nodes are members", &Deployment::wait_for_members, Effect::none));
        return NodesPlan{std::move(plan), machines_.cluster_runs()};
    }

private:
    Step step(std::string name, Status (Deployment::*work)(), Effect effect,
              std::vector<std::string> details = {}) {
        return {.node = env_.node,
                .name = std::move(name),
                .effect = effect,
                .details = std::move(details),
                .run = std::bind_front(work, shared_from_this())};
    }

    /// Only "deploy" depends on the whole cluster.
    Status limit_scope() {
        if (!how_.addition && !how_.is_recovery) {
            return {};
        }
        const site::Topology before = TRY(load_topology(env_));
        deploy::WorkScope& scope = scope_.emplace(deploy::WorkScope{env_.awaited, {}});
        for (const site::Lun& lun : topology_.luns) {
            if (const site::Lun* old = before.lun(lun.name); old == nullptr || *old != lun) {
                scope.changed_luns.insert(lun.name);
            }
        }
        for (const auto& failed :
             deploy::unrelated_failed_replicas(topology_, machines_.reports(), scope)) {
            machines_.leave_out(failed.lun, failed.warning.node);
            env_.reporter.checks({failed.warning});
        }
        return {};
    }

    Status plan_host_setup() {
        if (!machines_.all_reachable()) {
            return {}; // the preflight fails
        }
        setup_ = TRY(plan_storage_hosts(machines_));
        networks_ = TRY(plan_network_hosts(machines_));
        // It prevents only the VMs that need that network, which the preflight names.
        for (deploy::Check& check : networks_.checks) {
            check.verdict = how_.addition ? deploy::Verdict::warning : check.verdict;
        }
        return {};
    }

    std::vector<deploy::Check> check_firewalls() {
        std::map<std::string, std::vector<deploy::RequiredPort>> ports;
        std::map<std::string, deploy::Errand> requests;
        for (const site::Node& node : topology_.nodes) {
            ports[node.name] = deploy::required_ports(topology_, machines_.reports(), node);
            for (const deploy::RequiredPort& each : ports[node.name]) {
                auto& look = requests[node.name].look;
                deploy::Questions& questions = look ? *look : look.emplace();
                questions.only_files = true;
                questions.ports.push_back(each.port);
            }
        }
        for (const auto& [node, answer] : env_.remote.ask_each(requests, formation_timeout)) {
            if (!answer) {
                return {{node, "ssh", deploy::Verdict::error, answer.error().message}};
            }
            // None are probed by an earlier release, or without a route.
            ports[node].resize(std::min(ports[node].size(), answer->report.ports.size()));
            for (std::size_t i = 0; i < ports[node].size(); ++i) {
                ports[node][i].passage = answer->report.ports[i];
            }
        }
        return deploy::check_ports(ports);
    }

    [[nodiscard]] deploy::Reports with_planned_bridges(deploy::Reports reports) const {
        for (auto& report : reports) {
            for (const site::Network& network : topology_.networks) {
                const auto refuses = [&](const deploy::Check& check) {
                    return check.node == report.first && check.subject == "network " + network.name;
                };
                if (std::ranges::none_of(networks_.checks, refuses)) {
                    report.second.inventory.interfaces.push_back({network.guest_bridge(), true});
                }
            }
        }
        return reports;
    }

    /// A check names only the first LUN or VM that it affects, so the new ones come first.
    std::vector<deploy::Check> check_host_requirements(const std::vector<site::VmDomain>& vms) {
        const deploy::Reports& reports = machines_.reports();
        site::Topology complete = topology_;
        std::ranges::stable_partition(
            complete.luns, [&](const site::Lun& lun) { return deploy::is_new_lun(lun, reports); });
        std::map<std::string, site::Xml> domains;
        for (const site::VmDomain& each : vms) {
            domains.emplace(each.vm.name, each.domain);
        }
        for (const site::VmDomain& each : how_.later_vms) {
            complete.vms.insert(complete.vms.begin(), each.vm);
            domains.emplace(each.vm.name, each.domain);
        }
        auto checks = deploy::check_requirements(complete, with_planned_bridges(reports), domains);
        std::ranges::move(check_xen_device_model(env_, complete, reports, domains),
                          std::back_inserter(checks));
        return checks;
    }

    Status preflight(std::int64_t probed_ms, const std::vector<site::VmDomain>& vms) {
        std::vector<deploy::Check> checks;
        for (const auto& [node, why] : machines_.silent()) {
            checks.push_back({node, "ssh", deploy::Verdict::error, why});
        }
        const deploy::Reports& reports = machines_.reports();
        const auto add = [&](const auto& more) {
            checks.insert(checks.end(), more.begin(), more.end());
        };
        add(deploy::preflight(topology_, reports, probed_ms, named_));
        if (!migration_.empty()) { // set_up_migration() tests the connections again
            std::erase_if(checks, [](const auto& each) { return each.subject == "migration"; });
        }
        add(deploy::migration_checks(topology_, reports, env_.unix_time_ms() / 1000));
        add(check_host_requirements(vms));
        add(setup_.checks);
        add(networks_.checks);
        add(check_firewalls());
        add(check_watchdogs(env_, topology_, reports));
        if (scope_) {
            deploy::tolerate_unrelated_faults(checks, topology_, reports, *scope_);
        }
        if (how_.addition) {
            std::erase_if(checks,
                          [](const auto& each) { return each.verdict == deploy::Verdict::fine; });
        }
        env_.reporter.checks(checks);
        return std::ranges::count(checks, deploy::Verdict::error, &deploy::Check::verdict) == 0
                   ? deploy::check_third_copies(topology_, reports)
                   : fail(ErrorKind::conflict, "the machines are not ready; nothing was changed");
    }

    Plan plan_isos_for_new_nodes(const std::vector<site::VmDomain>& vms) {
        site::Topology awaited = topology_;
        std::erase_if(awaited.nodes, [&](const auto& n) { return !env_.awaited.contains(n.name); });
        Plan copies;
        for (const site::VmDomain& each : vms) {
            if (auto missing = plan_missing_iso_copies(env_, awaited, each.domain)) {
                copies.append(*std::move(missing));
            } else {
                env_.reporter.warning(fmt::format("warning: an ISO image of {} is not copied: {}",
                                                  each.vm.name, missing.error().message));
            }
        }
        return copies;
    }

    /// New volumes get one replica while the other is left out.
    Status check_missing_replicas() {
        const site::Topology before = TRY(load_topology(env_));
        for (const site::Lun& lun : topology_.luns) {
            const site::Lun* old = before.lun(lun.name);
            for (const site::Volume& volume : lun.volumes) {
                if (old == nullptr ||
                    std::ranges::count(old->volumes, volume.device, &site::Volume::device) == 0) {
                    TRY(check_single_replica(machines_, {&lun, &volume}, old == nullptr));
                }
            }
        }
        return {};
    }

    /// The policy "majority" needs sbd. Under "arbitrated" it would occupy the watchdog.
    Result<std::vector<deploy::Step>> sbd_steps() {
        const site::Isolation policy = topology_.policy.isolation;
        std::vector<deploy::Step> steps;
        for (const site::Node& node : topology_.members()) {
            if (policy == site::Isolation::keep_home || machines_.absent().contains(node.name) ||
                machines_.reports().at(node.name).cluster_runs) {
                continue;
            }
            const bool installed =
                TRY(env_.remote.run(node.name, {{"test", "-x", "/usr/sbin/sbd"}, {}})).ok();
            if (policy == site::Isolation::majority && !installed) {
                return fail(ErrorKind::not_installed, node.name + ": install the package sbd");
            }
            if (policy == site::Isolation::arbitrated && installed) {
                steps.push_back({node.name,
                                 "disable sbd",
                                 {{"systemctl", "disable", "sbd"}, {}, formation_timeout}});
            }
        }
        return steps;
    }

    Status plan_storage(Plan& plan, bool with_fencing) {
        auto files = TRY(preview_distribution(machines_));
        TRY(disks_.check());
        if (const auto commands = TRY(disks_.preview_preparation()); !commands.empty()) {
            plan.add(step("prepare the disks", &Deployment::prepare_disks,
                          disks_.erases() ? Effect::destructive : Effect::change,
                          command_lines(commands)));
        }
        if (!files.empty()) {
            plan.add(step("copy the configuration files", &Deployment::distribute, Effect::change,
                          std::move(files)));
        }
        if (with_fencing) {
            plan.add(
                step("query the fence devices", &Deployment::query_fence_devices, Effect::none));
        }
        // Until it has its file, DRBD cannot tell whether existing metadata are unused.
        const bool unconfigured = std::ranges::any_of(machines_.reports(), [](const auto& each) {
            return std::ranges::count(each.second.mirrors, deploy::Copy::not_configured,
                                      &deploy::MirrorReport::copy) > 0;
        });
        if (const auto commands = disks_.preview_mirrors(); !commands.empty() || unconfigured) {
            plan.add(step("initialize the new replicas", &Deployment::create_mirrors,
                          named_.empty() ? Effect::change : Effect::destructive,
                          command_lines(commands)));
        }
        return {};
    }

    Status prepare_disks() { return disks_.prepare(); }

    Status probe_again() {
        machines_.look(Machines::Scope::storage);
        return machines_.all_reachable();
    }

    /// Erasing the disks may have taken hours, so every file is compared again.
    Status distribute() {
        if (TRY(read_topology_text(env_)) != target_.text) {
            return fail(ErrorKind::conflict, env_.topology_file + " was edited in the meantime");
        }
        if (machines_.cluster_runs()) {
            return sync_files(env_);
        }
        TRY(machines_.collect_files());
        TRY(probe_again());
        return machines_.write_files();
    }

    Status query_fence_devices() {
        return scope_ ? query_fence_devices_for(machines_, *scope_)
                      : machines_.take(deploy::fencing_steps(topology_, machines_.reports()));
    }

    Status create_mirrors() {
        TRY(probe_again());
        return disks_.create_mirrors();
    }

    Status set_up_migration() {
        TRY(machines_.take_per_node(migration_));
        env_.reporter.activity(env_.node, "test the connections for live migration");
        site::Topology present = topology_;
        present.nodes = present_nodes(env_, topology_.nodes);
        std::map<std::string, deploy::Errand> requests;
        for (const site::Node& node : present.nodes) {
            deploy::Questions& questions = requests[node.name].look.emplace();
            questions.versions = false;
            questions.hypervisors = deploy::questions_for(present, node).hypervisors;
        }
        for (const auto& [node, answer] : env_.remote.ask_each(requests, formation_timeout)) {
            const std::string& problem =
                answer ? answer->report.migration_error : answer.error().message;
            if (!problem.empty()) {
                env_.reporter.checks({deploy::migration_warning(node, problem)});
            }
        }
        return {};
    }

    /// Remote nodes connect only once the topology is applied.
    Status wait_for_members() {
        const auto members = present_nodes(env_, topology_.members());
        std::string missing;
        const bool formed =
            poll_until(env_.clock, env_.deadline(formation_timeout), Milliseconds(1000), [&] {
                const auto live = read_cluster(env_);
                return std::ranges::all_of(members, [&](const site::Node& node) {
                    missing =
                        live ? node.name + " has not joined the cluster" : live.error().message;
                    const site::NodeState* state = live ? live->state.node(node.name) : nullptr;
                    return state != nullptr && state->online && !state->pending;
                });
            });
        return formed ? Status() : fail(ErrorKind::timeout, missing);
    }

    Environment& env_;
    EditedTopology target_;
    Rollout how_;
    const site::Topology& topology_ = target_.topology;
    std::set<std::string> named_{how_.use_disks.begin(), how_.use_disks.end()};
    Machines machines_{env_, topology_};
    NewDisks disks_{machines_, topology_, named_, how_.new_lun};
    std::optional<deploy::WorkScope> scope_;
    std::vector<deploy::Step> migration_;
    HostSetup setup_;
    HostSetup networks_;
};

/// A warning, such as a new replica that is still synchronizing, is no failure if everything runs.
bool is_in_service(const StatusReport& status) {
    const auto runs = [](const auto& entry) {
        return entry.disabled || entry.place == site::Place::home ||
               entry.place == site::Place::away;
    };
    return !has_error_finding(status.findings) && std::ranges::all_of(status.map.luns, runs) &&
           std::ranges::all_of(status.map.vms, runs);
}

Status verify_service(Environment& env, const site::Topology& topology) {
    const Deadline deadline = env.deadline(env.options.wait.value_or(std::chrono::minutes(1)));
    StatusReport status = TRY(read_status(env, topology, false));
    while (!is_in_service(status) && env.cluster.acts() && !deadline.passed(env.clock)) {
        env.clock.pause(Milliseconds(1000));
        status = TRY(read_status(env, topology, false));
    }
    std::erase_if(status.findings, [](const site::Finding& each) { // this very operation
        return each.code == "operation-unfinished" && each.severity == site::Severity::notice;
    });
    Json document = to_json(status);
    document["findings"] = Json::array(); // appended below
    for (const auto& member : document.items()) {
        env.reporter.result(member.key(), member.value());
    }
    const auto served = std::ranges::count_if(
        status.map.luns, [](const site::LunEntry& lun) { return !lun.served_on.empty(); });
    const auto running = std::ranges::count_if(
        status.map.vms, [](const site::VmEntry& vm) { return !vm.node.empty(); });
    report_effects(env.reporter,
                   {{fmt::format("{} of {} LUNs are served, and {} of {} VMs are running.", served,
                                 status.map.luns.size(), running, status.map.vms.size())}},
                   {std::string(trim(site::to_text(status.map)))});
    env.reporter.findings(status.findings);
    env.findings_remain |= !is_in_service(status);
    return {};
}

} // namespace

Result<NodesPlan> plan_nodes(Environment& env, const EditedTopology& target, const Rollout& how) {
    if (const auto findings = site::check(target.topology); has_error_finding(findings)) {
        env.reporter.findings(findings);
        return fail(ErrorKind::invalid_config, "the topology has errors; nothing was changed");
    }
    TRY(check_devices_and_secrets(env, target.topology));
    // An addition has checked its own VM, and must not fail because of the others.
    if (const Status together = how.addition ? Status() : check_vms_together(env, target.topology);
        !together && how.is_recovery) {
        env.reporter.warning("warning: " + together.error().message);
    } else {
        TRY(together);
    }
    return std::make_shared<Deployment>(env, target, how)->make_plan();
}

Step apply_step(Environment& env, const site::Topology& topology, bool allow_restarts) {
    const ChangeOptions options{allow_restarts, env.options.wait.value_or(rollout_settle_timeout)};
    return {.node = env.node, .name = "configure the cluster", .run = [&env, topology, options] {
                return apply_topology(env, topology, options);
            }};
}

void preview_apply(Environment& env, const site::Topology& topology) {
    if (env.options.yes) {
        return;
    }
    if (const auto prediction = predict(env, topology)) {
        report_prediction(env, *prediction);
    }
}

Step verification_step(Environment& env, const site::Topology& topology) {
    return {.node = env.node,
            .name = "verify that the LUNs and VMs are running",
            .effect = Effect::none,
            .run = [&env, topology] { return verify_service(env, topology); }};
}

Result<Plan> plan_rollout(Environment& env, const Rollout& how) {
    const auto target = TRY(edit_topology(env, how.addition ? how.addition : Edit(unchanged)));
    NodesPlan nodes = TRY(plan_nodes(env, target, how));
    Step apply = apply_step(env, target.topology, !nodes.cluster_runs);
    if (nodes.cluster_runs) { // otherwise the local CIB may be that of Debian's sample cluster
        preview_apply(env, target.topology);
        const auto changes = changes_by(env, target.topology);
        if (changes && changes->empty() && !nodes.plan.changes_anything()) {
            apply = {.node = env.node,
                     .name = "wait for Pacemaker",
                     .effect = Effect::none,
                     .run = [&env] {
                         return wait_until_settled(
                             env, env.options.wait.value_or(rollout_settle_timeout));
                     }};
        }
    }
    nodes.plan.add(std::move(apply));
    nodes.plan.append(how.tests);
    nodes.plan.add(verification_step(env, target.topology));
    // A preview that has nothing to show does not wait for the cluster either.
    return env.options.yes || nodes.plan.changes_anything() ? std::move(nodes.plan) : Plan();
}

Result<Plan> plan(Environment& env, const DeployRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    await_reachable_nodes(env, topology);
    const Plan tests = TRY(request.test_fencing || !request.test_only.empty()
                               ? plan_fencing_tests(env, topology, request.test_only)
                               : Plan());
    Plan result = TRY(plan_rollout(env, {.use_disks = request.use_disks, .tests = tests}));
    if (request.test_fencing && request.test_only.empty()) {
        result.summary =
            fmt::format("Every node except {0} was fenced once by each device, and rejoined. To "
                        "test this node, run on another one: twinsite deploy --yes --test-only {0}",
                        env.node);
    }
    return result;
}

} // namespace twinsite::operations
