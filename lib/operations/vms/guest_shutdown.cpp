// Pacemaker's stop powers off a guest that ignores the shutdown request. Here the request is sent
// while the resource is in maintenance mode, and Pacemaker stops only the guests that complied.
#include "lib/operations/vms/lease.hpp"
#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/vm_control.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::operations {

namespace {

constexpr Milliseconds guest_poll_interval{500};
constexpr Milliseconds guest_request_timeout{30'000};
/// libvirt blocks until the guest agent has completed the shutdown, so the agent is tried second,
/// and its answer is not awaited.
constexpr Milliseconds guest_agent_delay{10'000};
constexpr Milliseconds guest_agent_timeout{5000};

struct RunningGuest {
    std::string vm;
    std::string host;
    std::string domain;
    std::string error{}; ///< why the request was not delivered, or its state is unknown
};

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

class GuestShutdownRun {
public:
    GuestShutdownRun(Environment& env, const GuestShutdown& how, bool xen)
        : env_(env)
        , how_(how)
        , xen_(xen) {}

    Status add(const site::Vm& vm, const site::ClusterState& state) {
        const site::ResourceState* resource = state.resource(site::vm_id(vm.name));
        if (resource == nullptr) {
            return {};
        }
        const std::chrono::seconds own(vm.shutdown_timeout > 0 ? vm.shutdown_timeout
                                                               : vm.stop_timeout);
        timeout_ = how_.timeout.value_or(std::max<Milliseconds>(timeout_, own));
        const std::string host = env_.cluster.acts() ? steady_node(*resource) : "";
        if (!host.empty()) {
            const auto domain = configured_domain(env_, vm, host);
            if (domain) {
                running_.push_back({vm.name, host, domain->child("name")->text});
                return {};
            }
            if (!how_.force) {
                return fail(domain.error());
            }
        } else if (is_in_transition(*resource) && !resource->failed && !resource->disabled &&
                   !how_.force) {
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
    Status shut_down() {
        GuardedLease held = TRY(begin_lease(env_, timeout_ + 2 * guest_request_timeout));
        const auto suspend = [&](site::Xml& cib) -> Status {
            for (const RunningGuest& guest : running_) {
                held.lease.set_meta(*TRY(vm_primitive(cib, site::vm_id(guest.vm))), "maintenance",
                                    "true");
            }
            return {};
        };
        TRY(edit_cib(env_, suspend));
        TRY(wait_for_maintenance());
        if (how_.force) { // if this fails, the resource agent has further means
            send({"destroy"}, guest_request_timeout, env_.deadline(guest_request_timeout));
            retire([](const RunningGuest& /*guest*/) { return true; });
        } else {
            request_and_wait();
        }
        TRY(hand_over(held.lease.token));
        return held.guard.commit();
    }

    /// A monitor that outlasts this wait may record the shutdown as a failure.
    Status wait_for_maintenance() {
        std::string moved;
        const auto is_quiet = [&](const Live& live) {
            RecordedMonitors monitored;
            collect_monitored(live.cib, "", monitored);
            bool quiet = true;
            for (const RunningGuest& guest : running_) {
                const std::string id = site::vm_id(guest.vm);
                const site::ResourceState* now = live.state.resource(id);
                moved = now == nullptr || steady_node(*now) != guest.host ? guest.vm : moved;
                quiet = quiet && !monitored.contains({guest.host, id});
            }
            return quiet || !moved.empty();
        };
        static_cast<void>(wait_for_vms(env_, {}, guest_request_timeout, is_quiet));
        return moved.empty() || how_.force
                   ? Status()
                   : fail(ErrorKind::conflict,
                          moved + " has just failed or begun to move: try again");
    }

    void request_and_wait() {
        const auto none_left = [this] {
            poll_hosts();
            return std::ranges::none_of(running_,
                                        [](const auto& guest) { return guest.error.empty(); });
        };
        auto errors = send({"shutdown", "--mode", xen_ ? "paravirt" : "acpi"},
                           guest_request_timeout, env_.deadline(guest_request_timeout));
        const Deadline deadline = env_.deadline(timeout_);
        poll_until(env_.clock, env_.deadline(std::min(guest_agent_delay, timeout_ / 2)),
                   guest_poll_interval, none_left);
        const auto again =
            send({"shutdown", "--mode", xen_ ? "acpi" : "agent"}, guest_agent_timeout, deadline);
        for (RunningGuest& guest : running_) {
            guest.error = again.contains(guest.vm) ? errors[guest.vm] : "";
        }
        poll_until(env_.clock, deadline, guest_poll_interval, none_left);
        for (RunningGuest& guest : running_) {
            guest.error = guest.error.empty() ? host_errors_[guest.host] : guest.error;
        }
    }

    static std::string error_of(const std::string& host, const Result<deploy::Answer>& answer) {
        if (answer && answer->output.ok()) {
            return {};
        }
        return host + ": " + (answer ? answer->output.error_text() : answer.error().message);
    }

    /// Runs virsh for each guest, on all hosts in parallel. Returns the errors by VM.
    std::map<std::string, std::string> send(const std::vector<std::string>& words,
                                            Milliseconds timeout, const Deadline& deadline) {
        std::map<std::string, std::string> errors;
        for (auto left = running_; !left.empty() && !deadline.passed(env_.clock);) {
            std::map<std::string, deploy::Errand> requests;
            std::map<std::string, std::string> vm_on;
            std::erase_if(left, [&](const RunningGuest& guest) {
                if (!vm_on.emplace(guest.host, guest.vm).second) {
                    return false;
                }
                deploy::Program program{{"virsh", "--domain", guest.domain}, {}, timeout};
                program.argv.insert(program.argv.begin() + 1, words.begin(), words.end());
                requests[guest.host].run = std::move(program);
                return true;
            });
            for (const auto& [host, answer] :
                 env_.remote.ask_each(requests, timeout + guest_request_timeout)) {
                if (std::string error = error_of(host, answer); !error.empty()) {
                    errors[vm_on[host]] = std::move(error);
                }
            }
        }
        return errors;
    }

    void poll_hosts() {
        std::map<std::string, deploy::Errand> requests;
        for (const RunningGuest& guest : running_) {
            requests[guest.host].run = {.argv = {"virsh", "list", "--name"}, .input = {}};
        }
        for (const auto& each : env_.remote.ask_each(requests, guest_request_timeout)) {
            const std::string& host = each.first;
            host_errors_[host] = error_of(host, each.second);
            if (host_errors_[host].empty()) {
                const auto active = lines(each.second->output.out);
                retire([&](const RunningGuest& guest) {
                    return guest.host == host &&
                           std::ranges::count(active, guest.domain, trim) == 0;
                });
            } else if (const auto live = read_cluster(env_);
                       live && !is_node_online(live->state, host)) {
                // Pacemaker confirms these stops by fencing the host.
                retire([&](const RunningGuest& guest) { return guest.host == host; });
            }
        }
    }

    void retire(const std::function<bool(const RunningGuest&)>& is_down) {
        for (const RunningGuest& guest : running_) {
            if (is_down(guest)) {
                down_.push_back(guest.vm);
            }
        }
        std::erase_if(running_, is_down);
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

    Status wait_for_pacemaker() {
        const auto first_active = [this](const Live& live) {
            return std::ranges::find_if(stopping_, [&](const std::string& id) {
                return !live.state.resource(id)->running.empty();
            });
        };
        const Live end = TRY(
            wait_for_vms(env_, stopping_, env_.options.wait.value_or(std::chrono::minutes(10)),
                         [&](const Live& live) { return first_active(live) == stopping_.end(); }));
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
    Milliseconds timeout_{0};
    std::vector<RunningGuest> running_;
    std::vector<std::string> down_;     ///< VMs for Pacemaker to stop
    std::vector<std::string> stopping_; ///< their resource IDs, once it has been told
    std::map<std::string, std::string> host_errors_;
};

} // namespace

Status shut_down_guests(Environment& env, const site::Topology& topology,
                        const std::vector<std::string>& vms, const GuestShutdown& how) {
    env.step_had_no_effect = true;
    const auto state = TRY(quick_state(env));
    GuestShutdownRun shutdown(env, how, topology.xen());
    for (const std::string& name : vms) {
        const site::Vm* vm = TRY(find_vm(topology, name));
        TRY(shutdown.add(*vm, state));
    }
    env.step_had_no_effect = false;
    return shutdown.run();
}

} // namespace twinsite::operations
