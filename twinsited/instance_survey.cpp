#include "twinsited/instance_survey.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>
#include <sys/utsname.h>

#include <algorithm>

namespace twinsite::daemon {

namespace {

constexpr Milliseconds managed_instance_interval{15'000};
constexpr Milliseconds foreign_instance_interval{60'000};
/// Each unreachable target costs a timeout. Instances that are left over come first next time.
constexpr Milliseconds survey_budget{20'000};
constexpr Milliseconds node_name_timeout{5000};

} // namespace

std::string cluster_node_name(process::CommandRunner& runner, const Clock& clock) {
    if (const auto name = runner.run_ok({{"crm_node", "--name"}, {}, {}},
                                        Deadline::after(clock, node_name_timeout))) {
        return std::string(trim(*name));
    }
    utsname system{};
    return ::uname(&system) == 0 ? system.nodename : "";
}

InstanceProblems InstanceSurvey::run(const MonitoredGuests& monitored) {
    const Deadline budget = Deadline::after(clock_, survey_budget);
    guard::ManagedVms vms(guard::ManagedVms::Scope::all, runner_, clock_);
    std::vector<Tracked*> superseded;
    view_.reset();
    for (Tracked* tracked : refresh()) {
        if (budget.passed(clock_)) {
            break;
        }
        observe(*tracked, monitored, vms);
        if (tracked->history.is_superseded()) {
            superseded.push_back(tracked);
        }
    }
    view_.reset(); // maintenance may have begun in the meantime
    for (Tracked* tracked : superseded) {
        end_if_permitted(*tracked);
    }
    return problems();
}

/// Returns the instances that are due, the most overdue first.
std::vector<InstanceSurvey::Tracked*> InstanceSurvey::refresh() {
    auto previous = std::exchange(tracked_, {});
    std::vector<Tracked*> due;
    for (Instance& instance : host_.running()) {
        const std::pair key(instance.domain.definition.identity.uuid, instance.process);
        const auto [entry, added] = tracked_.emplace(key, std::move(previous[key]));
        entry->second.instance = std::move(instance);
        if (added && entry->second.due <= clock_.now()) {
            due.push_back(&entry->second);
        }
    }
    std::ranges::sort(due, {}, &Tracked::due);
    return due;
}

void InstanceSurvey::observe(Tracked& tracked, const MonitoredGuests& monitored,
                             guard::ManagedVms& vms) {
    const Instance& instance = tracked.instance;
    const auto monitor = monitored.find(instance.process);
    if (monitor == monitored.end() && !instance.at_rest && tracked.resource.empty()) {
        return; // still starting or arriving
    }
    const Result<std::optional<guard::ManagedVm>> found =
        monitor == monitored.end() ? vms.find(instance.domain) : std::optional(monitor->second);
    Sighting sighting{.arriving = instance.domain.in_migration};
    if (const auto vm = found.value_or(std::nullopt)) {
        tracked.resource = vm->resource;
        if (monitor != monitored.end()) {
            sighting.expected = true;
        } else if (runs_monitored(vm->resource, monitored)) {
            sighting.expected = false; // a renamed copy beside the real one
        } else if (view().placement.online) {
            sighting.expected = view().placement.active.contains(vm->resource);
        }
        if (const auto standing = host_.grant_of(instance, *vm)) {
            sighting.grant = *standing;
        }
    } else if (found) {
        tracked.resource.clear();
        tracked.history = {};
        tracked.due = clock_.now() + foreign_instance_interval;
        return;
    }
    tracked.history.take(sighting, clock_.now());
    tracked.due = clock_.now() + (tracked.history.is_suspect() ? InstanceHistory::confirmation
                                                               : managed_instance_interval);
}

bool InstanceSurvey::runs_monitored(const std::string& resource,
                                    const MonitoredGuests& monitored) const {
    return std::ranges::any_of(tracked_, [&](const auto& each) {
        const auto monitor = monitored.find(each.second.instance.process);
        return monitor != monitored.end() && monitor->second.resource == resource;
    });
}

const InstanceSurvey::View& InstanceSurvey::view() {
    if (!view_) {
        const std::string node = cluster_node_name(runner_, clock_);
        const auto placement =
            guard::query_live_or_saved({"crm_mon", "--output-as=xml", "--inactive"}, runner_,
                                       clock_)
                .and_then([&](const std::string& text) { return parse_placement(text, node); });
        view_ = View{node, placement.value_or(Placement())};
    }
    return *view_;
}

void InstanceSurvey::end_if_permitted(Tracked& tracked) {
    const auto in_maintenance = [this] {
        return guard::query_live_or_saved(cibadmin::query("/cib/configuration/nodes"), runner_,
                                          clock_)
            .and_then([this](const std::string& text) {
                return is_node_in_maintenance(text, view().node);
            })
            .value_or(true);
    };
    if (host_.is_overridden() || !view().placement.managed.contains(tracked.resource) ||
        view().placement.maintenance || (!view().placement.online && in_maintenance())) {
        return;
    }
    if (const Status killed = host_.kill(tracked.instance); !killed) {
        log::error("cannot terminate the superseded instance of {}: {}", tracked.resource,
                   killed.error().message);
        return;
    }
    log::error("terminated process {} of {}: another instance holds the grant for its disks",
               tracked.instance.process, tracked.resource);
    tracked.history = {};
    ended_[tracked.resource] = clock_.now();
    ++ended_count_;
}

InstanceProblems InstanceSurvey::problems() {
    InstanceProblems found;
    for (const auto& [key, tracked] : tracked_) {
        if (!tracked.history.problem().empty()) {
            found.insert(fmt::format("{}:{}", tracked.history.problem(), tracked.resource));
        }
    }
    std::erase_if(
        ended_, [this](const auto& each) { return clock_.now() - each.second >= ended_shown_for; });
    for (const auto& [resource, when] : ended_) {
        found.insert("ended:" + resource);
    }
    if (host_.is_overridden()) {
        found.insert("override:host");
    }
    return found;
}

} // namespace twinsite::daemon
