// `vm start`, `vm stop` and `vm restart`.
#include "lib/operations/core/records.hpp"
#include "lib/operations/guest/commands.hpp"
#include "lib/operations/vms/interrupted_guests.hpp"
#include "lib/operations/vms/lease.hpp"
#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/locks.hpp>
#include <twinsite/operations/vm_control.hpp>
#include <twinsite/site/assessment.hpp>
#include <twinsite/site/change.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/marks.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr std::chrono::minutes default_start_wait{10};

/// The cause and the remedy that `status` would show if the VM were enabled.
std::string why_vm_is_down(const ControlledVm& subject, Live live) {
    const std::string& id = subject.resource.id;
    live.state.resources[id].disabled = false;
    const auto assessed =
        site::assess(subject.topology, {std::move(live.cib), std::move(live.state)});
    for (const site::Finding& finding : assessed.findings) {
        if (finding.code == "vm-down" && finding.where == id) {
            return fmt::format("{}. {}", finding.problem.substr(finding.problem.find(": ") + 2),
                               finding.remedy);
        }
    }
    return "see \"twinsite status\"";
}

/// What "crm_resource --cleanup" removes below ELEMENT of the status section.
void forget_vm_failures(site::Xml& element, const std::string& resource) {
    std::erase_if(element.children, [&](const site::Xml& child) {
        return (child.name == "lrm_resource" && child.get("id") == resource) ||
               child.get("name").starts_with("fail-count-" + resource + "#");
    });
    for (site::Xml& child : element.children) {
        forget_vm_failures(child, resource);
    }
}

bool needs_cleanup(const site::ResourceState& resource) {
    return resource.running.empty() &&
           !std::ranges::all_of(resource.failures, &site::FailedAction::degraded);
}

Status set_vm_role(site::Xml& cib, const std::string& resource, const std::string& role) {
    set_vm_meta(*TRY(vm_primitive(cib, resource)), "target-role", role);
    return {};
}

/// Returns the resources that the start interrupts.
Result<std::vector<std::string>> check_vm_can_start(Environment& env, const ControlledVm& subject) {
    const std::string& id = subject.resource.id;
    if (site::mark_of(subject.live.cib, subject.vm.name).contains(vm_attribute::start_refused)) {
        TRY(check_unmarked(subject.live.cib, subject.vm.name));
    }
    Live after = subject.live;
    TRY(set_vm_role(after.cib, id, "Started"));
    if (needs_cleanup(subject.resource)) {
        forget_vm_failures(after.cib.ensure("status"), id);
        after.state.resources[id].failures.clear();
    }
    const auto movements = TRY(env.cluster.simulate(after.cib));
    const auto start = std::ranges::find(movements, id, &site::Movement::resource);
    if (start == movements.end()) {
        return fail(ErrorKind::conflict, fmt::format("{} cannot start: {}", subject.vm.name,
                                                     why_vm_is_down(subject, std::move(after))));
    }
    if (!env.options.yes) {
        env.reporter.result("node", start->to);
        env.reporter.note(fmt::format("{} would start on {}.", subject.vm.name, start->to));
    }
    TRY(check_side_effects(env, subject, after.cib, movements));
    if (!env.options.allow_restarts) {
        return std::vector<std::string>();
    }
    const auto anyway = TRY(env.cluster.simulate(subject.live.cib));
    return moved_resources(site::interruptions(movements, anyway, subject.live.cib, after.cib));
}

/// Also ends the lease TOKEN.
Status enable_vm(Environment& env, const site::ResourceState& resource, const std::string& token) {
    const auto permit = [&](site::Xml& cib) -> Status {
        if (resource.running.empty()) { // otherwise "on_failure": "stop" refuses the start
            set_vm_meta(*TRY(vm_primitive(cib, resource.id)), vm_attribute::active, "");
        }
        return {};
    };
    if (env.cluster.acts() && needs_cleanup(resource)) {
        TRY(edit_cib(env, permit));
        TRY(run_cluster_tool(env, {"crm_resource", "--cleanup", "--resource", resource.id}));
        if (!resource.disabled) {
            return {};
        }
    }
    return edit_cib(env, [&](site::Xml& cib) {
        remove_leased(cib, token);
        return permit(cib).and_then([&] { return set_vm_role(cib, resource.id, "Started"); });
    });
}

