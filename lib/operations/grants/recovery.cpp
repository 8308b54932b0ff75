// Compares the grant records with the instances that Pacemaker is running.
#include "lib/operations/grants/resources.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/grants.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

Result<grant::Reply> grants_on(const Environment& env, const GrantingTarget& target) {
    return target.client->ask(target.endpoint, {}, env.deadline(grant_list_timeout))
        .map_error(
            [&](const Error& error) { return error.in("grant service of " + target.resource); });
}

Status change_grants(Environment& env, const GrantingTarget& target,
                     const grant::Request& request) {
    return grant::ask_with_retries(*target.client, target.endpoint, request, env.clock,
                                   env.deadline(grant_change_timeout))
        .map([](const grant::Reply&) {});
}

void report_unregistered(Environment& env, const std::string& resource, const std::string& why) {
    env.reporter.warning(
        fmt::format("Cannot register {}: {}. A restart gives it new grants.", resource, why));
    env.findings_remain = true;
}

Step registration_step(Environment& env, const GrantingTarget& target, const std::string& resource,
                       const grant::Holding& holding) {
    const grant::Request request{grant::Verb::adopt, holding.grants.front().owner, holding.grants};
    return {.name = fmt::format("register {} with {}", resource, target.resource),
            .run = [&env, target, resource, request]() -> Status {
                auto adopted = change_grants(env, target, request);
                if (adopted || adopted.error().kind != ErrorKind::conflict) {
                    return adopted;
                }
                report_unregistered(env, resource, adopted.error().message);
                return {}; // the other VMs must not wait for this one
            }};
}

Step host_registration_step(Environment& env, const std::string& resource,
                            const deploy::Step& command) {
    return {.node = command.node, .name = command.what, .run = [&env, resource, command] {
                if (const auto done = env.remote.run_ok(command.node, command.program); !done) {
                    report_unregistered(env, resource, done.error().message);
                }
                return Status();
            }};
}

Status plan_target_recovery(Environment& env, const Live& live, const GrantingTarget& target,
                            bool overwrite, Plan& steps) {
    const grant::Reply listed = TRY(grants_on(env, target));
    if (!listed.damage.empty()) {
        steps.add({.name = "replace the grant record of " + target.resource,
                   .effect = overwrite ? Effect::destructive : Effect::change,
                   .details = {listed.damage},
                   .run = [&env, target, overwrite] {
                       return change_grants(env, target,
                                            {overwrite ? grant::Verb::format : grant::Verb::reset});
                   }});
    }
    for (const auto& [id, parameters] : parameters_by_resource(live.cib, "vm")) {
        const auto holding = running_holding(env, live, id, parameters, target.endpoint);
        if (!holding) {
            report_unregistered(env, id, holding.error().message);
            continue;
        }
        const auto verdict = *holding ? grant::verdict_on(**holding, listed) : grant::Verdict{};
        if (verdict.standing == grant::Standing::revoked) {
            report_unregistered(env, id, verdict.reason);
        } else if (verdict.standing != grant::Standing::held) {
            steps.add(registration_step(env, target, id, **holding));
        }
        const auto command = multipath_registration(env, live, id, parameters, target);
        if (!command) {
            report_unregistered(env, id, command.error().message);
        } else if (*command) {
            steps.add(host_registration_step(env, id, **command));
        }
    }
    return {};
}

/// Pacemaker does not retry a failed start on the same node until the failure expires.
void plan_start_retries(Environment& env, const Live& live, Plan& steps) {
    for (const auto& entry : live.state.resources) {
        const bool refused =
            std::ranges::any_of(entry.second.failures, [](const site::FailedAction& failure) {
                return failure.reason.starts_with(grant::refusal_prefix);
            });
        if (refused) {
            const process::Command cleanup{
                {"crm_resource", "--cleanup", "--resource", entry.first}, {}, {}};
            steps.add({.name = "clear the failed starts of " + entry.first, .run = [&env, cleanup] {
                           return env.commands.run_ok(cleanup, env.deadline(grant_change_timeout))
                               .map([](const std::string&) {});
                       }});
        }
    }
}

