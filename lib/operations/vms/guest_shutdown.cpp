// Pacemaker recovers nothing while a stop action waits for a guest, and then powers the guest off.
// Here the request is sent while the resource is in maintenance mode, and Pacemaker's stop follows.
#include "lib/operations/vms/guest_requests.hpp"
#include "lib/operations/vms/interrupted_guests.hpp"
#include "lib/operations/vms/lease.hpp"
#include "lib/operations/vms/peer_guard.hpp"
#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/vm_control.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::operations {

namespace {

/// For an action that began just before the maintenance mode to appear in the CIB.
constexpr Milliseconds pending_action_delay{3000};

/// Nodes with resources. A node that a resource has left keeps the monitor in its history.
using RecordedMonitors = std::set<std::pair<std::string_view, std::string_view>>;

void collect_monitored(const site::Xml& element, std::string_view node, RecordedMonitors& found) {
    for (const site::Xml& child : element.children) {
        if (child.name == "lrm_rsc_op" && child.get("interval") != "0" &&
            !child.get("id").ends_with("_last_failure_0")) {
            found.emplace(node, element.get("id"));
        }
        collect_monitored(child, child.name == "node_state" ? child.get("uname") : node, found);
    }
}

/// A parameter with which the agent's stop does more than ask and wait, or "".
std::string own_stop_method(const site::Xml& primitive) {
    for (const char* name : {"snapshot", "save_config_on_stop", "sync_config_on_stop", "force_stop",
                             "shutdown_mode"}) {
        const std::string value = configured_value(primitive, "instance_attributes", name);
        if (!value.empty() && parse_boolean(value).value_or(true)) {
            return name;
        }
    }
    return {};
}

class GuestShutdownRun {
public:
    GuestShutdownRun(Environment& env, const GuestShutdown& how, bool xen, Live live)
        : env_(env)
        , how_(how)
        , xen_(xen)
        , before_(std::move(live)) {}

    Status add(const site::Vm& vm) {
        const site::ResourceState* resource = before_.state.resource(site::vm_id(vm.name));
        if (resource == nullptr) {
            return {};
        }
        vms_.push_back(&vm);
        const Milliseconds timeout = how_.timeout.value_or(
            std::chrono::seconds(vm.shutdown_timeout > 0 ? vm.shutdown_timeout : vm.stop_timeout));
        timeout_ = std::max(timeout_, timeout);
        const std::string host = env_.cluster.acts() ? steady_node(*resource) : "";
        if (!host.empty()) {
            const auto domain = domain_to_ask(vm, host);
            if (domain) {
                running_.push_back({vm.name, host, *domain, timeout});
                return {};
            }
            if (!must_stop()) {
                return fail(domain.error());
            }
            warn_of_slow_stop(vm.name, domain.error().message);
        } else if (is_in_transition(*resource) && !resource->failed && !resource->disabled &&
                   !must_stop()) {
            return fail(ErrorKind::conflict,
                        vm.name + " is starting, stopping or migrating: try again afterwards, or "
                                  "add --force");
        }
        down_.push_back(vm.name);
        return {};
    }

    Status run() {
        TRY(running_.empty() ? hand_over("") : shut_down());
        TRY(env_.cluster.acts() && !stopping_.empty() ? wait_for_pacemaker() : Status());
        TRY(undo_monitor_reactions());
        if (running_.empty()) {
            return {};
        }
        env_.step_had_no_effect = stopping_.empty();
        std::vector<std::string> causes;
        causes.reserve(running_.size());
        for (const RunningGuest& guest : running_) {
            causes.push_back(
                guest.error.empty()
                    ? fmt::format("{} did not shut down within {} s and is still running", guest.vm,
                                  timeout_.count() / 1000)
                    : fmt::format("{} could not be shut down: {}", guest.vm, guest.error));
        }
        return fail(ErrorKind::timeout,
                    join(causes, "; ") + ". Check the guest with \"twinsite vm console\", raise "
                                         "its shutdown_timeout, or add --force to power it off.");
    }

private:
    /// Then the resource agent gets every guest that cannot be shut down from here.
    [[nodiscard]] bool must_stop() const { return how_.force || how_.power_off_at_timeout; }

    void warn_of_slow_stop(const std::string& vm, const std::string& cause) const {
        if (how_.power_off_at_timeout) {
            env_.reporter.warning(slow_stop_warning(vm, cause));
        }
    }

