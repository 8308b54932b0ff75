#include "lib/operations/vms/interrupted_guests.hpp"

#include "lib/operations/vms/lease.hpp"
#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/operations/vm_control.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>

namespace twinsite::operations {

namespace {

/// In the form that twinsite writes.
std::optional<std::int64_t> stop_timeout_of(const site::Xml& primitive) {
    const site::Xml* operations = primitive.child("operations");
    if (operations == nullptr) {
        return {};
    }
    for (const site::Xml& operation : operations->children) {
        if (std::string_view text = operation.get("timeout"); operation.get("name") == "stop") {
            text.remove_suffix(text.ends_with('s') ? 1 : 0);
            const auto seconds = parse_integer(text, 1, INT32_MAX);
            return seconds ? std::optional(*seconds) : std::nullopt;
        }
    }
    return {};
}

/// From the CIB, because the topology no longer has a VM that is removed, or its old settings.
site::Topology running_vms_among(const std::vector<std::string>& resources, Live& live) {
    site::Topology topology;
    const std::string prefix = site::vm_id("");
    for (const site::Xml& each : live.cib.ensure("configuration").ensure("resources").children) {
        const std::string id(each.get("id"));
        const site::ResourceState* state = live.state.resource(id);
        const auto stop_timeout = stop_timeout_of(each);
        if (std::ranges::count(resources, id) == 0 || each.get("provider") != "twinsite" ||
            each.get("type") != "vm" || !id.starts_with(prefix) || !stop_timeout ||
            state == nullptr || !state->managed || state->disabled ||
            !is_node_online(live.state, steady_node(*state))) {
            continue;
        }
        const auto parameter = [&](const char* name) {
            return configured_value(each, "instance_attributes", name);
        };
        site::Vm& vm = topology.vms.emplace_back();
        vm.name = id.substr(prefix.size());
        vm.config = parameter("config");
        vm.stop_timeout = *stop_timeout;
        vm.shutdown_timeout =
            parse_integer(parameter("shutdown_timeout"), 0, *stop_timeout).value_or(0);
        if (parameter("hypervisor").starts_with("xen")) {
            topology.hypervisor = "xen";
        }
    }
    return topology;
}

/// As Pacemaker would stop them: a VM after those that start after it.
std::vector<std::vector<std::string>> groups_in_stop_order(std::vector<std::string> vms,
                                                           const site::Xml& constraints) {
    const auto is_needed = [&](const std::string& vm) {
        const std::string id = site::vm_id(vm);
        return std::ranges::any_of(constraints.children, [&](const site::Xml& order) {
            return order.get("first") == id &&
                   std::ranges::count(vms, std::string(order.get("then")), site::vm_id) > 0;
        });
    };
    std::vector<std::vector<std::string>> groups;
    while (!vms.empty()) {
        std::vector<std::string> now;
        std::vector<std::string> later;
        std::ranges::partition_copy(vms, std::back_inserter(later), std::back_inserter(now),
                                    is_needed);
        if (now.empty()) { // a loop
            now.swap(later);
        }
        groups.push_back(std::move(now));
        vms = std::move(later);
    }
    return groups;
}

Status shut_down_in_order(Environment& env, const site::Topology& topology,
                          const std::vector<std::vector<std::string>>& groups, const Lease& lease) {
    const auto hold = [&](site::Xml& cib, const std::string& vm) {
        if (const auto primitive = vm_primitive(cib, site::vm_id(vm))) {
            lease.set_meta(**primitive, "target-role", "Stopped");
        }
    };
    for (const auto& group : groups) {
        env.reporter.note("shutting down " + join(group, ", "));
        TRY(shut_down_guests(env, topology, group,
                             {.power_off_at_timeout = true, .keep_stopped = hold}));
    }
    return {};
}

} // namespace

void HeldGuests::release(site::Xml& cib) const {
    for (const std::string& id : resources) {
        // The CIB may be older than the stop. With this mark, "on_failure": "stop" refuses the
        // start.
        if (const auto primitive = vm_primitive(cib, id)) {
            set_vm_meta(**primitive, vm_attribute::active, "");
        }
    }
    remove_leased(cib, token);
}

void HeldGuests::erase_traces(site::Xml& configuration) const {
    if (resources.empty()) {
        return;
    }
    remove_leased(configuration, [&](const Lease& lease) { return lease.expiry <= expired; });
    for (const std::string& id : resources) {
        if (site::Xml* primitive = configuration.ensure("resources").child_with_id(id)) {
            std::erase_if(primitive->children,
                          [](const site::Xml& set) { return set.name == "meta_attributes"; });
        }
    }
}

Status with_guests_shut_down(Environment& env, const std::vector<std::string>& resources,
                             const std::function<Status(const HeldGuests&)>& change) {
    if (resources.empty() || !env.cluster.acts()) {
        return change({});
    }
    Live live;
    live.cib = TRY(env.cluster.read());
    live.state = TRY(quick_state(env, live.cib));
    const site::Topology topology = running_vms_among(resources, live);
    if (topology.vms.empty()) {
        return change({});
    }
    HeldGuests held;
    std::vector<std::string> vms;
    std::chrono::seconds longest{0};
    for (const site::Vm& vm : topology.vms) {
        vms.push_back(vm.name);
        held.resources.push_back(site::vm_id(vm.name));
        longest = std::max(longest, std::chrono::seconds(vm.stop_timeout));
    }
    const auto groups =
        groups_in_stop_order(vms, live.cib.ensure("configuration").ensure("constraints"));
    // The resource agent may need the same time again.
    auto lease = begin_lease(env, 2 * longest * std::ssize(groups));
    if (!lease) {
        env.reporter.warning(slow_stop_warning(join(vms, ", "), lease.error().message));
        return change({});
    }
    held.token = lease->lease.token;
    Status done = shut_down_in_order(env, topology, groups, lease->lease);
    env.step_had_no_effect = false;
    if (done) {
        held.expired = env.unix_time_ms() / 1000;
        done = change(held);
    }
    const Status released = edit_cib(env, [&](site::Xml& cib) {
        remove_leased(cib, held.token);
        return Status();
    });
    if (released) { // otherwise the guard tries again
        static_cast<void>(lease->guard.commit());
    }
    return done;
}

std::vector<std::string> moved_resources(const std::vector<site::Movement>& movements) {
    std::vector<std::string> resources;
    std::ranges::transform(movements, std::back_inserter(resources), &site::Movement::resource);
    return resources;
}

std::string configured_value(const site::Xml& primitive, std::string_view sets,
                             std::string_view name) {
    for (const site::Xml& set : primitive.children) {
        for (const site::Xml& pair : set.children) {
            if (set.name == sets && pair.get("name") == name && set.child("rule") == nullptr) {
                return std::string(pair.get("value"));
            }
        }
    }
    return {};
}

std::string slow_stop_warning(const std::string& vm, const std::string& cause) {
    return fmt::format("Pacemaker stops {}, and recovers nothing else meanwhile: {}", vm, cause);
}

} // namespace twinsite::operations