/// RECORDS: the target already keeps its record on the volume that the topology names.
Status check_lun_ready(Environment& env, const site::Topology& topology, const Live& live,
                       const site::Lun& lun, bool records) {
    auto parameters = parameters_by_resource(live.cib, "vm");
    for (const site::Vm& vm : topology.vms) {
        const std::string id = site::vm_id(vm.name);
        const site::ResourceState* state = live.state.resource(id);
        if (std::ranges::count(vm.luns, lun.name) == 0 || state == nullptr ||
            state->running.empty()) {
            continue;
        }
        if (!records) {
            return fail(ErrorKind::conflict,
                        fmt::format(R"({} is running without a grant; apply with "grant_enforce": )"
                                    R"(false first, and then run "twinsite grant recover {}")",
                                    vm.name, lun.name));
        }
        const GrantingTarget target = TRY(granting_targets(env, live, lun.name)).front();
        const auto listed = TRY(grants_on(env, target));
        const auto holding = running_holding(env, live, id, parameters[id], target.endpoint);
        if (!holding) {
            return fail(holding.error().in(vm.name));
        }
        const auto pending = TRY(multipath_registration(env, live, id, parameters[id], target));
        if (pending ||
            (*holding && grant::verdict_on(**holding, listed).standing != grant::Standing::held)) {
            return fail(ErrorKind::conflict,
                        grant::with_recovery_hint(vm.name + " is running without a grant"));
        }
    }
    return {};
}

} // namespace

Status check_ready_for_grants(Environment& env, const site::Topology& topology, const Live& live) {
    auto targets = parameters_by_resource(live.cib, "iscsi-target");
    for (const site::Lun& lun : topology.luns) {
        const auto current = targets.find(site::target_id(lun.name));
        if (!lun.has_grants() || !lun.target.grant_enforce || current == targets.end()) {
            continue;
        }
        const bool records = std::ranges::any_of(lun.volumes, [&](const site::Volume& volume) {
            return lun.is_grant_volume(volume) &&
                   current->second["grant_lun"] == std::to_string(volume.number);
        });
        if (records && parse_boolean(current->second["grant_enforce"]).value_or(true)) {
            continue;
        }
        if (const auto ready = check_lun_ready(env, topology, live, lun, records); !ready) {
            return fail(ErrorKind::conflict,
                        ready.error().in("cannot enforce grants on " + lun.name).message);
        }
    }
    return {};
}

Result<std::vector<TargetGrants>> list_grants(Environment& env, const std::string& lun) {
    const Live live = TRY(read_cluster(env));
    const auto targets = TRY(granting_targets(env, live, lun));
    std::vector<TargetGrants> all;
    all.reserve(targets.size());
    for (const GrantingTarget& target : targets) {
        all.push_back({target.resource, target.endpoint.iqn, grants_on(env, target)});
    }
    return all;
}

/// The service serializes all changes, and another operation may be waiting for this one.
Result<Locks> locks(Environment& /*env*/, const RecoverGrantsRequest& /*request*/) {
    return Locks{.cluster = Locks::Mode::none};
}

Result<Plan> plan(Environment& env, const RecoverGrantsRequest& request) {
    if (request.overwrite && request.lun.empty()) {
        return bad_request("--overwrite requires the name of a LUN");
    }
    const Live live = TRY(read_cluster(env));
    auto targets = TRY(granting_targets(env, live, request.lun));
    if (targets.empty()) {
        return bad_request("no LUN in the cluster issues grants");
    }
    Plan steps;
    for (GrantingTarget& target : targets) {
        target.client = request.client ? request.client : target.client;
        const auto planned = plan_target_recovery(env, live, target, request.overwrite, steps);
        if (!planned && targets.size() == 1) {
            return fail(planned.error());
        }
        if (!planned) {
            env.reporter.warning(planned.error().message);
            env.findings_remain = true;
        }
    }
    plan_start_retries(env, live, steps);
    return steps;
}

} // namespace twinsite::operations
