#include "lib/operations/vms/guest_requests.hpp"

#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace twinsite::operations {

namespace {

constexpr Milliseconds guest_poll_interval{500};
constexpr Milliseconds guest_resume_interval{4000};
/// libvirt blocks until the guest agent has completed the shutdown, so the agent is tried second,
/// and its answer is not awaited.
constexpr Milliseconds guest_agent_delay{10'000};
constexpr Milliseconds guest_agent_timeout{5000};

Result<std::string> virsh_output(const std::string& host, const Result<deploy::Answer>& answer) {
    if (answer && answer->output.ok()) {
        return answer->output.out;
    }
    return fail(ErrorKind::unreachable,
                host + ": " + (answer ? answer->output.error_text() : answer.error().message));
}

bool lists_domain(const std::string& names, const std::string& domain) {
    return std::ranges::count(lines(names), domain, trim) > 0;
}

} // namespace

GuestRequests::GuestRequests(Environment& env, bool xen, const std::vector<RunningGuest>& guests,
                             std::function<void()> on_progress)
    : env_(env)
    , xen_(xen)
    , on_progress_(std::move(on_progress))
    , began_(env.clock.now()) {
    for (const RunningGuest& guest : guests) {
        guests_.push_back({guest});
    }
}

std::vector<RunningGuest> GuestRequests::shut_down(bool power_off_at_timeout) {
    Deadline next_resume = env_.deadline(guest_resume_interval);
    const auto is_given_up = [](const Guest& each) { return each.overdue || !each.error.empty(); };
    for (;; env_.clock.pause(guest_poll_interval)) { // every guest becomes overdue
        if (next_resume.passed(env_.clock)) {
            resume_paused();
            next_resume = env_.deadline(guest_resume_interval);
        }
        request_shutdown();
        forget_stopped();
        expire(power_off_at_timeout);
        if (std::ranges::all_of(guests_, is_given_up)) {
            break;
        }
    }
    std::vector<RunningGuest> left;
    left.reserve(guests_.size());
    for (const RunningGuest& guest : guests_) {
        left.push_back(guest);
        left.back().error = guest.error.empty() ? host_errors_[guest.host] : guest.error;
    }
    return left;
}

void GuestRequests::power_off() {
    send([](const Guest& /*guest*/) { return true; }, &DomainCommands::destroy,
         guest_request_timeout);
}

Milliseconds GuestRequests::elapsed() const {
    return std::chrono::duration_cast<Milliseconds>(env_.clock.now() - began_);
}

std::map<std::string, Result<std::string>>
GuestRequests::send(const Selection& selected, const Request& request, Milliseconds timeout) {
    const Deadline deadline = env_.deadline(guest_request_timeout);
    std::map<std::string, Result<std::string>> outputs;
    while (!deadline.passed(env_.clock)) {
        std::map<std::string, deploy::Errand> requests;
        std::map<std::string, std::string> vm_on;
        for (const Guest& guest : guests_) {
            if (selected(guest) && !outputs.contains(guest.vm) &&
                vm_on.emplace(guest.host, guest.vm).second) {
                requests[guest.host].run = {request(DomainCommands(guest.domain)), {}, timeout};
            }
        }
        if (requests.empty()) {
            break;
        }
        on_progress_();
        for (const auto& [host, answer] :
             env_.remote.ask_each(requests, timeout + guest_request_timeout)) {
            outputs.emplace(vm_on[host], virsh_output(host, answer));
        }
    }
    return outputs;
}

std::map<std::string, Result<std::string>>
GuestRequests::list(const std::vector<std::string>& argv) {
    std::map<std::string, deploy::Errand> requests;
    for (const Guest& guest : guests_) {
        requests[guest.host].run = {.argv = argv, .input = {}};
    }
    on_progress_();
    std::map<std::string, Result<std::string>> outputs;
    for (const auto& [host, answer] : env_.remote.ask_each(requests, guest_request_timeout)) {
        outputs.emplace(host, virsh_output(host, answer));
    }
    return outputs;
}

void GuestRequests::request_shutdown() {
    const char* first = xen_ ? "paravirt" : "acpi";
    const char* second = xen_ ? "acpi" : "agent";
    for (const int step : {0, 1}) {
        const auto is_due = [&](const Guest& guest) {
            return guest.requests == step && !guest.overdue && guest.next_request <= elapsed();
        };
        const auto outputs = send(
            is_due,
            [&](const DomainCommands& guest) {
                return guest.shut_down(step == 0 ? first : second);
            },
            step == 0 ? guest_request_timeout : guest_agent_timeout);
        for (Guest& guest : guests_) {
            const auto found = outputs.find(guest.vm);
            if (found == outputs.end()) {
                continue;
            }
            ++guest.requests;
            guest.first_request = guest.first_request.value_or(elapsed());
            guest.next_request = elapsed() + std::min(guest_agent_delay, guest.timeout / 2);
            if (!found->second && step == 0) {
                guest.first_refusal = found->second.error().message;
            } else if (!found->second) {
                guest.error = guest.first_refusal;
            }
        }
    }
}

/// Otherwise the monitor does this. A guest whose storage is still missing pauses again at once.
void GuestRequests::resume_paused() {
    const auto paused = list(DomainCommands::list("paused"));
    const auto is_paused = [&](const Guest& guest) {
        return lists_domain(paused.at(guest.host).value_or(""), guest.domain);
    };
    const auto states = send(is_paused, &DomainCommands::state_with_reason, guest_request_timeout);
    const auto lacks_storage = [&](const Guest& guest) {
        const auto found = states.find(guest.vm);
        return found != states.end() &&
               found->second.value_or("").find("I/O error") != std::string::npos;
    };
    send(lacks_storage, &DomainCommands::resume, guest_request_timeout);
    for (Guest& guest : guests_) {
        if (lacks_storage(guest)) { // a paused guest refuses all requests
            guest.requests = 0;
            guest.next_request = {};
            guest.first_refusal.clear();
            guest.error.clear();
        }
    }
}

void GuestRequests::forget_stopped() {
    for (const auto& each : list(DomainCommands::list())) {
        const std::string& host = each.first;
        const Result<std::string>& active = each.second;
        host_errors_[host] = active ? "" : active.error().message;
        const auto has_left = [&] {
            const auto state = quick_state(env_);
            return state && !is_node_online(*state, host);
        };
        const bool lost = !active && has_left();
        std::erase_if(guests_, [&](const Guest& guest) {
            return guest.host == host && (active ? !lists_domain(*active, guest.domain) : lost);
        });
    }
}

void GuestRequests::expire(bool destroy) {
    const Milliseconds now = elapsed();
    const auto is_late = [&](const Guest& guest) {
        return !guest.overdue && guest.error.empty() && guest.first_request &&
               *guest.first_request + guest.timeout <= now;
    };
    const auto outputs = send([&](const Guest& guest) { return destroy && is_late(guest); },
                              &DomainCommands::destroy, guest_request_timeout);
    for (Guest& guest : guests_) {
        const auto found = outputs.find(guest.vm);
        guest.overdue = guest.overdue || (destroy ? found != outputs.end() : is_late(guest));
        if (found != outputs.end() && found->second) {
            env_.reporter.warning(
                fmt::format("{} did not shut down within {} s and was powered off", guest.vm,
                            guest.timeout.count() / 1000));
        } else if (found != outputs.end()) {
            guest.error = found->second.error().message;
        }
    }
    std::erase_if(guests_, [&](const Guest& guest) {
        return outputs.contains(guest.vm) && guest.error.empty();
    });
}

} // namespace twinsite::operations
