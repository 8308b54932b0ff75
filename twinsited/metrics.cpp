#include "twinsited/metrics.hpp"

#include "twinsited/sensors.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/markup.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <unistd.h>

namespace twinsite::daemon {

namespace {

constexpr std::size_t most_series = 64;
constexpr std::size_t most_guests = 4096;

double seconds(Metrics::Duration duration) {
    return std::chrono::duration<double>(duration).count();
}

std::string label(std::string_view name, std::string_view value) {
    return fmt::format("{}=\"{}\"", name, prometheus_label(one_line(value, 128)));
}

/// One metric: its head, then its values.
class Family {
public:
    Family(std::string& out, std::string_view name, std::string_view type, std::string_view help)
        : out_(out)
        , name_(fmt::format("ha_cluster_twinsite_{}", name)) {
        out_ += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name_, help, type);
    }

    void add(const std::string& labels, auto value, std::string_view ending = "") const {
        out_ += fmt::format("{}{}{} {}\n", name_, ending, labels.empty() ? "" : "{" + labels + "}",
                            value);
    }
    void add_summaries(const auto& summaries) const {
        for (const auto& [labels, summary] : summaries) {
            add(labels, seconds(summary.sum), "_sum");
            add(labels, summary.count, "_count");
        }
    }

private:
    std::string& out_;
    std::string name_;
};

} // namespace

void Metrics::add(Summaries& summaries, const std::string& labels, Duration took) {
    const std::scoped_lock lock(mutex_);
    if (summaries.size() < most_series || summaries.contains(labels)) {
        ++summaries[labels].count;
        summaries[labels].sum += took;
    }
}

void Metrics::count_action(const std::string& agent, const std::string& action, Duration took) {
    add(actions_, label("agent", agent) + "," + label("action", action), took);
}

void Metrics::count_failure(const std::string& agent, Duration took) {
    add(failures_, label("agent", agent), took);
}

void Metrics::count_question(bool answered) {
    const std::scoped_lock lock(mutex_);
    ++questions_[answered];
}

void Metrics::count_event(const std::string& source) {
    const std::scoped_lock lock(mutex_);
    ++events_[source];
}

void Metrics::set_watched(std::size_t resources) {
    const std::scoped_lock lock(mutex_);
    watched_ = resources;
}

void Metrics::set_health(const Symptoms& shown) {
    const std::scoped_lock lock(mutex_);
    health_ = shown;
}

void Metrics::set_instances(const std::map<std::string, std::size_t>& by_state,
                            std::uint64_t ended) {
    const std::scoped_lock lock(mutex_);
    instances_ = by_state;
    instances_ended_ = ended;
}

void Metrics::name_guest(const std::string& uuid, const std::string& resource) {
    const std::scoped_lock lock(mutex_);
    if (const auto known = guests_.find(uuid);
        known != guests_.end() && known->second.resource == resource) {
        return;
    }
    // A series that stands twice spoils the whole page.
    std::erase_if(guests_, [&](const auto& each) { return each.second.resource == resource; });
    if (guests_.size() < most_guests) {
        guests_[uuid].resource = resource;
    }
}

void Metrics::note_guest(const std::string& uuid, bool paused, TimePoint at) {
    const std::scoped_lock lock(mutex_);
    if (const auto found = guests_.find(uuid); found != guests_.end()) {
        Pauses& pauses = found->second;
        pauses.ended += at - pauses.since.value_or(at);
        pauses.since = paused ? std::optional(at) : std::nullopt;
    }
}

std::string Metrics::text(TimePoint now) const {
    const std::scoped_lock lock(mutex_);
    std::string out;
    Family(out, "notice_seconds", "summary",
           "Time from a failure event until it was reported to Pacemaker")
        .add_summaries(failures_);
    Family(out, "action_seconds", "summary", "Duration of resource agent actions")
        .add_summaries(actions_);
    Family(out, "resources_watched", "gauge", "Resources that are monitored for events")
        .add("", watched_);
    const Family monitors(out, "vm_monitors_total", "counter",
                          "VM monitor operations, by the component that ran the check");
    for (const auto& [answered, count] : questions_) {
        monitors.add(label("by", answered ? "daemon" : "agent"), count);
    }
    const Family events(out, "events_total", "counter", "Events received by the daemon");
    for (const auto& [source, count] : events_) {
        events.add(label("source", source), count);
    }
    const Family pauses(out, "vm_paused_seconds_total", "counter",
                        "Time for which libvirt paused the guest on this host");
    for (const auto& [uuid, guest] : guests_) {
        pauses.add(label("resource", guest.resource),
                   seconds(guest.ended + (now - guest.since.value_or(now))));
    }
    const Family instances(out, "vm_stray_instances", "gauge",
                           "Managed VMs that run on this host unexpectedly or without a grant");
    for (const auto& [state, count] : instances_) {
        instances.add(label("state", state), count);
    }
    Family(out, "vm_instances_ended_total", "counter",
           "Instances terminated after they lost their grant")
        .add("", instances_ended_);
    const Family health(out, "host_health", "gauge", "0 green, 1 yellow, 2 red");
    for (const auto& [part, symptom] : health_) {
        health.add(label("part", part), static_cast<int>(symptom.level));
    }
    return out;
}

std::string host_metrics(const std::filesystem::path& proc) {
    constexpr std::size_t steal_column = 8; // proc_stat(5)
    std::string out;
    const std::string stat = read_file(proc / "stat").value_or("");
    const auto columns = split(stat.substr(0, stat.find('\n')));
    if (const auto ticks = parse_integer(columns.size() > steal_column ? columns[steal_column] : "",
                                         0, INT64_MAX)) {
        Family(out, "host_steal_seconds_total", "counter",
               "CPU time stolen from this host by an underlying hypervisor")
            .add("", static_cast<double>(*ticks) / static_cast<double>(::sysconf(_SC_CLK_TCK)));
    }
    const std::string pressure = read_file(proc / "pressure/memory").value_or("");
    if (!pressure.empty()) {
        const Family family(out, "host_memory_pressure_seconds_total", "counter",
                            "How long some or all tasks have waited for memory");
        for (const char* kind : {"some", "full"}) {
            if (const auto microseconds = pressure_value(pressure, kind, "total")) {
                family.add(label("kind", kind), static_cast<double>(*microseconds) / 1e6);
            }
        }
    }
    return out;
}

} // namespace twinsite::daemon
