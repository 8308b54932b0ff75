#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/several_vms.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

std::vector<std::string> distinct(const std::vector<std::string>& names) {
    std::vector<std::string> result;
    for (const std::string& name : names) {
        if (std::ranges::count(result, name) == 0) {
            result.push_back(name);
        }
    }
    return result;
}

Result<Plan> plan_one(Environment& env, const SeveralVmsRequest& request, const std::string& name) {
    return std::visit(
        [&](auto each) {
            each.name = name;
            return plan(env, each);
        },
        request.each);
}

/// Planned again when its turn comes, because the others have taken or freed memory.
Step step_for(Environment& env, const SeveralVmsRequest& request, const std::string& name,
              Step step) {
    if (const auto* migration = std::get_if<MigrateVmRequest>(&request.each);
        migration != nullptr && migration->to.empty()) {
        step.name = fmt::format("migrate {} to the host with the most free memory", name);
    }
    step.run = [&env, request, name]() -> Status {
        const Plan now = TRY(plan_one(env, request, name));
        if (now.refusal) {
            return fail(*now.refusal);
        }
        for (const Step& each : now.steps) {
            TRY(each.run());
        }
        if (!now.summary.empty()) {
            env.reporter.note(now.summary);
        }
        return {};
    };
    return step;
}

Plan plan_joint_shutdown(Environment& env, const StopVmRequest& stop,
                         const std::vector<std::string>& names) {
    GuestShutdown how{.force = stop.force};
    if (stop.timeout_s > 0) {
        how.timeout = std::chrono::seconds(stop.timeout_s);
    }
    const auto shut_down = [&env, names, how]() -> Status {
        const site::Topology topology = TRY(load_topology(env));
        return shut_down_guests(env, topology, names, how);
    };
    return {{{.name = (stop.force ? "power off " : "shut down ") + join(names, ", "),
              .effect = stop.force ? Effect::destructive : Effect::change,
              .run = shut_down}},
            env.cluster.acts() ? "Stopped: " + join(names, ", ") : ""};
}

} // namespace

Result<Plan> plan(Environment& env, const SeveralVmsRequest& request) {
    const auto names = distinct(request.names);
    if (names.size() == 1) {
        return plan_one(env, request, names.front());
    }
    Plan result;
    std::vector<std::string> affected;
    for (const std::string& name : names) {
        Plan its = TRY(plan_one(env, request, name));
        if (!its.steps.empty()) {
            affected.push_back(name);
            its.steps = {step_for(env, request, name, its.steps.front())};
        }
        result.append(std::move(its));
    }
    env.reporter.result("vms", affected);
    const auto* stop = std::get_if<StopVmRequest>(&request.each);
    return stop == nullptr || stop->restart || affected.empty() || result.refusal
               ? result
               : plan_joint_shutdown(env, *stop, affected);
}

Result<Locks> locks(Environment& env, const SeveralVmsRequest& request) {
    const auto names = distinct(request.names);
    Locks all{Locks::Mode::shared};
    for (const std::string& name : names) {
        const auto locks_of = [&](auto each) {
            each.name = name;
            return locks(env, each);
        };
        Locks its = TRY(std::visit(locks_of, request.each));
        if (names.size() == 1) {
            return its;
        }
        // Only the request for a single VM overrides a pending shutdown.
        std::ranges::copy(its.cluster == Locks::Mode::none ? std::vector{"vm:" + name}
                                                           : its.objects,
                          std::back_inserter(all.objects));
    }
    all.objects = distinct(all.objects);
    return all;
}

} // namespace twinsite::operations
