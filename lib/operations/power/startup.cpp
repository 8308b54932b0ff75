// Pacemaker fences the nodes that it has not seen, so it starts only when Corosync has them all.
#include "lib/operations/core/records.hpp"
#include "lib/operations/power/evacuation.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/plan.hpp>
#include <twinsite/operations/power.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/power.hpp>
#include <twinsite/site/site_map.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace powering {
namespace {

constexpr std::chrono::minutes joining_timeout{3};

std::string unserved_lun(const site::SiteMap& map) {
    for (const site::LunEntry& lun : map.luns) {
        if (!lun.disabled &&
            (!site::capabilities_of(*lun.lun).fails_over ? lun.promoted_on : lun.served_on)
                .empty()) {
            return fmt::format("the LUN {} has not started", lun.lun->name);
        }
    }
    return {};
}

struct Startup {
    Environment& env;
    site::Topology topology;
    std::string site_name;
    Names nodes;
    Names peers{}; ///< outside NODES, and running Pacemaker

    [[nodiscard]] Milliseconds timeout() const {
        return env.options.wait.value_or(std::chrono::minutes(15));
    }
    [[nodiscard]] Names members() const { return members_among(topology, nodes); }

    [[nodiscard]] Status wait_for_boot(Names missing) const {
        const Status booted = wait_while(env, timeout(), [&] {
            Names causes;
            for (const auto& [node, services] : read_services(env, topology, missing)) {
                if (services) {
                    std::erase(missing, node);
                } else {
                    causes.push_back(services.error().message);
                }
            }
            return join(causes, "; ");
        });
        return booted ? Status()
                      : fail(ErrorKind::timeout,
                             fmt::format("{}. No service was started: power on the missing nodes, "
                                         "or add --without {}",
                                         booted.error().message, join(missing, ",")));
    }

    [[nodiscard]] std::string missing_in_corosync() const {
        const auto quorum = env.cluster.quorum();
        if (!quorum) {
            return quorum.error().message;
        }
        Names missing = members();
        missing.insert(missing.end(), peers.begin(), peers.end());
        std::erase_if(missing, [&](const std::string& node) {
            return std::ranges::count(quorum->voters, topology.node(node)->id,
                                      &site::Voter::node_id) > 0;
        });
        return missing.empty() ? "" : "the Corosync membership lacks " + join(missing, ", ");
    }

    [[nodiscard]] Status start_corosync() const {
        std::map<std::string, Names> commands;
        for (const std::string& node : nodes) {
            commands[node] = systemctl("start", {deploy::cluster_units(topology, node).front()});
        }
        TRY(run_on_each(env, commands));
        const Status joined =
            wait_while(env, joining_timeout, [&] { return missing_in_corosync(); });
        // Corosync raises lowered expected votes only as far as the number of nodes present.
        const auto all = static_cast<unsigned>(topology.members().size());
        if (const auto quorum = env.cluster.quorum();
            quorum && site::lowers_expected_votes(topology) && quorum->expected_votes < all &&
            2 * quorum->total_votes > all) {
            TRY(env.cluster.expect_votes(all));
        }
        return joined ? Status()
                      : fail(ErrorKind::timeout, joined.error().message +
                                                     ". Pacemaker was not started: check the links "
                                                     "with \"corosync-cfgtool -s\"");
    }

    [[nodiscard]] std::string missing_in_pacemaker() const {
        const auto live = read_cluster(env);
        if (!live || live->state.dc.empty()) {
            return live ? "Pacemaker has not elected a DC" : "Pacemaker does not respond";
        }
        for (const std::string& name : members()) {
            const site::NodeState* node = live->state.node(name);
            if (node == nullptr || !node->online || node->pending) {
                return name + " has not joined Pacemaker";
            }
        }
        const bool unclean = std::ranges::any_of(live->state.nodes, &site::NodeState::unclean);
        if (!live->state.quorate || unclean) {
            return fmt::format("{}; \"twinsite status\" shows the remedy",
                               live->state.quorate ? "a missing node has not been fenced"
                                                   : "the cluster has no quorum");
        }
        return {};
    }