    Result<std::string> domain_to_ask(const site::Vm& vm, const std::string& host) {
        if (how_.power_off_at_timeout) {
            const site::Xml* primitive = TRY(vm_primitive(before_.cib, site::vm_id(vm.name)));
            if (const std::string parameter = own_stop_method(*primitive); !parameter.empty()) {
                return fail(ErrorKind::conflict, "it has the parameter " + parameter);
            }
        }
        return TRY(configured_domain(env_, vm, host)).child("name")->text;
    }

    Status shut_down() {
        auto held = begin_lease(env_, timeout_ + 2 * guest_request_timeout);
        if (!held && how_.power_off_at_timeout) {
            for (RunningGuest& guest : running_) {
                guest.error = held.error().message;
            }
            leave_rest_to_agent();
            return hand_over("");
        }
        if (!held) {
            return fail(held.error());
        }
        PeerGuard peer(env_, before_.state, held->lease);
        const auto suspend = [&](site::Xml& cib) -> Status {
            for (const RunningGuest& guest : running_) {
                held->lease.set_meta(*TRY(vm_primitive(cib, site::vm_id(guest.vm))), "maintenance",
                                     "true");
            }
            return {};
        };
        TRY(edit_cib(env_, suspend));
        TRY(wait_for_maintenance(peer));
        end_guests(peer);
        TRY(hand_over(held->lease.token));
        peer.dismiss();
        return held->guard.commit();
    }

    /// Pacemaker cancels the monitors only after its current transition, which a migration can hold
    /// for many minutes.
    Status wait_for_maintenance(PeerGuard& peer) {
        std::set<std::string> moved;
        const Deadline settled = env_.deadline(pending_action_delay);
        const auto is_quiet = [&](const Live& live) {
            peer.keep_alive();
            RecordedMonitors recorded;
            collect_monitored(live.cib, "", recorded);
            monitored_.clear();
            for (const RunningGuest& guest : running_) {
                const std::string id = site::vm_id(guest.vm);
                const site::ResourceState* now = live.state.resource(id);
                // A VM that a failed migration has blocked is probed when it changes.
                const bool probed = now != nullptr && now->running.empty() && !now->failed;
                if (now == nullptr || (steady_node(*now) != guest.host && !probed)) {
                    moved.insert(guest.vm);
                } else if (recorded.contains({guest.host, id})) {
                    monitored_.emplace(guest.vm, guest.host);
                }
            }
            const bool held = std::ranges::any_of(live.state.resources, [](const auto& each) {
                return each.second.pending == "Migrating";
            });
            return monitored_.empty() || (!moved.empty() && !must_stop()) ||
                   (held && settled.passed(env_.clock));
        };
        static_cast<void>(wait_for_vms(env_, {}, guest_request_timeout, is_quiet));
        if (how_.power_off_at_timeout) {
            retire([&](const RunningGuest& guest) { return moved.contains(guest.vm); });
        }
        return moved.empty() || must_stop()
                   ? Status()
                   : fail(ErrorKind::conflict,
                          *moved.begin() + " has just failed or begun to move: try again");
    }

    void end_guests(PeerGuard& peer) {
        if (!how_.power_off_at_timeout) {
            for (RunningGuest& guest : running_) {
                guest.timeout = timeout_;
            }
        }
        GuestRequests requests(env_, xen_, running_, [&] { peer.keep_alive(); });
        std::vector<RunningGuest> left;
        if (how_.force) { // if this fails, the resource agent has further means
            requests.power_off();
            for (const RunningGuest& guest : running_) {
                powered_off_.emplace(guest.vm, guest.host);
            }
        } else {
            left = requests.shut_down(how_.power_off_at_timeout);
        }
        retire([&](const RunningGuest& guest) {
            return std::ranges::count(left, guest.vm, &RunningGuest::vm) == 0;
        });
        running_ = std::move(left);
        if (must_stop()) {
            leave_rest_to_agent();
        }
    }

    void leave_rest_to_agent() {
        for (const RunningGuest& guest : running_) {
            warn_of_slow_stop(guest.vm, guest.error);
        }
        retire([](const RunningGuest& /*guest*/) { return true; });
    }

    void retire(const std::function<bool(const RunningGuest&)>& is_down) {
        for (const RunningGuest& guest : running_) {
            if (is_down(guest)) {
                down_.push_back(guest.vm);
            }
        }
        std::erase_if(running_, is_down);
    }