Status wait_for_vm_start(Environment& env, const ControlledVm& subject) {
    if (!env.cluster.acts()) {
        return {};
    }
    const std::string& id = subject.resource.id;
    const auto host_in = [&](const Live& live) {
        const std::string host = steady_node(*live.state.resource(id));
        return is_node_online(live.state, host) ? host : "";
    };
    Live end = TRY(wait_for_vms(env, {id}, env.options.wait.value_or(default_start_wait),
                                [&](const Live& live) { return !host_in(live).empty(); }));
    if (const std::string host = host_in(end); !host.empty()) {
        env.reporter.result("node", host);
        env.reporter.note(fmt::format("{} is running on {}.", subject.vm.name, host));
        return {};
    }
    if (subject.resource.disabled) { // it must not start unexpectedly when the failures expire
        TRY(edit_cib(env, [&](site::Xml& cib) { return set_vm_role(cib, id, "Stopped"); }));
        env.step_had_no_effect = true;
    }
    return fail(ErrorKind::conflict, fmt::format("{} did not start: {}", subject.vm.name,
                                                 why_vm_is_down(subject, std::move(end))));
}

Status stop_controlled_vm(Environment& env, const ControlledVm& subject, const GuestShutdown& how) {
    TRY(shut_down_guests(env, subject.topology, {subject.vm.name}, how));
    env.reporter.result("node", "");
    if (env.cluster.acts()) {
        env.reporter.note(subject.vm.name + " is stopped.");
    }
    return {};
}

/// Only a lease keeps the VM stopped, so it starts again even if this command is killed.
Status restart_controlled_vm(Environment& env, const ControlledVm& subject,
                             const GuestShutdown& requested) {
    GuestShutdown how = requested;
    const std::string& id = subject.resource.id;
    const std::chrono::seconds stop_timeout(subject.vm.stop_timeout);
    GuardedLease held = TRY(begin_lease(env, how.timeout.value_or(stop_timeout) + stop_timeout));
    how.keep_stopped = [&](site::Xml& cib, const std::string& /*vm*/) {
        if (const auto primitive = vm_primitive(cib, id)) {
            held.lease.set_meta(**primitive, "target-role", "Stopped");
        }
    };
    TRY(stop_controlled_vm(env, subject, how));
    site::ResourceState stopped;
    stopped.id = id;
    TRY(enable_vm(env, stopped, held.lease.token));
    TRY(held.guard.commit());
    return wait_for_vm_start(env, subject);
}

std::string shutdown_lock(const std::string& vm) {
    return "the shutdown of " + vm;
}

std::string power_off_lock(const std::string& vm) {
    return "powering off " + vm;
}

/// Whether REQUEST powers off a guest whose shutdown another command is waiting for.
bool passes_shutdown(Environment& env, const StopVmRequest& request) {
    if (!request.force || request.restart) {
        return false;
    }
    const auto loaded = config::load_topology(env.topology_file);
    return loaded && loaded->topology &&
           is_locked_anywhere(env, *loaded->topology, shutdown_lock(request.name));
}

/// The waiting command finishes as soon as its guest is gone. It may be a restart, so the VM is
/// then stopped in the usual way.
Status override_shutdown(Environment& env, const StopVmRequest& request) {
    constexpr Milliseconds shortest_wait = std::chrono::minutes(10);
    const site::Topology topology = TRY(load_topology(env));
    const site::Vm& vm = *TRY(find_vm(topology, request.name));
    const Live live = TRY(read_cluster(env));
    const site::ResourceState* resource = live.state.resource(site::vm_id(vm.name));
    for (const site::Instance& each :
         resource == nullptr ? std::vector<site::Instance>() : resource->running) {
        const std::string domain = TRY(configured_domain(env, vm, each.node)).child("name")->text;
        // It fails if the guest has just ended.
        static_cast<void>(env.remote.run(each.node, {DomainCommands(domain).destroy(), {}}));
    }
    env.locked_objects = {"vm:" + vm.name};
    const HeldLocks held = TRY(await_locks(env, {Locks::Mode::shared, env.locked_objects},
                                           present_nodes(env, other_node_names(env, topology)),
                                           std::max(env.options.lock_timeout, shortest_wait)));
    const Plan rest = TRY(plan(env, request));
    return run_steps(env, rest);
}