    [[nodiscard]] Status start_pacemaker() const {
        TRY(run_on_all(env, members(),
                       systemctl("start", deploy::cluster_units(topology, env.node))));
        return wait_while(env, joining_timeout, [&] { return missing_in_pacemaker(); });
    }

    [[nodiscard]] Status enable_services() const {
        const site::Xml before = TRY(env.cluster.read());
        std::map<std::string, Names> commands;
        for (const std::string& node : members()) {
            const Names disabled =
                split(site::power_attribute(before, node, site::shutdown_attribute));
            Names units = deploy::cluster_units(topology, node);
            std::erase_if(units, [&](const auto& unit) { return !is_among(disabled, unit); });
            if (!units.empty()) {
                commands[node] = systemctl("enable", units);
            }
        }
        TRY(run_on_each(env, commands));
        TRY(run_on_all(env, members(), {"sync", "--file-system", "/etc"}));
        dismiss_shutdowns();
        return edit_between_migrations(env, [&](site::Xml& cib) {
            for (const std::string& node : nodes) {
                site::set_power_attribute(cib, node, site::shutdown_attribute, "");
                site::set_power_attribute(cib, node, site::battery_attribute, "");
            }
            return Status();
        });
    }

    /// A shutdown that this startup cancels must no longer be offered for continuation.
    void dismiss_shutdowns() const {
        const std::string start =
            site_name.empty() ? "shutdown " : fmt::format("shutdown site {} ", site_name);
        for (const UnfinishedOperation& each :
             unfinished_operations(env).value_or(std::vector<UnfinishedOperation>())) {
            if ((each.request + " ").starts_with(start)) {
                remove_operation_record(env, each.request);
            }
        }
    }

    [[nodiscard]] Status undrain() const {
        TRY(end_evacuation(env, nodes, {"shutdown", "ups"}));
        const site::Xml cib = TRY(env.cluster.read());
        for (const std::string& node : site::nodes_in_standby(cib)) {
            if (is_among(nodes, node)) {
                env.reporter.note(fmt::format("{0} was drained by an administrator and remains so "
                                              "until \"twinsite undrain node {0}\".",
                                              node));
            }
        }
        return {};
    }

    /// `after` orders only the VMs that start in one transition, so they all wait for all LUNs.
    [[nodiscard]] Status start_luns() const {
        TRY(edit_between_migrations(env, [&](site::Xml& cib) {
            site::release_held(cib, site::shutdown_stages(topology, cib).vms);
            return Status();
        }));
        const Status served =
            wait_for_state(env, joining_timeout, [&](const site::ClusterState& state) {
                return unserved_lun(site::map_sites(topology, state));
            });
        if (!served) { // one LUN must not keep the VMs of the others down
            env.reporter.warning(served.error().message);
        }
        return {};
    }

    [[nodiscard]] Status start_vms() const {
        TRY(edit_between_migrations(env, [](site::Xml& cib) {
            site::release_held(cib);
            return Status();
        }));
        TRY(wait_until_settled(env, timeout()));
        const site::SiteMap map = site::map_sites(topology, TRY(read_cluster(env)).state);
        Names problems{unserved_lun(map)};
        std::erase(problems, "");
        for (const site::VmEntry& vm : map.vms) {
            if (vm.node.empty() && !vm.disabled) {
                problems.push_back(fmt::format("the VM {} has not started", vm.vm->name));
            }
        }
        if (!problems.empty()) {
            env.reporter.warning("See \"twinsite status\": " + join(problems, "; "));
            env.findings_remain = true;
        }
        return {};
    }