    /// A monitor that kept running has recorded a failure, and has applied the VM's restart policy.
    /// A cleanup before the stop would make Pacemaker skip the stop.
    Status undo_monitor_reactions() {
        std::erase_if(monitored_,
                      [&](const auto& each) { return std::ranges::count(down_, each.first) == 0; });
        if (monitored_.empty()) {
            return {};
        }
        const auto restore = [&](site::Xml& cib) -> Status {
            for (const auto& each : monitored_) {
                const std::string id = site::vm_id(each.first);
                site::Xml& primitive = *TRY(vm_primitive(cib, id));
                set_vm_meta(primitive, vm_attribute::active, "");
                if (how_.keep_stopped && !before_.state.resource(id)->disabled &&
                    configured_value(primitive, "meta_attributes", "target-role") == "Stopped") {
                    set_vm_meta(primitive, "target-role", "Started");
                }
            }
            return {};
        };
        TRY(edit_cib(env_, restore));
        for (const auto& [vm, host] : monitored_) {
            const Status done = run_cluster_tool(
                env_, {"crm_resource", "--cleanup", "--resource", site::vm_id(vm), "--node", host});
            if (!done) {
                env_.reporter.warning(fmt::format(
                    "the shutdown of {} may be shown as a failure: {}", vm, done.error().message));
            }
        }
        return {};
    }

    /// In one change, so that Pacemaker never recovers a guest that has shut down.
    Status hand_over(const std::string& token) {
        std::ranges::transform(down_, std::back_inserter(stopping_), site::vm_id);
        return edit_cib(env_, [&](site::Xml& cib) -> Status {
            remove_leased(cib, token);
            for (const std::string& vm : down_) {
                if (how_.keep_stopped) {
                    how_.keep_stopped(cib, vm);
                } else {
                    set_vm_meta(*TRY(vm_primitive(cib, site::vm_id(vm))), "target-role", "Stopped");
                }
            }
            return {};
        });
    }

    /// A guest that was starting or migrating would otherwise get the agent's shutdown timeout.
    void power_off_stopping(const Live& live) {
        for (const site::Vm* vm : vms_) {
            const site::ResourceState& resource = *live.state.resource(site::vm_id(vm->name));
            for (const site::Instance& each : resource.running) {
                if (resource.pending != "Stopping" ||
                    !powered_off_.emplace(vm->name, each.node).second) {
                    continue;
                }
                if (const auto domain = domain_to_ask(*vm, each.node)) {
                    GuestRequests(env_, xen_, {{vm->name, each.node, *domain}}, [] {}).power_off();
                }
            }
        }
    }

    Status wait_for_pacemaker() {
        const auto first_active = [this](const Live& live) {
            return std::ranges::find_if(stopping_, [&](const std::string& id) {
                return !live.state.resource(id)->running.empty();
            });
        };
        const Milliseconds timeout = env_.options.wait.value_or(std::chrono::minutes(10)) +
                                     (how_.power_off_at_timeout ? timeout_ : Milliseconds(0));
        const Live end = TRY(wait_for_vms(env_, stopping_, timeout, [&](const Live& live) {
            if (how_.force) {
                power_off_stopping(live);
            }
            return first_active(live) == stopping_.end();
        }));
        const auto active = first_active(end);
        return active == stopping_.end()
                   ? Status()
                   : fail(
                         ErrorKind::conflict,
                         fmt::format("Pacemaker cannot stop {}: see \"twinsite status\"", *active));
    }

    Environment& env_;
    const GuestShutdown& how_;
    bool xen_;
    Live before_;
    Milliseconds timeout_{0}; ///< the longest
    std::vector<const site::Vm*> vms_;
    std::vector<RunningGuest> running_;
    std::set<std::pair<std::string, std::string>> powered_off_; ///< VMs with hosts
    std::vector<std::string> down_;                             ///< VMs for Pacemaker to stop
    std::vector<std::string> stopping_; ///< their resource IDs, once it has been told
    /// With their hosts: the VMs whose monitors have not been cancelled.
    std::map<std::string, std::string> monitored_;
};

} // namespace

Status shut_down_guests(Environment& env, const site::Topology& topology,
                        const std::vector<std::string>& vms, const GuestShutdown& how) {
    env.step_had_no_effect = true;
    auto cib = TRY(env.cluster.read());
    auto state = TRY(quick_state(env, cib));
    GuestShutdownRun shutdown(env, how, topology.xen(), {std::move(cib), std::move(state)});
    for (const std::string& name : vms) {
        const site::Vm* vm = TRY(find_vm(topology, name));
        TRY(shutdown.add(*vm));
    }
    env.step_had_no_effect = false;
    return shutdown.run();
}

} // namespace twinsite::operations
