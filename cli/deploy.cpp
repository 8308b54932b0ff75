// From machines with the packages to a running cluster. Each run looks first and does what is
// missing, so one that was interrupted is run again.
#include "cli/command.hpp"
#include "cli/commands.hpp"
#include "cli/disks/new_disks.hpp"
#include "cli/fleet.hpp"
#include "cli/live.hpp"
#include "cli/machines.hpp"
#include "cli/rolling.hpp"
#include "cli/setup/certificates.hpp"
#include "cli/setup/stages.hpp"
#include "cli/vm/domains.hpp"
#include "cli/vm/hosts.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/deploy/plan.hpp>
#include <twinsite/deploy/preflight.hpp>
#include <twinsite/deploy/requirements.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>

namespace twinsite::cli {

namespace {

using deploy::Step;
using deploy::Verdict;
using std::chrono::seconds;

constexpr Milliseconds to_form{180000};
constexpr unsigned settle_s = 300;
constexpr std::chrono::minutes to_boot{15};

std::int64_t now_ms() {
    return std::chrono::duration_cast<Milliseconds>(
               std::chrono::system_clock::now().time_since_epoch())
        .count();
}

Step power_cycle(const std::string& node) {
    return {.node = own_name(),
            .what = fmt::format("power-cycle {}", node),
            .program = {.argv = {"stonith_admin", "--reboot", node, "--timeout", "120"},
                        .input = {},
                        .timeout = Milliseconds(180000)}};
}

class Deployment {
public:
    Deployment(const Options& options, const DeployOptions& how, const site::Topology& topology)
        : options_(options)
        , how_(how)
        , topology_(topology)
        , named_(how.use_disks.begin(), how.use_disks.end())
        , machines_(options, topology) {}

    Exit run(DeployUntil until) {
        if (const auto collected = machines_.collect_files(); !collected) {
            return report(options_, collected.error(), Exit::usage);
        }
        machines_.look(Machines::Scope::everything);
        if (const auto fit = judge().and_then([&] { return disks_.check(); }); !fit) {
            return report(options_, fit.error(), Exit::findings);
        }
        if (until == DeployUntil::checked) {
            return Exit::fine;
        }
        if (!how_.yes) {
            const auto shown = show_plan();
            return shown ? Exit::fine : report(options_, shown.error(), Exit::findings);
        }
        if (const auto noted = is_addition() ? how_.commit_addition() : Status(); !noted) {
            return report(options_, noted.error(), Exit::findings);
        }
        if (const auto ready = prepare_for_files(); !ready) {
            return report(options_, ready.error().in("not finished, run it again"), Exit::findings);
        }
        const bool new_cluster =
            std::none_of(machines_.reports().begin(), machines_.reports().end(),
                         [](const auto& report) { return report.second.cluster_runs; });
        // What runs takes its new files first, or refuses them: also those that an interrupted
        // run has written, and not told DRBD or Corosync of.
        if (!new_cluster) {
            if (const Exit synced = run_sync(options_, true); synced != Exit::fine) {
                return synced;
            }
            machines_.look(Machines::Scope::storage);
        }
        if (const auto done = prepare_nodes(); !done) {
            return report(options_, done.error().in("not finished, run it again"), Exit::findings);
        }
        machines_.progress().doing(own_name(), "configure the cluster");
        const Exit applied = run_apply(
            options_,
            {.consent = {.yes = true, .allow_restarts = new_cluster, .wait_s = settle_s}});
        if (applied != Exit::fine || until == DeployUntil::applied) {
            return applied;
        }
        if (const auto tested = how_.test_fencing ? test_fencing() : Status(); !tested) {
            return report(options_, tested.error(), Exit::findings);
        }
        const Exit shown = run_status(options_, {});
        return shown == Exit::findings && runs_without_error() ? Exit::fine : shown;
    }

private:
    /// A new copy that is still being filled, or a LUN that waits for it, is no failure.
    [[nodiscard]] bool runs_without_error() const {
        const auto live = look_at_cluster();
        if (!live || std::ranges::count(site::check_cluster(topology_, live->cib, live->state),
                                        site::Severity::error, &site::Finding::severity) > 0) {
            return false;
        }
        const auto runs = [](const auto& entry) {
            return entry.place == site::Place::home || entry.place == site::Place::away;
        };
        const auto map = site::map_sites(topology_, live->state);
        return std::ranges::all_of(map.luns, runs) && std::ranges::all_of(map.vms, runs);
    }

    [[nodiscard]] bool is_addition() const { return bool(how_.commit_addition); }

    [[nodiscard]] std::map<std::string, site::Xml> domains() const {
        std::map<std::string, site::Xml> all;
        for (const site::Vm& vm : topology_.vms) {
            if (auto domain = cluster::parse_xml(read_file(vm.config).value_or(""))) {
                all.emplace(vm.name, *std::move(domain));
            }
        }
        return all;
    }

    Status set_up_migration() {
        if (migration_steps_.empty()) {
            return {};
        }
        TRY(machines_.take(migration_steps_));
        machines_.progress().doing(own_name(), "test the connections for live migration");
        std::map<std::string, deploy::Errand> errands;
        for (const site::Node& node : topology_.nodes) {
            errands[node.name].look.emplace().hypervisors =
                deploy::questions_for(topology_, node).hypervisors;
        }
        for (const auto& [node, answer] : ask_each(errands, to_form)) {
            const std::string& problem =
                answer ? answer->report.migration_error : answer.error().message;
            if (!problem.empty()) {
                machines_.progress().show({deploy::migration_warning(node, problem)});
            }
        }
        return {};
    }