    [[nodiscard]] std::string pending_resync(const site::ClusterState& state) const {
        for (const site::LunEntry& lun : site::map_sites(topology, state).luns) {
            for (const site::CopyEntry& copy : lun.copies) {
                if (copy.running && copy.state != site::CopyState::good &&
                    is_among(nodes, copy.node)) {
                    return fmt::format("{}: resynchronize on {}", lun.lun->name, copy.node);
                }
            }
        }
        return {};
    }
};

Result<Names> nodes_to_start(const Environment& env, const site::Topology& topology,
                             const StartupRequest& request) {
    Names nodes = TRY(nodes_in(env, topology, request.site));
    for (const std::string& name : request.without) {
        const char* kind = is_among(topology.sites, name) ? "site" : "node";
        const Names excluded = TRY(or_bad_request(site::drain_targets(topology, kind, name)));
        if (is_among(excluded, env.node)) {
            return bad_request("--without names this host: run the command on a node that starts");
        }
        std::erase_if(nodes, [&](const std::string& node) { return is_among(excluded, node); });
    }
    if (nodes.empty()) {
        return bad_request("--without leaves no node to start");
    }
    return nodes;
}

Plan steps_to_boot(const std::shared_ptr<const Startup>& work, const Names& missing) {
    Plan result;
    for (const std::string& node : missing) {
        if (const auto program = deploy::bmc_power_on(work->topology, node)) {
            result.add({.node = node, .name = "power on through the BMC", .run = [work, program] {
                            Environment& env = work->env;
                            if (const auto done = env.remote.run_ok(env.node, *program); !done) {
                                env.reporter.warning(done.error().message);
                            }
                            return Status(); // the next step waits for an operator to do it
                        }});
        }
    }
    if (!missing.empty()) {
        result.add({.name = fmt::format("wait for {} to boot", join(missing, ", ")),
                    .effect = Effect::none,
                    .run = [work, missing] { return work->wait_for_boot(missing); }});
    }
    return result;
}

Plan steps_to_resume_service(const std::shared_ptr<const Startup>& work) {
    Plan result;
    const auto add = [&](const char* name, Status (Startup::*step)() const) {
        result.add({.name = name, .run = [work, step] { return std::invoke(step, *work); }});
    };
    add("start Corosync", &Startup::start_corosync);
    result.steps.back().details = {join(work->members(), ", ")};
    add("start Pacemaker", &Startup::start_pacemaker);
    add("let the cluster services start at boot again", &Startup::enable_services);
    add("return evacuated nodes to service", &Startup::undrain);
    if (work->site_name.empty()) {
        add("start the LUNs", &Startup::start_luns);
        add("start the VMs", &Startup::start_vms);
    }
    if (work->env.options.wait) {
        result.add({.name = "wait for the resynchronization and the failback",
                    .effect = Effect::none,
                    .run = [work] {
                        return wait_for_state(work->env, work->timeout(), [&](const auto& state) {
                            return work->pending_resync(state);
                        });
                    }});
    }
    return result;
}

} // namespace
} // namespace powering

Result<Plan> plan(Environment& env, const StartupRequest& request) {
    const auto topology = TRY(load_topology(env));
    const auto nodes = TRY(powering::nodes_to_start(env, topology, request));
    TRY(powering::require_member(env, topology));
    const auto work =
        std::make_shared<powering::Startup>(powering::Startup{env, topology, request.site, nodes});
    powering::Names missing;
    for (const auto& [node, services] :
         powering::read_services(env, topology, *powering::nodes_in(env, topology, ""))) {
        const bool starts = powering::is_among(nodes, node);
        if (starts && !services) {
            missing.push_back(node);
        } else if (!starts && services && services->pacemaker_runs) {
            work->peers.push_back(node);
        }
    }
    if (!request.site.empty() && work->peers.empty()) {
        return fail(ErrorKind::conflict,
                    fmt::format("no reachable node outside {} runs Pacemaker: run \"twinsite "
                                "startup all\", with --without for nodes that stay down",
                                request.site));
    }
    if (!powering::is_among(nodes, env.node) && !powering::is_among(work->peers, env.node)) {
        return fail(ErrorKind::conflict,
                    "Pacemaker is not running on this host: run the command on " + nodes.front());
    }
    Plan result = powering::steps_to_boot(work, missing);
    result.append(powering::steps_to_resume_service(work));
    result.summary = request.site.empty() ? "The cluster is running."
                                          : request.site + " has rejoined the cluster.";
    return result;
}

Result<Locks> locks(Environment& /*env*/, const StartupRequest& /*request*/) {
    return Locks{Locks::Mode::exclusive, {powering::lock_object}};
}

} // namespace twinsite::operations