Result<std::shared_ptr<const ControlledVm>> announce_vm(Environment& env, const std::string& name) {
    auto subject = std::make_shared<const ControlledVm>(TRY(read_controlled_vm(env, name)));
    env.reporter.result("vm", name);
    env.reporter.result("node", steady_node(subject->resource));
    return subject;
}

} // namespace

Result<Plan> plan(Environment& env, const StartVmRequest& request) {
    const auto subject = TRY(announce_vm(env, request.name));
    const site::ResourceState& resource = subject->resource;
    if (const std::string host = steady_node(resource); !host.empty() && !resource.disabled) {
        env.reporter.note(fmt::format("{} is already running on {}.", request.name, host));
        return Plan();
    }
    std::vector<std::string> displaced;
    if (resource.running.empty()) {
        displaced = TRY(check_vm_can_start(env, *subject));
    }
    const auto start = [&env, subject, displaced]() -> Status {
        const auto enable = [&](const HeldGuests& held) {
            return enable_vm(env, subject->resource, held.token);
        };
        TRY(with_guests_shut_down(env, displaced, enable));
        return wait_for_vm_start(env, *subject);
    };
    return Plan{{{.name = "start " + request.name, .run = start}}};
}

Result<Plan> plan(Environment& env, const StopVmRequest& request) {
    const bool holds_locks = env.options.yes && !env.options.dry_run;
    if (holds_locks ? std::ranges::count(env.locked_objects, power_off_lock(request.name)) > 0
                    : passes_shutdown(env, request)) {
        return Plan{{{.name = "power off " + request.name + ", which is shutting down",
                      .effect = Effect::destructive,
                      .run = [&env, request] { return override_shutdown(env, request); }}}};
    }
    const auto subject = TRY(announce_vm(env, request.name));
    const site::ResourceState& resource = subject->resource;
    if (request.restart && (resource.running.empty() || resource.disabled)) {
        return fail(ErrorKind::conflict,
                    fmt::format("{0} is not running: use \"twinsite vm start {0}\"", request.name));
    }
    TRY(request.restart ? check_unmarked(subject->live.cib, request.name) : Status());
    if (resource.running.empty() && resource.disabled) {
        env.reporter.note(request.name + " is already stopped.");
        return Plan();
    }
    site::Xml after = subject->live.cib;
    TRY(set_vm_role(after, resource.id, "Stopped"));
    const auto movements = TRY(env.cluster.simulate(after));
    TRY(check_side_effects(env, *subject, after, movements));
    GuestShutdown how{.force = request.force};
    if (request.timeout_s > 0) {
        how.timeout = std::chrono::seconds(request.timeout_s);
    }
    const auto work = request.restart ? restart_controlled_vm : stop_controlled_vm;
    return Plan{{{.node = steady_node(resource),
                  .name = fmt::format("{} {}{}", request.force ? "power off" : "shut down",
                                      request.name, request.restart ? " and start it again" : ""),
                  .effect = request.force ? Effect::destructive : Effect::change,
                  .run = [&env, subject, how, work] { return work(env, *subject, how); }}}};
}

Result<Locks> locks(Environment& /*env*/, const StartVmRequest& request) {
    return Locks{Locks::Mode::shared, {"vm:" + request.name}};
}

Result<Locks> locks(Environment& env, const StopVmRequest& request) {
    Locks needed{Locks::Mode::shared, {"vm:" + request.name}};
    if (!request.force) {
        needed.objects.push_back(shutdown_lock(request.name));
    } else if (passes_shutdown(env, request)) {
        needed = {Locks::Mode::none, {power_off_lock(request.name)}};
    }
    return needed;
}

} // namespace twinsite::operations