    Status judge() {
        std::vector<deploy::Check> checks;
        for (const auto& [node, why] : machines_.silent()) {
            checks.push_back({node, "ssh", Verdict::error, why});
        }
        const deploy::Reports& reports = machines_.reports();
        const auto add = [&](const auto& more) {
            checks.insert(checks.end(), more.begin(), more.end());
        };
        add(deploy::preflight(topology_, reports, now_ms(), named_));
        // A new LUN or VM is no reason to restart libvirtd; a new node is.
        if (machines_.silent().empty() &&
            (!is_addition() || !deploy::service_steps(topology_, reports).empty())) {
            migration_steps_ =
                TRY(plan_migration_setup(machines_, topology_, deploy::Renewal::when_due));
        }
        if (!migration_steps_.empty()) { // set_up_migration() tests the connections again
            std::erase_if(checks, [](const auto& each) { return each.subject == "migration"; });
        }
        add(deploy::migration_checks(topology_, reports, now_ms() / 1000));
        add(deploy::check_requirements(topology_, reports, domains()));
        if (is_addition()) {
            std::erase_if(checks, [](const auto& each) { return each.verdict == Verdict::fine; });
        }
        machines_.progress().show(checks);
        const bool fit = std::none_of(checks.begin(), checks.end(), [](const deploy::Check& each) {
            return each.verdict == Verdict::error;
        });
        return fit ? deploy::check_third_copies(topology_, machines_.reports())
                   : fail(ErrorKind::conflict, "the machines are not ready; nothing was changed");
    }

    Status prepare_for_files() {
        TRY(machines_.take(deploy::sample_cluster_steps(machines_.reports())));
        return disks_.prepare();
    }

    Status show_plan() {
        const Progress& progress = machines_.progress();
        const auto show = [&](const std::vector<Step>& steps) { machines_.preview(steps); };
        const auto disk_steps = TRY(disks_.preview());
        show(deploy::sample_cluster_steps(machines_.reports()));
        for (const auto& [node, said] : machines_.reports()) {
            for (const std::string& path : said.differing) {
                progress.would(node, "write " + path);
            }
        }
        show(disk_steps);
        show(migration_steps_);
        show(deploy::service_steps(topology_, machines_.reports()));
        progress.would(own_name(), "twinsite apply --yes");
        for (const site::Node& node : topology_.nodes) {
            if (how_.test_fencing && node.name != own_name()) {
                progress.would(own_name(), fmt::format("twinsite drain node {} --yes", node.name));
                show({power_cycle(node.name)});
                progress.would(own_name(),
                               fmt::format("twinsite undrain node {} --yes", node.name));
            }
        }
        progress.end("This is what would be done. Add --yes to do it.");
        return {};
    }

    Status prepare_nodes() {
        TRY(machines_.write_files());
        const auto services = deploy::service_steps(topology_, machines_.reports());
        if (!is_addition() || !services.empty()) { // a new VM does not depend on the PDUs
            TRY(machines_.take(deploy::fencing_steps(topology_, machines_.reports())));
        }
        TRY(disks_.create_mirrors());
        TRY(set_up_migration());
        TRY(define_chap_secrets(topology_));
        TRY(machines_.take(services));
        return wait_for_nodes();
    }

    Status wait_for_nodes() {
        machines_.progress().doing(own_name(), "wait until all nodes are members");
        SystemClock clock;
        std::string missing = "Pacemaker is not responding";
        const bool formed = poll_until(clock, Deadline::after(clock, to_form), seconds(1), [&] {
            const auto live = look_at_cluster();
            if (!live) {
                return false;
            }
            missing.clear();
            for (const site::Node& node : topology_.members()) { // the apply brings the others
                const site::NodeState* state = live->state.node(node.name);
                if (state == nullptr || !state->online || state->pending) {
                    missing = node.name + " has not joined the cluster";
                }
            }
            return missing.empty();
        });
        return formed ? Status() : fail(ErrorKind::timeout, missing);
    }

    /// As Pacemaker would do it; a node that comes back has lost its power and found it again.
    Status test_fencing() {
        Rolling rolling(options_, topology_, machines_, to_boot);
        for (const site::Node& node : topology_.nodes) {
            if (node.name == own_name()) {
                continue;
            }
            const Step fence = power_cycle(node.name);
            TRY(rolling.visit(node.name, [&] { return rolling.reboot(node.name, fence); }));
        }
        machines_.progress().end(
            fmt::format("Every node except {} was fenced once and rejoined. To test this node, run "
                        "on another one: stonith_admin --reboot {}",
                        own_name(), own_name()));
        return rolling.await_whole();
    }

    const Options& options_;
    const DeployOptions& how_;
    const site::Topology& topology_;
    std::set<std::string> named_;
    Machines machines_;
    NewDisks disks_{machines_, topology_, named_};
    std::vector<Step> migration_steps_;
};

} // namespace

Exit run_deploy(const Options& options, const DeployOptions& how) {
    return run_deploy(options, how, DeployUntil::running);
}

Exit run_deploy(const Options& options, const DeployOptions& how, DeployUntil until) {
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    const auto findings = site::check(*loaded.topology);
    if (std::any_of(findings.begin(), findings.end(), [](const site::Finding& finding) {
            return finding.severity == site::Severity::error;
        })) {
        print_findings(options, findings);
        return Exit::findings;
    }
    // An addition has checked its own VM, and must not fail because of the others.
    if (const auto vms = how.commit_addition ? Status() : check_vms_together(*loaded.topology);
        !vms) {
        return report(options, vms.error(), Exit::findings);
    }
    return Deployment(options, how, *loaded.topology).run(until);
}

} // namespace twinsite::cli
